package deliberatic_test

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/reputation"
	"pgregory.net/rapid"
)

// jury plays rounds among the year's first agents.
type jury struct {
	*year
	size int
}

func newJury(t testing.TB, size int) jury {
	return jury{newYear(t, 1), size}
}

// say is what one member does in a round.
type say struct {
	answer      string // "": it holds none
	value       float64
	probability any
	challenges  bool // every argument for another answer
	rejects     bool
}

// played is an ended round.
type played struct {
	*deliberatic.Verdict
	positions map[string]string // by answer
}

// play has the members speak in the order given, by default their own, and vote.
func (p jury) play(domain string, says []say, order ...int) played {
	var ids []string
	for i, f := range p.all[:p.size] {
		if ids = append(ids, f.id); len(order) < p.size {
			order = append(order, i)
		}
	}
	opening := obj{"title": "x", "participants": ids, "tau": 0, "options": []string{"a", "b", "c", "d"}}
	if domain != "" {
		opening["domain"] = domain
	}
	round, positions, arguments := p.do("op", "open", opening).Round, map[string]string{}, map[int]string{}
	for _, i := range order {
		s := says[i]
		body := obj{"round": round, "evidence": evidence(s.value, 0)}
		if s.probability != nil {
			body["probability"] = s.probability
		}
		if there := positions[s.answer]; there != "" {
			body["target"] = there
			arguments[i] = p.do(ids[i], "support", body).Argument
		} else if s.answer != "" {
			body["answer"] = s.answer
			arguments[i] = p.do(ids[i], "position", body).Argument
			positions[s.answer] = arguments[i]
		}
	}
	for i, s := range says {
		for _, j := range slices.Sorted(maps.Keys(arguments)) {
			if s.challenges && says[j].answer != s.answer {
				p.do(ids[i], "challenge", obj{"round": round, "target": arguments[j], "evidence": evidence(s.value, 0)})
			}
		}
	}
	for _, id := range ids {
		p.do(id, "done", obj{"round": round})
	}
	return played{p.vote(round, ids, says), positions}
}

// vote casts the rejections first, so that they are on record. It is nil for a round that needs a certificate.
func (p jury) vote(round string, ids []string, says []say) *deliberatic.Verdict {
	var view deliberatic.View
	if p.ask("deliberatic.get", obj{"round": round}, &view); view.State.Phase != deliberatic.PhaseFast {
		return nil
	}
	for _, rejects := range []bool{true, false} {
		for i, id := range ids {
			if says[i].rejects != rejects {
				continue
			}
			if v := p.do(id, "confirm", obj{"round": round, "winner": view.State.Outcome.Winner, "accept": !rejects}).Verdict; v != nil {
				return v
			}
		}
	}
	return nil
}

func (p jury) tell(round played, body obj) {
	body["round"] = round.Round
	p.do("op", "outcome", body)
}

// records also checks that each history adds up.
func (p jury) records(domain string) (all []deliberatic.Reputation) {
	for _, f := range p.all[:p.size] {
		all = append(all, p.record(f, domain))
	}
	return all
}

// expect compares each member's points above 1200.
func (p jury) expect(domain string, want ...float64) {
	p.t.Helper()
	var got []float64
	for _, r := range p.records(domain) {
		got = append(got, math.Round((r.Rating-1200)*1000)/1000)
	}
	if !slices.Equal(got, want) {
		p.t.Errorf("points in %q: %v, want %v", domain, got, want)
	}
}

func (p jury) reasons(member int, domain string) (out []deliberatic.ChangeReason) {
	var h deliberatic.History
	p.ask("deliberatic.history", obj{"agent": p.all[member].id, "domain": domain}, &h)
	for _, c := range h.Changes {
		out = append(out, c.Reason)
	}
	return out
}

// split is two members for a, two for b, and one that only rejects a.
var split = []say{{answer: "a", value: 0.9, probability: 0.9}, {answer: "a", value: 0.9}, {answer: "b", value: 0.3}, {answer: "b", value: 0.3, probability: 0.6}, {rejects: true}}

