package raftpath

import (
	"fmt"
	"testing"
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
	for _, size := range []int{2 * maxBatchBytes, maxBatchBytes / 2, maxBatchBytes / 2, 1} {
		q.push(&pending{action: make([]byte, size)})
	}
	for range maxBatch + 1 {
		q.push(&pending{action: []byte{1}})
	}
	for i, want := range []int{1, 2, maxBatch, 2, 0} {
		if got := sizes(q.take(maxBatch, maxBatchBytes, nil)); len(got) != want {
			t.Errorf("batch %d holds %d actions, expected %d", i, len(got), want)
		}
	}
}

func TestOneNodeCannotKeepTheOthersActionsOutOfEntries(t *testing.T) {
	for _, size := range []int{1, maxActionBytes} {
		var q queue
		for large := make([]byte, size); q.room("flooding") == nil; {
			q.push(&pending{from: "flooding", action: large})
		}
		for i := range 200 {
			q.push(&pending{from: "honest", action: fmt.Append(nil, i)})
		}
		q.take(maxBatch, maxBatchBytes, nil)
		q.take(maxBatch, maxBatchBytes, nil)
		if err := q.room("honest"); err != nil || q.find("honest") != nil {
			t.Errorf("behind actions of %d bytes, others wait for more than two entries (%v)", size, err)
		}
	}
}
