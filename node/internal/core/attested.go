// A reset can revoke ordered entries, so a request waits until the voters have signed what it rests on.

package core

import (
	"context"
	"errors"
	"sync"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

// signal wakes all who wait for it. The zero value is ready to use.
type signal struct {
	mu   sync.Mutex
	next chan struct{}
}

// wait returns a channel that the next notify closes.
func (s *signal) wait() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.next == nil {
		s.next = make(chan struct{})
	}
	return s.next
}

func (s *signal) notify() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.next != nil {
		close(s.next)
		s.next = nil
	}
}

// onFinal wakes whatever waits for attestation. Call it when the store shows more as
// final, and when the attested head has grown. It does not call the finality service.
func (n *Core) onFinal() {
	n.feed.decided.notify()
	n.feed.grew()
	n.hooks.Decided()
}

// hurry tells the finality service, once there is one, that a request waits for it.
func (n *Core) hurry() {
	if n.finality != nil {
		n.finality.Hurry()
	}
}

// onRevoked is called some time after applied entries were dropped, and only wakes streams
// and waiting requests. They compare the roots that they saw with the store's.
// Webhooks and the Coalition host read only final state, so they have nothing to undo.
func (n *Core) onRevoked() {
	n.feed.revocations.Add(1)
	n.onFinal()
}

var (
	errStopping = machine.Refuse(api.CodeStopping, "repeat the request at another node, or here later", "this node is stopping")
	// These have a code that clients retry.
	errWriteNotAttested = machine.Refuse(api.CodeTimeout, "send the same action again, here or to another node: it runs once; `deliberd status` shows whether the voters attest",
		"the action is ordered, but a quorum of voters has not attested it in time")
	errReadNotAttested = machine.Refuse(api.CodeTimeout, "repeat the request, or accept revocable state with wait=ordered; `deliberd status` shows whether the voters attest",
		"a quorum of voters has not attested the latest state in time")
)

// explainWait replaces an expired deadline with the refusal that says what was awaited.
func explainWait(err error, late *machine.Refusal) error {
	if errors.Is(err, context.DeadlineExceeded) {
		return late
	}
	return err
}

// attestation waits until what a request has seen or written is attested.
type attestation struct {
	store    *store.Store
	fsm      *fsm.FSM
	feed     *feed
	unsigned bool
	whole    func() error // refuses while the state is damaged
	hurry    func()       // has the voters attest without delay
	own      ownWrites
}

// wantsAttested reports whether a request must see only attested state.
func (a *attestation) wantsAttested(ctx context.Context) bool {
	return !a.unsigned && api.FinalityOf(ctx) != api.Ordered
}

// lastEntry is the end of the last entry in a state; zero if there is none.
func lastEntry(tx machine.Tx) (machine.Checkpoint, error) {
	head, err := fsm.ReadHead(tx)
	if errors.Is(err, fsm.ErrNoGenesis) {
		return machine.Checkpoint{}, nil
	}
	if err != nil {
		return machine.Checkpoint{}, err
	}
	end, _, err := fsm.CheckpointAt(tx, head.Seq)
	return end, err
}

// entryEnd is the end of an entry that a state shows the effects of. Where the state has
// no checkpoint for seq, it is the end of the last entry, which covers the whole state.
func entryEnd(tx machine.Tx, seq uint64) (machine.Checkpoint, error) {
	end, found, err := fsm.CheckpointAt(tx, seq)
	if err == nil && (!found || seq == 0) {
		return lastEntry(tx)
	}
	return end, err
}

// holds reports whether a state's log includes an entry, and so all entries before it.
func holds(tx machine.Tx, end machine.Checkpoint) (bool, error) {
	have, _, err := fsm.CheckpointAt(tx, end.Seq)
	return have == end, err
}

// await checks a condition now, and whenever entries have been attested or revoked.
func (a *attestation) await(ctx context.Context, done func() (bool, error)) error {
	for {
		decided := a.feed.decided.wait() // before checking, so that nothing is missed
		if ok, err := done(); ok || err != nil {
			return err
		}
		a.hurry()
		select {
		case <-decided:
		case <-ctx.Done():
			return ctx.Err()
		case <-a.feed.done:
			return errStopping
		}
	}
}

