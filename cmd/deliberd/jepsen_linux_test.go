package main

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
)

func TestTheCommandsOfTheJepsenGuideWork(t *testing.T) {
	t.Parallel()
	out := follow(t, "docs/guide/break-a-cluster.md")
	for _, want := range []string{"power-cut-all", "left out for lack of the test build", "nothing-lost", "nothing to check",
		"first/report.html", "second/report.html"} {
		if !strings.Contains(out, want) {
			t.Errorf("the commands do not print %q:\n%s", want, out)
		}
	}
}

// The guide's first command needs the test build, so its block is not among those that are run.
func TestTheOrdinaryBuildRefusesTheLyingVoterAndNamesTheGuidesCommand(t *testing.T) {
	t.Parallel()
	const schedule = "jepsen/schedules/attacks/lying-voter.yaml"
	const command = "go run -tags byzantine ./cmd/deliberd jepsen replay "
	page, err := os.ReadFile(filepath.Join(repository, "docs/guide/break-a-cluster.md"))
	if err != nil || !strings.Contains(string(page), command+schedule+"\n") {
		t.Errorf("the guide does not replay %s (%v)", schedule, err)
	}
	path, dir := filepath.Join(repository, schedule), filepath.Join(t.TempDir(), "run")
	var out strings.Builder
	code := run(t.Context(), []string{"jepsen", "replay", path, "--out", dir}, nil, &out, &out)
	if code != cli.ExitUsage || !strings.Contains(out.String(), command+agentcall.Quote(path)) || cli.Exists(dir) {
		t.Errorf("exit %d: %s", code, &out)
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
