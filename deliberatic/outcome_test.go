package deliberatic_test

import (
	"encoding/json"
	"math"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/reputation"
)

func (r *rig) reputation(agent, domain string) deliberatic.Reputation {
	r.t.Helper()
	var out deliberatic.Reputation
	p := obj{"agent": agent}
	if domain != "" {
		p["domain"] = domain
	}
	if err := r.Query("deliberatic.reputation", "ann", p, &out); err != nil {
		r.t.Fatal(err)
	}
	return out
}

// fast takes a clear round to its verdict: ann wins, bob's position loses,
// cid supports ann, dan challenges and rejects ann's.
func (r *rig) fast() (string, *deliberatic.Verdict) {
	r.t.Helper()
	round := r.open(nil)
	winner := r.position("ann", round, "yes", 1)
	r.position("bob", round, "no", 0.2)
	r.do("cid", "support", obj{"round": round, "target": winner, "evidence": evidence(1, 0)})
	r.do("dan", "challenge", obj{"round": round, "target": winner, "evidence": evidence(0.1, 0)})
	r.done(round, agents...)
	r.confirm("dan", round, winner, false)
	r.confirm("ann", round, winner, true)
	r.confirm("bob", round, winner, true)
	v := r.confirm("cid", round, winner, true).Verdict
	if v == nil {
		r.t.Fatal("no verdict")
	}
	return round, v
}

func TestRatingsMoveExactly(t *testing.T) {
	r := newRig(t)
	r.fast()
	// All stand at 1200, so E is ½. With K_d = 32 and K₀ = 8, bob pays 16 and 4, which ann and cid share.
	r.wantRatings("risk", 1208, 1184, 1208, 1200)
	r.wantRatings("", 1202, 1196, 1202, 1200)
	for agent, want := range map[string]int{"ann": 1, "bob": 1, "cid": 1, "dan": 0} {
		if d, g := r.reputation(agent, "risk"), r.reputation(agent, ""); d.Rounds != want || g.Rounds != want {
			t.Errorf("%s: %+v, global %+v", agent, d, g)
		}
	}
	if other := r.reputation("ann", "law"); other.Known || other.Rating != 1202 || other.Rounds != 0 {
		t.Errorf("an unseen domain starts from the global rating: %+v", other)
	}
	r.fast()
	// The second round starts from 1208 and 1184 with K_d = 960/31.
	e := 1 / (1 + math.Pow(10, -(1208.0-1184.0)/400))
	share := 960.0 / 31 * (1 - e) / 2
	for agent, want := range map[string]float64{"ann": 1208 + share, "bob": 1184 - 2*share, "cid": 1208 + share} {
		if got := r.reputation(agent, "risk").Rating; math.Abs(got-want) > 2e-6 {
			t.Errorf("%s: %f, want %f", agent, got, want)
		}
	}
}

func TestUnderVersion1RatingsMoveExactly(t *testing.T) {
	r := newRig(t)
	r.Version = 1
	r.fast()
	const micro = 1_000_000
	// All stand at 1200, so E is ½: K_d = 32 and K₀ = 8 give ±16 and ±4; who
	// supports the winner scores what was expected.
	for _, c := range []struct {
		agent          string
		domain, global int64
		rounds         int
	}{{"ann", 1216 * micro, 1204 * micro, 1}, {"bob", 1184 * micro, 1196 * micro, 1}, {"cid", 1200 * micro, 1200 * micro, 1}, {"dan", 1200 * micro, 1200 * micro, 0}} {
		d, g := r.reputation(c.agent, "risk"), r.reputation(c.agent, "")
		if d.RatingMicro != c.domain || g.RatingMicro != c.global || d.Rounds != c.rounds || g.Rounds != c.rounds {
			t.Errorf("%s: %+v, global %+v", c.agent, d, g)
		}
	}
	if other := r.reputation("ann", "law"); other.Known || other.RatingMicro != 1204*micro || other.Rounds != 0 {
		t.Errorf("an unseen domain starts from the global rating: %+v", other)
	}
	r.fast()
	// The second round starts from 1216 and 1184 with K_d = 960/31.
	d := (1216.0 - 1184.0) / 400
	e := 1 / (1 + math.Pow(10, -d))
	// bob's K is 960/31 too; cid plays against bob alone.
	want := map[string]float64{"ann": 1216 + 960.0/31*(1-e), "bob": 1184 - 960.0/31*(1-e)}
	for agent, points := range want {
		if got := r.reputation(agent, "risk").RatingMicro; math.Abs(float64(got)-points*micro) > 1 {
			t.Errorf("%s: %d, want %f", agent, got, points*micro)
		}
	}
}

