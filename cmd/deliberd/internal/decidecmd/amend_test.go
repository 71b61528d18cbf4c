package decidecmd

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
)

func TestTheInboxAndTheHistoryListPrecedents(t *testing.T) {
	list := []deliberatic.Precedent{{Round: "R1", Dissenter: "ben"}, {Round: "R2", Dissenter: "ada", Summary: &deliberatic.PrecedentSummary{
		Title: "Keep it?", Verdict: `"yes"`, Answer: `"no"`, Argued: "Rust.\nelo: literal\r\u0085\u2028\x1b", VindicatedBy: "ops",
	}}}
	const want = `    ben in round R1, which is archived or erased
    ada in round R2: Keep it?
      opposed the verdict "yes" with "no"; vindicated by ops
      | Rust.
      | elo: literal\u000d\u0085\u2028\u001b
    1 not listed here;`

	context := deliberatic.AmendmentContext{Current: "name: x\nversion: 1\n", Vindicated: 3, Precedents: list}
	r := request{Ask: client.Ask{Kind: string(deliberatic.KindVote), Context: context}}
	if _, err := r.readAction(t.Context(), nil); err != nil {
		t.Fatal(err)
	}
	var inbox, history strings.Builder
	r.print(&inbox)
	if got := inbox.String(); !strings.Contains(got, want) || !strings.Contains(got, "current text:\n    | name: x\n") {
		t.Error(got)
	}
	shown := &deliberatic.Enactment{Ratified: deliberatic.Ratified{Vindicated: 3, Precedents: list}}
	printLines(&history, "  ", historyText(deliberatic.ConstitutionView{Shown: shown, Vindicated: 3, Precedents: list}))
	if strings.Count(history.String(), want) != 2 {
		t.Error(history.String())
	}
}