func TestAnOutcomeScoresByTheTruth(t *testing.T) {
	t.Parallel()
	for answer, want := range map[string]struct {
		domain, global []float64
		reasons        string // of a supporter of each position, and of the dissenter without one
	}{
		"a": {[]float64{28, 28, -16, -16, -24}, []float64{6, 6, -4, -4, -4}, "[won outcome right_unstated] [rejected wrong] [refuted]"},
		"b": {[]float64{-36, -36, 24, 24, 24}, []float64{-6, -6, 4, 4, 4}, "[won reversed outcome wrong_unstated] [rejected reversed vindicated right] [vindicated]"},
		"c": {[]float64{-12, -12, 0, 0, 24}, []float64{-2, -2, 0, 0, 4}, "[won reversed outcome wrong_unstated] [rejected reversed wrong] [vindicated]"},
	} {
		p := newJury(t, 5)
		round := p.play("risk", split)
		p.expect("risk", 16, 16, -16, -16, 0)
		if d := round.Dissents; len(d) != 3 || d[1].Position != round.positions["b"] || d[1].ExpectedNano != 5e8 || d[2].Position != "" {
			t.Errorf("dissents: %+v", d)
		}
		p.tell(round, obj{"answer": answer})
		p.expect("risk", want.domain...)
		p.expect("", want.global...)
		if got := fmt.Sprint(p.reasons(1, "risk"), p.reasons(3, "risk"), p.reasons(4, "risk")); got != want.reasons {
			t.Errorf("%s: %s", answer, got)
		}
		if r := p.records("risk"); r[0].Calibration.N != 1 || r[1].Calibration.N != 0 || r[3].Calibration.N != 1 || r[3].Claims.Right+r[3].Claims.Wrong != 1 {
			t.Errorf("%s: calibration describes only what was stated: %+v", answer, r)
		}
	}
}

func TestOneAgainstOneMovesAsTheSpecificationSays(t *testing.T) {
	t.Parallel()
	p := newJury(t, 3)
	round := p.play("", []say{{answer: "a", value: 0.9}, {answer: "b", value: 0.3}, {}})
	p.expect("", 4, -4, 0)
	p.tell(round, obj{"vindicated": []string{p.all[1].id}})
	p.expect("", -6, 6, 0)
}

func TestARoundWithoutAVerdictOrWithoutOpponentsIsScoredByItsOutcome(t *testing.T) {
	t.Parallel()
	p := newJury(t, 3)
	round := p.play("risk", []say{{answer: "a", value: 0.9}, {answer: "a", value: 0.3}, {answer: "a", value: 0.3}})
	p.tell(round, obj{"answer": "b"})
	p.expect("risk", 0, 0, 0)
	round = p.play("risk", []say{{answer: "a", value: 0.9}, {answer: "b", value: 0.1, rejects: true}, {answer: "b", value: 0.1, rejects: true}})
	p.expect("risk", 0, 0, 0)
	p.tell(round, obj{"answer": "b"})
	p.expect("risk", -16, 8, 8)
}

func TestAWinCountsLessUntilConfirmedOnceTheWinnerHasBeenWrong(t *testing.T) {
	t.Parallel()
	p := newJury(t, 3)
	p.tell(p.play("law", []say{{answer: "a", value: 0.9}, {}, {}}), obj{"answer": "b"})
	round := p.play("risk", []say{{answer: "a", value: 0.9}, {answer: "b", value: 0.1}, {}})
	p.expect("", 1, -1, 0)
	p.expect("risk", 4, -4, 0)
	p.tell(round, obj{"answer": "a"})
	p.expect("", 4, -4, 0)
	p.expect("risk", 16, -16, 0)
}

