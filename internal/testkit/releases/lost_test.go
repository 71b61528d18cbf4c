//go:build e2e

package releases_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

func TestTodaysNodesContinueTheRecoveredClusterOfEveryRelease(t *testing.T) {
	t.Parallel()
	forEachRelease(t, releases.Recovered, func(f *fixture) {
		f.wantRecoveryNotAccepted()
		c := f.start()
		c.awaitService()
		c.compareQueries()
		c.compareEvents()
		c.repeatActions()
		c.exportAgain()

		c.upgrade()
		c.askAgainAfterVoiding()
		c.finishOpenDecisions()
		c.decideContestedRound()
	})
}

// wantRecoveryNotAccepted checks that a proof from after the recovery needs its hash.
func (f *fixture) wantRecoveryNotAccepted() {
	p, err := proof.Parse(f.read("files", "proofs", "answer.genesis.proof"))
	f.must(err)
	trust, err := proof.NewTrust(f.genesis)
	f.must(err)
	_, err = trust.Check(p)
	if refusal, ok := machine.IsRefusal(err); !ok || refusal.Code != "recovery_not_accepted" {
		f.t.Errorf("verifying without the recovery's hash: got %v, want recovery_not_accepted", err)
	}
}

func TestTodaysNodesContinueTheUnsignedClusterOfEveryRelease(t *testing.T) {
	t.Parallel()
	forEachRelease(t, releases.Unsigned, func(f *fixture) {
		c := f.start()
		c.Ordered = true
		c.agreeUnsigned()
		c.compareQueries()
		c.compareEvents()
		c.repeatActions()

		c.finishOpenDecisions()
		c.agreeUnsigned()
	})
}

// agreeUnsigned waits until all nodes are ready, have the same log, and report that it gets no signatures.
func (c *cluster) agreeUnsigned() {
	unsigned := func(p api.Problem) bool { return strings.Contains(p.Message, "continues without signatures") }
	c.Await(func() error {
		var root string
		for i, n := range c.nodes {
			s, err := n.Status(c.Ctx)
			if err != nil {
				return err
			}
			if i == 0 {
				root = s.DecisionLog.Root
			}
			if !s.Ready || s.DecisionLog.Root != root || !slices.ContainsFunc(s.Problems, unsigned) {
				return fmt.Errorf("node %d has the status %+v, want it ready and unsigned, with the root %s", i+1, s, root)
			}
		}
		return nil
	})
}
