package panel

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/service/llm/modeltest"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// combiner writes this synthesis, and accepts one that begins with "Both".
func combiner(j judge, synthesis string) modeltest.Model {
	return func(r modeltest.Request) modeltest.Response {
		switch prompt := r.Prompt(); {
		case strings.Contains(prompt, "Write a synthesis"):
			return reply(map[string]any{"answer": synthesis})
		case strings.Contains(prompt, "can you accept"):
			ids := []string{}
			if before, _, found := strings.Cut(prompt, `", "text": "Both`); found {
				ids = append(ids, before[strings.LastIndex(before, "#"):])
			}
			return reply(map[string]any{"ranking": ids})
		}
		return j.model(r)
	}
}

func TestASynthesisEndsADeadlockOnlyIfAMajorityAcceptsIt(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	b := newBench(t, nil)
	const both = "Both A and B"
	seat := func(answer, synthesis string, likes ...string) modeltest.Model {
		return combiner(judge{answer: answer, likes: likes}, synthesis)
	}
	b.running(func(*Cluster) {
		if e := wantCode(t, b.askOf(seat("A", both), seat("B", both)).Err(), CodeTie); !strings.Contains(e.Fix, "--synthesize") {
			t.Error(e.Fix)
		}
		b.rules.Synthesize = true
		for name, models := range map[string][]modeltest.Model{
			"two seats":         {seat("A", both), seat("B", both)},
			"a circle":          {seat("A", both, "B", "C"), seat("B", both, "C", "A"), seat("C", both, "A", "B")},
			"the first is bad":  {seat("A", "Only A"), seat("B", both)},
			"the second is bad": {seat("A", both), seat("B", "Only B")},
		} {
			r := b.askOf(models...)
			b.wantVerdict(r, both)
			if !r.Synthesized || r.ChosenBy != BySynthesis || !r.Ranking[0].Synthesis || len(r.Ranking) != len(models)+1 || r.Models[0].Own != "A" {
				t.Errorf("%s: %s", name, show(r))
			}
			b.wantInProof(r, `"answer":{"synthesis":"Both A and B"}`, `"chosen_by":"synthesis"`, "First answer: B")
		}
		r := b.askOf(seat("A", both), seat("B", both), says("C"))
		if b.wantVerdict(r, both); !r.Models[2].Dissents || r.Models[0].Dissents || r.Turnout.Confirmed != 2 {
			t.Errorf("one that did not accept it: %s", show(r))
		}
		r = b.askOf(seat("A", "Only A"), seat("B", "Only B"))
		if wantCode(t, r.Err(), CodeTie); r.Synthesized || r.Synthesis.Accepted || r.Models[0].Draft == nil || r.Models[1].Draft == nil {
			t.Errorf("none is accepted: %s", show(r))
		}
		if r = b.askOf(seat("A", both), seat("A", both), seat("B", both)); r.Synthesis != nil {
			t.Errorf("a majority is overridden: %s", show(r))
		}
		b.rules.ReviewDissent = true
		wantCode(t, b.askOf(seat("A", both), seat("B", both)).Err(), CodeInReview)
	})
}

func TestToPreferAnAnswerIsNotToHoldIt(t *testing.T) {
	t.Parallel()
	b := newBench(t, nil)
	likes := func(own string, likes ...string) modeltest.Model { return judge{answer: own, likes: likes}.model }
	b.running(func(*Cluster) {
		for _, rules := range []Rules{b.rules, b.rules.WithInfluence(deliberatic.OneVote)} {
			b.rules = rules
			r := b.askOf(likes("A", "B", "C"), likes("B", "C", "A"), likes("C", "B", "A"))
			b.wantVerdict(r, "B")
			if won := r.Ranking[0]; !slices.Equal(won.Models, []string{"b0"}) || !slices.Equal(won.PreferredBy, []string{"a0", "c0"}) ||
				len(r.Ranking) != 3 || r.Turnout.Confirmed != 1 || !r.Models[0].Dissents || r.Models[1].Dissents || r.ChosenBy != ByRanking {
				t.Error(show(r))
			}
			b.wantInProof(r, `"held":{"A":1,"B":1,"C":1}`, `"preferred":2`, "This model dissents")
			if l, err := Report(t.Context(), b.at, r.Round, Outcome{Answers: []string{"@a0"}}, b.proofs); err != nil || l.Answer != "A" {
				t.Errorf("%s: %v", show(l), err)
			}
		}
	})
}

func TestUnderOneVoteATrustedMemberCannotOutvoteTwo(t *testing.T) {
	t.Parallel()
	b := newBench(t, modeltest.Models{"amy": says("4"), "ben": says("4"), "eve": hostile})
	b.rules.Debate = 1
	b.running(func(*Cluster) {
		for n := 0; ; n++ {
			r := b.ask("amy", "ben", "eve")
			if r.ChosenBy == ByWeight {
				break
			}
			if _, err := Report(t.Context(), b.at, r.Round, Outcome{Answers: []string{"5"}}, b.proofs); err != nil || n == 10 {
				t.Fatalf("after %d outcomes the weights have not decided: %v", n, err)
			}
		}
		r, err := b.panel("amy", "ben", "eve").With(deliberatic.OneVote, false).Ask(t.Context(), b.question, b.at, b.proofs)
		b.must(err)
		if b.wantVerdict(r, "4"); b.view(r.Round).Round.Influence != deliberatic.OneVote || r.Influence != deliberatic.OneVote {
			t.Error(show(r))
		}
	})
}

func TestAnInfluenceInAPanelFileChoosesItsMethod(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{"": "fixed-point", "method: rectified": "rectified", "method: track-record": "", "review_below: 0.5": ""} {
		c, err := Parse("panel.yaml", []byte("models: [a]\ninfluence: one-vote\nsynthesize: true\n"+text))
		if err != nil {
			t.Fatal(err)
		}
		p := &Panel{rules: c.Rules, members: []*Member{{Agent: "a"}}}
		if err := p.Check(); want == "" {
			wantCode(t, err, CodeBadPanel)
		} else if err != nil || c.Method != want || c.Influence != deliberatic.OneVote || !c.Synthesize {
			t.Errorf("%q gives %+v: %v", text, c.Rules, err)
		}
	}
}
