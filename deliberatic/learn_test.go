package deliberatic_test

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/reputation"
)

// evaluators adds agents of operators other than op: bot and bat of op2, cat of op4, dog of op3.
func (r *rig) evaluators() {
	for id, operator := range map[string]string{"bot": "op2", "bat": "op2", "cat": "op4", "dog": "op3"} {
		r.World.Principals[id] = machine.Principal{ID: id, Kind: machine.Agent, Operator: operator, Active: true}
	}
}

// told is what an action has made known.
func (r *rig) told() *deliberatic.Learned {
	return r.Events[len(r.Events)-1].Data.(*deliberatic.Learned)
}

func tool(round string, more obj) obj {
	return but(obj{"round": round, "source": "tool", "reference": "https://ci.example/run/7"}, more)
}

func TestAToolTellsHowSinglePositionsDid(t *testing.T) {
	r := newRig(t)
	r.evaluators()
	round, v := r.fast()
	v2 := r.view(round)
	other := v.Dissents[0].Position
	r.refused("missing_argument", "op", "outcome", tool(round, obj{"results": []obj{{"position": someArgument, "right": true}}}))
	challenge := v.Dissents[1].Challenges[0]
	r.refused("missing_argument", "op", "outcome", tool(round, obj{"results": []obj{{"position": challenge, "right": true}}}))
	r.refused("already_learned", "op", "outcome", tool(round, obj{"results": []obj{{"position": other, "right": true}, {"position": other, "right": false}}}))
	r.refused("malformed", "op", "outcome", obj{"round": round, "source": "tool", "answer": "yes"})

	r.do("op", "outcome", tool(round, obj{"results": []obj{{"position": v.Winner, "right": false}}}))
	got := r.told()
	if !slices.Equal(got.Calibrated, []string{"ann"}) || !slices.Equal(got.Vindicated, []string{"dan"}) || got.Refuted != nil || got.Source != deliberatic.SourceTool || got.Reference == "" {
		t.Fatalf("%+v", got)
	}
	if n := r.reputation("bob", "risk").Calibration.N; n != 0 {
		t.Errorf("bob's probability is scored, and nothing is known of his position")
	}
	r.refused("already_learned", "op", "outcome", tool(round, obj{"results": []obj{{"position": v.Winner, "right": true}}}))

	// The right answer, told later, scores what is left.
	r.do("op", "outcome", obj{"round": round, "answer": "no"})
	if got := r.told(); !slices.Equal(got.Calibrated, []string{"bob"}) || !slices.Equal(got.Vindicated, []string{"bob"}) {
		t.Errorf("%+v", got)
	}
	l := r.view(round).State.Learned
	if len(l.Told) != 2 || l.Told[0].Source != deliberatic.SourceTool || l.Told[1].Source != deliberatic.SourceAdjudication || !slices.Equal(l.Calibrated, []string{"ann", "bob"}) || string(l.Answer) != `"no"` {
		t.Errorf("%+v", l)
	}
	r.refused("already_learned", "op", "outcome", obj{"round": round, "answer": "yes"})
	if v2.State.Learned != nil {
		t.Error("something was known before")
	}
}

