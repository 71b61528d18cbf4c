package report

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/jepsen/check"
	"github.com/deliberd/deliberd/jepsen/history"
)

const ms = time.Millisecond

// example has something for each section, and s in every free text.
func example(s string) *history.History {
	op := func(method string, call time.Duration, outcome history.Outcome, id string) history.Op {
		return history.Op{Node: s, Key: s, Choice: s, Method: method, Call: call, Return: call + 10*ms, Outcome: outcome, ActionID: id}
	}
	h := &history.History{
		Ops: []history.Op{
			op("acp.submit", 0, history.Acknowledged, "a"), op("acp.escalate", 20*ms, history.Unknown, "b"),
			op("acp.resolve", 40*ms, history.Acknowledged, "c"), op(s, 60*ms, history.Unknown, "d"), op(s, 80*ms, history.Failed, ""),
			op(s, 100*ms, history.Unknown, "e"),
		},
		Logs:      map[string][]history.Event{s: {{ActionID: "a"}, {Index: 1, ActionID: "b"}, {Index: 2, ActionID: "c"}}},
		Faults:    []history.Fault{{Nemesis: s, Summary: s, Target: s, Nodes: []string{s}, End: 500 * ms, Effect: s}, {Nemesis: "kill", Skipped: s}},
		Samples:   []history.Sample{{Node: s, Role: s, Guilty: []string{s}}},
		Exits:     []history.Exit{{Node: s, Reason: s}},
		Recovery:  &history.Recovery{Bound: time.Minute},
		Instances: []history.Instance{{Round: s, View: 1, Steps: map[string][]history.Step{s: {{Kind: history.Send, Message: s}, {Kind: history.Receive, Message: s, Peer: s}}}}},
	}
	h.Ops[0].Terms.Quorum, h.Ops[2].Standing.Outcome, h.Ops[4].Code = 2, s, s
	return h
}

