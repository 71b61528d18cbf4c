package deliberatic_test

import (
	"slices"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
)

const literalLaw = "name: e\nversion: 1\nelo: literal\n"

// duel lets ann's A, which cid supports, win against bob's B. dan acts before the others are done, if at all.
func (r *rig) duel(round string, dan func(a, b string)) *deliberatic.Account {
	r.t.Helper()
	a, b := r.position("ann", round, "A", 0.9), r.position("bob", round, "B", 0.3)
	r.do("cid", "support", obj{"round": round, "target": a, "evidence": evidence(0.9, 0), "probability": 0.7})
	if dan != nil {
		dan(a, b)
	}
	return r.finish(round)
}

// wantRatings checks those of ann, bob, cid and dan.
func (r *rig) wantRatings(domain string, want ...float64) {
	r.t.Helper()
	var got []float64
	for _, id := range agents {
		got = append(got, r.reputation(id, domain).Rating)
	}
	if !slices.Equal(got, want) {
		r.t.Errorf("the ratings in %q are %v, want %v", domain, got, want)
	}
}

func TestAConstitutionSelectsTheLiteralEloRule(t *testing.T) {
	for _, method := range []string{"fixed-point", "track-record"} {
		r := under(t, literalLaw)
		round := r.open(obj{"method": method})
		r.duel(round, nil)
		r.wantRatings("risk", 1216, 1184, 1200, 1200)
		r.do("op", "outcome", obj{"round": round, "answer": "B"})
		r.wantRatings("risk", 1216, 1208, 1200, 1200)
		r.wantRatings("", 1204, 1196, 1200, 1200)
		if cid := r.reputation("cid", "risk"); cid.Calibration.N != 1 || (cid.Outcomes == 1) != (method == "track-record") {
			t.Errorf("%s: the supporter's record is %+v", method, cid)
		}
	}
}

func TestTheLiteralEloRuleHasABonusAndNoPenalty(t *testing.T) {
	for truth, want := range map[string][]float64{"A": {1216, 1184, 1200, 1200}, "B": {1216, 1208, 1200, 1224}} {
		r := under(t, literalLaw)
		round := r.open(nil)
		r.duel(round, func(a, _ string) { r.do("dan", "challenge", obj{"round": round, "target": a}) })
		r.do("op", "outcome", obj{"round": round, "answer": truth})
		r.wantRatings("risk", want...)
	}
}

func TestOnlyTheConstitutionAtTheOpeningSelectsTheEloRule(t *testing.T) {
	r := newRig(t)
	r.refused(machine.CodeMalformed, "ann", "open", obj{"title": "x", "domain": "risk", "elo": "literal"})
	round := r.open(obj{"task": obj{"elo": "literal"}})
	r.ratify("op", literalLaw)
	r.duel(round, nil)
	r.wantRatings("risk", 1208, 1184, 1208, 1200)
	r.do("op", "outcome", obj{"round": round, "answer": "B"})
	r.wantRatings("risk", 1188, 1224, 1188, 1200)
}

func TestTheEloRuleOfARoundIsVerified(t *testing.T) {
	for _, c := range []struct {
		law, lie string
		rules    uint64
		dissents int
	}{{literalLaw, "", 4, 1}, {"name: e\nversion: 1\n", "literal", 2, 2}} {
		r := under(t, c.law)
		round := r.open(nil)
		a := r.duel(round, func(_, b string) { r.do("dan", "support", obj{"round": round, "target": b}) })
		if a.Round.Rules != c.rules || len(a.Verdict.Dissents) != c.dissents {
			t.Errorf("rules %d, dissents %+v", a.Round.Rules, a.Verdict.Dissents)
		}
		a.Round.Elo = c.lie
		if _, err := a.Uphold(c.law); err == nil {
			t.Errorf("the rule %q passes under\n%s", c.lie, c.law)
		}
	}
}
