package deliberatic_test

import (
	"slices"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
)

type rankings struct{ Before, After []deliberatic.Strength }

// foresee checks a preview against the standing before and after send.
func (r *rig) foresee(actor, round string, params obj, send func()) (p rankings) {
	r.t.Helper()
	params["round"] = round
	if err := r.Query("deliberatic.preview", actor, params, &p); err != nil {
		r.t.Fatal(err)
	}
	if now := r.strengths(round); !slices.Equal(p.Before, now) {
		r.t.Errorf("before %v: previewed %v, and it is %v", params, p.Before, now)
	}
	r.Advance(1)
	send()
	alike := func(a, b deliberatic.Strength) bool { return a.Author == b.Author && a.SigmaNano == b.SigmaNano }
	if now := r.strengths(round); !slices.EqualFunc(p.After, now, alike) {
		r.t.Errorf("after %v: previewed %v, and it is %v", params, p.After, now)
	}
	return p
}

func TestAPreviewIsWhatTheActionsThenDo(t *testing.T) {
	for _, opening := range []obj{nil, oneVote, {"method": "merit"}, {"method": "track-record"}, {"method": "specification"}} {
		r := newRigOfFive(t)
		round, half := r.open(opening), evidence(0.5, 0)
		state := func(actor, answer string) (id string) {
			r.foresee(actor, round, obj{"add": "position", "answer": answer, "evidence": half}, func() {
				id = r.position(actor, round, answer, 0.5)
			})
			return id
		}
		first, second, slip := state("ann", "Postgres"), state("bob", "DynamoDB"), state("cid", "postgres")
		r.foresee("cid", round, obj{"add": "support", "target": first, "evidence": half, "withdraw": []string{slip}}, func() {
			r.support("cid", round, first, 0.5)
			r.withdraw("cid", round, slip)
		})
		r.foresee("dan", round, obj{"add": "challenge", "target": second, "evidence": half}, func() {
			r.challenge("dan", round, second, 0.5)
		})
		r.foresee("bob", round, obj{"withdraw": []string{second}}, func() { r.withdraw("bob", round, second) })
	}
}

func TestAPreviewShowsThatLateWeakEvidenceLosesTheLead(t *testing.T) {
	r := newRigOfFive(t)
	round, weak := r.open(oneVote), evidence(0.25, 0)
	own, other := r.position("ann", round, "Postgres", 0.75), r.position("bob", round, "DynamoDB", 0.5)
	r.done(round, five...)
	p := r.foresee("ann", round, obj{"add": "evidence", "target": own, "evidence": weak}, func() {
		r.do("ann", "evidence", obj{"round": round, "argument": own, "evidence": weak})
	})
	if p.Before[0].Position != own || p.After[0].Position != other {
		t.Errorf("%+v", p)
	}
}

func TestAPreviewIsRefusedAsItsActionWouldBe(t *testing.T) {
	r := newRigOfFive(t)
	round := r.open(nil)
	yes := r.position("ann", round, "yes", 0.5)
	for _, c := range []struct {
		code, actor string
		params      obj
	}{
		{deliberatic.CodeNotParticipant, "zoe", obj{"add": "support", "target": yes}},
		{deliberatic.CodeSameAnswer, "bob", obj{"add": "position", "answer": "yes"}},
		{deliberatic.CodeNotYours, "bob", obj{"withdraw": []string{yes}}},
		{deliberatic.CodeMissingArgument, "bob", obj{"add": "challenge"}},
		{machine.CodeMalformed, "bob", obj{"add": "position"}},
	} {
		c.params["round"] = round
		err := r.Query("deliberatic.preview", c.actor, c.params, new(rankings))
		if refusal, ok := machine.IsRefusal(err); !ok || refusal.Code != c.code {
			t.Errorf("%v: got %v, want %s", c.params, err, c.code)
		}
	}
}

func TestAPreviewWeighsTheFactsOfAPosition(t *testing.T) {
	r := newGoverned(t, "")
	round := r.open(obj{"task": task})
	params := obj{"add": "position", "answer": "yes", "evidence": evidence(0.5, 0), "facts": harmless}
	r.foresee("ann", round, params, func() { r.must("ann", round, "yes", 0.5, harmless) })
}

func TestAPreviewKnowsThatOtherRoundsHaveSpentTheCredit(t *testing.T) {
	r := newRigOfFive(t)
	round, no, yes := r.outweigh(nil)
	for range 3 {
		other, _, _ := r.outweigh(nil)
		r.done(other, trio...)
	}
	p := r.foresee("bob", round, obj{"add": "challenge", "target": no}, func() {
		r.do("bob", "challenge", obj{"round": round, "target": no})
	})
	if p.After[0].Position != yes {
		t.Errorf("%+v", p)
	}
}

func TestAPreviewAndASummaryAreRightAfterAWithdrawal(t *testing.T) {
	for _, opening := range []obj{nil, oneVote, {"method": "track-record"}} {
		r := newRigOfFive(t)
		round := r.open(opening)
		r.position("ann", round, "yes", 0.51)
		no, slip := r.position("bob", round, "no", 0.5), r.position("cid", round, "No", 0.5)
		params := obj{"add": "support", "target": no, "evidence": evidence(0.5, 0), "withdraw": []string{slip}}
		r.foresee("cid", round, params, func() {
			r.support("cid", round, no, 0.5)
			r.withdraw("cid", round, slip)
		})
		r.wantSummary(round, "“no” beat “yes”", "2 to 1 in backers", "support", "without that", "ann dissented")
	}
}
