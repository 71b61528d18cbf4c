//go:build e2e

package node

import (
	"crypto/rand"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/nodetest"
	"github.com/deliberd/deliberd/raftpath"
)

// withAda is a node with one agent.
func withAda(t *testing.T) *fixture {
	y := &fixture{solo: founded(t)}
	y.start()
	y.AddAda()
	return y
}

// fourVoters returns the nodes of a cluster that has grown from y's, the leader first.
func (y *fixture) fourVoters(t *testing.T) []*Node {
	nodes := []*Node{y.Node}
	for len(nodes) < 4 {
		cfg := y.stranger(t)
		cfg.Timing = y.cfg.Timing
		y.Must(Join(y.Ctx, cfg, y.Invite(membership.RoleVoter, time.Hour)))
		n, err := Start(y.Ctx, cfg)
		y.Must(err)
		t.Cleanup(func() { y.Must(n.Close()) })
		nodes = append(nodes, n)
		y.Await(func() bool {
			return !slices.ContainsFunc(nodes, func(n *Node) bool {
				st := n.parts.Path.Status()
				return len(st.Voters) < len(nodes) || !st.CaughtUp
			})
		})
	}
	y.Await(func() bool {
		leader := slices.IndexFunc(nodes, func(n *Node) bool { return n.parts.Path.Status().Role == raftpath.Leader })
		if leader >= 0 {
			nodes[0], nodes[leader] = nodes[leader], nodes[0]
		}
		return leader >= 0
	})
	return nodes
}

func TestALeaderThatIsFedJunkStopsOrderingItAndIsNotBlamed(t *testing.T) {
	testmode.LongOnly(t)
	y := withAda(t)
	y.stop()
	y.cfg.Timing = raftpath.Timing{}
	y.start()
	nodes := y.fourVoters(t)
	for range 60 {
		junk := make([]byte, raftpath.MaxActionBytes)
		_, _ = rand.Read(junk)                            // never fails
		_, _, _ = nodes[0].parts.Path.Submit(y.Ctx, junk) // refused in apply, or before
	}
	if _, refused := y.ordered(); refused == 0 || refused > 20 {
		t.Errorf("%d MiB of junk are ordered", refused)
	}
	large := object{"type": "observation", "domain": "ops.db", "payload": object{"text": strings.Repeat("x", 30_000)}}
	for _, n := range nodes {
		_, err := n.Submit(y.Ctx, y.SignedAt(time.Now().Add(time.Hour), "acp.submit", large))
		nodetest.RefusedWith(t, err, machine.CodeIDFromFuture)
		_, err = n.Submit(y.Ctx, y.SignedAt(time.Now(), "acp.submit", large))
		y.Must(err)
		if st, err := n.Status(y.Ctx); err != nil || st.Attested.Resets > 0 {
			t.Errorf("%+v, %v", st.Attested, err)
		}
	}
}
