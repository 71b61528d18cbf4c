package deliberatic_test

import (
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
)

func TestAYesThatStatesAllowCountsForNoOtherAnswer(t *testing.T) {
	r := newRig(t)
	round, deny, allow := r.callRound(obj{"on_rejected": "human"}, "deny", "allow")
	r.Version = 4
	r.refused(deliberatic.CodeOtherWinner, "ann", "confirm", obj{"round": round, "winner": deny, "accept": true, "answer": "allow"})
	for _, who := range agents {
		r.confirm(who, round, deny, who == "ann")
	}
	r.refused(deliberatic.CodeOtherWinner, "hal", "review", obj{"round": round, "winner": deny, "answer": "allow"})
	r.refused(deliberatic.CodeOtherWinner, "hal", "review", obj{"round": round, "answer": "allow"})
	if a := r.do("hal", "review", obj{"round": round, "winner": allow, "answer": "allow"}).Verdict.Approval; !a.Approved {
		t.Errorf("%+v", a)
	}
}