func render(t *testing.T, r *Run) string {
	t.Helper()
	text, err := r.html()
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func wordsOf(page string) string {
	return strings.Join(strings.Fields(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(page, " ")), " ")
}

func TestAWrittenRunHasAPageThatAccountsForIt(t *testing.T) {
	dir := t.TempDir()
	if err := Judge(example("x"), "seed: 7").Write(dir); err != nil {
		t.Fatal(err)
	}
	page, _ := os.ReadFile(filepath.Join(dir, HTMLFile))
	says(t, string(page),
		"Failed: ", "Violations failed", "took effect: 1 of 3", "unknown no answer 3 1 failed x 1", "acp.submit 1 0 0 0 10 ms 10 ms",
		"kill skipped: x", "x equivocated: it signed two conflicting messages",
		"exit at 0.00 s: x", "1 with a view change, 1 undecided", "left undecided in view 1", "an order for its 3 operations", "seed: 7")
	if strings.Contains(string(page), "no effect seen") {
		t.Error("a skipped fault is drawn")
	}
	if again, err := Read(dir); err != nil || render(t, again) != string(page) {
		t.Errorf("the JSON file gives another page: %v", err)
	}
}

func TestPorcupineShowsTheFailingKeyOrElseTheMostContended(t *testing.T) {
	h := example("x")
	for _, key := range []string{"a", "z"} {
		h.Ops = append(h.Ops, history.Op{Key: key, Client: math.MaxInt, Return: ms, Outcome: history.Acknowledged, Terms: history.Terms{Quorum: 1}})
	}
	p := newPage(&Run{History: h})
	if v := p.Porcupine(); v.Key != "x" || !v.Linearizable || v.Rows != 2 {
		t.Error(v.Key, v.Linearizable, v.Rows)
	}
	h.Ops[len(h.Ops)-1].Standing.Votes = 1
	if v := p.Porcupine(); v.Key != "z" || v.Linearizable || !strings.Contains(v.HTML, `"ClientId":0`) {
		t.Error(v.Key, v.Linearizable)
	}
}

func TestPorcupinesTooltipsGetNoMarkup(t *testing.T) {
	page := newPage(&Run{History: example("<img>")}).Porcupine().HTML
	if states := regexp.MustCompile(`"StateDescription":"[^"]*`).FindAllString(page, -1); !strings.Contains(fmt.Sprint(states), "lt;img") {
		t.Error(states)
	}
}

func TestAReceiveComesAfterItsOwnSend(t *testing.T) {
	step := func(kind, message string, view uint64, peer string) history.Step {
		return history.Step{Kind: kind, Message: message, View: view, Peer: peer}
	}
	var clocks []int
	for _, e := range causalOrder([]string{"a", "b"}, map[string][]history.Step{
		"a": {step(history.Receive, "commit", 7, "b"), step(history.Receive, "commit", 1, "b"), step(history.Send, "certificate", 1, "b"), step(history.Send, "certificate", 1, "c")},
		"b": {step(history.Send, "commit", 0, ""), step(history.Send, "commit", 1, ""), step(history.Receive, "certificate", 1, "a")},
	}) {
		clocks = append(clocks, e.clock)
	}
	if !slices.Equal(clocks, []int{1, 3, 4, 5, 1, 2, 5}) {
		t.Error(clocks)
	}
}

func TestAPeriodEndsWithANewTermOrWithSilence(t *testing.T) {
	p := newPage(&Run{History: &history.History{Samples: []history.Sample{{Term: 1}, {At: 200 * ms, Term: 1}, {At: 500 * ms, Term: 2}, {At: 3000 * ms, Term: 2}}}})
	var got []time.Duration
	for _, s := range p.periods("") {
		got = append(got, s.At, s.until)
	}
	if fmt.Sprint(got) != "[0s 500ms 500ms 700ms 3s 3.2s]" {
		t.Error(got)
	}
}

func TestPercentilesAreByNearestRank(t *testing.T) {
	if l := (latencies{4, 1, 3, 2}); l.Percentile(50) != 2 || l.Percentile(99) != 4 {
		t.Error(l.Percentile(50), l.Percentile(99))
	}
}

func TestThePageOfAHundredThousandOperationsIsSmall(t *testing.T) {
	h, random := example(strings.Repeat("long", 1<<18)), rand.New(rand.NewPCG(1, 1))
	for i := range 100_000 {
		at, node := time.Duration(i)*ms, fmt.Sprint("n", i%7)
		h.Ops = append(h.Ops, history.Op{Node: node, Call: at, Return: at + time.Duration(random.ExpFloat64()*1e7), Outcome: history.Acknowledged, Method: fmt.Sprint(i % 5000)})
		if i%10 == 0 {
			h.Samples = append(h.Samples, history.Sample{At: at, Node: "n1", Term: uint64(i)})
			h.Instances = append(h.Instances, history.Instance{At: at})
			h.Faults = append(h.Faults, history.Fault{Start: at, Nodes: []string{node}})
		}
	}
	if page := render(t, &Run{History: h}); len(page) > 1<<20 || !strings.Contains(page, "9602 more are in run.json") {
		t.Errorf("%d bytes", len(page))
	}
}

func FuzzAnyHistoryGivesAWholePageWithoutItsMarkup(f *testing.F) {
	hostile, cyclic := example(`"'></title></script><img src="x">`), example("x")
	slices.Reverse(cyclic.Instances[0].Steps["x"])
	extreme := &history.History{Ops: []history.Op{{Call: math.MinInt64, Return: math.MaxInt64, Outcome: history.Acknowledged, Terms: history.Terms{Quorum: 1}}}}
	for _, h := range []*history.History{{}, hostile, cyclic, extreme} {
		text, _ := json.Marshal(h)
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		var h history.History
		if json.Unmarshal(text, &h) != nil || len(h.Ops) > 8 { // checking linearizability takes exponential time
			return
		}
		page := render(t, Judge(&h, string(text)))
		if strings.Count(page, "<section ") != 9 || strings.Contains(page, "<img") || strings.Contains(page, "</script") || strings.Contains(page, ` src="x`) {
			t.Error(page)
		}
	})
}

func says(t *testing.T, page string, phrases ...string) {
	t.Helper()
	words := wordsOf(page)
	for _, want := range phrases {
		if !strings.Contains(words, want) {
			t.Errorf("the page does not say %q", want)
		}
	}
}

func TestAnUndecidedCheckerFailsARunButIsToldFromAViolation(t *testing.T) {
	verdicts := []check.Verdict{{Checker: "queue", Checked: 1}, {Checker: "linearizable", Checked: 1, Undecided: []string{"k"}}, {Checker: "guilt", Violations: 7}}
	var text strings.Builder
	if err := pageTemplate().Execute(&text, struct {
		*page
		Porcupine check.Visualization // in place of a long search
	}{newPage(&Run{History: &history.History{}, Summary: Summary{Verdicts: verdicts}}), check.Visualization{Operations: 60, Undecided: true}}); err != nil {
		t.Fatal(err)
	}
	says(t, text.String(), "Failed: guilt, linearizable (undecided) Real node", "7 undecided linearizable Operations on each", "gave up on k", "gave up on the 60 operations")
}

