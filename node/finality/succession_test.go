package finality

import (
	"slices"
	"testing"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/proof"
)

func TestInAnEpochThatHasEndedANodeHeedsNoVoterAndCountsAsBehind(t *testing.T) {
	d := &driver{Service: &Service{epoch: 1, trust: &proof.Trust{}}}
	messages := []views.Message{
		{Status: &views.Status{}},
		{Attest: &attest.Message{Told: true, Question: 1}},
		{Attest: &attest.Message{Statements: []attest.Signed{{Statement: attest.Statement{Kind: attest.Final}}}}},
	}
	for _, c := range []struct {
		own, known uint64
		behind     bool
	}{{1, 1, false}, {1, 3, true}, {2, 2, true}, {3, 3, false}} {
		d.epoch = c.own
		d.trustSince(c.known)
		for i, m := range messages {
			if d.heeds(m) == c.behind || d.Overtaken() != c.behind {
				t.Errorf("%+v: message %d is heeded: %v; overtaken: %v", c, i, d.heeds(m), d.Overtaken())
			}
		}
	}
}

func TestANodesOwnLogOverrulesTheSuccessorsThatAPeerHasShown(t *testing.T) {
	t.Parallel()
	s := alone(t)
	invented, joined := s.cfg.Founded.Voters[0], s.key()
	invented.Node = s.key().Public().PeerID()
	s.trusting.Lock()
	s.must(s.trust.Assume(membership.VotersChanged{Epoch: 2, Voters: []membership.Voter{invented}}))
	s.trusting.Unlock()
	s.Applied(s.admit(joined)...)
	s.reaches(2)
	if got := s.Successors(1); len(got) != 2 || !slices.Contains(got, joined.Public().PeerID()) {
		t.Errorf("the node believes in the voters %v", got)
	}
	if got := s.Successors(2); got != nil {
		t.Errorf("the present epoch has the successors %v", got)
	}
}