func TestAgentsTellOutcomesWhereTheRoundOrAGrantNamesThem(t *testing.T) {
	r := newRig(t)
	r.evaluators()
	for name, c := range map[string]struct {
		id   string
		code string
	}{"a participant": {"ann", "conflict_of_interest"}, "a human": {"hal", "not_authorized"}, "nobody": {"ghost", "unknown_actor"}} {
		t.Log(name)
		r.refused(c.code, "ann", "open", obj{"title": "x", "domain": "risk", "evaluators": []string{c.id}})
	}
	p := r.World.Principals["dan"]
	p.Operator = "op3"
	r.World.Principals["dan"] = p
	r.refused("conflict_of_interest", "ann", "open", obj{"title": "x", "domain": "risk", "evaluators": []string{"bot", "dog"}}) // dog's operator answers for dan

	open := func(more obj) (string, string) {
		round, winner, _ := r.clear(more)
		for _, id := range agents[:3] {
			r.confirm(id, round, winner, true)
		}
		return round, winner
	}
	named, winner := open(obj{"evaluators": []string{"bot"}})
	plain, _ := open(nil)
	r.refused("not_authorized", "cat", "outcome", tool(named, obj{"answer": "yes"}))
	r.refused("not_authorized", "bot", "outcome", tool(plain, obj{"answer": "yes"}))
	r.refused("not_authorized", "bot", "outcome", obj{"round": named, "answer": "yes"})
	r.refused("not_authorized", "bot", "outcome", tool(named, obj{"answer": "yes", "source": "adjudication"}))
	r.refused("not_authorized", "bot", "outcome", tool(named, obj{"vindicated": []string{"bob"}}))
	r.refused("malformed", "bot", "outcome", obj{"round": named, "answer": "yes", "source": "tool"})
	r.do("bot", "outcome", tool(named, obj{"results": []obj{{"position": winner, "right": true}}}))
	if got := r.told(); got.By != "bot" || got.AnswersFor != nil {
		t.Errorf("%+v", got)
	}

	r.Grant("cat", "evaluation.risk", "1", "1")
	r.Grant("dog", "evaluation.risk", "1", "1")
	r.World.Grants["bot"] = map[string]machine.Grant{"evaluation.risk": {Pattern: "*", Authority: "1", Trust: "1"}}
	r.refused("not_authorized", "bot", "outcome", tool(plain, obj{"answer": "yes"})) // a grant for everything is none for this
	r.refused("conflict_of_interest", "dog", "outcome", tool(plain, obj{"answer": "yes"}))
	r.do("cat", "outcome", tool(plain, obj{"answer": "yes", "source": "evaluation"}))

	// Where one operator answers for all participants, his agents judge them, and the record says so.
	p.Operator = "op"
	r.World.Principals["dan"] = p
	r.Grant("eve", "evaluation.risk", "1", "1")
	third, _ := open(nil)
	r.do("eve", "outcome", tool(third, obj{"answer": "yes"}))
	if got := r.told(); !slices.Equal(got.AnswersFor, agents) {
		t.Errorf("%+v", got)
	}
}

// An evaluating agent that lies for a friend moves him only so far, and what it may
// not tell any more others may.
func TestOneEvaluatorMovesARatingOnlySoFar(t *testing.T) {
	eachRatingRule(t, checkOneEvaluatorMovesARatingOnlySoFar)
}