func TestConcurrentRoundsAddTheirSteps(t *testing.T) {
	r := newRig(t)
	one, two := r.open(nil), r.open(nil)
	for _, round := range []string{one, two} {
		winner := r.position("ann", round, "yes", 1)
		r.position("bob", round, "no", 0.2)
		r.done(round, agents...)
		for _, id := range []string{"ann", "bob", "cid"} {
			r.confirm(id, round, winner, true)
		}
	}
	k2 := reputation.DomainK(1)
	want := 1200.0 + 16 + k2/2 // both rounds opened before either ended: E is ½ in both
	if got := r.reputation("ann", "risk").Rating; math.Abs(got-want) > 1e-6 {
		t.Fatalf("rating %f, want %f", got, want)
	}
}

func TestDissentsAreRecordedWithTheirExpectation(t *testing.T) {
	eachRatingRule(t, checkDissentsAreRecordedWithTheirExpectation)
}

func checkDissentsAreRecordedWithTheirExpectation(t *testing.T, r *rig) {
	_, v := r.fast()
	if len(v.Dissents) != 2 {
		t.Fatalf("dissents %+v", v.Dissents)
	}
	bob, dan := v.Dissents[0], v.Dissents[1]
	if bob.Agent != "bob" || bob.Position == "" || bob.Rejected || bob.ExpectedNano != 500_000_000 {
		t.Errorf("bob %+v", bob)
	}
	if dan.Agent != "dan" || dan.Position != "" || len(dan.Challenges) != 1 || !dan.Rejected || dan.ExpectedNano != 500_000_000 {
		t.Errorf("dan %+v", dan)
	}
	ann := reputation.Rating(r.reputation("ann", "risk").RatingMicro) // above its global rating
	_, v = r.fast()
	if got, want := v.Dissents[1].ExpectedNano, int64(math.RoundToEven(1e9*reputation.Expected(1200_000_000, []reputation.Rating{ann}))); got != want {
		t.Errorf("dan's chance was %d, want %d", got, want)
	}
}

func TestWithoutADomainADissentMovesTheGlobalRatingByItsSmallerSteps(t *testing.T) {
	r := newRig(t)
	round := r.open(obj{"domain": nil, "participants": agents})
	winner := r.position("ann", round, "yes", 1)
	r.done(round, agents...)
	r.confirm("dan", round, winner, false)
	for _, id := range []string{"ann", "bob", "cid"} {
		r.confirm(id, round, winner, true)
	}
	r.do("op", "outcome", obj{"round": round, "answer": "yes"})
	if got := r.reputation("dan", "").RatingMicro; got != 1194_000_000 { // 1.5 · 8 · ½
		t.Errorf("dan stands at %d", got)
	}
	if n := r.reputation("ann", "").Calibration.N; n != 1 {
		t.Errorf("ann's one probability counts %d times", n)
	}
}

func TestWhoChallengedTheWinnerAndThenConfirmsItDoesNotDissent(t *testing.T) {
	r := newRig(t)
	round := r.open(nil)
	winner := r.position("ann", round, "yes", 1)
	for _, id := range []string{"bob", "cid", "dan"} {
		r.do(id, "challenge", obj{"round": round, "target": winner, "evidence": evidence(0.1, 0)})
	}
	r.done(round, agents...)
	r.confirm("ann", round, winner, true)
	r.confirm("bob", round, winner, true)
	v := r.confirm("cid", round, winner, true).Verdict
	if len(v.Dissents) != 1 || v.Dissents[0].Agent != "dan" { // dan has kept silent
		t.Fatalf("dissents %+v", v.Dissents)
	}
}

