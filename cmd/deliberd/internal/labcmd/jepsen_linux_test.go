package labcmd

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/jepsen"
	"github.com/deliberd/deliberd/jepsen/check"
	"github.com/deliberd/deliberd/jepsen/history"
	"github.com/deliberd/deliberd/jepsen/report"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

func TestACheckerIsOkOnlyIfItLookedAndFinishedAndFoundNothing(t *testing.T) {
	for want, v := range map[string]check.Verdict{
		"ok":               {Checked: 1},
		"ok (1 excused)":   {Checked: 1, Excused: []string{"down"}},
		"nothing to check": {},
		"UNDECIDED (1)":    {Checked: 1, Undecided: []string{"k"}},
		"FAILED (2): lost": {Violations: 2, Examples: []string{"lost"}, Undecided: []string{"k"}},
	} {
		if got := checkerResult(v); !strings.HasPrefix(got, want) {
			t.Errorf("%+v: %s", v, got)
		}
	}
}

func TestRunsWhoseFaultsWereAllSkippedHaveNotPassed(t *testing.T) {
	a := &app{&cli.App{Out: io.Discard, Err: io.Discard}}
	var totals jepsen.Totals
	for _, c := range []struct {
		skipped string
		want    error
	}{{"no such node", errAllSkipped}, {"", nil}} {
		run := report.Judge(&history.History{Recovery: &history.Recovery{}, Faults: []history.Fault{{Skipped: c.skipped}}}, "")
		totals.Add(run, "dir")
		if one, all := a.showJudged(run, "dir"), a.showTotals(totals, time.Second); one != c.want || all != c.want {
			t.Errorf("skipped %q: %v, and of all runs %v", c.skipped, one, all)
		}
	}
}