func checkOneEvaluatorMovesARatingOnlySoFar(t *testing.T, r *rig) {
	r.Sound = true
	r.evaluators()
	r.Grant("bot", "evaluation.risk", "1", "1")
	r.Grant("bat", "evaluation.risk", "1", "1")
	r.Grant("cat", "evaluation.risk", "1", "1")
	play := func() string {
		round := r.open(nil)
		winner := r.position("ann", round, "yes", 1)
		r.position("bob", round, "maybe", 0.2)
		r.done(round, agents...)
		r.confirm("dan", round, winner, false)
		for _, id := range agents[:3] {
			r.confirm(id, round, winner, true)
		}
		return round
	}
	for range deliberatic.MaxJudged {
		r.do("bot", "outcome", tool(play(), obj{"answer": "no", "unstated": true}))
		if got := r.told(); got.Open != nil || !slices.Equal(got.Calibrated, []string{"ann", "bob"}) { // bob's position and dissent are one round
			t.Fatalf("%+v", got)
		}
	}
	top := r.reputation("dan", "risk")
	if top.Rating < 1300 || top.Rating > 1450 {
		t.Errorf("%d lies lift dan to %g", deliberatic.MaxJudged, top.Rating)
	}
	last := play()
	_, err := r.Do("bot", "deliberatic.outcome", tool(last, obj{"answer": "no", "unstated": true}))
	refusal, _ := machine.IsRefusal(err)
	atLimit := []string{"ann", "bob"} // a dissent without an answer is looked at only once the winner's result is taken
	if r.Version == 1 {
		atLimit = append(atLimit, "dan")
	}
	if refusal == nil || refusal.Code != deliberatic.CodeJudgedEnough || refusal.Data["wait_ms"] != int64(deliberatic.JudgedWindow) || !slices.Equal(refusal.Data["agents"].([]string), atLimit) {
		t.Fatalf("%#v", err)
	}
	r.refused(deliberatic.CodeJudgedEnough, "bat", "outcome", tool(last, obj{"answer": "no", "unstated": true})) // another agent of the same operator
	// cid has not been judged: what concerns him is told, the rest stays open.
	mixed := r.open(nil)
	winner := r.position("ann", mixed, "yes", 1)
	r.position("cid", mixed, "no", 0.2)
	r.done(mixed, agents...)
	for _, id := range agents[:3] {
		r.confirm(id, mixed, winner, true)
	}
	r.do("bot", "outcome", tool(mixed, obj{"answer": "no"}))
	if got := r.told(); !slices.Equal(got.Open, []string{"ann"}) || !slices.Equal(got.Calibrated, []string{"cid"}) {
		t.Errorf("%+v", got)
	}
	r.do("op", "outcome", obj{"round": mixed, "answer": "yes"})
	var late []string
	if r.Version > 1 { // ann pays for cid's vindication, so that has stayed open too
		late = []string{"cid"}
	}
	if got := r.told(); !slices.Equal(got.Calibrated, []string{"ann"}) || !slices.Equal(got.Vindicated, late) || got.Refuted != nil {
		t.Errorf("%+v", got)
	}
	r.do("cat", "outcome", tool(last, obj{"answer": "yes"}))
	if got := r.reputation("dan", "risk").Rating; got >= top.Rating {
		t.Errorf("dan stands at %g, after %g", got, top.Rating)
	}
	again := play()
	r.Advance(deliberatic.JudgedWindow)
	r.do("bot", "outcome", tool(again, obj{"answer": "no", "unstated": true}))

	r.Grant("eve", "evaluation.risk", "1", "1") // of the participants' own operator
	for range deliberatic.MaxJudged + 1 {
		r.do("eve", "outcome", tool(play(), obj{"answer": "yes"}))
	}
}

func (r *rig) history(agent, domain string, limit int) (all []deliberatic.Change) {
	r.t.Helper()
	p := obj{"agent": agent, "limit": limit}
	if domain != "" {
		p["domain"] = domain
	}
	for {
		var page deliberatic.History
		if err := r.Query(deliberatic.QueryHistory, "zoe", p, &page); err != nil {
			r.t.Fatal(err)
		}
		if all = append(all, page.Changes...); page.Next == 0 {
			return all
		}
		p["after"] = page.Next
	}
}

// recounted holds every record against its history.
func (r *rig) recounted(ids ...string) {
	r.t.Helper()
	for _, id := range ids {
		for _, domain := range []string{"", "risk"} {
			got, stands := r.history(id, domain, 3), r.reputation(id, domain)
			back, err := deliberatic.Replay(got)
			if err != nil {
				r.t.Fatal(err)
			}
			if len(got) == 0 {
				if stands.Known {
					r.t.Fatalf("%s has a record in %q and no history", id, domain)
				}
				continue
			}
			if int64(back.Standing.Rating) != stands.RatingMicro || back.Standing.Rounds != stands.Rounds || !reflect.DeepEqual(back.Calibration.Metrics(), stands.Calibration) {
				r.t.Fatalf("%s in %q: history gives %+v, on record %+v", id, domain, back, stands)
			}
		}
	}
}