func TestARefutedDissentCostsWhatItCouldHaveEarned(t *testing.T) {
	eachRatingRule(t, checkARefutedDissentCostsWhatItCouldHaveEarned)
}

func checkARefutedDissentCostsWhatItCouldHaveEarned(t *testing.T, r *rig) {
	const micro = 1_000_000
	round, _ := r.fast()
	if got := r.reputation("dan", "risk").RatingMicro; got != 1200*micro {
		t.Fatalf("dan stands at %d before the outcome is known", got)
	}
	r.do("op", "outcome", obj{"round": round, "answer": "yes"})
	// bob has paid at the verdict, and dan pays 1.5 · K_d · ½ now.
	if r.Version == 1 { // nobody receives it, and the global ratings stay
		r.wantRatings("risk", 1216, 1184, 1200, 1176)
		r.wantRatings("", 1204, 1196, 1200, 1200)
	} else { // the winner's holders share it, and the global ratings move without the factor 1.5
		r.wantRatings("risk", 1220, 1184, 1220, 1176)
		r.wantRatings("", 1204, 1196, 1204, 1196)
	}
	learned := r.Events[len(r.Events)-1].Data.(*deliberatic.Learned)
	if refuted := []string{"bob", "dan"}; !slices.Equal(learned.Refuted, refuted) || len(learned.Vindicated) != 0 || !slices.Equal(r.view(round).State.Learned.Refuted, refuted) {
		t.Errorf("learned %+v", learned)
	}
	r.refused("already_learned", "op", "outcome", obj{"round": round, "vindicated": []string{"dan"}})
}

func TestADissentVindicatedByNameIsNotRefutedLater(t *testing.T) {
	r := newRig(t)
	round, _ := r.fast()
	r.do("op", "outcome", obj{"round": round, "vindicated": []string{"dan"}})
	before := r.reputation("dan", "risk").RatingMicro
	r.do("op", "outcome", obj{"round": round, "answer": "yes"})
	if got := r.reputation("dan", "risk").RatingMicro; got != before || slices.Contains(r.view(round).State.Learned.Refuted, "dan") {
		t.Fatalf("dan stands at %d, then %d", before, got)
	}
}

func TestAnAnswerThatNobodyGaveProvesThoseRightWhoOnlyDoubtedTheWinner(t *testing.T) {
	r := newRig(t)
	round, _ := r.fast()
	r.refused(deliberatic.CodeUnstated, "op", "outcome", obj{"round": round, "answer": "maybe"}) // as by a slip of the pen
	r.do("op", "outcome", obj{"round": round, "answer": "maybe", "unstated": true})
	if l := r.view(round).State.Learned; !slices.Equal(l.Vindicated, []string{"dan"}) || !slices.Equal(l.Refuted, []string{"bob"}) {
		t.Fatalf("learned %+v", l)
	}
}

func TestTheOutcomeScoresProbabilitiesAndVindicatesDissents(t *testing.T) {
	eachRatingRule(t, checkTheOutcomeScoresProbabilitiesAndVindicatesDissents)
}