// seed gives a member a global rating and one in the domain risk.
func (p jury) seed(member, points, rounds int) {
	for _, suffix := range []string{"", "\x00risk"} {
		record := fmt.Appendf(nil, `{"standing":{"rating":%d,"rounds":%d}}`, points*reputation.Micro, rounds)
		if err := p.tx.Put([]byte("r"+p.all[member].id+suffix), record); err != nil {
			p.t.Fatal(err)
		}
	}
}

func TestUnequalOpponentsPlayWithTheMeanOfTheirK(t *testing.T) {
	t.Parallel()
	p := newJury(t, 3)
	p.seed(0, 1600, 90) // K = 8 against 32, and E = 10/11
	round := p.play("risk", []say{{answer: "a", value: 0.9}, {answer: "b", value: 0.1}, {rejects: true}})
	p.tell(round, obj{"answer": "a"})
	p.expect("risk", 429.091, -1.818, -27.273) // 20/11 and 1.5·20·10/11
}

func TestAnswersThatWereBothRightMoveNothing(t *testing.T) {
	t.Parallel()
	p := newJury(t, 3)
	says := []say{{answer: "a", value: 0.9}, {answer: "b", value: 0.1}, {}}
	round := p.play("risk", says)
	p.tell(round, obj{"results": []obj{{"position": round.positions["b"], "right": true}}})
	p.expect("risk", -24, 24, 0)
	p.tell(round, obj{"results": []obj{{"position": round.positions["a"], "right": true}}})
	p.expect("risk", 0, 0, 0)
}

func TestAClaimCountsAsEvenOddsAtLeast(t *testing.T) {
	t.Parallel()
	p := newJury(t, 3)
	for range 5 {
		p.tell(p.play("risk", []say{{answer: "a", value: 0.9, probability: 0}, {}, {}}), obj{"answer": "b"})
	}
	if r := p.records("risk")[0]; *r.Calibration.ECE != 0 || math.Abs(r.Rho-1/1.2) > 1e-9 {
		t.Errorf("%+v", r)
	}
}

func TestAHolderByCrossReferenceStatesNoProbability(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Sound = true
	round := r.open(nil)
	winner, dropped := r.position("ann", round, "yes", 0.9), r.position("bob", round, "no", 0.1)
	r.do("cid", "support", obj{"round": round, "target": winner, "probability": 0.7})
	r.do("dan", "relate", obj{"round": round, "from": r.do("dan", "challenge", obj{"round": round, "target": dropped}).Argument, "to": winner, "relation": "support"})
	r.done(round, agents...)
	for _, id := range agents[:3] {
		r.confirm(id, round, winner, true)
	}
	r.do("op", "outcome", obj{"round": round, "answer": "yes"})
	if got := r.reputation("dan", "risk"); got.Claims.UnstatedRight != 1 || got.Rating != r.reputation("cid", "risk").Rating || !slices.Equal(r.told().Calibrated, agents[:3]) {
		t.Errorf("%+v, %+v", got, r.told())
	}
}

func drawSays(t *rapid.T) []say {
	says := make([]say, 5)
	for i := range says {
		says[i] = say{answer: rapid.SampledFrom([]string{"a", "a", "b", "c", ""}).Draw(t, "answer"), value: 0.01 + float64(i)/1000, rejects: rapid.IntRange(0, 3).Draw(t, "vote") == 0}
		if rapid.Bool().Draw(t, "states") {
			says[i].probability = 0.7
		}
	}
	says[0].answer, says[0].value = "a", 1 // a wins, whoever states it
	return says
}

