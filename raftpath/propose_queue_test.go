package raftpath

import (
	"fmt"
	"testing"

	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// These tests check that batches are bounded and fair.

func TestABatchIsBoundedInBytesAndNumberAndTakesAtLeastOne(t *testing.T) {
	sizes := func(batch []*pending) (out []int) {
		for _, p := range batch {
			out = append(out, len(p.action))
		}
		return out
	}
	var q queue
	for _, size := range []int{2 * wire.MaxBatchBytes, wire.MaxBatchBytes / 2, wire.MaxBatchBytes / 2, 1} {
		q.push(&pending{action: make([]byte, size)})
	}
	for range wire.MaxBatch + 1 {
		q.push(&pending{action: []byte{1}})
	}
	for i, want := range []int{1, 2, wire.MaxBatch, 2, 0} {
		if got := sizes(q.take(wire.MaxBatch, wire.MaxBatchBytes, nil)); len(got) != want {
			t.Errorf("batch %d holds %d actions, expected %d", i, len(got), want)
		}
	}
}

func TestOneNodeCannotKeepTheOthersActionsOutOfEntries(t *testing.T) {
	for _, size := range []int{1, wire.MaxActionBytes} {
		var q queue
		for large := make([]byte, size); q.room("flooding") == nil; {
			q.push(&pending{from: "flooding", action: large})
		}
		for i := range 200 {
			q.push(&pending{from: "honest", action: fmt.Append(nil, i)})
		}
		q.take(wire.MaxBatch, wire.MaxBatchBytes, nil)
		q.take(wire.MaxBatch, wire.MaxBatchBytes, nil)
		if err := q.room("honest"); err != nil || q.find("honest") != nil {
			t.Errorf("behind actions of %d bytes, others wait for more than two entries (%v)", size, err)
		}
	}
}
