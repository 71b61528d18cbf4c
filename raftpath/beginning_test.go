//go:build e2e

package raftpath

import (
	"fmt"
	"testing"
)

// A log may end just before the leader's begins, or, once the state has been
// fetched, begin above the leader's newest snapshot. raft's leader goes back
// to that snapshot and looks for a common entry below: it must find one.
func TestAVoterFollowsAgainWhereverItsLogAndTheLeadersMeet(t *testing.T) {
	t.Parallel()
	for name, entries := range map[string]struct{ missed, since int }{
		"it ends where the leader's begins": {3, 0}, "one entry above the snapshot": {30, 1},
		"a few entries above the snapshot": {30, 20}, "further above the snapshot than a message reaches": {30, 200},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, 3, short())
			c.same(c.nodes...)
			leader := c.leader()
			away, other := c.followers()[0], c.followers()[1]
			last := away.path.running().r.LastIndex()
			away.kill()
			for i := range entries.missed {
				leader.submit(fmt.Sprint("missed ", i))
			}
			run := leader.path.running()
			if err := run.r.Snapshot().Error(); err != nil {
				t.Fatal(err)
			}
			if first, err := run.disk.Logs.FirstIndex(); err != nil || first <= last {
				t.Fatalf("the leader's log begins at %d, the other's ends at %d (%v)", first, last, err)
			}
			for i := range entries.since {
				leader.submit(fmt.Sprint("since the snapshot ", i))
			}
			away.start()
			c.same(away, leader)
			other.kill() // from here on a majority needs the one that was away
			leader.submit("together")
			c.same(away, leader)
			if away.get("a/together") == "" {
				t.Error("it does not hold the last action")
			}
		})
	}
}
