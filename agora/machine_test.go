package agora_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

type m = map[string]any

func newBench(t testing.TB) *machinetest.Bench {
	b := machinetest.New(t, agora.New())
	b.Add(machine.Agent, "p", "a", "b", "c", "outsider")
	b.Add(machine.Human, "s", "u")
	b.Add(machine.Operator, "op")
	b.Add(machine.Node, "node")
	return b
}

// with is a proposal with voters a, b, c, vetoers s, u and a quorum of 2, but
// for the members given; nil leaves one out.
func with(extra m) m {
	body := m{
		"action": m{"type": "deploy"}, "voters": []string{"a", "b", "c"}, "vetoers": []string{"s", "u"},
		"quorum": m{"type": "count", "value": 2},
	}
	for k, v := range extra {
		if body[k] = v; v == nil {
			delete(body, k)
		}
	}
	return body
}

func do(b *machinetest.Bench, who, kind string, body any) (r agora.Result) {
	b.T.Helper()
	decode(b.T, b.Must(who, kind, body), &r)
	return r
}

// start opens a round of p.
func start(b *machinetest.Bench, extra m) string {
	b.T.Helper()
	return do(b, "p", "agora.propose", with(extra)).RoundID
}

func vote(b *machinetest.Bench, who, id string, choice agora.Choice) agora.Result {
	b.T.Helper()
	return do(b, who, "agora.vote", agora.VoteBody{RoundID: id, Choice: choice})
}

func veto(b *machinetest.Bench, who, id, reason string) agora.Result {
	b.T.Helper()
	return do(b, who, "agora.veto", agora.VetoBody{RoundID: id, Reason: reason})
}

func evaluate(b *machinetest.Bench, who, id string) agora.Result {
	b.T.Helper()
	return do(b, who, "agora.evaluate", agora.EvaluateBody{RoundID: id})
}

func decode(t testing.TB, raw json.RawMessage, v any) {
	t.Helper()
	if err := json.Unmarshal(raw, v); err != nil {
		t.Fatal(err)
	}
}

func see(b *machinetest.Bench, id string) (v agora.View) {
	b.T.Helper()
	if err := b.Query("agora.get", "a", agora.GetParams{RoundID: id}, &v); err != nil {
		b.T.Fatal(err)
	}
	return v
}

func TestARoundShowsItsStateAsOtherProgramsKeepIt(t *testing.T) {
	b := newBench(t)
	id := start(b, m{"id": "deploy-42", "weights": m{"b": 3}, "timeoutMs": 60_000, "vetoers": []string{"s"}})
	vote(b, "a", id, agora.Yes)
	do(b, "b", "agora.vote", agora.VoteBody{RoundID: id, Choice: agora.No, Reason: "not on a Friday"})
	b.Advance(7)
	veto(b, "s", id, "no backup")
	evaluate(b, "a", id)
	var got struct{ Proposal, Votes, Veto, Status, Resolution any }
	if err := b.Query("agora.get", "outsider", agora.GetParams{RoundID: id}, &got); err != nil {
		t.Fatal(err)
	}
	text, err := canon.Marshal([]any{got.Proposal, got.Votes, got.Veto, got.Status, got.Resolution})
	const want = `[{"action":{"type":"deploy"},"createdAt":1000000,"id":"p/deploy-42","proposerId":"p","quorum":{"type":"count","value":2},"timeoutMs":60000,"vetoers":["s"],"voters":["a","b","c"],"weights":{"b":3}},` +
		`{"a":{"agentId":"a","castAt":1000000,"choice":"yes"},"b":{"agentId":"b","castAt":1000000,"choice":"no","reason":"not on a Friday"}},` +
		`{"agentId":"s","castAt":1000007,"reason":"no backup"},"resolved",` +
		`{"outcome":"vetoed","resolvedAt":1000007,"veto":{"agentId":"s","castAt":1000007,"reason":"no backup"}}]`
	if err != nil || string(text) != want {
		t.Fatalf("%v\n got %s\nwant %s", err, text, want)
	}
	if v := see(b, id); v.VotesNeeded != 2 || v.Tally != (agora.Tally{YesWeight: 1, NoWeight: 3, VotesCast: 2, VotersRegistered: 3}) {
		t.Errorf("%+v", v)
	}
	if _, err := agora.FromState(see(b, id).State); err != nil {
		t.Error(err)
	}
}

