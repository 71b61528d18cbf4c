//go:build e2e

package embedded_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/p2p"
)

// reportAlone makes a voter promise the next generation, by telling it alone that two others ask for a reset.
func (l *lab) reportAlone(victim int, others ...int) {
	l.Helper()
	n := l.Node(victim)
	st := l.status(n)
	view := attest.View{Epoch: st.Epoch, Generation: st.Generation}
	stop := views.Message{Status: &views.Status{View: view, Promised: view.Generation, Stop: view.Generation + 1, Ground: views.Stall}}
	liars := []*liar{l.impersonate(others[0]), l.impersonate(others[1])}
	for _, bad := range liars {
		l.must(bad.host.SetAddrs(n.ID(), n.Addrs()))
	}
	l.await("the voter's report", func() bool {
		for _, bad := range liars {
			l.must(bad.host.Send(n.ID(), p2p.BFT, stop.Encode()))
		}
		return slices.ContainsFunc(l.status(n).Problems, func(p api.Problem) bool { return p.Code == "not_signing" && p.Node == n.ID() })
	})
	for _, bad := range liars {
		l.must(bad.host.Close())
	}
	for _, i := range others {
		l.must(l.Revive(l.ctx, i))
	}
}

func TestAnIdleClusterNamesAVoterThatHasReportedAloneAndAResignationEndsThat(t *testing.T) {
	for name, tc := range map[string]struct {
		afterLeader int
		oneDown     bool
	}{
		"the leader":                    {0, false},
		"a follower":                    {1, false},
		"a follower, with another down": {1, true},
	} {
		t.Run(name, virtual(func(t *testing.T) {
			l := newLab(t, quick, nil)
			l.awaitHealth(1)
			leader := l.leader()
			victim, other := (leader+tc.afterLeader)%4, (leader+2)%4
			l.reportAlone(victim, other, (leader+3)%4)
			l.awaitHealth(0, "not_signing")
			for _, n := range l.living() {
				l.await("the advice to resign", func() bool {
					p := l.status(n).Problems
					return len(p) == 1 && p[0].Node == l.Node(victim).ID() && strings.Contains(p[0].Fix, "deliberd peers resign")
				})
			}

			if tc.oneDown {
				l.must(l.Kill(other))
				l.awaitHealth(-1, "not_signing", "voter_down")
			}
			l.resign(leader, l.ownResignation(leader), "")
			if tc.oneDown {
				l.must(l.Revive(l.ctx, other))
			}
			l.awaitHealth(1)
			l.signs(l.Node(victim), other)
		}))
	}
}
