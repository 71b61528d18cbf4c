package raftpath

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/store"
)

// Pauses between attempts to order an action.
const (
	againFirst = 5 * time.Millisecond
	againMost  = 200 * time.Millisecond
)

// Submit has an action ordered, from any node, and returns its answer and its
// entry's number once this node has applied it: what this node answers
// afterwards includes it. Until ctx ends the action is offered to whoever
// leads, again after each change of leader; actions carry ids, so that being
// ordered twice changes nothing. A ctx without a deadline waits for a leader
// for ever.
//
// Errors: [CodeNoLeader] when the action was certainly not ordered,
// [CodeUnavailable] when that is not known, [CodeTooLarge], [CodeBusy],
// [CodeHalted], [CodeDiskFull], and busy while too much waits to be attested.
func (p *Path) Submit(ctx context.Context, action []byte) (answer []byte, seq uint64, err error) {
	return p.SubmitFrom(ctx, Sender{}, action)
}

// SubmitFrom is [Path.Submit] for an action whose sender is known. While a leader holds actions
// back, senders take turns in having the voters time theirs.
func (p *Path) SubmitFrom(ctx context.Context, sender Sender, action []byte) (answer []byte, seq uint64, err error) {
	if len(action) > MaxActionBytes {
		return nil, 0, machine.Refuse(CodeTooLarge, "send less", "an action has at most %d bytes, got %d", MaxActionBytes, len(action))
	}
	w := p.waits.add(action, &sender)
	r := p.submit(ctx, w)
	if shared := p.waits.remove(w); shared && r.err != nil && !r.own && codeOf(r.err) != CodeUnavailable { // other nodes go on submitting it
		r.err = p.gaveUp(true, r.err)
	}
	return r.answer, r.seq, r.err
}

// submitFor submits an action on behalf of another node, if this one admits it.
func (p *Path) submitFor(action []byte, watched bool, patience time.Duration) result {
	ctx, cancel := context.WithTimeout(p.ctx, patience)
	defer cancel()
	w := p.waits.add(action, nil) // before the check, so that its entry cannot be missed
	defer p.waits.remove(w)
	if answer, seq, err := p.cfg.Check(action, nil); answer != nil || err != nil {
		return result{answer: answer, seq: seq, err: err, own: true}
	}
	w.watched = watched
	return p.submit(ctx, w)
}

func (p *Path) submit(ctx context.Context, w *waiter) result {
	unknown := false
	for pause := againFirst; ; pause = min(2*pause, againMost) {
		if err := p.Fatal(); err != nil {
			return result{err: halted(err), own: true}
		}
		if free := p.cfg.Store.Free(); !unknown && store.RoomOf(free) == store.Full {
			return result{err: store.DiskFull(free)}
		}
		r := p.verified(ctx, w, p.once(ctx, w))
		if r.err == nil {
			return p.whenApplied(ctx, r)
		}
		again, maybe := retry(r.err)
		unknown = unknown || maybe
		if codeOf(r.err) == CodeDiskFull {
			if unknown {
				return result{err: p.gaveUp(true, r.err)}
			}
			return result{err: noRoom()} // what comes from another node lacks the advice
		}
		if !again {
			return r
		}
		select {
		case r := <-w.applied:
			return p.whenApplied(ctx, r)
		case <-time.After(pause):
		case <-ctx.Done():
			return result{err: p.gaveUp(unknown, r.err)}
		case <-p.ctx.Done():
			return result{err: p.gaveUp(unknown, errStopped)}
		}
	}
}

func (p *Path) whenApplied(ctx context.Context, r result) result {
	if err := p.WaitApplied(ctx, r.seq); err != nil {
		return result{err: p.gaveUp(true, err)}
	}
	return r
}