func TestTheTimeoutEvaluatesByItself(t *testing.T) {
	b := newBench(t)
	met, unmet, vetoed := start(b, m{"timeoutMs": 1000}), start(b, m{"timeoutMs": 1000}), start(b, m{"timeoutMs": 1000})
	vote(b, "a", met, agora.Yes)
	vote(b, "b", met, agora.Yes) // but nobody evaluates
	vote(b, "a", unmet, agora.Yes)
	veto(b, "s", vetoed, "unsafe")
	if next, ok, _ := b.Machine.Next(b.Tx); !ok || next != b.Now+1000 {
		t.Fatalf("the next tick is at %d", next)
	}
	b.Advance(999)
	if v := see(b, unmet); v.Status != agora.Pending {
		t.Fatalf("too early: %+v", v)
	}
	b.Now++
	b.Refused(agora.CodeResolved, "c", "agora.vote", agora.VoteBody{RoundID: unmet, Choice: agora.No})
	for id, want := range map[string]agora.Outcome{met: agora.Approved, unmet: agora.TimedOut, vetoed: agora.Vetoed} {
		if r := see(b, id).Resolution; r.Outcome != want || r.ResolvedAt != int64(b.Now) {
			t.Errorf("%+v, want %s", r, want)
		}
	}
	if r := see(b, unmet).Resolution; *r.Tally != (agora.Tally{YesWeight: 1, VotesCast: 1, VotersRegistered: 3}) {
		t.Errorf("the partial tally: %+v", r.Tally)
	}
	if _, ok, _ := b.Machine.Next(b.Tx); ok {
		t.Fatal("something is still scheduled")
	}
}

func TestARoundMayEvaluateItself(t *testing.T) {
	b := newBench(t)
	id := start(b, m{"autoEvaluate": true})
	if r := vote(b, "a", id, agora.Yes); r.Resolution != nil {
		t.Fatalf("%+v", r)
	}
	if r := vote(b, "b", id, agora.Yes); r.Status != agora.Resolved || r.Resolution.Outcome != agora.Approved {
		t.Fatalf("%+v", r)
	}
	if r := veto(b, "s", start(b, m{"autoEvaluate": true}), "no"); r.Resolution == nil || r.Resolution.Outcome != agora.Vetoed {
		t.Fatalf("%+v", r)
	}
	id = start(b, nil)
	vote(b, "a", id, agora.Yes)
	if r := vote(b, "b", id, agora.Yes); r.Resolution != nil {
		t.Fatalf("a vote has resolved a round that is to be evaluated: %+v", r)
	}
}

func TestAResolutionStands(t *testing.T) {
	b := newBench(t)
	id := start(b, m{"timeoutMs": 1000})
	vote(b, "a", id, agora.Yes)
	vote(b, "b", id, agora.Abstain)
	first := evaluate(b, "p", id)
	events := len(b.Events)
	b.Advance(10_000)
	for _, who := range []string{"p", "a", "s", "op"} {
		if again := evaluate(b, who, id); again.Resolution.Outcome != agora.Approved || again.Resolution.ResolvedAt != first.Resolution.ResolvedAt {
			t.Fatalf("%+v, then %+v", first, again)
		}
	}
	if len(b.Events) != events {
		t.Fatalf("events after the resolution: %+v", b.Events[events:])
	}
	b.Refused(agora.CodeResolved, "outsider", "agora.vote", agora.VoteBody{RoundID: id, Choice: agora.Yes})
	b.Refused(agora.CodeResolved, "outsider", "agora.veto", agora.VetoBody{RoundID: id, Reason: "late"})
}

