package main

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/jepsen"
	"github.com/deliberd/deliberd/jepsen/check"
	"github.com/deliberd/deliberd/jepsen/history"
	"github.com/deliberd/deliberd/jepsen/report"
	"github.com/deliberd/deliberd/raftpath"
)

func TestTheCommandsOfTheJepsenGuideWork(t *testing.T) {
	t.Parallel()
	out := follow(t, "docs/design/testing.md")
	for _, want := range []string{"power-cut-all", "left out for lack of the test build", "nothing-lost", "nothing to check", "first", "second"} {
		if !strings.Contains(out, want) {
			t.Errorf("the commands do not print %q:\n%s", want, out)
		}
	}
}

func TestAHarnessThatIsInterruptedOrKilledLeavesNothingBehind(t *testing.T) {
	l := newLab(t)
	temp, schedule := t.TempDir(), "{nodes: 3, workloads: [acp], clients: 1, faults: [{nemesis: pause, target: n1, for: 20m}, {nemesis: kill, target: n2}]}"
	if err := os.WriteFile(filepath.Join(l.dir, "s.yaml"), []byte(schedule), 0o600); err != nil {
		t.Fatal(err)
	}
	harness := func(args ...string) *exec.Cmd {
		cmd := exec.Command(l.bin, append([]string{"jepsen"}, args...)...)
		cmd.Dir, cmd.Env = l.dir, append(os.Environ(), "TMPDIR="+temp)
		return cmd
	}
	for signal, cleaned := range map[os.Signal]string{os.Interrupt: "removed nothing", os.Kill: "removed " + temp} {
		cmd := harness("replay", "s.yaml", "--out", signal.String())
		progress, _ := cmd.StderrPipe()
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		for lines := bufio.NewScanner(progress); !strings.Contains(lines.Text(), "restarted n2"); {
			if t.Log(lines.Text()); !lines.Scan() {
				t.Fatal("the run ended before its first fault: ", cmd.Wait())
			}
		}
		_ = cmd.Process.Signal(signal)
		last, _ := io.ReadAll(progress)
		if err := cmd.Wait(); err == nil || signal == os.Interrupt && !strings.Contains(string(last), "(interrupted)") {
			t.Errorf("%v: %v: %s", signal, err, last)
		}
		l.await("the nodes have ended", func() error { return noProcessIn(temp) })
		out, err := harness("clean").CombinedOutput()
		if left, _ := os.ReadDir(temp); err != nil || !strings.HasPrefix(string(out), cleaned) || len(left) > 0 {
			t.Errorf("%v: clean says %q and leaves %v: %v", signal, out, left, err)
		}
	}
	if out, err := harness("report", os.Interrupt.String()).CombinedOutput(); err == nil || !strings.Contains(string(out), "did not finish") {
		t.Errorf("the report of the interrupted run: %v: %s", err, out)
	}
	if out, err := harness("replay", "s.yaml", "--binary", "/bin/false").CombinedOutput(); err == nil || !strings.Contains(string(out), "exit status 1") {
		t.Errorf("nodes that do not start: %v: %s", err, out)
	}
}

// noProcessIn errs if some process works in a folder under dir.
func noProcessIn(dir string) error {
	links, _ := filepath.Glob("/proc/[0-9]*/cwd")
	for _, link := range links {
		if cwd, _ := os.Readlink(link); strings.HasPrefix(cwd, dir) {
			return &os.PathError{Op: "running", Path: link, Err: os.ErrExist}
		}
	}
	return nil
}

func TestTheSettingsThatTheHarnessUsesReachRaft(t *testing.T) {
	s := defaults()
	if s.timing() != raftpath.DefaultTiming {
		t.Errorf("by default: %+v", s.timing())
	}
	s.Election, s.Snapshots = "1s", "8192"
	want := raftpath.DefaultTiming
	want.Election, want.Heartbeat, want.Lease = time.Second, time.Second, time.Second
	want.SnapshotInterval, want.SnapshotThreshold, want.TrailingLogs = 15*time.Second, 8192, 4096
	if got := (&app{cfg: s, err: io.Discard}).nodeConfig().Timing; s.check() != nil || got != want {
		t.Errorf("%+v: %v", got, s.check())
	}
	for _, bad := range [][2]string{{"49ms", "16"}, {"2m", "16"}, {"2", "16"}, {"2s", "15"}, {"2s", "-1"}} {
		if s.Election, s.Snapshots = bad[0], bad[1]; s.check() == nil {
			t.Errorf("%v is taken", bad)
		}
	}
}

func TestACheckerIsOkOnlyIfItLookedAndFinishedAndFoundNothing(t *testing.T) {
	for want, v := range map[string]check.Verdict{
		"ok":               {Checked: 1},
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
	a := &app{out: io.Discard, err: io.Discard}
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
