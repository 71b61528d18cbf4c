package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/sys/freeport"
)

// BenchmarkIdle reports the wake-ups a second of idle single nodes: the voluntary context switches
// of all threads of each process. All nodes run side by side, and one iteration takes a minute.
// With -against it also measures another program:
//
//	go test ./cmd/deliberd -run '^$' -bench '^BenchmarkIdle$' -benchtime 2x -against /path/to/deliberd
func BenchmarkIdle(b *testing.B) {
	programs := map[string]string{"": buildProgram(b)}
	if *against != "" {
		programs["-against"] = *against
	}
	cases := map[string]func(laptop) int{
		"run": laptop.newNode, "dev": laptop.devAfterDecisions, "hook": laptop.hookNode, "waiting": laptop.hookNodeWithHeldCall,
	}
	pids := map[string]int{}
	for suffix, program := range programs {
		for name, start := range cases {
			pids[name+"-wakeups/s"+suffix] = start(laptop{b, program, b.TempDir()})
		}
	}
	time.Sleep(15 * time.Second) // for the work that follows a start or a write
	before := map[int]int{}
	for _, pid := range pids {
		before[pid] = voluntarySwitches(b, pid)
	}
	for b.Loop() {
		time.Sleep(time.Minute)
	}
	b.ReportMetric(0, "ns/op")
	for unit, pid := range pids {
		b.ReportMetric(float64(voluntarySwitches(b, pid)-before[pid])/b.Elapsed().Seconds(), unit)
	}
}

func voluntarySwitches(b *testing.B, pid int) (sum int) {
	threads := must(filepath.Glob(fmt.Sprintf("/proc/%d/task/*/status", pid)))
	if len(threads) < 2 {
		b.Fatalf("process %d has ended", pid)
	}
	for _, status := range threads {
		_, rest, _ := strings.Cut(string(must(os.ReadFile(status))), "\nvoluntary_ctxt_switches:")
		sum += must(strconv.Atoi(strings.Fields(rest)[0]))
	}
	return sum
}

// laptop runs a program in a home directory of its own.
type laptop struct {
	*testing.B
	program, home string
}

func (l laptop) command(args ...string) *exec.Cmd {
	cmd := exec.Command(l.program, args...)
	cmd.Dir, cmd.Env = l.home, []string{"HOME=" + l.home, "USER=kim", "PATH=" + os.Getenv("PATH")}
	return cmd
}

func (l laptop) run(args ...string) {
	if out, err := l.command(args...).CombinedOutput(); err != nil {
		l.Fatalf("%s %s: %v: %s", l.program, args, err, out)
	}
}

// keepRunning starts a command that must last until the benchmark ends.
func (l laptop) keepRunning(cmd *exec.Cmd) (pid int) {
	var out strings.Builder
	cmd.Stdout, cmd.Stderr = &out, &out
	if err := cmd.Start(); err != nil {
		l.Fatal(err)
	}
	l.Cleanup(func() {
		_ = cmd.Process.Kill()
		if err := cmd.Wait(); cmd.ProcessState.Exited() {
			l.Errorf("%s has ended early: %v: %s", cmd, err, &out)
		}
	})
	return cmd.Process.Pid
}

func (l laptop) freeAddress() string { return fmt.Sprint("127.0.0.1:", freeport.Find(l)) }

func (l laptop) readPID(file string) int {
	return must(strconv.Atoi(string(must(os.ReadFile(filepath.Join(l.home, file))))))
}

func (l laptop) newNode() (pid int) {
	l.run("init", "--http", l.freeAddress(), "--listen", fmt.Sprint("/ip4/127.0.0.1/tcp/", freeport.Find(l)))
	pid = l.keepRunning(l.command("run"))
	l.run("status", "--wait", "1m")
	return pid
}

func (l laptop) devAfterDecisions() (pid int) {
	l.run("dev", "--detach", "--nodes", "1", "--dir", "lab", "--http", l.freeAddress())
	l.Cleanup(func() { l.run("dev", "stop", "--dir", "lab") })
	const config = "--config=lab/deliberd.yaml"
	for i := range 10 {
		id := fmt.Sprint("release-", i)
		l.run("agora", "propose", config, "--id", id, "--action", "{}", "--voters", "kim", "--approvals", "1", "--as", "ada")
		l.run("agora", "vote", config, "ada/"+id, "yes", "--as", "kim")
	}
	return l.readPID("lab/dev-node.pid")
}

func (l laptop) hookNode() (pid int) {
	l.run("hook", "install", "claude-code", "--person", "kim", "--http", l.freeAddress())
	l.Cleanup(func() { l.run("gate", "stop") })
	return l.readPID(".local/share/deliberd/gate/node.pid")
}

func (l laptop) hookNodeWithHeldCall() (pid int) {
	pid = l.hookNode()
	_, flags, _ := strings.Cut(installedHook(l.B, filepath.Join(l.home, ".claude/settings.json")), " hook run ")
	hook := l.command(strings.Fields("hook run " + flags)...)
	hook.Stdin = strings.NewReader(strings.Replace(deferredCall(l.home), "git status", "git push", 1))
	l.keepRunning(hook)
	return pid
}
