package propose

import (
	"fmt"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// These tests check that all offers of one action share one place in the log.

func servingProposer() *Proposer { return &Proposer{serving: true, taken: map[uint64]*copies{}} }

func (q *Proposer) offer(from, action string, watched bool) *Pending {
	p := NewPending([]byte(action))
	p.From, p.Watched = from, watched
	q.enqueue(p)
	return p
}

func actionsOf(batch []*Pending) (actions []string) {
	for _, p := range batch {
		actions = append(actions, string(p.Action))
	}
	return actions
}

func TestAWatchedActionOvertakesItsCopyInALongQueueAndIsOrderedOnce(t *testing.T) {
	q := servingProposer()
	for i := range 2 * wire.MaxBatch {
		q.offer("byzantine", fmt.Sprint(i), false)
	}
	buried, watched := q.offer("byzantine", "x", false), q.offer("honest", "x", true)
	var all []string
	for batch := q.take(); len(batch) > 0; batch = q.take() {
		all = append(all, actionsOf(batch)...)
		q.refuse(batch, wire.ErrStopped)
	}
	if len(all) != 2*wire.MaxBatch+1 || all[1] != "x" || len(buried.Done) != 1 || len(watched.Done) != 1 {
		t.Errorf("%d actions are ordered, and x is number %d", len(all), slices.Index(all, "x"))
	}
}

// Each entry has work only for its first action.
func TestDeferredWatchedActionsTakeTurnsInBeingFirstAndOthersGoBack(t *testing.T) {
	q := servingProposer()
	for i := range 5 {
		q.offer("byzantine", fmt.Sprint("heavy ", i), true)
	}
	ordinary := q.offer("honest", "ordinary", false)
	q.offer("honest", "watched", true)
	var first []string
	for batch := q.take(); len(batch) > 0; batch = q.take() {
		first = append(first, string(batch[0].Action))
		q.answer(batch[0], wire.Result{})
		var deferred []int
		for i := 1; i < len(batch); i++ {
			deferred = append(deferred, i)
		}
		q.carryOver(batch, deferred)
	}
	if want := []string{"heavy 0", "watched", "heavy 1", "heavy 2", "heavy 3", "heavy 4"}; !slices.Equal(first, want) {
		t.Errorf("the entries begin with %q", first)
	}
	if r := <-ordinary.Done; wire.CodeOf(r.Err) != machine.CodeBusy {
		t.Errorf("the ordinary action gets %v", r.Err)
	}
}

func TestALeaderThatStopsDoesNotDenyAnActionThatIsInAnEntry(t *testing.T) {
	q := servingProposer()
	proposed := q.offer("a", "x", false)
	q.offer("b", "x", true)
	q.queue.Take(1, wire.MaxBatchBytes, claim)
	if q.refuseQueued(wire.NotLeader("")); len(proposed.Done) > 0 {
		t.Errorf("it gets %v", (<-proposed.Done).Err)
	}
}