func TestOnlyARunThatFinishedHasPassed(t *testing.T) {
	says(t, render(t, Judge(&history.History{Recovery: &history.Recovery{}}, "")), "Passed: ", "No violation found Real node")
	says(t, render(t, Judge(&history.History{}, "")), "Unfinished: ", "the run did not finish")
	h := &history.History{Recovery: &history.Recovery{}, Faults: []history.Fault{{Nemesis: "kill", Skipped: "no such node"}}}
	says(t, render(t, Judge(h, "")), "Untested: ", "every fault was skipped")
	h.Faults = append(h.Faults, history.Fault{Nemesis: "kill"})
	says(t, render(t, Judge(h, "")), "Passed: ")
}

func TestTheSummaryAndTheTablesCountEachOutcomeApart(t *testing.T) {
	h := example("x")
	h.Ops = append(h.Ops, history.Op{Method: "x", Outcome: history.Refused, Code: "no"})
	h.Faults, h.Recovery = append(h.Faults, history.Fault{}), &history.Recovery{Healed: 3, Converged: 8}
	p := newPage(Judge(h, ""))
	want := Summary{Operations: 7, Acknowledged: 2, Refused: 1, Unknown: 3, TookEffect: 1, Faults: 2, Effective: 1, Recovery: 5}
	want.Contested.Exposed = map[string][]string{"x": {"x"}}
	if p.Verdicts = nil; !reflect.DeepEqual(p.Summary, want) {
		t.Errorf("%+v", p.Summary)
	}
	if got := fmt.Sprint(p.Methods().Rows[2:], p.Errors().Rows); got != "[{acp.submit [1 0 0 0] [10ms]} {x [0 1 1 2] []}] [{unknown  3 1} {refused no 1 0} {failed x 1 0}]" {
		t.Error(got)
	}
}

func TestAFileWithoutAWholeHistoryIsNotJudged(t *testing.T) {
	for _, text := range []string{`{}`, `{"history": {"ops": 1}}`} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, JSONFile), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := Read(dir); !strings.Contains(fmt.Sprint(err), "holds no history") {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestTheTimeAxisReachesWhateverCameLast(t *testing.T) {
	const last = time.Minute
	for _, h := range []history.History{
		{Ops: []history.Op{{Return: last}}}, {Faults: []history.Fault{{End: last}}}, {Exits: []history.Exit{{At: last}}}, {Recovery: &history.Recovery{Converged: last}},
	} {
		if got := newPage(&Run{History: &h}).Length; got != last {
			t.Errorf("%+v: %v", h, got)
		}
	}
}

func TestATextIsClippedByCharacters(t *testing.T) {
	if got := clip("äö", 2) + clip("äöü", 2); got != "äöäö…" {
		t.Error(got)
	}
}

func TestTheLamportDiagramShowsEachStepAndAnArrowForEachArrival(t *testing.T) {
	l := newPage(&Run{History: &history.History{Instances: []history.Instance{{}, {Steps: map[string][]history.Step{
		"a": {{Kind: history.Start}, {Kind: history.Send, Message: "commit"}, {Kind: history.Decide}},
		"b": {{Kind: history.Receive, Message: "commit", Peer: "a"}, {Kind: history.Send, Message: "commit", Peer: "a"}},
	}}}}}).Lamport()
	for _, want := range []shape{
		{"axis", line(left, 42, figureWidth, 42), ""},
		{"ink", box(271, 36, 2, 12), ""},
		{"point commit", dot(480, 42), "commit of view 0 to all"},
		{"arrow commit", arrow(480, 42, 688, 126), "commit of view 0 from a"},
		{"dots commit", dot(688, 126), "commit of view 0 from a"},
		{"ink", diamond(688, 42), "decided in view 0"},
	} {
		if !slices.Contains(l.Figure.Shapes, want) {
			t.Errorf("%v is not among %v", want, l.Figure.Shapes)
		}
	}
	const step = "middle ink halo"
	labels := []label{{"end node", "a", 56, 42}, {"end node", "b", 56, 126}, {step, "start", 272, 27}, {step, "commit 0", 480, 57}, {step, "decide", 688, 27}}
	if f := l.Figure; !slices.Equal(f.Labels, labels) || strings.Count(fmt.Sprint(f.Shapes), "arrow") != 1 || f.Height != 168 || l.Omitted != 0 {
		t.Errorf("%v, %d omitted", f, l.Omitted)
	}
}
