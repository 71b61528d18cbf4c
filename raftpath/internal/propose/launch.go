package propose

import (
	"errors"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// A batch leaves the queue as one entry, and that entry's outcome answers its actions.

// launch proposes what waits, or a tick if that is due.
func (q *Proposer) launch(tick bool) {
	for q.flights < maxFlights {
		careful := q.Careful()
		if careful && q.flights > 0 {
			return
		}
		batch := q.take()
		if q.tampered(batch) {
			continue
		}
		stamp := q.now()
		if q.RawStamps {
			stamp = q.Clock()
		}
		if careful && len(batch) > 0 {
			batch = q.sift(batch, stamp)
			tick = tick || wire.Millis(stamp-q.last) >= time.Second // voters check refusals against the last entry's time
			q.Rouse()
		}
		if len(batch) == 0 && (!tick || q.flights > 0) {
			return
		}
		q.ticking = len(batch) == 0
		q.last, tick = max(q.last, stamp), false
		future := q.Propose(batch, stamp)
		q.flights, q.launched = q.flights+1, time.Now()
		go func() {
			q.landed <- q.land(future, batch)
		}()
		if q.gathering() > 0 {
			q.Rouse()
			return
		}
	}
}

// tampered reports whether the test build has answered a batch instead of proposing it.
func (q *Proposer) tampered(batch []*Pending) bool {
	tamper := q.Tamper.Load()
	if tamper == nil || len(batch) == 0 {
		return false
	}
	r := (*tamper)()
	q.mu.Lock()
	defer q.mu.Unlock()
	for i := 0; r != nil && i < len(batch); i++ {
		q.answer(batch[i], *r)
	}
	return r != nil
}

// take removes one entry's actions from the queue.
func (q *Proposer) take() []*Pending {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.queue.Take(wire.MaxBatch, wire.MaxBatchBytes, claim)
}

// Propose hands one entry to raft.
func (q *Proposer) Propose(batch []*Pending, stamp machine.Stamp) raft.ApplyFuture {
	return q.Raft.Apply(q.encode(batch, stamp))
}

func (q *Proposer) encode(batch []*Pending, stamp machine.Stamp) []byte {
	actions := make([][]byte, len(batch))
	for i, p := range batch {
		actions[i] = p.Action
	}
	return q.Encode(stamp, actions)
}

// land waits for an entry's outcome and answers those who wait for it. It
// reports whether the entry did something that was due.
func (q *Proposer) land(f raft.ApplyFuture, batch []*Pending) (settled bool) {
	err := raftError(f.Error())
	var outcome *apply.Outcome
	if err == nil {
		switch r := f.Response().(type) {
		case *apply.Outcome:
			outcome = r
			if len(r.Answers) != len(batch) {
				err = machine.Refuse(wire.CodeUnavailable, "ask again under the same id",
					"the entry has %d answers for %d actions", len(r.Answers), len(batch))
			}
		case error:
			err = r
		default:
			err = machine.Refuse(wire.CodeUnavailable, "ask again under the same id", "the entry was applied before")
		}
	}
	if err != nil {
		q.refuse(batch, err)
		return false
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	for i, p := range batch {
		if !apply.Defers(outcome.Deferred, i) {
			q.answer(p, wire.Result{Answer: outcome.Answers[i], Seq: outcome.Seq})
		}
	}
	q.carryOver(batch, outcome.Deferred)
	return outcome.Settled
}

// raftError says what an error of raft.Apply means for the entry: not
// ordered, or not known.
func raftError(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrEnqueueTimeout), errors.Is(err,
		raft.ErrLeadershipTransferInProgress):
		return machine.Refuse(wire.CodeNotLeader, "ask the leader", "the entry was not ordered: %v", err)
	}
	return machine.Refuse(wire.CodeUnavailable, "ask again under the same id",
		"whether the entry is ordered is not known: %v", err)
}

// sift answers the actions of a batch that no quota would pay for, and returns the others. No
// entry is under way, so the trial sees the state that the entry will. The answers are those
// that other voters find for themselves; an action without one is offered again.
func (q *Proposer) sift(batch []*Pending, stamp machine.Stamp) (paid []*Pending) {
	trial := q.State.Try(q.encode(batch, stamp))
	q.mu.Lock()
	q.carryOver(batch, trial.Deferred)
	q.mu.Unlock()
	for i, w := range batch {
		refusal, dropped := trial.Unpaid[i]
		if apply.Defers(trial.Deferred, i) {
			continue
		}
		if !dropped {
			paid = append(paid, w)
			continue
		}
		var r wire.Result
		if q.Check != nil {
			r.Answer, r.Seq, r.Err = q.Check(w.Action, refusal)
		}
		if r.Answer == nil && r.Err == nil {
			r.Err = machine.Refuse(wire.CodeNotReady, "try again", "the action would be refused in the next entry")
		}
		q.mu.Lock()
		q.answer(w, r)
		q.mu.Unlock()
	}
	return paid
}