// once offers an action to the leader, which may be this node.
func (p *Path) once(ctx context.Context, w *waiter) result {
	offer := newPending(w.action)
	offer.watched = w.watched && p.votes()
	leader, err := p.id, error(errStopped)
	if x := p.running(); x != nil {
		err = x.lead.add(offer)
	}
	if code := codeOf(err); code == CodeDiskFull || code == machine.CodeBusy {
		return result{err: err}
	}
	if err != nil {
		if leader = p.leaderNow(); leader == "" || leader == p.id {
			return result{err: machine.Refuse(CodeNoLeader, "try again later", "no leader is known here")}
		}
		if err := p.forwards.add(leader, offer); err != nil {
			return result{err: err}
		}
	}
	select {
	case r := <-w.applied:
		return r
	case r := <-offer.done:
		r.hearsay = leader != p.id
		return r
	case <-ctx.Done():
		return result{err: machine.Refuse(CodeUnavailable, "ask again under the same id", "the time is up before the answer came")}
	case <-p.ctx.Done():
		return result{err: machine.Refuse(CodeUnavailable, "ask again under the same id", "this node is stopping")}
	}
}

// distrusts reports whether this node can answer actions from its own state.
func (p *Path) distrusts() bool { return p.inspector != nil && p.cfg.Check != nil }

// verified replaces what another node says of an action by what this one finds itself. A
// leader that invents answers or refusals only makes the action wait, which is noticed.
func (p *Path) verified(ctx context.Context, w *waiter, r result) result {
	if again, _ := retry(r.err); !r.hearsay || !p.distrusts() || r.err != nil && (again || p.plausible(r.err)) {
		return r
	}
	limited, cancel := context.WithTimeout(ctx, p.cfg.Timing.Election)
	defer cancel()
	_ = p.WaitApplied(limited, r.seq) // in vain: the check says so
	answer, seq, err := p.cfg.Check(w.action, r.err)
	select {
	case own := <-w.applied:
		return own
	default:
	}
	if answer != nil || err != nil {
		return result{answer: answer, seq: seq, err: err, own: true}
	}
	if r.err != nil {
		return result{err: machine.Refuse(CodeNotReady, "try again", "the leader refuses an action that this node admits, with %s", codeOf(r.err))}
	}
	return result{err: machine.Refuse(CodeUnavailable, "ask again under the same id", "the leader says that the action is ordered, and this node has not applied it")}
}

// plausible reports whether this node shares the trouble that a leader refuses an action for.
func (p *Path) plausible(refusal error) bool {
	cannotTell := !p.votes() && !p.resettable() // where they can reset, the voters judge for an observer
	switch codeOf(refusal) {
	case CodeDiskFull:
		return p.cfg.Store.Room() != store.Enough || cannotTell
	case machine.CodeBusy:
		// While attestation goes on, a leader that causes a backlog could refuse whom it likes.
		stalled := !p.resettable() || p.pos.sinceFinal() > p.cfg.Timing.Election/2
		return stalled && (p.backlog() > 0.5 || cannotTell)
	}
	return false
}

// codeOf is a refusal's code; empty for other errors.
func codeOf(err error) string {
	if r, ok := machine.IsRefusal(err); ok {
		return r.Code
	}
	return ""
}

// retry says whether an attempt that ended in err is worth repeating, and
// whether it may have ordered the action all the same.
func retry(err error) (again, maybe bool) {
	refusal, ok := machine.IsRefusal(err)
	if !ok {
		return true, true // the connection broke
	}
	switch refusal.Code {
	case CodeNotLeader, CodeNoLeader, CodeNotReady, p2p.CodeUnreachable, p2p.CodeNotAdmitted, p2p.CodeWrongGeneration:
		return true, false
	case CodeUnavailable, CodeHalted, p2p.CodeInternal:
		return true, true
	}
	return false, false
}

func (p *Path) gaveUp(unknown bool, last error) error {
	if refusal, ok := machine.IsRefusal(last); ok {
		last = errors.New(refusal.Message)
	}
	if unknown {
		return machine.Refuse(CodeUnavailable, "ask again under the same id: the first answer is kept", "whether the action is ordered is not known yet (%v)", last)
	}
	return machine.Refuse(CodeNoLeader, "try again when a majority of the voters is up", "no leader took the request (%v)", last)
}

// leaderNow is who leads as far as this node knows; empty when it does not.
func (p *Path) leaderNow() string {
	if x := p.running(); x != nil {
		return cmp.Or(x.leader(), x.refusedLeader())
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.hint
}

// hear remembers who leads and how far the log is, for a node that runs no raft.
func (p *Path) hear(leader string, goal uint64) {
	p.mu.Lock()
	changed := leader != "" && leader != p.hint
	p.hint, p.goal = leader, goal
	p.mu.Unlock()
	if changed {
		p.newLeader(leader)
	}
}
