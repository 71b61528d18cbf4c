package cluster

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/internal/testkit/harness"
	"github.com/deliberd/deliberd/jepsen/history"
)

func (c *Cluster) sampleInterval() time.Duration { return cmp.Or(c.Sampling, 200*time.Millisecond) }

// Status asks the node now, and waits a second at most.
func (n *Node) Status(ctx context.Context) (client.Status, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	return n.door.Status(ctx)
}

// watch samples a node's status until the cluster is closed.
func (c *Cluster) watch(n *Node) {
	c.watching.Go(func() { c.watchUsage(n) })
	var queue runQueue
	for Sleep(c.life, c.sampleInterval()) {
		st, err := n.Status(c.life)
		starved := queue.read(threadsOf(n.PID()))
		if err != nil {
			n.sample.Store(nil)
			continue
		}
		s := history.Sample{Node: n.Name, Role: st.Role, Ready: st.Ready, Term: st.Term, Epoch: st.Epoch, Generation: st.Generation, Log: history.Head{Size: st.DecisionLog.Size, Root: st.DecisionLog.Root}}
		s.Starved = starved
		if st.Attested != nil {
			s.Attested = history.Head{Size: st.Attested.Size, Root: st.Attested.Root}
			s.Closing = st.Attested.Epoch < st.Epoch
		}
		c.Recorder.With(func(h *history.History) {
			s.At, s.Guilty, s.Diverged = c.Recorder.Now(), h.Names(st.Guilty), h.Names(st.Diverged)
			for _, peer := range st.CutOff {
				s.CutOff = append(s.CutOff, h.Names([]string{peer.NodeID})...)
			}
			if st.Attested != nil && st.Attested.LastReset != nil {
				r := st.Attested.LastReset
				s.LastReset = history.Reset{At: s.At - time.Since(time.UnixMilli(r.AtMS)), Leader: h.IDs[r.Leader], Ground: r.Ground}
			}
			h.Samples = append(h.Samples, s)
		})
		n.sample.Store(&s)
	}
}

// Leader is the member that last said it leads, in the latest view and term; nil if none did.
func (c *Cluster) Leader() (leader *Node) {
	var latest []uint64
	for _, n := range c.Members() {
		s := n.sample.Load()
		if s == nil || s.Role != "leader" {
			continue
		}
		if at := []uint64{s.Epoch, s.Generation, s.Term}; slices.Compare(at, latest) > 0 {
			leader, latest = n, at
		}
	}
	return leader
}

// LongestLog is the most leaves that a member has now, or that one was ever seen to have attested.
func (c *Cluster) LongestLog(ctx context.Context) (leaves uint64) {
	for _, n := range c.Members() {
		st, _ := n.Status(ctx) // one that does not answer has none
		leaves = max(leaves, st.DecisionLog.Size)
	}
	c.Recorder.With(func(h *history.History) {
		for _, s := range h.Samples {
			leaves = max(leaves, s.Attested.Size)
		}
	})
	return leaves
}

// AwaitLevel waits until every member is ready, knows just the members as voters,
// and has at least so many leaves of the decision log attested.
func (c *Cluster) AwaitLevel(ctx context.Context, leaves uint64) error {
	return c.awaitLevel(ctx, leaves, false)
}

// AwaitCorrect is [Cluster.AwaitLevel] for the members that were never marked faulty.
func (c *Cluster) AwaitCorrect(ctx context.Context, leaves uint64) error {
	return c.awaitLevel(ctx, leaves, true)
}

func (c *Cluster) awaitLevel(ctx context.Context, leaves uint64, onlyCorrect bool) error {
	return Await(ctx, func() error {
		members := c.Members()
		for _, n := range members {
			switch st, err := n.Status(context.WithoutCancel(ctx)); {
			case onlyCorrect && n.faulty.Load():
			case err != nil:
				return fmt.Errorf("%s does not answer: see %s", n.Name, n.logFile())
			case !st.Ready:
				return fmt.Errorf("%s is not ready: %s", n.Name, st.Unready)
			case len(st.Voters) != len(members):
				return fmt.Errorf("%s knows %d voters, not %d", n.Name, len(st.Voters), len(members))
			case leaves > 0 && (st.Attested == nil || st.Attested.Size < leaves):
				return fmt.Errorf("%s has %d leaves, and fewer than %d attested", n.Name, st.DecisionLog.Size, leaves)
			}
		}
		return nil
	})
}

// Await calls try until it succeeds, or returns its last error when ctx ends.
func Await(ctx context.Context, try func() error) error {
	return harness.Await(ctx, 50*time.Millisecond, try)
}

// Sleep reports false if ctx has ended before the time is up.
func Sleep(ctx context.Context, d time.Duration) bool {
	return sleep.For(ctx, d) == nil
}
