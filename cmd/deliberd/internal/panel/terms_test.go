package panel

import (
	"context"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/constitution"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/service/llm/modeltest"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// ruled runs a test under a constitution, with less patience than one window of a quorum block takes.
func (b *bench) ruled(text string, test func()) {
	b.running(func(c *Cluster) {
		me, err := c.Dial(c.Asker)
		b.must(err)
		_, _, err = client.Do(b.Context(), me, deliberatic.KindRatify, deliberatic.RatifyBody{Text: text})
		b.must(err)
		c.Patience = 25 * time.Second
		test()
	})
}

func (b *bench) wantRefusal(code, fix string, names ...string) {
	b.Helper()
	_, err := b.panel(names...).Ask(b.Context(), b.question, b.at, b.proofs)
	if e := wantCode(b, err, code); !strings.Contains(e.Fix, fix) || len(b.server.Requests(names[0])) > 0 {
		b.Errorf("want the advice %q before any call: %s", fix, e.Fix)
	}
}

func TestAPanelStatesTheFactsThatTheConstitutionWants(t *testing.T) {
	t.Parallel()
	b := newBench(t, nil)
	text, err := os.ReadFile("../../../../examples/constitution/protocol.yaml")
	b.must(err)
	facts := func(tokens int, impact bool) map[string]any {
		return map[string]any{"token_budget": tokens, "pii_access": false,
			"consent.explicit": false, "irreversible_action": false, "human_impact": impact}
	}
	spends := func(tokens int, impact bool) modeltest.Response {
		return reply(map[string]any{"answer": "4", "facts": facts(tokens, impact)})
	}
	modest, greedy := modeltest.Always(spends(10, false)), modeltest.Always(spends(9000, false))
	b.ruled(string(text), func() {
		b.wantRefusal(constitution.CodeMissingFacts, "--task", "a", "b", "c")
		b.question.Task = []byte(`{"allocated_tokens": 100}`)
		r := b.askOf(greedy, modest, modeltest.Sequence(reply(map[string]any{"answer": "4"}), spends(10, false)))
		b.wantVerdict(r, "4")
		asked := b.server.Requests("a0")[0]
		if r.Method != deliberatic.Merit || r.Models[0].Failure.Code != constitution.CodeViolated || r.Turnout.Answered != 2 ||
			!strings.Contains(asked.Prompt(), "pii_access") || !strings.Contains(string(asked.ResponseFormat), "pii_access") {
			t.Error(show(r), asked.Prompt())
		}
		holding := func(answer string, tokens int) modeltest.Model {
			return modeltest.Always(reply(map[string]any{"answer": answer, "facts": facts(tokens, false)}))
		}
		r = b.askOf(holding("plan red", 10), holding("plan blue", 10), holding("plan gold", 9000))
		requests := b.server.Requests("a0")
		if ranking := requests[len(requests)-1].Prompt(); strings.Contains(ranking, "plan gold") || r.Turnout.Answered != 2 {
			t.Error("an answer that the constitution rejects is ranked:", ranking)
		}
		wantCode(t, b.askOf(greedy, greedy, says("5")).Err(), CodeTooFewAnswers)
		var progress strings.Builder
		b.progress = &progress
		held := b.askOf(modest, modest, modeltest.Always(spends(10, true)))
		e := wantCode(t, held.Err(), CodeInReview)
		if !held.AwaitsAnother || !strings.Contains(e.Fix, "cannot give") || !strings.Contains(progress.String(), "cannot give") {
			t.Error(e.Fix, progress.String())
		}
	})
}

const lawHead = "name: Test\nversion: 1\nauthors: [asker]\n"

func TestAPanelDoesNotWaitForTheWindowsOfAQuorumBlock(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	for law, method := range map[string]string{
		"quorum: {minimum: 3}": "fixed-point",
		"quorum: {minimum: 3, fast_path: supermajority}\nmethod: merit": deliberatic.Merit,
		"method: specification": deliberatic.Specification,
	} {
		b := newBench(t, nil)
		b.question.Context = []Document{{Text: "2+2=4"}}
		b.ruled(lawHead+law, func() {
			b.wantRefusal(deliberatic.CodeQuorumTooSmall, "more models", "a", "b")
			b.rules.Method = deliberatic.TrackRecord
			b.wantRefusal(constitution.CodeViolated, "method", "a", "b", "c")
			b.rules.Method, b.rules.ReviewDissent = "", true
			b.wantRefusal(constitution.CodeViolated, "review_dissent", "a", "b", "c")
			b.rules.ReviewDissent = false
			r := b.askOf(quotes("4", "2+2=4"), says("4"), hostile)
			if b.wantVerdict(r, "4"); r.Method != method {
				t.Errorf("%s: the method is %s", law, r.Method)
			}
			wantCode(t, b.askOf(says("4"), says("5"), says("6")).Err(), CodeTie)
			wantCode(t, b.askOf(says("4"), says("4"), says("5"), says("6")).Err(), CodeNoVerdict)
		})
	}
	b := newBench(t, nil)
	b.ruled(lawHead+"electorate: ops.*", func() { b.wantRefusal(constitution.CodeViolated, "--dir", "a", "b", "c") })
}

func TestOpinionsWeighOneUnderFixedPointWhateverTheConstitution(t *testing.T) {
	t.Parallel()
	b := newBench(t, nil)
	b.rules.Method = "fixed-point"
	free := b.askOf(says("4"), says("4"), hostile)
	b.ruled(lawHead+"quorum: {minimum: 3}", func() {
		if ruled := b.askOf(says("4"), says("4"), hostile); show(ruled.Ranking) != show(free.Ranking) {
			t.Errorf("under a quorum block: %s, without: %s", show(ruled.Ranking), show(free.Ranking))
		}
	})
}

func TestAModelIsASpecialistByItsOwnGrant(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	wantVotesUnder(t, "pii_access -> specialist_agent", 2)
	wantVotesUnder(t, "specialist_agent", 3) // anybody may support a specialist
}

// wantVotesUnder has two specialists and a generalist agree under a boundary.
func wantVotesUnder(t *testing.T, rule string, votes int) {
	reads := modeltest.Always(reply(map[string]any{"answer": "4", "facts": map[string]any{"pii_access": true}}))
	b := newBench(t, modeltest.Models{"amy": reads, "ben": reads, "cyd": reads})
	b.ruled(lawHead+"hard_boundaries: [{id: HB-1, rule: "+rule+"}]", func() {
		b.rules.Domain = "ops"
		generalists := b.ask("amy", "ben", "cyd")
		wantCode(t, generalists.Err(), CodeTooFewAnswers)
		b.must(asAsker(t.Context(), b.at, func(ctx context.Context, _ *Cluster, me *client.Client) error {
			return each(generalists.Models[:2], func(a *Account) error {
				_, err := me.Do(ctx, "registry.grant", map[string]any{"principal": a.Agent, "pattern": "ops", "authority": 0, "trust": 0})
				return err
			})
		}))
		b.question.Task = []byte(`{"domain": "ops"}`)
		for _, b.rules.Domain = range []string{"ops", "", "ops", ""} {
			r := b.ask("amy", "ben", "cyd")
			b.wantVerdict(r, "4")
			if r.Turnout.Answered != votes {
				t.Errorf("in %q: %s", b.rules.Domain, show(r))
			}
		}
	})
}
