package main

import (
	"bufio"
	"bytes"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/interrupt"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// inDirectory prepares the program to run in dir, which is also its home.
func inDirectory(t *testing.T, dir string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), must(buildOnce()), args...)
	cmd.Dir, cmd.Env = dir, []string{"HOME=" + dir, "PATH=" + os.Getenv("PATH")}
	return cmd
}

func TestASignalEndsACommandThatWaitsForInput(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	for _, c := range []struct {
		line        string
		signal      syscall.Signal
		state, says string
	}{
		{"proof verify - --trust -", syscall.SIGTERM, "signal: terminated", "(interrupted)\n"},
		{"semantics /dev/stdin --json", syscall.SIGTERM, "signal: terminated", `"code":"interrupted"`},
		{"hook run claude-code --wait 1h", syscall.SIGINT, "exit status 2", "did not let this call run"},
		{"exec --config /dev/stdin -- true", syscall.SIGINT, "exit status 125", "(interrupted)\n"},
	} {
		t.Run(c.line, func(t *testing.T) {
			t.Parallel()
			var errs bytes.Buffer
			cmd := inDirectory(t, t.TempDir(), strings.Fields(c.line)...)
			cmd.Stderr = &errs
			input := must(cmd.StdinPipe())
			if err := cmd.Start(); err != nil {
				t.Fatal(err)
			}
			// This is more than a pipe holds, so the command is reading when the write returns.
			if _, err := input.Write(bytes.Repeat([]byte(" "), 17*os.Getpagesize())); err != nil {
				t.Fatal(err, cmd.Wait(), &errs)
			}
			cmd.Process.Signal(c.signal)
			if cmd.Wait(); cmd.ProcessState.String() != c.state || !strings.Contains(errs.String(), c.says) {
				t.Errorf("%s, want %s and %q in: %s", cmd.ProcessState, c.state, c.says, &errs)
			}
		})
	}
}

func TestASignalAtThePassphrasePromptTurnsTheEchoOnAgain(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	_, screen := pseudoTerminal(t)
	echoes := func() bool { return must(unix.IoctlGetTermios(int(screen.Fd()), unix.TCGETS)).Lflag&unix.ECHO != 0 }

	dir := t.TempDir()
	must(inDirectory(t, dir, "agent", "new", "kim").Output())
	var errs bytes.Buffer
	cmd := inDirectory(t, dir, "agent", "passphrase", "kim")
	cmd.Stdin, cmd.Stderr = screen, &errs
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	for echoes() {
		select {
		case err := <-ended:
			t.Fatal("the command has not asked: ", err, &errs)
		case <-time.After(10 * time.Millisecond):
		}
	}
	cmd.Process.Signal(os.Interrupt)
	if err := <-ended; err == nil || !echoes() || !strings.Contains(errs.String(), "(interrupted)") {
		t.Errorf("%v, echo %v: %s", err, echoes(), &errs)
	}
}

// allowedScript prepares exec to run a shell script without an approval.
func allowedScript(t *testing.T, script string) *exec.Cmd {
	dir := t.TempDir()
	const policy = "{server: ci, rules: [{tools: [shell], then: allow}], otherwise: deny}"
	if err := os.WriteFile(filepath.Join(dir, "policy.yaml"), []byte(policy), 0o600); err != nil {
		t.Fatal(err)
	}
	must(inDirectory(t, dir, "init").Output())
	return inDirectory(t, dir, "exec", "--policy", "policy.yaml", "--as", "operator", "--", "sh", "-c", script)
}

// letChildrenBeInterrupted is for tests that run as a background job, which ignores SIGINT and passes that on.
func letChildrenBeInterrupted() {
	if signal.Ignored(os.Interrupt) {
		signal.Notify(make(chan os.Signal, 1), os.Interrupt)
	}
}

// A shell stops its script after Ctrl-C only if the running command has died by the signal.
func TestExecDiesByCtrlCIfItsCommandDoes(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	letChildrenBeInterrupted()
	for script, want := range map[string]string{
		"echo ready; exec sleep 600":                                 "signal: interrupt",
		"trap 'exit 3' INT; echo ready; while :; do sleep 0.1; done": "exit status 3",
	} {
		cmd := allowedScript(t, script)
		_, cmd.Stdin = pseudoTerminal(t)
		cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
		lines := bufio.NewScanner(must(cmd.StdoutPipe()))
		if err := cmd.Start(); err != nil || !lines.Scan() {
			t.Fatal("the command has not started: ", err)
		}
		syscall.Kill(-cmd.Process.Pid, syscall.SIGINT) // as a terminal does
		if cmd.Wait(); cmd.ProcessState.String() != want {
			t.Errorf("%s: exec ended with %q, want %q", script, cmd.ProcessState, want)
		}
	}
	cmd := allowedScript(t, "kill -INT $$")
	_, cmd.Stdin = pseudoTerminal(t)
	if cmd.Run(); cmd.ProcessState.ExitCode() != 130 {
		t.Errorf("without Ctrl-C, exec ended with %q, want the status 130", cmd.ProcessState)
	}
}

func TestExecLeavesEverySignalToItsCommand(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	cmd := allowedScript(t, `trap 'echo signalled' TERM QUIT; echo ready; until [ -e stop ]; do sleep 0.1; done; exit 7`)
	lines := bufio.NewScanner(must(cmd.StdoutPipe()))
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	says := func(want string) {
		if !lines.Scan() || lines.Text() != want {
			t.Fatalf("the command says %q, want %q", lines.Text(), want)
		}
	}
	says("ready")
	for _, outlast := range []time.Duration{interrupt.Grace + interrupt.Repeat, interrupt.Repeat} {
		cmd.Process.Signal(syscall.SIGTERM)
		says("signalled")
		time.Sleep(outlast) // no event shows that a timer has not ended the process
	}
	cmd.Process.Signal(syscall.SIGQUIT)
	says("signalled")
	if err := os.WriteFile(filepath.Join(cmd.Dir, "stop"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := cmd.Wait(); cmd.ProcessState.ExitCode() != 7 {
		t.Errorf("exec ended with %v, want its command's status 7", err)
	}
}

func TestHelpIsQuietWhenItsReaderHasGone(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	reader, writer, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	reader.Close()
	defer writer.Close()
	var errs bytes.Buffer
	cmd := inDirectory(t, t.TempDir(), "help", "errors")
	cmd.Stdout, cmd.Stderr = writer, &errs
	if err := cmd.Run(); cmd.ProcessState.Sys().(syscall.WaitStatus).Signal() != syscall.SIGPIPE || errs.Len() > 0 {
		t.Errorf("%v, want SIGPIPE and no message: %s", err, &errs)
	}
}
