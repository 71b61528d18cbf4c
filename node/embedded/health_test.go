package embedded_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
)

// awaitHealth waits until every living node lists these problem codes, and lets so many voters fail.
func (l *lab) awaitHealth(mayFail int, codes ...string) {
	l.Helper()
	for _, n := range l.living() {
		l.await("the problems "+strings.Join(codes, ", "), func() bool {
			st := l.status(n)
			slices.SortFunc(st.Problems, func(a, b api.Problem) int { return strings.Compare(a.Code, b.Code) })
			return *st.MayFail == mayFail && slices.EqualFunc(st.Problems, codes, func(p api.Problem, code string) bool { return p.Code == code })
		})
	}
}

func TestARestoredVoterIsReportedEverywhereAndSignsAgainAfterARenewal(t *testing.T) {
	testmode.E2E(t)
	if ranVirtually(t, TestARestoredVoterIsReportedEverywhereAndSignsAgainAfterARenewal) {
		return
	}
	l := newLab(t, quick, nil)
	victim := (l.leader() + 1) % 4
	id, saved := l.Node(victim).ID(), filepath.Join(t.TempDir(), "copy")
	renew := func() {
		l.Helper()
		l.await("a new key to be announced and renewed", func() bool {
			_, err := l.as(embedded.OperatorID, l.doors()...).Do(l.ctx, string(membership.KindRenew), membership.Renew{Node: id})
			if client.CodeOf(err) != membership.CodeKeyInUse {
				l.must(err)
			}
			return err == nil
		})
	}
	l.must(l.Kill(victim))
	l.awaitHealth(0, "voter_down")
	l.must(os.CopyFS(saved, os.DirFS(l.dir(victim))))
	l.must(l.Revive(l.ctx, victim))
	l.awaitHealth(1)
	l.signs(l.Node(victim), (victim+1)%4)
	l.must(l.Revive(l.ctx, (victim+1)%4))

	l.must(l.Kill(victim))
	l.must(os.RemoveAll(l.dir(victim)))
	l.must(os.Rename(saved, l.dir(victim)))
	l.must(l.Revive(l.ctx, victim))
	l.awaitHealth(0, "not_signing")
	for i, url := range l.urls {
		p := l.status(l.Node(i)).Problems
		if len(p) != 1 || p[0].Node != id || !strings.Contains(p[0].Fix, "deliberd renew") {
			t.Errorf("node %d lists %+v", i+1, p)
		}
		if l.metric(url, "deliberd_problems", "not_signing") != 1 || (l.metric(url, "deliberd_pbft_signing", "") == 0) != (i == victim) {
			t.Errorf("the metrics of node %d do not show it", i+1)
		}
	}

	// With one more voter down nothing is attested, and no quorum can sign a renewal.
	other := (victim + 2) % 4
	l.must(l.Kill(other))
	l.await("the refusal of a renewal", func() bool {
		_, err := l.as(embedded.OperatorID, l.urls[victim]).Do(l.ctx, string(membership.KindRenew), membership.Renew{Node: id})
		return client.CodeOf(err) == node.CodeTooFewSigners
	})
	l.awaitHealth(-1, "attestation_stalled", "not_signing", "voter_down")
	l.must(l.Revive(l.ctx, other))

	renew()
	l.awaitHealth(1)
	l.signs(l.Node(victim), (victim+2)%4)
	l.awaitHealth(0, "voter_down")
	if guilty := l.guilty((victim + 1) % 4); guilty != "" {
		t.Errorf("%s has equivocated", guilty)
	}
}

func TestEveryNodeNamesABrokenLinkAndCountsIt(t *testing.T) {
	testmode.E2E(t)
	if ranVirtually(t, TestEveryNodeNamesABrokenLinkAndCountsIt) {
		return
	}
	l := newLab(t, quick, nil)
	leader := l.leader()
	a, b := l.Node((leader+1)%4), l.Node((leader+2)%4)
	want := []api.Link{{A: min(a.ID(), b.ID()), B: max(a.ID(), b.ID())}}
	a.Cut(b.ID())
	for i, n := range l.living() {
		l.await("the broken link", func() bool { return slices.Equal(l.status(n).BrokenLinks, want) })
		if st := l.status(n); *st.MayFail != 0 || !st.Ready || l.metric(l.urls[i], "deliberd_problems", "link_broken") != 1 {
			t.Errorf("node %d lets %d fail, and lists %+v", i+1, *st.MayFail, st.Problems)
		}
	}
	a.Heal(b.ID())
	l.awaitHealth(1)

	l.must(l.Kill((leader + 1) % 4))
	l.awaitHealth(0, "voter_down")
}
