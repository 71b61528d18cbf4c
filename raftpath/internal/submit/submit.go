package submit

import (
	"context"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/propose"
	"github.com/deliberd/deliberd/raftpath/internal/reserve"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// An action is offered again and again until it has an answer. That is safe because its id makes it run once.

// Submitter offers actions to whoever leads. Set the exported fields before use.
type Submitter struct {
	ID       string
	Store    *store.Store
	State    *apply.State
	Tasks    *tasks.Runner
	Reserve  *reserve.Reserve
	Check    propose.Check
	Election time.Duration

	LeaderNow  func() string                // empty if none is known
	Votes      func() bool                  // whether this node does
	Resettable func() bool                  // whether a reset can replace the leader
	Follows    func() bool                  // whether this node would apply a remedy on a full disk
	OfferHere  func(*propose.Pending) error // queues an action at this node's own proposer
	Forwards   *Forwarder

	Waits Waits
}

// SubmitFrom has a client's action ordered, and returns its answer once this node has applied it.
func (s *Submitter) SubmitFrom(ctx context.Context, sender Sender, action []byte) (answer []byte, seq uint64, err error) {
	if len(action) > wire.MaxActionBytes {
		return nil, 0, machine.Refuse(wire.CodeTooLarge, "send less", "an action has at most %d bytes, got %d",
			wire.MaxActionBytes, len(action))
	}
	w := s.Waits.Add(action, &sender)
	r := s.submit(ctx, w)
	shared := s.Waits.End(w) // then other nodes continue to submit it
	if shared && r.Err != nil && !r.Own && wire.CodeOf(r.Err) != wire.CodeUnavailable {
		r.Err = gaveUp(true, r.Err)
	}
	return r.Answer, r.Seq, r.Err
}

// SubmitFor submits an action on behalf of another node, if this one admits it.
func (s *Submitter) SubmitFor(action []byte, watched bool, patience time.Duration) wire.Result {
	ctx, cancel := context.WithTimeout(s.Tasks.Ctx, patience)
	defer cancel()
	w := s.Waits.Add(action, nil) // before the check, so that its entry cannot be missed
	defer s.Waits.End(w)
	if answer, seq, err := s.Check(action, nil); answer != nil || err != nil {
		return wire.Result{Answer: answer, Seq: seq, Err: err, Own: true}
	}
	w.watched = watched
	return s.submit(ctx, w)
}

func (s *Submitter) submit(ctx context.Context, w *Waiter) wire.Result {
	unknown := false
	for pause := tasks.AgainFirst; ; pause = min(2*pause, tasks.AgainMost) {
		if err := s.Tasks.Fatal(); err != nil {
			return wire.Result{Err: wire.Halted(err), Own: true}
		}
		free := s.Store.Free()
		if !unknown && store.RoomOf(free) == store.Full && !(s.Follows() && s.Reserve.Covers(w.action)) {
			return wire.Result{Err: store.DiskFull(free)}
		}
		r := s.verified(ctx, w, s.Once(ctx, w))
		if r.Err == nil {
			return s.whenApplied(ctx, r)
		}
		again, maybe := retry(r.Err)
		unknown = unknown || maybe
		if wire.CodeOf(r.Err) == store.CodeDiskFull {
			if unknown {
				return wire.Result{Err: gaveUp(true, r.Err)}
			}
			return wire.Result{Err: s.Reserve.Refusal(w.action)} // what comes from another node lacks the advice
		}
		if !again {
			return r
		}
		select {
		case r := <-w.applied:
			return s.whenApplied(ctx, r)
		case <-time.After(pause):
		case <-ctx.Done():
			return wire.Result{Err: gaveUp(unknown, r.Err)}
		case <-s.Tasks.Ctx.Done():
			return wire.Result{Err: gaveUp(unknown, wire.ErrStopped)}
		}
	}
}

func (s *Submitter) whenApplied(ctx context.Context, r wire.Result) wire.Result {
	if err := s.State.Wait(ctx, r.Seq, 0); err != nil {
		return wire.Result{Err: gaveUp(true, err)}
	}
	return r
}

// Once offers an action to the leader, which may be this node.
func (s *Submitter) Once(ctx context.Context, w *Waiter) wire.Result {
	offer := propose.NewPending(w.action)
	offer.Watched = w.watched && s.Votes()
	leader, err := s.ID, s.OfferHere(offer)
	if wire.CodeOf(err) == machine.CodeBusy {
		return wire.Result{Err: err}
	}
	if err != nil {
		if leader = s.LeaderNow(); leader == "" || leader == s.ID {
			return wire.Result{Err: machine.Refuse(wire.CodeNoLeader, "try again later", "no leader is known here")}
		}
		if err := s.Forwards.add(leader, offer); err != nil {
			return wire.Result{Err: err}
		}
	}
	select {
	case r := <-w.applied:
		return r
	case r := <-offer.Done:
		r.Hearsay = leader != s.ID
		return r
	case <-ctx.Done():
		return wire.Result{Err: machine.Refuse(wire.CodeUnavailable, "ask again under the same id",
			"the time is up before the answer came")}
	case <-s.Tasks.Ctx.Done():
		return wire.Result{Err: machine.Refuse(wire.CodeUnavailable, "ask again under the same id",
			"this node is stopping")}
	}
}

// verified replaces what another node says of an action by what this one finds itself. A
// leader that invents answers or refusals only makes the action wait, which is noticed.
func (s *Submitter) verified(ctx context.Context, w *Waiter, r wire.Result) wire.Result {
	if again, _ := retry(r.Err); !r.Hearsay || s.Check == nil || r.Err != nil && (again || s.Plausible(r.Err)) {
		return r
	}
	limited, cancel := context.WithTimeout(ctx, s.Election)
	defer cancel()
	_ = s.State.Wait(limited, r.Seq, 0) // in vain: the check says so
	answer, seq, err := s.Check(w.action, r.Err)
	select {
	case own := <-w.applied:
		return own
	default:
	}
	if answer != nil || err != nil {
		return wire.Result{Answer: answer, Seq: seq, Err: err, Own: true}
	}
	if r.Err != nil {
		return wire.Result{Err: machine.Refuse(wire.CodeNotReady, "try again",
			"the leader refuses an action that this node admits, with %s", wire.CodeOf(r.Err))}
	}
	return wire.Result{Err: machine.Refuse(wire.CodeUnavailable, "ask again under the same id",
		"the leader says that the action is ordered, and this node has not applied it")}
}

// Plausible reports whether this node shares the trouble that a leader refuses an action for.
func (s *Submitter) Plausible(refusal error) bool {
	cannotTell := !s.Votes() && !s.Resettable() // where they can reset, the voters judge for an observer
	switch wire.CodeOf(refusal) {
	case store.CodeDiskFull:
		return s.Store.Room() != store.Enough || s.Reserve.Excuses(s.LeaderNow()) || cannotTell
	case machine.CodeBusy:
		// While attestation goes on, a leader that causes a backlog could refuse whom it likes.
		stalled := !s.Resettable() || s.State.SinceFinal() > s.Election/2
		return stalled && (s.State.Backlog() > 0.5 || cannotTell)
	}
	return false
}
