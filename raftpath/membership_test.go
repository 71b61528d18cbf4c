package raftpath

import (
	"fmt"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// history writes n actions and cuts every log right behind them.
func (c *cluster) history(n int) {
	c.t.Helper()
	l := c.leader()
	for i := range n {
		l.submit(fmt.Sprint("history ", i))
	}
	c.same(c.nodes...)
	for _, x := range c.nodes {
		if err := x.path.running().r.Snapshot().Error(); err != nil {
			c.t.Fatal(err)
		}
		if first, err := x.path.running().disk.Logs.FirstIndex(); err != nil || first < uint64(n)/2 {
			c.t.Fatalf("the log of node %d begins at %d (%v): it was not cut", x.i, first, err)
		}
	}
}

// short keeps three entries behind a snapshot.
func short() Timing {
	t := quick
	t.TrailingLogs = 3
	return t
}

func (x *node) voters() []string { return x.path.Status().Voters }

func TestAnObserverFollowsALogThatWasCut(t *testing.T) {
	testmode.E2E(t)
	c := newClusterWith(t, 3, short(), dumping)
	c.history(30)
	c.prune(t, c.nodes...)
	var seen []Progress
	c.config = func(x *node, cfg *Config) { cfg.OnProgress = func(p Progress) { seen = append(seen, p) } }
	x := c.add()
	x.start()
	c.same(c.nodes...)
	if s := x.path.Status(); s.Role != Observer || len(s.Voters) != 3 || x.path.running() != nil {
		t.Fatalf("an observer runs raft, or does not know the voters: %+v", s)
	}
	c.leader().submit("later")
	c.same(c.nodes...)
	answer, _ := x.submit("from the observer")
	if got := x.get("a/from the observer"); got != answer {
		t.Fatalf("the observer reads %q after it was told %q", got, answer)
	}
	if err := x.path.ReadIndex(t.Context()); err != nil {
		t.Fatal(err)
	}
	x.kill()
	if len(seen) == 0 || seen[0].From == "" || !slices.ContainsFunc(seen, func(p Progress) bool { return p.Bytes > 0 && p.Of >= p.Bytes }) ||
		!slices.ContainsFunc(seen, func(p Progress) bool { return p.Done }) {
		t.Fatalf("no progress was shown: %+v", seen)
	}
}

func TestAnObserverMovesOnWhenItsServerDies(t *testing.T) {
	testmode.E2E(t)
	c := newCluster(t, 4, quick)
	c.leader().submit("one")
	x := c.add()
	x.start()
	c.same(c.nodes...)
	for _, y := range c.nodes[:2] {
		y.kill()
		c.nodes[2].submit(fmt.Sprint("after ", y.i))
		c.same(c.nodes[2], x)
		y.start()
		c.leader()
	}
	x.kill()
	x.open()
	before := x.entries()
	c.leader().submit("while it is down")
	x.start()
	c.same(c.nodes...)
	x.appliedOnce(before, 1)
}

// entries is how many are in a node's state.
func (x *node) entries() uint64 { return u64([]byte(x.get("m/head"))) }

func TestAnObserverOfAnUnsignedLogStopsWhenItsOwnDiffers(t *testing.T) {
	testmode.E2E(t)
	c := newClusterWith(t, 3, quick, unsigned)
	c.leader().submit("one")
	x := c.add()
	x.start()
	c.same(c.nodes...)
	at := x.path.Head().Index
	x.ledger.lie.Store(true)
	c.leader().submit("two")
	eventually(t, "the stop", func() bool { return x.fatal.Load() != nil })
	if err := *x.fatal.Load(); code(err) != CodeDiverged {
		t.Fatalf("stopped by %v", err)
	}
	if now := x.path.Head().Index; now != at {
		t.Fatalf("the differing entry was kept: raft index %d after %d", now, at)
	}
}

func TestAFifthNodeBecomesAVoterOfAClusterWithACutLog(t *testing.T) {
	testmode.E2E(t)
	c := newClusterWith(t, 4, short(), dumping)
	c.history(30)
	c.prune(t, c.nodes...)
	x := c.add()
	x.start()
	l := c.load(2, c.nodes[:4]...)
	c.reconcile(c.nodes...)
	eventually(t, "five voters everywhere", func() bool {
		for _, y := range c.nodes {
			if len(y.voters()) != 5 {
				return false
			}
		}
		return true
	})
	l.end()
	eventually(t, "the fifth node to run Raft", func() bool { s := x.path.Status(); return s.Role == Follower || s.Role == Leader })
	x.submit("from the fifth")
	c.same(c.nodes...)
	// Its vote counts: without two of the old ones three of five decide.
	c.nodes[0].kill()
	c.nodes[1].kill()
	c.leader().submit("three of five")
	x.kill()
	x.start()
	x.submit("after its restart")
	c.same(c.nodes[2], c.nodes[3], x)
}

func TestAVoterIsReplacedInOneStep(t *testing.T) {
	testmode.E2E(t)
	c := newCluster(t, 3, quick)
	c.leader().submit("one")
	x := c.add()
	x.start()
	gone := c.nodes[0]
	c.reconcile(c.nodes[1], c.nodes[2], x)
	want := []string{c.nodes[1].id, c.nodes[2].id, x.id}
	slices.Sort(want)
	smallest := 3
	eventually(t, "the new voters", func() bool {
		v := c.nodes[1].voters()
		smallest = min(smallest, len(v))
		return slices.Equal(v, want)
	})
	if smallest < 3 {
		t.Fatalf("there were %d voters on the way", smallest)
	}
	gone.kill()
	x.submit("two")
	c.same(c.nodes[1], c.nodes[2], x)
}

func TestAVoterBehindACutLogFetchesStateAndGoesOn(t *testing.T) {
	testmode.E2E(t)
	c := newClusterWith(t, 4, short(), dumping)
	c.leader().submit("one")
	c.same(c.nodes...)
	x := c.followers()[0]
	x.kill()
	rest := slices.DeleteFunc(slices.Clone(c.nodes), func(y *node) bool { return y == x })
	l := c.leader()
	for i := range 30 {
		l.submit(fmt.Sprint("missed ", i))
	}
	c.same(rest...)
	for _, y := range rest {
		if err := y.path.running().r.Snapshot().Error(); err != nil {
			t.Fatal(err)
		}
	}
	c.prune(t, rest...)
	x.start()
	c.same(c.nodes...)
	if n := uint64(x.ledger.applied.Load()); n > x.entries()-20 {
		t.Fatalf("%d entries were applied one by one: the log was not cut", n)
	}
	x.submit("back")
	// It votes with a log that begins in the middle.
	c.leader().kill()
	c.leader().submit("next leader")
	x.kill()
	x.start()
	x.submit("after a restart")
}

func TestASnapshotIsTakenRightAfterAMembershipChange(t *testing.T) {
	testmode.E2E(t)
	c := newCluster(t, 3, quick)
	c.leader().submit("one")
	x := c.add()
	x.start()
	c.reconcile(c.nodes...)
	eventually(t, "four voters", func() bool { return len(x.voters()) == 4 && len(c.nodes[0].voters()) == 4 })
	x.submit("in the new group")
	c.same(c.nodes...)
	for _, y := range c.nodes {
		eventually(t, "a snapshot", func() bool {
			if r := y.path.running(); r != nil && r.r.Snapshot().Error() == nil {
				return true
			}
			x.submit("another") // a node that has fetched the last entry has nothing new for a snapshot
			return false
		})
	}
	x.kill()
	x.start()
	x.submit("two")
	c.same(c.nodes...)
	if len(x.voters()) != 4 {
		t.Fatalf("voters %v", x.voters())
	}
}

func TestANodeThatWasAwayAcceptsALeaderItHasNeverHeardOf(t *testing.T) {
	testmode.E2E(t)
	c := newCluster(t, 3, quick)
	c.leader().submit("one")
	c.same(c.nodes...)
	away := c.followers()[0]
	away.kill()
	x := c.add()
	x.start()
	c.reconcile(c.nodes...)
	eventually(t, "four voters", func() bool { return len(x.voters()) == 4 })
	for c.leader() != x {
		hand(t, c.leader())
	}
	x.submit("two")
	away.start()
	eventually(t, "what it missed", func() bool { return away.get("a/two") != "" })
	c.same(c.nodes...)
}
