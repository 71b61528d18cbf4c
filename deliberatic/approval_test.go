package deliberatic_test

import (
	"slices"
	"testing"
)

// callRound opens a round on a tool call, for eve. The first answer is ann's and wins, the second is bob's.
func (r *rig) callRound(more obj, first, second string) (round, winner, other string) {
	r.Grant("eve", "risk", "0", "1")
	r.Grant("hal", "risk", "1", "1")
	round = r.do("eve", "open", but(more, obj{"title": "May it?", "domain": "risk", "participants": agents, "task": toolCall, "rule": "supermajority"})).Round
	winner, other = r.position("ann", round, first, 0.9), r.position("bob", round, second, 0.2)
	r.done(round, agents...)
	return round, winner, other
}

func TestAConfirmationOfDenyNeverCountsAsAnApproval(t *testing.T) {
	r := newRig(t)
	round, deny, allow := r.callRound(obj{"on_rejected": "human"}, "deny", "allow")
	for _, who := range agents {
		r.confirm(who, round, deny, who == "ann")
	}
	if a := r.do("hal", "review", obj{"round": round, "winner": allow}).Verdict.Approval; !a.Approved || !slices.Equal(a.By, []string{"hal"}) {
		t.Errorf("%+v", a)
	}
}

func TestAReviewThatTheConstitutionAsksForDoesNotReplaceTheConfirmations(t *testing.T) {
	r := newGoverned(t, "name: calls\nversion: 1\nhard_boundaries:\n  - {id: look, rule: human_review == true, description: A human looks at every call}\n")
	round, allow, _ := r.callRound(obj{}, "allow", "deny")
	for _, who := range agents {
		r.confirm(who, round, allow, who != "dan")
	}
	r.certify(round)
	r.Grant("ann", "risk", "0", "1")
	if a := r.do("hal", "review", obj{"round": round, "winner": allow}).Verdict.Approval; a.Approved {
		t.Errorf("%+v", a)
	}
}