func TestScoresDependNeitherOnTheSpeakingOrderNorOnHowAnOutcomeIsSplit(t *testing.T) {
	testmode.Cases(t, 15)
	rapid.Check(t, func(rt *rapid.T) {
		one, other := newJury(t, 5), newJury(t, 5)
		for range 3 {
			says, truth := drawSays(rt), rapid.SampledFrom([]string{"a", "b", "d"}).Draw(rt, "truth")
			one.tell(one.play("risk", says), obj{"answer": truth})
			round := other.play("risk", says, rapid.Permutation([]int{0, 1, 2, 3, 4}).Draw(rt, "order")...)
			for _, answer := range rapid.Permutation(slices.Sorted(maps.Keys(round.positions))).Draw(rt, "reports") {
				other.tell(round, obj{"results": []obj{{"position": round.positions[answer], "right": answer == truth}}})
			}
			for _, domain := range []string{"risk", ""} {
				for i, got := range other.records(domain) {
					if want := one.records(domain)[i]; got.RatingMicro != want.RatingMicro || got.Rho != want.Rho || got.Claims != want.Claims {
						rt.Fatalf("%+v, want %+v", got, want)
					}
				}
			}
		}
	})
}

func TestEveryRoundConservesPointsWithinTheBounds(t *testing.T) {
	testmode.Cases(t, 25)
	rapid.Check(t, func(rt *rapid.T) {
		p := newJury(t, 5)
		for i := range p.size {
			p.seed(i, rapid.SampledFrom([]int{800, 801, 1200, 2399, 2400}).Draw(rt, "rating"), rapid.IntRange(0, 99).Draw(rt, "rounds"))
		}
		totals := func() (sums [2]int64) {
			for i, params := range []obj{{}, {"domain": "risk"}} {
				for _, f := range p.all[:p.size] {
					var r deliberatic.Reputation
					params["agent"] = f.id
					if p.ask("deliberatic.reputation", params, &r); r.Rating < 800 || r.Rating > 2400 {
						rt.Fatalf("%+v", r)
					}
					sums[i] += r.RatingMicro
				}
			}
			return sums
		}
		want, rounds := totals(), []played{p.play("risk", drawSays(rt)), p.play("risk", drawSays(rt))}
		for _, round := range rounds {
			before := totals()
			p.tell(round, obj{"answer": rapid.SampledFrom([]string{"a", "b", "d"}).Draw(rt, "truth")})
			if after := totals(); before != want || after != want {
				rt.Fatalf("totals %v, after the verdict %v, after the outcome %v", want, before, after)
			}
		}
	})
}

func TestAMemberThatIsNeverRightEndsWithTheLowestReputation(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	for name, bad := range map[string]say{
		"challenges everything": {answer: "b", value: 1, challenges: true},
		"dissents":              {answer: "b", value: 0.1, rejects: true, probability: 1},
		"only rejects":          {rejects: true},
		"always says 0":         {answer: "b", value: 1, probability: 0},
	} {
		for every, rounds := range map[int]int{1: testmode.Size(20, 200), 10: testmode.Size(110, 600)} {
			p := newJury(t, 4)
			for n := range rounds {
				says := []say{{answer: "a"}, {answer: "a"}, {answer: "a", probability: 0.8}, bad}
				for i := range 3 { // their evidence is so weak that a bold claim beats them
					says[i].value = 0.2 + float64(i)/100
				}
				if i := p.random.IntN(5); i < 3 && bad.answer != "" {
					says[i].answer = "c"
				}
				if round := p.play("risk", says); n%every == 0 {
					p.tell(round, obj{"answer": "a"})
				}
			}
			for _, domain := range []string{"risk", ""} {
				all := p.records(domain)
				for _, honest := range all[:3] {
					if all[3].Rating >= honest.Rating || all[3].Rho >= honest.Rho {
						t.Errorf("it %s, 1 in %d reported, in %q: rating %.0f and ρ %.2f against %.0f and %.2f", name, every, domain, all[3].Rating, all[3].Rho, honest.Rating, honest.Rho)
					}
				}
			}
		}
	}
}

