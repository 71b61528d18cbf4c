package propose

import (
	"context"
	"runtime"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/deliberd/deliberd/internal/sys/peerwork"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/peerset"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// A Byzantine peer can forward anything, so the leader admits each forwarded action again.

// Admission rules on the actions that peers forward. Set the exported fields before use.
type Admission struct {
	Admit func(ctx context.Context, action []byte) (answer []byte, seq uint64, err error) // nil: all are admitted
	Check Check
	Tasks *tasks.Runner

	budgets peerwork.Budgets
	batches peerset.Tally
}

// MaxPeerBatches bounds the batches of one peer's lane at the leader; package p2p bounds all its requests. A batch
// outlasts a call that has timed out, so an honest peer can reach the bound, and is only refused.
const MaxPeerBatches = wire.MaxPacedForwards + wire.MaxForwards

// Serve queues another node's actions here, where raft leads, and waits
// for all answers.
func (a *Admission) Serve(ctx context.Context, q *Proposer, from string, body []byte, watched bool) ([]byte, error) {
	lane := LaneOf(from, watched)
	if err := a.batches.Enter(lane, MaxPeerBatches); err != nil {
		return nil, err
	}
	defer a.batches.Leave(lane)
	r := wire.NewReader(body)
	batch := make([]*Pending, r.Uvarint(wire.MaxForward))
	for i := range batch {
		action := r.Bytes()
		if len(action) > wire.MaxActionBytes {
			return nil, wire.ErrRequest
		}
		batch[i] = NewPending(action)
		batch[i].From, batch[i].Watched = from, watched
	}
	if err := r.End(); err != nil {
		return nil, wire.ErrRequest
	}
	if err := q.Accepts(lane); err != nil { // before signatures are verified and quotas charged
		return nil, err
	}
	if err := q.Add(a.admit(ctx, q.ration(batch, q.Reserve.Covers))...); err != nil {
		return nil, err
	}
	results := make([]wire.Result, len(batch))
	for i, w := range batch {
		select {
		case results[i] = <-w.Done:
		case <-ctx.Done():
			return nil, machine.Refuse(wire.CodeUnavailable, "ask again under the same id", "the leader is stopping")
		case <-a.Tasks.Ctx.Done():
			return nil, machine.Refuse(wire.CodeUnavailable, "ask again under the same id", "the leader is stopping")
		}
	}
	return wire.EncodeResults(results), nil
}

// admit answers those of a batch that are refused or were ordered before, and
// returns the others.
func (a *Admission) admit(ctx context.Context, batch []*Pending) []*Pending {
	if a.Admit == nil {
		return batch
	}
	var each errgroup.Group
	each.SetLimit(runtime.GOMAXPROCS(0))
	answered := make([]bool, len(batch))
	for i, w := range batch {
		each.Go(func() error {
			answer, seq, err := a.Admit(ctx, w.Action)
			if err != nil && a.mustOrder(w, err) {
				return nil
			}
			if answered[i] = answer != nil || err != nil; answered[i] {
				w.Done <- wire.Result{Answer: answer, Seq: seq, Err: err}
			}
			return nil
		})
	}
	_ = each.Wait() // never errs
	var left []*Pending
	for i, w := range batch {
		if !answered[i] {
			left = append(left, w)
		}
	}
	return left
}

// mustOrder reports whether a leader queues an action although Admit has refused it for
// now. Admit counts what never reaches the state, so a Byzantine node could provoke a refusal that
// the voters take for censorship. The voters' own check decides then.
func (a *Admission) mustOrder(w *Pending, refusal error) bool {
	r, refused := machine.IsRefusal(refusal)
	if a.Check == nil || !refused || !w.Watched {
		return false
	}
	admitted := func() bool {
		answer, _, err := a.Check(w.Action, refusal)
		return answer == nil && err == nil
	}
	switch {
	case r.Code == machine.CodeOverQuota:
		return admitted()
	case r.Passes(): // the check may need a trial, so its milliseconds count too
		began := time.Now()
		defer func() { a.budgets.Charge(peerwork.Exceptions, w.Lane(), int(time.Since(began).Milliseconds()), began) }()
		return a.budgets.Spend(peerwork.Exceptions, w.Lane(), 1, began) && admitted()
	}
	return false
}
