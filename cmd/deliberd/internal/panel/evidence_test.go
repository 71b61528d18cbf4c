package panel

import (
	"slices"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/service/llm/modeltest"
)

func quoteReply(answer string, texts ...string) modeltest.Response {
	return reply(map[string]any{"answer": answer, "quotes": texts})
}

func quotes(answer string, texts ...string) modeltest.Model {
	return modeltest.Always(quoteReply(answer, texts...))
}

func TestFalseQuotationsLeaveTheHeadCountUnlessTheyAreCorrected(t *testing.T) {
	t.Parallel()
	b := newBench(t, nil)
	b.question = Question{Text: "Safe?", Options: []string{"yes", "no"}, Context: []Document{
		{Name: "diff", Text: "a \x1b[1mbold line"}, {Name: "diff", Text: "+retries = 0\n", Raw: []byte("+retries = 0\r\n")}}}
	invented, honest := quoteReply("yes", "line 88"), quotes("no", "retries=0")
	b.running(func(*Cluster) {
		r := b.askOf(modeltest.Always(invented), modeltest.Sequence(invented, modeltest.Error(401, "", "no")), honest)
		b.wantVerdict(r, "no")
		if !slices.Equal(r.HeadCount.Excluded, []string{"a0", "b0"}) || r.ChosenBy != ByEvidence ||
			r.Models[2].Quotations[0].Document != "diff (2)" || len(b.server.Requests("a0")) != 3 {
			t.Error(show(r))
		}
		b.wantInProof(r, digest("+retries = 0\r\n"), `"found":false`, `{"source":"urn:deliberd:model-opinion","type":"external"}`)

		r = b.askOf(modeltest.Sequence(invented, quoteReply("yes", "retries")), quotes("yes", "a bold line"), honest)
		if b.wantVerdict(r, "yes"); r.HeadCount.Excluded != nil || r.Models[1].Quotations[0].Status != deliberatic.ItemUnchecked {
			t.Error(show(r))
		}
		silent, turns := modeltest.Sequence(invented, invented, quoteReply("yes")), modeltest.Sequence(invented, invented, quoteReply("no"))
		r = b.askOf(silent, turns, honest)
		if b.wantVerdict(r, "no"); !slices.Equal(r.HeadCount.Excluded, []string{"a0"}) {
			t.Error(show(r))
		}
	})
}

func TestQuotationsAloneMeetNoRequirementAndAMeasurementFailsIt(t *testing.T) {
	t.Parallel()
	b := newBench(t, modeltest.Models{"amy": quotes("no", "admin"), "ben": quotes("no", "admin"), "cyd": says("yes"),
		"dan": says("yes"), "eve": quotes("yes", "true"), "fay": says("no")})
	b.question = Question{Text: "Safe?", Options: []string{"yes", "no"}, Require: []string{"yes"},
		Context: []Document{{Name: "diff", Text: "+\u0430dmin = true"}}}
	b.running(func(*Cluster) {
		if r := b.ask("amy", "ben", "cyd"); *r.Answer != "yes" || r.Err() == nil {
			t.Error(show(r))
		}
		b.wantVerdict(b.ask("amy", "cyd", "dan"), "yes")
		if r := b.ask("eve", "fay"); *r.Answer != "yes" || r.Err() == nil {
			t.Error(show(r))
		}
		b.rules.Measure = "echo yes"
		b.wantVerdict(b.ask("amy", "ben", "cyd"), "yes")
		for line, met := range map[string]bool{"echo no": false, "exit 1": false, "echo maybe": false, "true": true} {
			b.rules.Measure = line
			if r := b.ask("cyd", "dan"); *r.Answer != "yes" || (r.Err() == nil) != met {
				t.Error(line, show(r))
			}
		}
	})
}

func TestAModelThatLeavesOutItsFalseQuotationKeepsItsVote(t *testing.T) {
	t.Parallel()
	b := newBench(t, nil)
	b.question = Question{Text: "Safe?", Options: []string{"yes", "no"}, Context: []Document{{Name: "diff", Text: "+retries = 0"}}}
	obeys := modeltest.Sequence(quoteReply("no", "line 88"), modeltest.Say(`{"answer": "no"}`))
	if r := b.askOf(obeys, says("no"), says("yes")); r.HeadCount.Excluded != nil {
		t.Error(show(r))
	}
}

func TestAMeasuredNumberCountsByValue(t *testing.T) {
	t.Parallel()
	b := newBench(t, nil)
	b.question, b.rules.Measure = Question{Text: "How long?"}, "echo 7.5"
	b.wantVerdict(b.askOf(modeltest.Always(modeltest.Say(`{"answer": 7.50}`)), says("8"), says("8")), "7.50")
}

func TestAMeasurementOverrulesTheHeadCountWhileThereIsCredit(t *testing.T) {
	t.Parallel()
	b := newBench(t, modeltest.Models{"amy": says("yes"), "ben": says("yes"), "cyd": says("no")})
	b.question.Options = []string{"yes", "no", "later"}
	b.running(func(*Cluster) {
		for line, want := range map[string]string{"echo no && exit 1": "", "echo maybe": "", "exit 0": "", "echo later": "later"} {
			b.rules.Measure = line
			r := b.ask("amy", "ben", "cyd")
			b.wantVerdict(r, "yes")
			if m := r.Measurement; m.Answer != want || (m.Failure == nil) != (want != "") || len(m.HeldBy) > 0 {
				t.Errorf("%s: %s", line, show(m))
			}
		}
		b.rules.Measure = "echo No"
		want := func(answer string, credit deliberatic.CreditUse) string {
			r := b.ask("amy", "ben", "cyd")
			if b.wantVerdict(r, answer); r.HeadCount.Credit != credit || r.HeadCount.Weighted != "no" {
				t.Error(show(r))
			}
			if credit == deliberatic.CreditLacking && len(r.HeadCount.Unreported) != 3 {
				t.Errorf("the unreported overrulings are %v", r.HeadCount.Unreported)
			}
			return r.Round
		}
		var round string
		for range 3 {
			round = want("no", deliberatic.CreditSpent)
		}
		want("yes", deliberatic.CreditLacking)
		wantCode(t, b.ask("amy", "cyd").Err(), CodeTie)
		_, err := Report(t.Context(), b.at, round, Outcome{Answers: []string{"no"}}, b.proofs)
		b.must(err)
		want("no", deliberatic.CreditSpent)
		if all, err := Standings(t.Context(), b.at, ""); len(all) != 3 {
			t.Errorf("want only the models: %s: %v", show(all), err)
		}
	})
}

func TestAFalseQuotationDoesNotSettleATiedRanking(t *testing.T) {
	r := &Result{Tied: []string{"B", "C"}}
	r.countHeads(&deliberatic.HeadCount{Winner: "A", Weighted: "A", Excluded: []string{"dan"}}, nil, deliberatic.Credit{})
	if len(r.Tied) != 2 {
		t.Errorf("the tie has become %v", r.Tied)
	}
}
