//go:build e2e

package raftpath

import (
	"fmt"
	"testing"
)

// newStandalone is a cluster without Config.Provisional. No node runs that mode, but
// it is released API.
func newStandalone(t *testing.T, n int) *cluster {
	t.Helper()
	return found(t, n, quick, nil, func(x *node, cfg *Config) {
		cfg.Provisional, cfg.Applier = false, x.ledger
		cfg.Prover, cfg.Admit, cfg.Check = nil, nil, nil
	})
}

func TestAStandalonePathRefusesASecondBootstrap(t *testing.T) {
	c := newStandalone(t, 1)
	x := c.leader()
	if err := x.path.Bootstrap([]string{x.id}); code(err) != CodeBootstrap {
		t.Fatalf("while raft runs: %v", err)
	}
	x.kill()
	x.open()
	if err := x.path.Bootstrap([]string{x.id}); code(err) != CodeBootstrap {
		t.Fatalf("on a used folder: %v", err)
	}
	x.start()
	x.submit("alone")
}

func TestAStandalonePathAddsAVoterThatWasRestartedInAnIdleCluster(t *testing.T) {
	c := newStandalone(t, 3)
	c.followers()[0].submit("one")
	x := c.add()
	x.start()
	c.same(c.nodes...)
	x.kill()
	x.start()
	c.reconcile(c.nodes...)
	eventually(t, "four voters", func() bool { return len(x.voters()) == 4 && len(c.nodes[0].voters()) == 4 })
	x.submit("two")
	x.kill()
	x.start()
	x.submit("after its restart")
	c.final(c.nodes...)
}

func TestAStandalonePathLearnsOfItsRemovalFromTheLog(t *testing.T) {
	t.Parallel()
	for _, down := range []bool{false, true} {
		t.Run(fmt.Sprintf("down=%v", down), func(t *testing.T) {
			c := newStandalone(t, 3)
			gone := c.leader()
			gone.submit("one")
			c.same(c.nodes...)
			if down {
				gone.kill()
			}
			rest := c.remove(gone)
			if down {
				gone.start()
			}
			gone.learns()
			rest[0].submit("two")
			c.same(rest...)
		})
	}
}
