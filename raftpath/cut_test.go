package raftpath

import (
	"fmt"
	"testing"

	"github.com/hashicorp/raft"
)

func TestACutKeepsBetweenOneAndTwoLimitsOfBytes(t *testing.T) {
	t.Parallel()
	c, cuts := cutter{due: make(chan uint64, 1)}, ""
	for index := uint64(1); index <= 10; index++ {
		if c.count([]*raft.Log{{Index: index, Data: make([]byte, 10)}}, 30); len(c.due) > 0 {
			cuts += fmt.Sprintf("at %d up to %d. ", index, <-c.due)
		}
	}
	if want := "at 6 up to 3. at 9 up to 6. "; cuts != want {
		t.Errorf("got %q, want %q", cuts, want)
	}
}

func TestALogOfFewEntriesIsCutBySize(t *testing.T) {
	timing := quick
	timing.SnapshotThreshold, timing.TrailingLogs = 1000, 1000
	x := newCluster(t, 1, timing).leader()
	for i := range 6 {
		x.submit(fmt.Sprint("action-", i))
	}
	run := x.path.running()
	index := run.r.LastIndex() - 2
	run.cutter.due <- index
	eventually(t, "the log to be cut", func() bool {
		first, _ := run.disk.Logs.FirstIndex()
		return first == index+1 && run.r.ReloadableConfig().TrailingLogs == timing.TrailingLogs
	})
}