// awaitEntry waits until an applied entry is attested, or reports that it was revoked.
func (a *attestation) awaitEntry(ctx context.Context, end machine.Checkpoint) (attested bool, err error) {
	if end.Seq == 0 {
		return true, nil // the genesis
	}
	checked := ^uint64(0) // the count of revocations at the last look into the store
	err = a.await(ctx, func() (bool, error) {
		applied, revocations := false, a.feed.revocations.Load()
		if revocations == checked && !a.unsigned && a.feed.attested() < end.Size {
			return false, nil
		}
		checked = revocations
		err := a.store.ViewFinal(func(tx machine.Tx) (err error) { attested, err = holds(tx, end); return err })
		if err == nil && !attested {
			err = a.store.ViewOrdered(func(tx machine.Tx) (err error) { applied, err = holds(tx, end); return err })
		}
		return !applied, err
	})
	if attested && err == nil {
		err = a.awaitSigned(ctx, end)
	}
	return attested, err
}

// awaitSigned waits for a quorum's signatures on a final entry. They are missing only
// in a store that an earlier release wrote ahead of attestation.
func (a *attestation) awaitSigned(ctx context.Context, end machine.Checkpoint) error {
	if a.unsigned || end.Seq == 0 {
		return nil
	}
	return a.await(ctx, func() (bool, error) { return a.feed.attested() >= end.Size, nil })
}

// awaitLeaves waits until so many leaves of this node's log are attested.
func (a *attestation) awaitLeaves(ctx context.Context, size uint64) error {
	return a.await(ctx, func() (bool, error) {
		final, err := a.feed.final()
		return final >= size, err
	})
}

// settle waits until every entry that this node has applied is attested or revoked.
func (a *attestation) settle(ctx context.Context) error {
	for {
		var end machine.Checkpoint
		err := a.store.ViewOrdered(func(tx machine.Tx) (err error) { end, err = lastEntry(tx); return err })
		if err != nil {
			return err
		}
		if attested, err := a.awaitEntry(ctx, end); attested || err != nil {
			return explainWait(err, errReadNotAttested)
		}
	}
}

// viewAttested runs f on the final state through view, and returns once that state is attested.
func (a *attestation) viewAttested(ctx context.Context, view func(func(machine.Tx) error) error, f func(machine.Tx) error) error {
	if err := a.whole(); err != nil {
		return err
	}
	var end machine.Checkpoint
	err := view(func(tx machine.Tx) (err error) {
		if end, err = lastEntry(tx); err != nil {
			return err
		}
		return f(tx)
	})
	if late := a.awaitSigned(ctx, end); late != nil { // a refusal tells of the state too
		return explainWait(late, errReadNotAttested)
	}
	return err
}

// settled returns once all that the final state has shown so far is attested.
func (a *attestation) settled(ctx context.Context) error {
	return a.viewAttested(ctx, a.store.ViewFinal, func(machine.Tx) error { return nil })
}

// attestedAnswer runs submit and returns its answer once the entry that gave it is
// attested. If that entry is revoked, again must order the action anew.
func (a *attestation) attestedAnswer(ctx context.Context, submit, again func() (orderedAnswer, error)) (api.Answer, error) {
	answer, err := submit()
	if err != nil {
		return api.Answer{}, err
	}
	for repeated := answer.Repeated; ; {
		attested, err := a.awaitEntry(ctx, answer.end)
		if err != nil {
			return api.Answer{}, explainWait(err, errWriteNotAttested)
		}
		if attested {
			out, err := answerOf(answer.Answer)
			if err == nil {
				out.Finality = api.Attested
			}
			out.Repeated = repeated
			return out, err
		}
		if answer, err = again(); err != nil { // other nodes may still order it
			return api.Answer{}, machine.Refuse(api.CodeUnknown, "send the same action again: it runs once",
				"a reset revoked the action's entry, and its outcome is not known yet (%v)", err)
		}
	}
}
