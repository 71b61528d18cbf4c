package deliberatic_test

import (
	"math"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
)

// poll opens a track-record round in which the agents give these answers, in this order.
// The first holder of an answer states it, and later ones support it.
func (r *rig) poll(more obj, order []string, answers map[string]string) (round string, positions map[string]string) {
	r.t.Helper()
	opening := obj{"method": "track-record", "tau": 0}
	for k, v := range more {
		opening[k] = v
	}
	round, positions = r.open(opening), map[string]string{}
	for _, id := range order {
		r.do(id, "confirm", obj{"round": round, "standing": obj{"answers": []string{"A", "B", "C"}, "expires_ms": 1 << 41}})
		if answer, gives := answers[id]; positions[answer] != "" {
			r.support(id, round, positions[answer], 0)
		} else if gives {
			positions[answer] = r.position(id, round, answer, 0.1)
		}
	}
	r.done(round, order...)
	return round, positions
}

var eveAlone = map[string]string{"ann": "A", "bob": "A", "eve": "B"}

// teach makes eve right against ann and bob so many times.
func (r *rig) teach(times int) {
	r.t.Helper()
	for range times {
		round, _ := r.poll(nil, five, eveAlone)
		r.do("op", "outcome", obj{"round": round, "answer": "B"})
	}
}

func TestTheProbabilityOfATrackRecordVerdict(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	a, b := math.Exp(math.Sqrt(5.0/3)), math.Exp(0.5*math.Sqrt(5.0/3))
	for _, c := range []struct {
		options any
		want    float64
	}{{nil, a / (a + b + 1)}, {[]string{"A", "B", "C"}, a / (a + b + 1)}, {[]string{"A", "B"}, a / (a + b)}} {
		round, _ := r.poll(obj{"options": c.options}, five, eveAlone)
		v := r.ended(round, "").Verdict
		if f := v.Forecast; string(v.Answer) != `"A"` || math.Abs(f.Probability-c.want) > 1e-6 || f.Outcomes != 0 || f.Overrules {
			t.Errorf("options %v: %s with %+v, want %v", c.options, v.Answer, f, c.want)
		}
	}
}

func TestAnOutcomeMovesEachVoiceOnceByItsError(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round, positions := r.poll(obj{"options": []string{"A", "B"}}, five, eveAlone)
	p := r.ended(round, "").Verdict.Forecast.Probability
	r.do("op", "outcome", obj{"round": round, "results": []obj{{"position": positions["A"], "right": false}}})
	r.do("op", "outcome", obj{"round": round, "answer": "B"})
	step := p / math.Sqrt(1+p*p)
	for domain, rate := range map[any]float64{"risk": 0.35, nil: 0.25} {
		next := r.view(r.open(obj{"method": "track-record", "domain": domain, "participants": five})).Round
		for id, want := range map[string]float64{"ann": 0.5 - rate*step, "bob": 0.5 - rate*step, "cid": 0.5, "eve": 0.5 + rate*step} {
			if got, _ := next.Participant(id); math.Abs(float64(got.VoiceMicro)/1e6-want) > 3e-6 || (got.Outcomes == 1) == (id == "cid") {
				t.Errorf("domain %v: %+v, want %v", domain, got, want)
			}
		}
	}
}

func TestTrackRecordsDoNotDependOnTheSpeakingOrder(t *testing.T) {
	t.Parallel()
	var verdicts [2][]deliberatic.Forecast
	for i, order := range [][]string{five, {"eve", "dan", "cid", "bob", "ann"}} {
		r := newRigOfFive(t)
		for n := range 12 {
			answers := map[string]string{}
			for j, id := range five {
				answers[id] = string("AAB"[(n*j+n/3+j/2)%3])
			}
			round, _ := r.poll(obj{"options": []string{"A", "B"}}, order, answers)
			verdicts[i] = append(verdicts[i], *r.ended(round, "").Verdict.Forecast)
			r.do("op", "outcome", obj{"round": round, "answer": answers["dan"]})
		}
	}
	if !slices.Equal(verdicts[0], verdicts[1]) {
		t.Errorf("%v\n%v", verdicts[0], verdicts[1])
	}
}

func TestATieIsBrokenByHeadCountAndThenByLot(t *testing.T) {
	t.Parallel()
	first := map[bool]int{}
	for i := range 16 {
		round := &deliberatic.Round{ID: string(rune('a' + i)), Method: deliberatic.TrackRecord, Participants: []deliberatic.Participant{{ID: "ann", VoiceMicro: 1}, {ID: "bob", VoiceMicro: 1}, {ID: "cid"}}}
		winner := func(args ...*deliberatic.Argument) string {
			g, authors, err := deliberatic.Grade(round, args)
			if err != nil {
				t.Fatal(err)
			}
			return authors[g.Winner]
		}
		position := func(id, author string) *deliberatic.Argument {
			return &deliberatic.Argument{ID: id, Author: author, Kind: deliberatic.PositionKind, AnswerHash: author}
		}
		won := winner(position("1", "ann"), position("2", "bob"))
		if first[won == "ann"]++; won != winner(position("1", "bob"), position("2", "ann")) {
			t.Error("the order decides")
		}
		if winner(position("1", "ann"), position("2", "bob"), &deliberatic.Argument{ID: "3", Author: "cid", Kind: deliberatic.SupportKind, Target: "2"}) != "bob" {
			t.Error("the head count does not decide")
		}
	}
	if len(first) != 2 {
		t.Errorf("one answer wins every lot: %v", first)
	}
}

