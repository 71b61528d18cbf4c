package report

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
)

func TestEveryReportShowsTheOutcomeAndTheVindicatedDissent(t *testing.T) {
	t.Parallel()
	r := verified(t, "clear")
	winner, loser := r.Verdict.Winner, r.Verdict.Dissents[0].Position
	r.Outcomes = []deliberatic.Learned{{
		Telling:    deliberatic.Telling{By: "operator", Source: deliberatic.SourceTool, Reference: "trial 7", Answer: json.RawMessage(`"pump B"`), At: r.Verdict.DecidedAt + 1000},
		Results:    []deliberatic.Result{{Position: winner}, {Position: loser, Right: true}},
		Vindicated: []string{"ben"},
	}}
	table, err := CSV(r)
	if err != nil {
		t.Fatal(err)
	}
	trace, err := Trace(r)
	if err != nil {
		t.Fatal(err)
	}
	for text, wanted := range map[string][]string{
		string(table):        {",dissent,,,ben," + loser + ",vindicated,", ",operator,,tool,pump B,\"the verdict proved wrong; ", "," + winner + ",wrong,", "," + loser + ",right,"},
		string(trace):        {`"name":"deliberatic.outcome"`, `"trial 7"`, `"name":"deliberatic.result"`, `"stringValue":"wrong"`, `"name":"deliberatic.dissent"`, `"stringValue":"vindicated"`},
		pdf(t, "outcome", r): {"Outcome", `the verdict proved wrong; the correct answer is "pump B"`, "(tool: trial 7)", "ben stood for P2, rejected the winner. The dissent was vindicated."},
	} {
		for _, want := range wanted {
			if !strings.Contains(text, want) {
				t.Errorf("%q is missing from\n%s", want, text)
			}
		}
	}
}