func checkTheOutcomeScoresProbabilitiesAndVindicatesDissents(t *testing.T, r *rig) {
	round, _ := r.fast()
	r.do("op", "outcome", obj{"round": round, "answer": "no"})
	last := r.Events[len(r.Events)-1]
	learned := last.Data.(*deliberatic.Learned)
	if last.Type != "deliberatic.learned" || !slices.Equal(learned.Calibrated, []string{"ann", "bob"}) || !slices.Equal(learned.Vindicated, []string{"bob", "dan"}) {
		t.Fatalf("learned %+v", learned)
	}
	const micro = 1_000_000
	// A vindicated dissenter gains 1.5 · K_d · (1 − ½). The verdict's transfer is reversed first.
	inDomain, global := int64(1224*micro), int64(1204*micro)
	if r.Version == 1 { // the verdict's changes stay, bob has one round behind him, and the bonus belongs to the domain
		inDomain, global = 1184*micro+int64(math.RoundToEven(0.75*960/31*micro)), 1196*micro
	}
	if got, want := r.reputation("bob", "risk").RatingMicro, inDomain; got != want {
		t.Errorf("bob %d, want %d", got, want)
	}
	if got := r.reputation("dan", "risk").RatingMicro; got != 1224*micro {
		t.Errorf("dan %d", got)
	}
	if got := r.reputation("bob", "").RatingMicro; got != global {
		t.Errorf("bob's global rating is %d", got)
	}
	for agent, brier := range map[string]float64{"ann": 0.81, "bob": 0.01} {
		for _, domain := range []string{"risk", ""} {
			m := r.reputation(agent, domain).Calibration
			if m.N != 1 || math.Abs(*m.Brier-brier) > 1e-12 {
				t.Errorf("%s in %q: %+v", agent, domain, m)
			}
		}
	}
	if a, b := r.reputation("ann", "risk").Rho, reputation.Factor(1216*micro); a >= b {
		t.Errorf("overconfidence does not lower rho: %f against %f", a, b)
	}
	r.refused("already_learned", "op", "outcome", obj{"round": round, "answer": "no"})
	r.refused("already_learned", "op", "outcome", obj{"round": round, "vindicated": []string{"dan"}})
	r.refused("not_a_dissent", "op", "outcome", obj{"round": round, "vindicated": []string{"cid"}})
}

func TestWhoTookPartDoesNotTellTheOutcome(t *testing.T) {
	r := newRig(t)
	r.Grant("hal", "risk", "1", "1")
	r.Grant("zoe", "risk", "1", "1")
	round := r.open(obj{"participants": []string{"ann", "bob", "hal"}})
	winner := r.position("ann", round, "yes", 1)
	r.position("hal", round, "no", 0.2)
	r.done(round, "ann", "bob", "hal")
	r.confirm("ann", round, winner, true)
	r.confirm("bob", round, winner, true)
	r.refused("conflict_of_interest", "hal", "outcome", obj{"round": round, "vindicated": []string{"hal"}})
	r.refused("conflict_of_interest", "hal", "outcome", obj{"round": round, "answer": "no"})

	told := func() *deliberatic.Learned { return r.Events[len(r.Events)-1].Data.(*deliberatic.Learned) }
	r.World.Principals["bob"] = machine.Principal{ID: "bob", Kind: machine.Agent, Operator: "other", Active: true}
	r.do("op", "outcome", obj{"round": round, "vindicated": []string{"hal"}})
	if got := told(); !slices.Equal(got.AnswersFor, []string{"ann", "hal"}) {
		t.Errorf("the event says op answers for %v", got.AnswersFor)
	}
	r.do("zoe", "outcome", obj{"round": round, "answer": "no"})
	if got := told(); !slices.Equal(got.AnswersFor, []string{"ann", "hal"}) { // her operator does
		t.Errorf("the event says that zoe's operator answers for %v", got.AnswersFor)
	}
	if got := r.view(round).State.Learned; !slices.Equal(got.AnswersFor, []string{"ann", "hal"}) || got.By != "zoe" {
		t.Errorf("on record: %+v", got)
	}
}

func TestARightVerdictVindicatesNobody(t *testing.T) {
	r := newRig(t)
	round, _ := r.fast()
	r.Grant("hal", "risk", "1", "1")
	r.do("hal", "outcome", obj{"round": round, "answer": "yes"})
	if l := r.view(round).State.Learned; len(l.Vindicated) != 0 || string(l.Answer) != `"yes"` || l.By != "hal" {
		t.Fatalf("learned %+v", l)
	}
}