func TestWhoHasNoPartInARoundIsRefused(t *testing.T) {
	b := newBench(t)
	id := start(b, nil)
	for _, who := range []string{"p", "s", "outsider", "A", "op"} {
		b.Refused(agora.CodeNotAVoter, who, "agora.vote", agora.VoteBody{RoundID: id, Choice: agora.Yes})
	}
	for _, who := range []string{"p", "a", "op"} {
		b.Refused(agora.CodeNotAVetoer, who, "agora.veto", agora.VetoBody{RoundID: id, Reason: "r"})
	}
	b.Refused(machine.CodeNotAuthorized, "outsider", "agora.evaluate", agora.EvaluateBody{RoundID: id})
	for _, id := range []string{"p/other", "deploy"} {
		b.Refused(machine.CodeNotFound, "a", "agora.vote", agora.VoteBody{RoundID: id, Choice: agora.Yes})
		b.Refused(machine.CodeNotFound, "s", "agora.veto", agora.VetoBody{RoundID: id, Reason: "r"})
		b.Refused(machine.CodeNotFound, "p", "agora.evaluate", agora.EvaluateBody{RoundID: id})
		if err := b.Query("agora.get", "a", agora.GetParams{RoundID: id}, nil); refusal(err) != machine.CodeNotFound {
			t.Errorf("%s: %v", id, err)
		}
	}
}

func TestEventsSayWhoDidWhatInWhoseRound(t *testing.T) {
	b := newBench(t)
	id := start(b, m{"id": "r", "weights": m{"a": 2}, "vetoers": []string{"s"}, "timeoutMs": 1000})
	vote(b, "a", id, agora.Yes)
	do(b, "a", "agora.vote", agora.VoteBody{RoundID: id, Choice: agora.No, Reason: "why not"})
	veto(b, "s", id, "unsafe")
	evaluate(b, "op", id)
	everybody := []string{"a", "b", "c", "p", "s"}
	const origin, tally = `"electorate":"named-by-proposer",`, `{"abstainWeight":0,"noWeight":2,"votersRegistered":3,"votesCast":1,"yesWeight":0}`
	want := []struct {
		event string
		to    []string
		data  string
	}{
		{"agora.proposed", everybody, `{"actionHash":"HASH","actionId":"ULID","autoEvaluate":false,` + origin + `"proposerId":"p","quorum":{"type":"count","value":2},"roundId":"p/r","timeoutMs":1000,"vetoers":["s"],"voters":["a","b","c"],"weights":{"a":2}}`},
		{"agora.voted", []string{"p", "a"}, `{"actionId":"ULID","agentId":"a","castAt":1000000,"choice":"yes",` + origin + `"proposerId":"p","roundId":"p/r","tally":{"abstainWeight":0,"noWeight":0,"votersRegistered":3,"votesCast":1,"yesWeight":2}}`},
		{"agora.voted", []string{"p", "a"}, `{"actionId":"ULID","agentId":"a","before":"yes","castAt":1000000,"choice":"no",` + origin + `"proposerId":"p","reason":"why not","roundId":"p/r","tally":` + tally + `}`},
		{"agora.vetoed", []string{"p", "s"}, `{"actionId":"ULID","agentId":"s","castAt":1000000,` + origin + `"proposerId":"p","reason":"unsafe","roundId":"p/r"}`},
		{"agora.resolved", everybody, `{"actionHash":"HASH","actionId":"ULID","agentId":"op","dissent":[{"agentId":"s","kind":"veto"},{"agentId":"a","kind":"no"}],` + origin +
			`"proposerId":"p","resolution":{"outcome":"vetoed","resolvedAt":1000000,"veto":{"agentId":"s","castAt":1000000,"reason":"unsafe"}},"roundId":"p/r"}`},
	}
	if len(b.Events) != len(want) {
		t.Fatalf("%d events", len(b.Events))
	}
	ids := regexp.MustCompile(`"[0-7][0-9A-Z]{25}"`)
	for i, e := range b.Events {
		text, err := canon.Marshal(e.Data)
		if err != nil {
			t.Fatal(err)
		}
		got := strings.ReplaceAll(ids.ReplaceAllString(string(text), `"ULID"`), see(b, id).ActionHash, "HASH")
		if e.Type != want[i].event || e.Subject != id || !slices.Equal(e.To, want[i].to) || got != want[i].data {
			t.Errorf("%s about %s to %v:\n got %s\nwant %s", e.Type, e.Subject, e.To, got, want[i].data)
		}
	}
}

