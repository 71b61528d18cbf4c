package toolcmd

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/panel"
)

func TestAskSaysWhoWroteTheVerdictAndKeepsTheDissent(t *testing.T) {
	t.Parallel()
	others := []panel.Ranked{{Answer: "A", Models: []string{"a"}}, {Answer: "C", Models: []string{"c"}}}
	for _, c := range []struct {
		result panel.Result
		winner panel.Ranked
		want   []string
	}{
		{panel.Result{ChosenBy: panel.ByRanking}, panel.Ranked{Models: []string{"b"}, PreferredBy: []string{"a", "c"}},
			[]string{"Verdict: B\tb\n", "by b, preferred by a, c", `"A" by a; "C" by c`, "1 wrote it, 2 preferred it", "no majority"}},
		{panel.Result{ChosenBy: panel.BySynthesis, Decision: panel.Decision{Synthesized: true}, Synthesis: &panel.Synthesis{By: "a"}},
			panel.Ranked{Models: []string{"a", "c"}, Synthesis: true}, []string{"Verdict (a synthesis", "a combined them", `"C" by c`}},
		{panel.Result{ChosenBy: panel.ByWeight}, panel.Ranked{Models: []string{"b"}}, []string{"--influence one-vote"}},
	} {
		c.winner.Answer, c.winner.Votes = "B\tb", len(c.winner.Models)+len(c.winner.PreferredBy)
		c.result.Answer, c.result.Ranking = &c.winner.Answer, append([]panel.Ranked{c.winner}, others...)
		var out strings.Builder
		printVerdict(&out, &c.result, "")
		for _, want := range c.want {
			if !strings.Contains(out.String(), want) {
				t.Errorf("want %q in:%s", want, &out)
			}
		}
	}
}

func TestAskWarnsOfAVerdictThatTheHeadCountDoesNotCarry(t *testing.T) {
	t.Parallel()
	for want, heads := range map[string][]int{"more models hold": {1, 2}, "head count is tied": {2, 1, 2}, "nobody checked": {1}, "no majority": {2, 1, 1}, "": {2, 1}} {
		r := &panel.Result{Decision: panel.Decision{Answer: new("a")}}
		for _, n := range heads {
			r.Ranking, r.Turnout.Models = append(r.Ranking, panel.Ranked{Models: make([]string, n)}), r.Turnout.Models+n
		}
		if got := caveat(r); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("heads %v: got %q, want %q", heads, got, want)
		}
	}
}

func TestAskSaysWhatEvidenceAndCreditDid(t *testing.T) {
	t.Parallel()
	for want, r := range map[string]*panel.Result{
		"report the outcome, or":    {HeadCount: &panel.HeadCount{Credit: "spent"}},
		`the weights favor "no"`:    {HeadCount: &panel.HeadCount{Credit: "lacking", Weighted: "no"}},
		"a, b: left the head count": {HeadCount: &panel.HeadCount{Excluded: []string{"a", "b"}}},
		"which no model holds":      {Measurement: &panel.Measurement{Answer: "no"}},
	} {
		var out strings.Builder
		printVerdict(&out, r, "")
		if !strings.Contains(out.String(), want) {
			t.Errorf("want %q in:%s", want, &out)
		}
	}
}