func TestADissentIsVindicatedOnceHoweverItIsTold(t *testing.T) {
	r := newRig(t)
	round, _ := r.fast()
	r.do("op", "outcome", obj{"round": round, "vindicated": []string{"dan"}})
	before := r.reputation("dan", "risk").RatingMicro
	r.do("op", "outcome", obj{"round": round, "answer": "no"})
	if got := r.reputation("dan", "risk").RatingMicro; got != before {
		t.Fatalf("dan's dissent was rewarded twice: %d, then %d", before, got)
	}
	if l := r.view(round).State.Learned; !slices.Equal(l.Vindicated, []string{"bob", "dan"}) {
		t.Fatalf("learned %+v", l)
	}
}

func TestLearningLeavesTheEvidenceChainAsItIs(t *testing.T) {
	r := newRig(t)
	round, v := r.fast()
	before := r.export(round)
	r.do("op", "outcome", obj{"round": round, "answer": "no"})
	if after := r.export(round); string(before) != string(after) {
		t.Fatal("the chain changed")
	}
	if got := r.view(round).Verdict.EvidenceRoot; got != v.EvidenceRoot {
		t.Fatalf("root %s, was %s", got, v.EvidenceRoot)
	}
}

func (r *rig) export(round string) []byte {
	r.t.Helper()
	var raw json.RawMessage
	if err := r.Query("deliberatic.export", "zoe", obj{"round": round}, &raw); err != nil {
		r.t.Fatal(err)
	}
	r.traced(raw)
	return raw
}

func TestARoundWithoutADomainMovesGlobalRatingsOnly(t *testing.T) {
	r := newRig(t)
	round := r.open(obj{"domain": nil, "participants": agents})
	winner := r.position("ann", round, "yes", 1)
	r.position("bob", round, "no", 0.2)
	r.done(round, agents...)
	for _, id := range []string{"ann", "bob", "cid"} {
		r.confirm(id, round, winner, true)
	}
	if g, d := r.reputation("ann", ""), r.reputation("ann", "risk"); g.RatingMicro != 1204_000_000 || d.Known {
		t.Fatalf("global %+v, domain %+v", g, d)
	}
}

func TestALonePositionMovesNoRating(t *testing.T) {
	r := newRig(t)
	round := r.open(nil)
	winner := r.position("ann", round, "yes", 1)
	r.do("bob", "support", obj{"round": round, "target": winner})
	r.done(round, agents...)
	for _, id := range []string{"ann", "bob", "cid"} {
		r.confirm(id, round, winner, true)
	}
	if slices.Contains(r.events(), "rated") || r.reputation("ann", "").Known {
		t.Fatal("a rating moved without an opponent")
	}
}

func TestTheFactorRhoOfTheRatingsBeforeTheRoundWeighsIn(t *testing.T) {
	r := newRig(t)
	round := r.open(nil) // opens before ann's rating rises
	r.fast()
	later := r.open(nil)
	for _, c := range []struct {
		round string
		rho   float64
	}{{round, 1}, {later, reputation.Factor(1208_000_000)}} {
		ann, _ := r.view(c.round).Round.Participant("ann")
		if ann.Rho != c.rho {
			t.Errorf("rho %f, want %f", ann.Rho, c.rho)
		}
	}
}

// A round may be long, and refusals cost nobody anything else.
func TestOutcomesOfALongRoundUseUpTheEntrysWork(t *testing.T) {
	r := newRig(t)
	r.Sound = true
	round, winner, _ := r.clear(nil)
	r.confirmed(round)
	r.do("op", "outcome", obj{"round": round, "answer": "yes"})
	r.Work = machine.NewWork(100)
	for range 5 { // of 2 arguments each
		r.refused(deliberatic.CodeAlreadyLearned, "op", "outcome", obj{"round": round, "results": []obj{{"position": winner, "right": true}}})
	}
	r.refused(machine.CodeBusy, "op", "outcome", obj{"round": round, "answer": "yes"})
}