func TestNeitherAnOmittedNorATrivialProbabilityRaisesRho(t *testing.T) {
	t.Parallel()
	for _, accuracy := range []float64{0.5, 0.6, 0.8, 0.9, 1} {
		p := newJury(t, 4)
		says := []say{{answer: "a", value: 0.5, probability: accuracy}, {answer: "a", value: 0.5}, {answer: "a", value: 0.5, probability: 1}, {answer: "a", value: 0.5, probability: 0}}
		for n := range 30 {
			truth := "a"
			if float64(n%10) >= 10*accuracy {
				truth = "b"
			}
			p.tell(p.play("risk", says), obj{"answer": truth})
			if r := p.records("risk"); r[1].Rho > r[0].Rho || r[1].Rho > r[2].Rho || r[3].Rho > r[0].Rho {
				t.Fatalf("accuracy %v, round %d: ρ is %v if honest, %v if omitted, %v if certain, %v for 0", accuracy, n, r[0].Rho, r[1].Rho, r[2].Rho, r[3].Rho)
			}
		}
	}
}

func TestOnlyTheSupportOfAPositionFromVersion2OnHasAProbability(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Version = 1
	old := r.open(nil)
	r.Version = feature.Latest
	r.refused(deliberatic.CodeOldRules, "bob", "support", obj{"round": old, "target": r.position("ann", old, "yes", 0.9), "probability": 0.5})
	round := r.open(nil)
	position := r.position("ann", round, "yes", 0.9)
	r.refused("malformed", "bob", "challenge", obj{"round": round, "target": position, "probability": 0.5})
	support := r.do("bob", "support", obj{"round": round, "target": position, "probability": 0.5}).Argument
	r.refused("malformed", "cid", "support", obj{"round": round, "target": support, "probability": 0.5})
	r.done(round, agents...)
	for _, id := range agents[:3] {
		r.confirm(id, round, position, true)
	}
	r.traced(r.export(round))
}

func TestAnEvaluatorMovesNobodyBeyondItsLimit(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Sound = true
	r.evaluators()
	r.Grant("bot", "evaluation.risk", "1", "1")
	play := func(author, supporter, rival string) string {
		round := r.open(nil)
		winner := r.position(author, round, "yes", 1)
		r.do(supporter, "support", obj{"round": round, "target": winner})
		if rival != "" {
			r.position(rival, round, "no", 0.1)
		}
		r.done(round, agents...)
		for _, id := range agents[:3] {
			r.confirm(id, round, winner, true)
		}
		return round
	}
	for range deliberatic.MaxJudged {
		r.do("bot", "outcome", tool(play("ann", "bob", ""), obj{"answer": "yes"}))
	}
	round := play("cid", "bob", "dan") // bob is at the limit, and only supports
	bob, dan := r.reputation("bob", "risk"), r.reputation("dan", "risk")
	r.do("bot", "outcome", tool(round, obj{"answer": "no"}))
	if got := r.told(); !slices.Equal(got.Open, []string{"bob"}) || len(got.Results) != 1 || got.Vindicated != nil ||
		r.reputation("bob", "risk").Rating != bob.Rating || r.reputation("dan", "risk").Rating != dan.Rating {
		t.Errorf("%+v", got)
	}
	r.do("op", "outcome", obj{"round": round, "answer": "no"})
	if got := r.told(); !slices.Equal(got.Vindicated, []string{"dan"}) || r.reputation("bob", "risk").Rating >= 1200 || r.reputation("dan", "risk").Claims.Right != 1 {
		t.Errorf("%+v", got)
	}
	r.refused(deliberatic.CodeAlreadyLearned, "op", "outcome", obj{"round": round, "answer": "no"})
	r.recounted(agents...)
}

func TestARoundFromBeforeTheUpgradeIsScoredByItsOwnRules(t *testing.T) {
	t.Parallel()
	var ratings []string
	for _, version := range []uint64{1, feature.Latest} {
		p := newJury(t, 3)
		p.Version = 1
		round := p.play("risk", []say{{answer: "a", value: 0.9}, {answer: "b", value: 0.3}, {answer: "b", value: 0.1}})
		p.Version = version
		p.tell(round, obj{"answer": "b"})
		ratings = append(ratings, fmt.Sprint(p.tx.values))
	}
	if ratings[0] != ratings[1] {
		t.Error("the stored state differs")
	}
}