func TestWhoSupportsSeveralPositionsHasNoVoice(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	round := r.open(obj{"method": "track-record"})
	a, b, c := r.position("ann", round, "A", 1), r.position("bob", round, "B", 0), r.position("cid", round, "C", 0)
	for _, target := range []string{a, b, c} {
		r.support("dan", round, target, 1)
	}
	r.support("ann", round, b, 1) // its voice is for its own position
	r.support("eve", round, c, 0)
	r.challenge("ann", round, c, 1)
	e := r.explain(round)
	if s := e.Ranking; s[0].Position != c || s[0].SigmaNano != 1e9 || s[1].SigmaNano != 5e8 || s[2].SigmaNano != 5e8 || len(e.MovedBy[0].By) != 2 || e.Forecast == nil {
		t.Errorf("%+v", e)
	}
}

func TestAHumanReviewsADoubtfulTrackRecordVerdict(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	r.Grant("hal", "risk", "1", "1")
	r.refused(machine.CodeMalformed, "ann", "open", obj{"title": "Lend?", "domain": "risk", "review_below": 0.5})
	r.refused(machine.CodeMalformed, "ann", "open", obj{"title": "Lend?", "domain": "risk", "method": "track-record", "influence": "per-author"})
	round, _ := r.poll(obj{"participants": five, "review_overruled": true, "review_below": 0.5}, five, eveAlone)
	r.ended(round, "")
	round, _ = r.poll(obj{"participants": five, "review_below": 0.6}, five, eveAlone)
	if st := r.view(round).State; st.Phase != deliberatic.PhaseReview || st.Reason != deliberatic.ReasonLowProbability {
		t.Fatalf("%+v", st)
	}
	r.do("hal", "review", obj{"round": round})
	r.ended(round, deliberatic.ReasonReviewRejected)

	r = newRigOfFive(t)
	r.teach(3)
	round, _ = r.poll(nil, five, eveAlone)
	account := r.ended(round, "")
	if v := account.Verdict; string(v.Answer) != `"B"` || !v.Forecast.Overrules || v.Forecast.Outcomes != 3 {
		t.Fatalf("%s with %+v", v.Answer, v.Forecast)
	}
	if account.Round.ReviewOverruled = true; account.Reason() == nil {
		t.Error("a verdict without its review verifies")
	}
	account.Round.ReviewOverruled, account.Verdict.Forecast.Probability = false, 0.99
	if account.Reason() == nil {
		t.Error("another probability verifies")
	}

	round, positions := r.poll(obj{"review_overruled": true, "reviewers": []string{"zoe"}}, five, eveAlone)
	if st := r.view(round).State; st.Reason != deliberatic.ReasonOverrules {
		t.Fatalf("%+v", st)
	}
	r.do("zoe", "review", obj{"round": round, "winner": positions["A"]})
	if v := r.ended(round, "").Verdict; v.Forecast.Overrules || v.Forecast.Probability > 0.4 || v.Turnout.Confirmed != 0 {
		t.Errorf("the reviewer's choice has %+v and %+v", v.Forecast, v.Turnout)
	}
}

func TestAnEvaluatorsLimitProtectsTheVoicesOfSupporters(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	r.Sound = true
	r.evaluators()
	r.Grant("bot", "evaluation.risk", "1", "1")
	for i := range deliberatic.MaxJudged + 1 {
		author := []string{"ann", "cid"}[i%2]
		round, _ := r.poll(nil, []string{"ann", "cid", "bob", "dan", "eve"}, map[string]string{author: "A", "bob": "A"})
		if _, err := r.Do("bot", "deliberatic.outcome", tool(round, obj{"answer": "A"})); (err == nil) != (i < deliberatic.MaxJudged) {
			t.Fatalf("report %d: %v", i+1, err)
		}
	}
	if bob, _ := r.view(r.open(obj{"method": "track-record"})).Round.Participant("bob"); bob.Outcomes != deliberatic.MaxJudged {
		t.Errorf("%+v", bob)
	}
}

func TestAPreferenceDecidesBetweenEqualTrackRecordsAndOverrulesNobody(t *testing.T) {
	t.Parallel()
	r := newRigOfFive(t)
	r.ratify("op", demanding)
	round := r.open(obj{"method": "track-record"})
	facts := func(cost float64) obj {
		return obj{"irreversible_action": false, "human_impact": false, "resource_cost": cost}
	}
	cheap := r.must("ann", round, "A", 0, facts(0))
	r.must("bob", round, "B", 0, facts(1))
	if e := r.explain(round); e.Winner != cheap || *e.GapNano != 300_000_000 || e.Forecast.Overrules {
		t.Errorf("gap %d, %+v", *e.GapNano, e.Forecast)
	}
}
