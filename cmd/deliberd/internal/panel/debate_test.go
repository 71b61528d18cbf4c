package panel

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/deliberd/deliberd/internal/service/llm/modeltest"
)

func TestProseCountsOnlyIfAModelThatKeptToTheFormBacksIt(t *testing.T) {
	t.Parallel()
	b := newBench(t, nil)
	prose := func(text string) modeltest.Model { return modeltest.Always(modeltest.Say(text)) }
	b.running(func(*Cluster) {
		const limit = "You've hit your monthly usage limit."
		for _, notice := range []string{limit, `{"status": 429, "detail": "limit"}`, strings.Repeat(limit, 200)} {
			r := b.askOf(prose(notice), prose(notice), says("4"))
			if wantCode(t, r.Err(), CodeTooFewAnswers); len(r.FirstCount) != 1 || r.Models[0].Unusable[0].Text != notice {
				t.Error(show(r))
			}
		}
		b.wantVerdict(b.askOf(prose("Four"), prose("Four"), says("5", "Four")), "Four")
		b.wantVerdict(b.askOf(prose("Four"), prose("Four"), judge{answer: "4", alike: []string{""}}.model), "Four")
		b.wantVerdict(b.askOf(prose("Four"), prose("Four"), prose("Five")), "Four")
	})
}

func TestTheSeatsTakeTurnsInWhichOptionTheyReadFirst(t *testing.T) {
	t.Parallel()
	first := func(r modeltest.Request) modeltest.Response {
		_, options, _ := strings.Cut(r.Prompt(), "exactly one of:\n")
		option := strings.Fields(options)[0]
		if !strings.Contains(string(r.ResponseFormat), `"enum":[`+option) {
			t.Errorf("the schema does not begin with %s", option)
		}
		return modeltest.Say(`{"answer": ` + option + `}`)
	}
	b := newBench(t, modeltest.Models{"a": first, "b": first})
	one, err := b.panel("a", "b").debate(t.Context(), Question{Text: "?", Options: []string{"red", "blue"}})
	b.must(err)
	two, err := b.panel("b", "a").debate(t.Context(), Question{Text: "?", Options: []string{"blue", "red"}})
	b.must(err)
	if slices.Reverse(two); one[0].Answer == one[1].Answer || show(one) != show(two) {
		t.Errorf("%s, and in the other order %s", show(one), show(two))
	}
}

func TestAnInterruptedDebateKeepsWhatWasSaid(t *testing.T) {
	t.Parallel()
	ctx, interrupt := context.WithCancel(t.Context())
	b := newBench(t, modeltest.Models{"amy": says("4"), "ben": func(r modeltest.Request) modeltest.Response {
		if r.Number == 0 {
			return says("5")(r)
		}
		interrupt()
		return modeltest.Hang(r)
	}})
	r, err := b.panel("amy", "ben").Ask(ctx, b.question, b.at, b.proofs)
	if ben := r.Models[1]; err != context.Canceled || ben.Reasons != "I make it 5" || ben.Failure.Code != CodeNotAwaited {
		t.Errorf("%s: %v", show(r), err)
	}
}

func TestAnswersThatOverflowTheWindowsAreRankedByTheirStarts(t *testing.T) {
	t.Parallel()
	b := newBench(t, nil)
	plan := func(i int) string { return fmt.Sprintf("Plan %c.", 'A'+i) + strings.Repeat(" Go on.", 580) }
	ask := func(window int) (*Result, int32) {
		var refused atomic.Int32
		var models []modeltest.Model
		for i := range 12 {
			models = append(models, func(r modeltest.Request) modeltest.Response {
				if len(r.Prompt()) > window {
					refused.Add(1)
					return modeltest.Error(400, "invalid_request_error", "the request exceeds the available context size")
				}
				return careful(judge{answer: plan(i), likes: []string{"Plan C"}}.model)(r)
			})
		}
		return b.askOf(models...), refused.Load()
	}
	r, refused := ask(24 << 10)
	if b.wantVerdict(r, plan(2)); refused > 2*12 {
		t.Errorf("%d calls were refused, want at most two for each model", refused)
	}
	b.wantInProof(r, "It accepts the whole answer")
	r, _ = ask(4 << 10)
	if e := wantCode(t, r.Err(), CodeTie); !strings.Contains(e.Fix, "fewer models") {
		t.Error(e.Fix)
	}
}

func TestAPanelStopsEarlyOnlyIfTheRestCannotOutvoteIt(t *testing.T) {
	t.Parallel()
	b := newBench(t, modeltest.Models{"amy": says("4"), "ben": says("4"), "cyd": modeltest.Hang})
	b.rules.StopEarly, b.question.Context = true, []Document{{Text: "2+2"}}
	r := b.ask("amy", "ben", "cyd")
	if b.wantVerdict(r, "4"); r.Models[2].Failure.Code != CodeNotAwaited {
		t.Error(show(r))
	}
	p, err := b.panel("amy", "ben", "cyd").prepare(t.Context(), r.question, b.at)
	b.must(err)
	p.foreseen.Participants[2].VoiceMicro = 900_000
	if p.unbeatable(p.agents()[:2]) {
		t.Error("it would not wait for a model that wins with a quotation")
	}
}
