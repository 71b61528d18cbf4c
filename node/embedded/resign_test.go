//go:build e2e

package embedded_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/service/resign"
	"github.com/deliberd/deliberd/node/embedded"
)

// resignation is a request to node i in its present term, signed with who's key in the name of actor.
func (l *lab) resignation(i int, who *client.Identity, actor string, age time.Duration) resign.Params {
	l.Helper()
	st := l.status(l.Node(i))
	a, err := who.Key().Sign(st.ClusterID, ulid.MustNewDefault(time.Now().Add(-age)).String(), resign.Method, actor,
		resign.Body{NodeID: st.NodeID, Epoch: st.Epoch, Generation: st.Generation, Term: st.Term})
	l.must(err)
	return resign.Params{Action: canon.MustMarshal(a)}
}

func (l *lab) ownResignation(i int) resign.Params {
	return l.resignation(i, l.Operator(), embedded.OperatorID, 0)
}

// resign sends a request to node i, and expects this error code or none.
func (l *lab) resign(i int, p resign.Params, code string) (r resign.Result) {
	l.Helper()
	err := l.as(embedded.OperatorID, l.urls[i]).Query(l.ctx, resign.Method, p, &r)
	if (err == nil) != (code == "") || err != nil && client.CodeOf(err) != code {
		l.Fatalf("got %+v, %v, want the code %q", r, err, code)
	}
	return r
}

func TestALeaderGivesUpTheLeadAndRevokesNothing(t *testing.T) {
	for _, voters := range []int{2, 3, 4} {
		t.Run(fmt.Sprint(voters), virtual(func(t *testing.T) {
			l := newLabOf(t, voters, quick, nil)
			l.awaitHealth((voters - 1) / 2)
			writers := l.writeAs(l.ordered, 40, l.urls...)
			l.await("the first writes", func() bool { return writers.count() > 0 })
			earlier := map[int]resign.Params{}
			for range voters + 1 { // so one node leads twice
				old := l.leader()
				if replay, ok := earlier[old]; ok {
					l.resign(old, replay, "stale_request")
				}
				request := l.ownResignation(old)
				earlier[old] = l.ownResignation(old) // never used, and newer
				r := l.resign(old, request, "")
				if next := l.leader(); !r.Resigned || next == old || r.Leader != l.Node(next).ID() {
					t.Fatalf("node %d leads after node %d: %+v", next, old, r)
				}
				if again := l.resign(old, request, ""); again.Resigned || again.Leader != r.Leader {
					t.Errorf("a follower responds with %+v", again)
				}
			}
			l.holds(l.urls[0], writers.end())
			if reset := l.status(l.Node(0)).Attested.LastReset; reset != nil && reset.Ground != "resigned" {
				t.Errorf("a leader was blamed: %+v", reset)
			}
		}))
	}
}

func TestOnlyAFreshRequestOfItsOperatorMakesANodeResign(t *testing.T) {
	if ranVirtually(t, TestOnlyAFreshRequestOfItsOperatorMakesANodeResign) {
		return
	}
	l := newLab(t, quick, nil)
	leader := l.leader()
	l.resign(leader, resign.Params{Action: []byte("{}")}, "malformed")
	l.resign(leader, l.resignation(leader, l.cast["ada"], "ada", 0), "not_authorized")
	l.resign(leader, l.resignation(leader, l.cast["ada"], embedded.OperatorID, 0), "bad_signature")
	l.resign(leader, l.resignation(leader, l.Operator(), embedded.OperatorID, 2*time.Minute), "stale_request")
	l.resign(leader, l.ownResignation((leader+1)%4), "not_authorized")
	if l.leader() != leader {
		t.Error("a refused request has moved the lead")
	}
}

func TestALeaderWithoutASuccessorContinues(t *testing.T) {
	for voters, down := range map[int]int{1: 0, 5: 2} {
		t.Run(fmt.Sprint(voters), virtual(func(t *testing.T) {
			l := newLabOf(t, voters, quick, nil)
			leader := l.leader()
			for i := range down {
				l.must(l.Kill((leader + 1 + i) % voters))
			}
			request := l.ownResignation(leader)
			l.resign(leader, request, "no_successor")
			l.resign(leader, request, "stale_request")
			_, err := l.ordered("ada", l.urls[leader]).Do(l.ctx, "acp.submit", observation(1))
			l.must(err)
		}))
	}
}
