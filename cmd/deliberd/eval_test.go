package main

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

// Two of three agents are right in the first task, and one in the second.
const recordedAnswers = "task;agent;answer;truth\n1;ada;4;4\n1;bob;4;4\n1;c\x1b[2Jd;5;4\n2;ada;x;x\n2;bob;y;x\n2;c\x1b[2Jd;y;x\n"

func runEval(t *testing.T, args ...string) (code int, out, errs string) {
	var stdout, stderr bytes.Buffer
	code = run(t.Context(), append([]string{"eval"}, args...), strings.NewReader(recordedAnswers), &stdout, &stderr)
	return code, stdout.String(), stderr.String()
}

func TestEvalPrintsOnlyJSONOnStandardOutput(t *testing.T) {
	t.Parallel()
	plot := filepath.Join(t.TempDir(), "plot.svg")
	code, out, errs := runEval(t, "-", "--json", "--plot", plot)
	var report struct {
		Tasks, Outcomes int
		Accuracy        map[string]float64
	}
	if err := json.Unmarshal([]byte(out), &report); err != nil || code != cli.ExitDone {
		t.Fatalf("exit %d, %v\n%s%s", code, err, out, errs)
	}
	want := map[string]float64{"plurality": 0.5, "best_member": 1, "default": 0.5, "one-vote": 0.5, "track-record": 0.5, "merit": 0.5}
	if report.Tasks != 2 || report.Outcomes != 2 || !reflect.DeepEqual(report.Accuracy, want) {
		t.Errorf("got %+v, want 2 tasks, 2 outcomes and %v", report, want)
	}
	if !strings.Contains(errs, "replayed 8 of 8 rounds") {
		t.Errorf("no progress in %q", errs)
	}
	if svg, err := os.ReadFile(plot); err != nil || !bytes.HasPrefix(svg, []byte("<svg")) {
		t.Errorf("the plot is %.40q (%v)", svg, err)
	}
}

func TestEvalPassesItsFlagsOnAndPrintsNamesAsText(t *testing.T) {
	t.Parallel()
	_, out, errs := runEval(t, "-", "--limit", "1", "--truth-every", "0", "--adversary", "challenge-all", "--per-argument")
	for _, want := range []string{"tasks 1, scored 1, outcomes reported 0, adversary challenge-all", "default       100.0%", "per-argument  0.0%",
		"merit         100.0%", "Calibration error of track-record", "Calibration error of merit"} {
		if !strings.Contains(out, want) {
			t.Errorf("no %q in\n%s%s", want, out, errs)
		}
	}
	if _, out, _ := runEval(t, "-"); !strings.Contains(out, `c\u001b[2Jd`) {
		t.Errorf("the escape sequence is not replaced in %q", out)
	}
}

func TestEvalRefusesBadArgumentsBeforeItReplays(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for want, args := range map[string][]string{
		"needs FILE.csv":            {},
		"cannot read missing.csv":   {"missing.csv"},
		"cannot read " + dir:        {dir},
		"--truth-every must be":     {"-", "--truth-every", "-1"},
		"--limit must be":           {"-", "--limit", "-1"},
		"choose one of claim, supp": {"-", "--adversary", "all"},
		"end the file name with":    {"-", "--plot", filepath.Join(dir, "answers.csv")},
		"no such directory":         {"-", "--plot", filepath.Join(dir, "missing", "plot.svg")},
	} {
		if code, out, errs := runEval(t, args...); code != cli.ExitUsage || out != "" || !strings.HasPrefix(errs, "error: ") || !strings.Contains(errs, want) {
			t.Errorf("eval %q: exit %d, want %d with %q\n%s%s", args, code, cli.ExitUsage, want, out, errs)
		}
	}
	if code, _, errs := runEval(t, "eval_test.go", "--json"); code != cli.ExitRefused || !strings.Contains(errs, `"code":"csv_header"`) || !strings.Contains(errs, `"line":`) {
		t.Errorf("exit %d, want %d with csv_header and a line\n%s", code, cli.ExitRefused, errs)
	}
}

func TestTheCommandsOfTheAccuracyPageWork(t *testing.T) {
	t.Parallel()
	if out := follow(t, "docs/internals/accuracy.md"); !strings.Contains(out, "plurality     75.0%") || !strings.Contains(out, `"adversary":"challenge-all"`) {
		t.Errorf("unexpected output:\n%s", out)
	}
}
