package panel

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/internal/service/llm/modeltest"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// judge keeps its answer in a debate. It pairs the texts that begin with the same one of alike,
// and ranks the answers that begin with its likes first.
type judge struct {
	answer       string
	findings     []string
	alike, likes []string
	blind        bool // it takes the control for an answer like the others
}

func (j judge) model(r modeltest.Request) modeltest.Response {
	prompt := r.Messages[len(r.Messages)-1].Content
	starting := func(start string) (ids []string) {
		for line := range strings.Lines(prompt) {
			var item struct{ ID, Answer, Finding string }
			if json.Unmarshal([]byte(line), &item) == nil && item.ID != "" && (item.Answer+item.Finding != control || j.blind) && strings.HasPrefix(item.Answer+item.Finding, start) {
				ids = append(ids, item.ID)
			}
		}
		return ids
	}
	switch {
	case strings.Contains(prompt, "mean the same?"):
		same := [][]string{}
		for _, start := range j.alike {
			same = append(same, starting(start))
		}
		return reply(map[string]any{"same": same})
	case strings.Contains(r.Prompt(), "Rank these"):
		ranking := []string{}
		for _, start := range j.likes {
			ranking = append(ranking, starting(start)...)
		}
		return reply(map[string]any{"ranking": ranking})
	}
	return reply(map[string]any{"answer": j.answer, "findings": j.findings, "probability": 0.9})
}

// askOf seats the models as a, b, c and so on.
func (b *bench) askOf(models ...modeltest.Model) *Result {
	b.Helper()
	named, c := modeltest.Models{}, Config{Rules: b.rules}
	for i, m := range models {
		named[fmt.Sprintf("%c%d", 'a'+i%26, i/26)] = m
	}
	b.server = modeltest.New(b.T, named)
	for i := range models {
		c.Seats = append(c.Seats, Seat{Spec: llm.Spec{Name: fmt.Sprintf("%c%d", 'a'+i%26, i/26), BaseURL: b.server.URL}})
	}
	p, err := New(c, func(string) string { return "" }, b.progress)
	b.must(err)
	r, err := p.Ask(b.Context(), b.question, b.at, b.proofs)
	b.must(err)
	return r
}

func (b *bench) wantInProof(r *Result, parts ...string) {
	b.Helper()
	proof, err := os.ReadFile(r.Proof.File)
	b.must(err)
	for _, part := range parts {
		if !strings.Contains(string(proof), part) {
			b.Errorf("the proof lacks %.200q", part)
		}
	}
}

func TestAnswersThatAMajorityPairsCountAsOne(t *testing.T) {
	t.Parallel()
	b := newBench(t, nil)
	pay := func(answer string) modeltest.Model { return judge{answer: answer, alike: []string{"Pay"}}.model }
	invest := judge{answer: "Invest", alike: []string{""}}.model
	long := "Pay the debt on the card before you do anything else with it"
	b.question.Require, b.rules.ReviewOverruled = []string{"pay off the card."}, true
	r := b.askOf(pay("Pay off the card"), pay("Pay it"), pay(long), invest, invest)
	b.wantVerdict(r, long) // the longest, since no model ranks the wordings
	if r.ChosenBy != ByMerging || len(r.Merged) != 1 || len(r.FirstCount) != 2 || len(r.FirstCount[0].Models) != 3 || r.Models[0].Changed || r.Models[0].Dissents || !r.Models[3].Dissents {
		t.Error(show(r))
	}
	b.wantInProof(r, long, `"chosen_by":"merged"`, `"first_count":{"Invest":2,"`+title(long)+`":3}`, "finds the same meaning")
	if l, err := Report(t.Context(), b.at, r.Round, Outcome{Answers: []string{"PAY IT"}}, b.proofs); err != nil || l.Answer != long {
		t.Errorf("%s: %v", show(l), err)
	}
}