func TestAHistoryGivesExactlyTheRecordThatStands(t *testing.T) {
	testmode.Cases(t, 25)
	rapid.Check(t, func(rt *rapid.T) {
		r := newRig(t)
		r.Sound = true
		for range rapid.IntRange(1, 4).Draw(rt, "rounds") {
			more := obj{}
			if rapid.Bool().Draw(rt, "global") {
				more = obj{"domain": nil, "participants": agents}
			}
			round := r.open(more)
			said := map[int]string{}
			for _, id := range agents {
				answer := rapid.IntRange(0, 5).Draw(rt, "answer")
				value := rapid.Float64Range(0, 1).Draw(rt, "value")
				switch {
				case answer == 5:
				case said[answer] == "":
					said[answer] = r.do(id, "position", obj{"round": round, "answer": answer, "evidence": evidence(value, 0), "probability": rapid.Float64Range(0, 1).Draw(rt, "probability")}).Argument
				default:
					r.do(id, "support", obj{"round": round, "target": said[answer], "evidence": evidence(value, 0)})
				}
			}
			r.done(round, agents...)
			if out := r.view(round).State.Outcome; out != nil {
				for _, id := range agents {
					_, _ = r.Do(id, "deliberatic.confirm", obj{"round": round, "winner": out.Winner, "accept": rapid.IntRange(0, 3).Draw(rt, "accept") > 0})
				}
			}
			r.Advance(3000)
			if rapid.Bool().Draw(rt, "told") {
				_, _ = r.Do("op", "deliberatic.outcome", obj{"round": round, "answer": rapid.IntRange(0, 5).Draw(rt, "right")})
			}
		}
		r.recounted(agents...)
	})
}

func TestAHistoryWithAGapIsRefused(t *testing.T) {
	r := newRig(t)
	r.fast()
	r.fast()
	whole := r.history("ann", "risk", 1)
	moved := slices.Clone(whole)
	moved[1].Before++
	for name, changes := range map[string][]deliberatic.Change{"without its beginning": whole[1:], "from elsewhere": moved} {
		if _, err := deliberatic.Replay(changes); err == nil {
			t.Errorf("a history %s is taken", name)
		}
	}
	if got := whole[0]; got.Reason != deliberatic.ChangeWon || got.Before != 1200_000_000 || got.Step != 8_000_000 || got.ExpectedNano != 500_000_000 || got.Round == "" || got.Round == whole[1].Round {
		t.Errorf("%+v", got)
	}
}

func TestTheLeaderboardFollowsEveryChange(t *testing.T) {
	r := newRig(t)
	list := func(domain string) (out []string) {
		p := obj{"limit": 1}
		if domain != "" {
			p["domain"] = domain
		}
		for {
			var page deliberatic.Leaders
			if err := r.Query(deliberatic.QueryLeaders, "zoe", p, &page); err != nil {
				t.Fatal(err)
			}
			for _, a := range page.Agents {
				if !reflect.DeepEqual(a, r.reputation(a.Agent, domain)) {
					t.Errorf("%+v", a)
				}
				out = append(out, a.Agent)
			}
			if page.Next == "" {
				return out
			}
			p["after"] = page.Next
		}
	}
	round, _ := r.fast() // ann 1208, cid 1208, bob 1184
	if got := list("risk"); !slices.Equal(got, []string{"ann", "cid", "bob"}) {
		t.Errorf("%v", got)
	}
	r.do("op", "outcome", obj{"round": round, "answer": "no"}) // bob and dan were right
	if got := list("risk"); !slices.Equal(got, []string{"bob", "dan", "ann", "cid"}) {
		t.Errorf("%v", got)
	}
	if got := list(""); !slices.Equal(got, []string{"bob", "dan", "ann", "cid"}) {
		t.Errorf("%v", got)
	}
	r.fast()
	if got := list("risk"); len(got) != 4 {
		t.Errorf("%v", got)
	}
	if got := list("law"); got != nil {
		t.Errorf("%v", got)
	}
	if err := r.Query(deliberatic.QueryLeaders, "zoe", obj{"after": "eve"}, &obj{}); err == nil {
		t.Error("eve has a place")
	}
}

