package propose

import (
	"fmt"
	"testing"

	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// These tests check that batches are bounded and fair.

func TestABatchIsBoundedInBytesAndNumberAndTakesAtLeastOne(t *testing.T) {
	sizes := func(batch []*Pending) (out []int) {
		for _, p := range batch {
			out = append(out, len(p.Action))
		}
		return out
	}
	var q Queue
	for _, size := range []int{2 * wire.MaxBatchBytes, wire.MaxBatchBytes / 2, wire.MaxBatchBytes / 2, 1} {
		q.Push(&Pending{Action: make([]byte, size)})
	}
	for range wire.MaxBatch + 1 {
		q.Push(&Pending{Action: []byte{1}})
	}
	for i, want := range []int{1, 2, wire.MaxBatch, 2, 0} {
		if got := sizes(q.Take(wire.MaxBatch, wire.MaxBatchBytes, nil)); len(got) != want {
			t.Errorf("batch %d holds %d actions, expected %d", i, len(got), want)
		}
	}
}

func TestOneNodeCannotKeepTheOthersActionsOutOfEntries(t *testing.T) {
	for _, size := range []int{1, wire.MaxActionBytes} {
		var q Queue
		for large := make([]byte, size); q.Room("flooding") == nil; {
			q.Push(&Pending{From: "flooding", Action: large})
		}
		for i := range 200 {
			q.Push(&Pending{From: "honest", Action: fmt.Append(nil, i)})
		}
		q.Take(wire.MaxBatch, wire.MaxBatchBytes, nil)
		q.Take(wire.MaxBatch, wire.MaxBatchBytes, nil)
		if err := q.Room("honest"); err != nil || q.find("honest") != nil {
			t.Errorf("behind actions of %d bytes, others wait for more than two entries (%v)", size, err)
		}
	}
}