func TestAnswersStayApartUnlessAMajorityPairsEveryTwo(t *testing.T) {
	t.Parallel()
	all := []string{""}
	for name, c := range map[string]struct {
		judges []judge
		want   int // answers that remain
	}{
		"half is no majority":    {[]judge{{answer: "a", alike: all}, {answer: "b"}}, 2},
		"a control is paired":    {[]judge{{answer: "a", alike: all}, {answer: "b", alike: all, blind: true}}, 2},
		"grouped numbers differ": {[]judge{{answer: "1,000", alike: all}, {answer: "100", alike: all}, {answer: "3.142", alike: all}}, 3},
		"a list is no number":    {[]judge{{answer: "2,3", alike: all}, {answer: "3,2", alike: all}}, 1},
		"both agree":             {[]judge{{answer: "1,000", alike: all}, {answer: "1000", alike: all}}, 1},
		"yes is never no":        {[]judge{{answer: "Yes", alike: all}, {answer: "no.", alike: all}}, 2},
		"numbers differ":         {[]judge{{answer: "100", alike: all}, {answer: "1000", alike: all}}, 2},
		"a dot may group":        {[]judge{{answer: "1.000", alike: all}, {answer: "1000", alike: all}}, 1},
		"no chain joins two":     {[]judge{{answer: "1", alike: all}, {answer: "one or 22", alike: all}, {answer: "22", alike: all}}, 2},
		"one votes only once":    {[]judge{{answer: "a", alike: []string{"", "", ""}}, {answer: "b"}, {answer: "c"}}, 3},
	} {
		models := modeltest.Models{}
		var names []string
		for i, j := range c.judges {
			names, models[id(i)[1:]] = append(names, id(i)[1:]), j.model
		}
		b := newBench(t, models)
		p := b.panel(names...)
		accounts, err := p.debate(t.Context(), b.question)
		b.must(err)
		if p.merge(t.Context(), b.question, accounts); len(holders(accounts)) != c.want {
			t.Errorf("%s: want %d answers: %s", name, c.want, show(accounts))
		}
	}
	texts, ballot := []string{"x", control, "y"}, Ballot{On: onRanking}
	if err := testReader.ballot(`{"ranking": ["#2", "#1"]}`, texts, &ballot); err == nil || ballot.lists != nil {
		t.Errorf("a ranking that prefers the control counts: %v", ballot)
	}
	if err := testReader.ballot(`{"ranking": [3, "#2", "#9", "y", {"id": "#1"}]}`, texts, &ballot); err != nil || show(ballot.lists) != `[["y","x"]]` {
		t.Errorf("%v: %v", ballot.lists, err)
	}
	accounts := []*Account{{Answer: "x"}, {Answer: "y"}, {Answer: "z"}}
	for i, lists := range [][][]string{{{"x", "y", "z"}}, {{"x", "y"}}, {{"y", "z"}}} {
		accounts[i].silent, accounts[i].Ballots = true, []Ballot{{On: "same_answers", lists: lists}}
	}
	if got := cliques([]string{"x", "y", "z"}, func(x, y string) bool { return mostPair(accounts, onSameAnswers, x, y) }); show(got) != `[["x","y"],["z"]]` {
		t.Errorf("x and z are joined through y: %v", got)
	}
}

func TestTheModelsRankLongAnswersThatDiffer(t *testing.T) {
	t.Parallel()
	b := newBench(t, nil)
	text := func(start string) string { return start + strings.Repeat("翻訳", 2700) }
	likes := func(own string, likes ...string) modeltest.Model { return judge{answer: text(own), likes: likes}.model }
	b.running(func(*Cluster) {
		r := b.askOf(likes("A", "A", "B", "C"), likes("B", "C", "A"), likes("C", "B", "A"))
		b.wantVerdict(r, text("B"))
		if r.ChosenBy != ByRanking || len(r.FirstCount) != 3 || !r.Models[0].Backs || r.Models[0].Changed || !r.Models[0].Dissents || r.Models[1].Backs || r.Forecast.Probability > 0.5 {
			t.Errorf("chosen by %q with %+v", r.ChosenBy, r.Forecast)
		}
		b.wantInProof(r, text("A"), text("B"), text("C"), `"chosen_by":"ranked"`, "It ranks")
		for _, a := range b.view(r.Round).Arguments {
			if own := a.Author == r.Models[1].Agent; a.Withdrawn == 0 && (own != (a.Kind == deliberatic.PositionKind) || own != (a.Probability != nil)) {
				t.Errorf("%s has a %s with the probability %v", a.Author, a.Kind, a.Probability)
			}
		}
		asked := b.server.Requests("a0")
		if last := asked[len(asked)-1].Prompt(); strings.Contains(last, text("A")) || strings.Contains(last, "b0") || !strings.Contains(last, text("C")) {
			t.Errorf("the ranking shows the model's own answer or a name, or cuts an answer")
		}
		// The first places are level at three each, and the second places decide.
		r = b.askOf(likes("A", "B", "C", "D"), likes("B", "A", "C", "D"), likes("C", "A", "B", "D"), likes("D", "B", "C", "A"))
		b.wantVerdict(r, text("B"))
		// Two holders cannot rank their own answer, and still count for it.
		b.wantVerdict(b.askOf(likes("A", "B", "C"), likes("A", "B", "C"), likes("B", "A", "C"), likes("C", "A", "B"), likes("D", "C", "B")), text("A"))
	})
}