func TestDissentsAreListedWithWhatBecameOfThem(t *testing.T) {
	r := newRig(t)
	first, _ := r.fast()
	r.Advance(1)
	second, _ := r.fast()
	r.Advance(1)
	third, _ := r.fast()
	r.do("op", "outcome", obj{"round": first, "answer": "no"})
	r.do("op", "outcome", obj{"round": second, "answer": "yes"})
	list := func(p obj) (out []string) {
		for {
			var page deliberatic.DissentList
			if err := r.Query(deliberatic.QueryDissents, "zoe", p, &page); err != nil {
				t.Fatal(err)
			}
			for _, d := range page.Dissents {
				if (d.SettledAt == 0) != (d.Status == deliberatic.DissentOpen) || d.ExpectedNano == 0 || d.Winner == "" {
					t.Errorf("%+v", d)
				}
				out = append(out, map[string]string{first: "1", second: "2", third: "3"}[d.Round]+d.Agent+" "+string(d.Status))
			}
			if page.Next == "" {
				return out
			}
			p["after"] = page.Next
		}
	}
	for _, c := range []struct {
		by   obj
		want []string
	}{
		{obj{"limit": 1}, []string{"1bob vindicated", "1dan vindicated", "2bob refuted", "2dan refuted", "3bob open", "3dan open"}},
		{obj{"limit": 2, "agent": "dan"}, []string{"1dan vindicated", "2dan refuted", "3dan open"}},
		{obj{"status": "open", "domain": "risk"}, []string{"3bob open", "3dan open"}},
		{obj{"status": "vindicated", "agent": "bob"}, []string{"1bob vindicated"}},
		{obj{"domain": "law"}, nil}, {obj{"agent": "da"}, nil},
	} {
		if got := list(maps.Clone(c.by)); !slices.Equal(got, c.want) {
			t.Errorf("%v: %v", c.by, got)
		}
	}
}

func TestRoundsTakeTheDiscountOfTheirConstitution(t *testing.T) {
	r := newRig(t)
	round, _ := r.fast()
	r.do("op", "outcome", obj{"round": round, "answer": "no"}) // ann was sure
	before := r.open(nil)
	usual := r.reputation("ann", "risk")
	r.ratify("op", "name: x\nversion: 1\ncalibration: {error: 5, overconfidence: 2, samples: 1}\n")
	after := r.open(nil)
	harsh := r.reputation("ann", "risk")
	c := usual.Calibration
	d := reputation.Discount{Error: 5, Overconfidence: 2, Samples: 1}
	if want := max(0.5, reputation.Factor(reputation.Rating(usual.RatingMicro))*d.Factor(*c.ECE, *c.OverconfidenceIndex, c.N)); harsh.Rho != want || harsh.Rho >= usual.Rho {
		t.Errorf("rho %g, want %g, and %g before", harsh.Rho, want, usual.Rho)
	}
	for id, want := range map[string]float64{before: usual.Rho, after: harsh.Rho} {
		if ann, _ := r.view(id).Round.Participant("ann"); ann.Rho != want {
			t.Errorf("ann weighs %g, want %g", ann.Rho, want)
		}
	}
}

func TestAnOutcomeIsOneOfTheOptions(t *testing.T) {
	r := newRig(t)
	round, winner, _ := r.clear(obj{"options": []string{"yes", "no"}})
	for _, id := range agents[:3] {
		r.confirm(id, round, winner, true)
	}
	r.refused(deliberatic.CodeUnknownOption, "op", "outcome", obj{"round": round, "answer": "Yes"})
	r.do("op", "outcome", obj{"round": round, "answer": "yes"})
}

func TestAPageOfDissentsLooksAtSoManyOnly(t *testing.T) {
	r := newRig(t)
	r.Sound = true
	round, _ := r.fast()
	one := r.Tx["D"+round+"dan"]
	for i := range 10_000 {
		r.Tx[fmt.Sprintf("D%026ddan", i)] = one
	}
	p := obj{"status": "vindicated"}
	for i := range 2 {
		var page deliberatic.DissentList
		if err := r.Query(deliberatic.QueryDissents, "zoe", p, &page); err != nil || len(page.Dissents) != 0 || (page.Next == "") != (i == 1) {
			t.Fatalf("page %d: %d dissents, next %q, %v", i, len(page.Dissents), page.Next, err)
		}
		p["after"] = page.Next
	}
}
