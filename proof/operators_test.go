package proof_test

import (
	"slices"
	"testing"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/proof"
)

func TestAVerifierFollowsTheOperatorsThatAChangeOfTheVotersLists(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	listed := []membership.OperatorKeys{{ID: "successor", Key: w.key().Public().X()}}
	voters, keys := w.voters(4)
	for i := range voters {
		voters[i].Operator = "successor"
	}
	at := uint64(len(w.texts))
	w.add(machine.EpochEvent, membership.VotersChanged{Epoch: 2, N: 4, Voters: voters, Operators: listed})
	w.begin(voters, keys)
	links := []proof.Leaf{w.leaf(1, at)}
	second := w.leaf(2, at)
	links = append(links, w.change(4)) // lists none, as under version 1

	trust := w.trust()
	if founders := trust.Operators(); len(founders) == 0 || founders[0].ID == "successor" {
		t.Fatalf("at the genesis: %v", founders)
	}
	checked, err := trust.Check(w.proof(second, links...))
	w.must(err)
	if !slices.Equal(trust.Operators(), listed) || !slices.Equal(checked.Operators, []string{"successor"}) {
		t.Errorf("operators %v, of the signers %v", trust.Operators(), checked.Operators)
	}
}

func TestAnUnconfirmedVoterSignsForItsInviter(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	voters, keys := w.voters(4)
	next := membership.VotersChanged{Epoch: 2, N: 4, Voters: voters}
	for i, v := range voters {
		voters[i].Operator = "named"
		next.Unconfirmed = append(next.Unconfirmed, membership.Unconfirmed{Node: v.Node, Operator: "named", InvitedBy: "inviter"})
	}
	at := uint64(len(w.texts))
	w.add(machine.EpochEvent, next)
	w.begin(voters, keys)
	checked, err := w.trust().Check(w.proof(w.leaf(2, at), w.leaf(1, at)))
	w.must(err)
	if !slices.Equal(checked.Operators, []string{"inviter"}) {
		t.Errorf("the signers' operators are %v", checked.Operators)
	}
}