func TestTheHeaviestModelDoesNotWinAnOpenQuestionAlone(t *testing.T) {
	t.Parallel()
	for name, likes := range map[string][3][]string{"a cycle": {{"B", "C"}, {"C", "A"}, {"A", "B"}}, "no picks": {nil, nil, nil}} {
		b := newBench(t, modeltest.Models{"a": judge{answer: "A", likes: likes[0]}.model, "b": judge{answer: "B", likes: likes[1]}.model, "c": judge{answer: "C", likes: likes[2]}.model})
		b.running(func(*Cluster) {
			_, err := Report(t.Context(), b.at, b.ask("a", "b", "c").Round, Outcome{Answers: []string{"A"}}, b.proofs)
			b.must(err)
			r := b.ask("a", "b", "c")
			if wantCode(t, r.Err(), CodeTie); len(r.Tied) != 3 || r.Status != deliberatic.PhaseNoVerdict || r.ChosenBy != "" {
				t.Errorf("%s: %s", name, show(r))
			}
			b.question.Options = []string{"A", "B", "C"}
			if r = b.ask("a", "b", "c"); r.ChosenBy != ByWeight || r.Models[0].Ballots != nil {
				t.Errorf("%s, with options: %s", name, show(r))
			}
		})
	}
}

func TestAJunkAnswerDoesNotMakeTheModelsBackWhatTheyFindWrong(t *testing.T) {
	t.Parallel()
	b := newBench(t, nil)
	b.running(func(*Cluster) {
		for _, c := range []struct {
			most  judge
			other string
		}{{judge{answer: "no", likes: []string{"yes"}}, "yes"}, {judge{answer: "unsafe"}, "safe"}} {
			r := b.askOf(c.most.model, c.most.model, judge{answer: c.other}.model, judge{answer: "banana", likes: []string{c.other}}.model)
			if b.wantVerdict(r, c.most.answer); r.Models[0].Backs {
				t.Error(show(r))
			}
		}
		wantCode(t, b.askOf(says("A"), judge{answer: "B", likes: []string{"A"}}.model, says("C")).Err(), CodeTie)
	})
}

func TestAFirstCountInSeveralWordingsShowsAReversal(t *testing.T) {
	t.Parallel()
	b := newBench(t, nil)
	b.rules.ReviewOverruled = true
	defers := func(first string) modeltest.Model {
		return func(r modeltest.Request) modeltest.Response {
			if r.Number == 0 {
				return judge{answer: first}.model(r)
			}
			return judge{answer: "no", alike: []string{"yes"}}.model(r)
		}
	}
	r := b.askOf(defers("yes, it is safe"), defers("yes"), defers("no"))
	if wantCode(t, r.Err(), CodeInReview); r.ChosenBy != ByMajority || len(r.FirstCount) != 2 {
		t.Error(show(r))
	}
}

func TestAFindingOfAMinorityIsKept(t *testing.T) {
	t.Parallel()
	b := newBench(t, nil)
	b.question.Context = []Document{{Name: "diff", Text: "+x"}}
	found := func(findings ...string) modeltest.Model {
		return judge{answer: "yes", findings: findings, alike: []string{"Typo"}}.model
	}
	r := b.askOf(found("Typo in line 1", "No test"), found("Typo at the top", "no test."), found("SQL injection"), found("Typo"))
	b.wantVerdict(r, "yes")
	if want := `[{"text":"No test","models":["a0","b0"]},{"text":"SQL injection","models":["c0"]}]`; show(r.Minority) != want {
		t.Errorf("got %s, want %s", show(r.Minority), want)
	}
	b.wantInProof(r, "Finding of a minority: SQL injection", "Finding: Typo in line 1")
	r = b.askOf(says("yes"), says("yes"), modeltest.Always(reply(map[string]any{"answer": nil, "findings": "a leak"})))
	if b.wantInProof(r, "a leak"); show(r.Minority) != `[{"text":"a leak","models":["c0"]}]` {
		t.Errorf("the findings of a decline are %s", show(r.Minority))
	}
}