func TestAsksAreForThoseWhoHaveNotActed(t *testing.T) {
	b := newBench(t)
	never := start(b, m{"id": "never"})
	soon := start(b, m{"id": "soon", "timeoutMs": 1000, "vetoers": []string{"a"}})
	end := int64(b.Now) + 1000
	want := func(who string, lines ...string) {
		t.Helper()
		asks, err := b.Machine.Asks(b.Tx, b.Ctx(), who)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, a := range asks {
			got = append(got, fmt.Sprintf("%s %s %d", a.Kind, a.Subject, a.Deadline))
		}
		if !slices.Equal(got, lines) {
			t.Fatalf("%s is asked %v, want %v", who, got, lines)
		}
	}
	voteSoon, vetoSoon := fmt.Sprint("agora.vote p/soon ", end), fmt.Sprint("agora.veto p/soon ", end)
	want("a", voteSoon, vetoSoon, "agora.vote p/never 0")
	want("s", "agora.veto p/never 0")
	want("p")
	vote(b, "a", soon, agora.Yes)
	want("a", vetoSoon, "agora.vote p/never 0")
	veto(b, "a", soon, "r")
	want("a", "agora.vote p/never 0")
	vote(b, "a", never, agora.Yes)
	want("p", "agora.evaluate p/soon "+fmt.Sprint(end)) // it has been vetoed
	vote(b, "b", never, agora.Yes)
	want("p", "agora.evaluate p/soon "+fmt.Sprint(end), "agora.evaluate p/never 0") // its quorum is met
	if !see(b, never).Decidable {
		t.Error("the round does not say that it can be evaluated")
	}
	want("c", voteSoon, "agora.vote p/never 0")
	evaluate(b, "a", never)
	want("c", voteSoon)
	want("s")
	b.Advance(1000)
	want("c")
	want("p")
}

func TestAnAskTellsWhatOneNeedsToKnow(t *testing.T) {
	b := newBench(t)
	short := m{"type": "deploy", "note": strings.Repeat("x", 4000)}
	start(b, m{"id": "1", "action": short})
	start(b, m{"id": "2", "action": m{"type": "deploy", "note": strings.Repeat("x", 5000)}})
	veto(b, "s", "p/1", "unsafe")
	asks, err := b.Machine.Asks(b.Tx, b.Ctx(), "a")
	if err != nil || len(asks) != 2 {
		t.Fatalf("%+v, %v", asks, err)
	}
	for i, action := range []m{short, nil} { // a long action is read with agora.get
		text, err := canon.Marshal(asks[i].Context)
		if err != nil {
			t.Fatal(err)
		}
		var c struct {
			ProposerID, ActionHash string
			Action                 m
			Quorum                 agora.Quorum
			Veto                   *agora.Veto
		}
		decode(t, text, &c)
		if hash := see(b, asks[i].Subject).ActionHash; !maps.Equal(c.Action, action) || c.ActionHash != hash || c.ProposerID != "p" || c.Quorum != agora.Count(2) || (c.Veto != nil) != (i == 0) {
			t.Errorf("%s", text)
		}
	}
}

func TestNobodyIsAskedTooMuchAtOnce(t *testing.T) {
	b := newBench(t)
	alone := m{"voters": []string{"a"}, "vetoers": nil, "quorum": m{"type": "count", "value": 1}}
	for range agora.MaxAsks {
		start(b, alone)
	}
	soon := start(b, m{"timeoutMs": 1000})
	if asks, err := b.Machine.Asks(b.Tx, b.Ctx(), "a"); err != nil || len(asks) != agora.MaxAsks || asks[0].Subject != soon || asks[len(asks)-1].Omitted != 1 {
		t.Fatalf("%d asks, %v", len(asks), err)
	}
}