func TestAReversalInTheDebateIsNotHidden(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	b := newBench(t, nil)
	b.question.Options = []string{"yes", "no"}
	reversed := func() *Result { return b.askOf(says("yes", "no"), says("yes", "no"), says("no")) }
	persuaded := func() *Result { return b.askOf(says("yes"), says("yes"), says("no", "yes")) }
	split := func() *Result { return b.askOf(says("yes"), says("yes"), says("no")) }
	third := func(m modeltest.Model) func() *Result {
		return func() *Result { return b.askOf(says("yes"), says("yes"), m) }
	}
	unanimous := func() *Result { return b.askOf(says("yes"), says("yes"), says("yes")) }
	b.running(func(*Cluster) {
		r := reversed()
		b.wantVerdict(r, "no")
		if !r.Reversed() || !r.Forecast.Overrules || r.Forecast.Probability > 0.35 || r.FirstCount[0].Answer != "yes" {
			t.Error(show(r))
		}
		if before, after := split().Forecast, persuaded().Forecast; *after != *before {
			t.Errorf("a changed answer moves the forecast from %+v to %+v", before, after)
		}
		if before, after := split().Forecast, b.askOf(says("yes"), says("yes"), says("no", "yes"), says("yes", "no"), says("yes", "no")).Forecast; after.Probability >= before.Probability {
			t.Errorf("models that leave an answer do not lower its forecast: %+v", after)
		}
		for i, c := range []struct {
			rules  Rules
			ask    func() *Result
			reason string
		}{
			{Rules{ReviewOverruled: true}, reversed, deliberatic.ReasonOverrules}, {Rules{ReviewOverruled: true}, persuaded, ""},
			{Rules{ReviewBelow: 0.8}, reversed, deliberatic.ReasonLowProbability}, {Rules{ReviewBelow: 0.6}, persuaded, ""}, {Rules{ReviewBelow: 0.8}, unanimous, ""},
			{Rules{ReviewDissent: true}, third(says("No, SQL injection")), ReasonDissent}, {Rules{ReviewDissent: true}, third(modeltest.Always(reply(map[string]any{"answer": nil}))), ""},
			{Rules{ReviewDissent: true}, third(modeltest.Always(reply(map[string]any{"answer": nil, "findings": "a leak"}))), ReasonDissent},
			{Rules{ReviewDissent: true}, split, ReasonDissent}, {Rules{ReviewDissent: true}, persuaded, ReasonDissent}, {Rules{ReviewDissent: true}, unanimous, ""},
		} {
			b.rules.ReviewBelow, b.rules.ReviewOverruled, b.rules.ReviewDissent = c.rules.ReviewBelow, c.rules.ReviewOverruled, c.rules.ReviewDissent
			if r = c.ask(); r.Reason != c.reason || (r.Answer == nil) != (c.reason != "") {
				t.Errorf("case %d: status %s for the reason %q, want %q", i, r.Status, r.Reason, c.reason)
			}
		}
		b.rules.Method = "fixed-point"
		r = split()
		wantCode(t, r.Err(), CodeInReview)
		if d, err := Review(t.Context(), b.at, r.Round, new("no"), "", b.proofs); err != nil || *d.Answer != "no" || d.Proof == nil {
			t.Errorf("%s: %v", show(d), err)
		}
		wantCode(t, b.askOf(says("yes"), says("no"), modeltest.Always(modeltest.Say("?")), modeltest.Always(modeltest.Say("?"))).Err(), CodeTooFewAnswers)
	})
}

func TestAReviewerCanChooseAnyOpenAnswer(t *testing.T) {
	t.Parallel()
	b := newBench(t, nil)
	b.rules.ReviewDissent = true
	r := b.askOf(judge{answer: "Good morning\nto you", likes: []string{"Hello"}}.model, judge{answer: "Hello", likes: []string{"Hi"}}.model, judge{answer: "Hi", likes: []string{"Hello"}}.model)
	wantCode(t, r.Err(), CodeInReview)
	if d, err := Review(t.Context(), b.at, r.Round, new("Good morning to…"), "", b.proofs); err != nil || *d.Answer != "Good morning\nto you" {
		t.Errorf("%s: %v", show(d), err)
	}
}

func TestTheLargestPanelFitsARoundWithTheLongestReplies(t *testing.T) {
	t.Parallel()
	testmode.E2E(t)
	b := newBench(t, nil)
	b.rules.Debate = 1
	for i := range 64 {
		b.question.Context = append(b.question.Context, Document{Name: strings.Repeat("n", 200) + id(i), Text: "x"})
	}
	var models []modeltest.Model
	for i := range MaxModels {
		models = append(models, func(r modeltest.Request) modeltest.Response {
			turn := min(len(r.Messages)/2-1, 1) // 1 in the debate
			if !strings.Contains(r.Messages[0].Content, "one member") {
				return judge{alike: []string{"0"}, likes: []string{""}}.model(r)
			}
			fill := func(n int) string { return strings.Repeat(`ü"`, n/4) }
			var findings []string
			var challenges []map[string]string
			for n := range 8 {
				findings, challenges = append(findings, id(n)+fill(4000)), append(challenges, map[string]string{"answer": fmt.Sprint(0, n+2, " of", fill(100)), "reason": fill(1000)})
			}
			answer := fmt.Sprint(turn, i, " of")
			if turn == 0 && i < 2 {
				answer += fill(maxAnswer - 20)
			}
			return reply(map[string]any{"answer": answer + fill(100), "reasons": id(turn) + fill(2*maxReasons), "findings": findings, "challenges": challenges})
		})
	}
	r := b.askOf(models...)
	if r.Proof == nil || r.Turnout.Answered != MaxModels || slices.ContainsFunc(r.Models, func(a *Account) bool { return !strings.HasSuffix(a.Reasons, "more bytes left out]") }) {
		t.Errorf("%+v, proof %v: %v", r.Turnout, r.Proof, r.Err())
	}
}
