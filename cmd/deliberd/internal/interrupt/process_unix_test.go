//go:build unix

package interrupt

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"syscall"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

const roleVariable = "INTERRUPT_TEST_ROLE"

// TestMain makes the test binary double as a command that ignores its context.
func TestMain(m *testing.M) {
	role := os.Getenv(roleVariable)
	if role == "" {
		m.Run()
		return
	}
	report := func() { fmt.Println("interrupted") }
	if role == "blocked output" {
		report = func() { select {} }
	}
	Watch(report, func(what string) { fmt.Println("still", what) })
	if role == "cleans up" {
		CleansUp("saving")
		fmt.Println("ready")
		_, _ = io.Copy(io.Discard, os.Stdin)
		os.Exit(0)
	}
	fmt.Println("ready")
	select {}
}

// command is a process that has been sent SIGTERM.
type command struct {
	*exec.Cmd
	t     *testing.T
	input io.Closer
	lines *bufio.Scanner
}

func terminated(t *testing.T, role string) *command {
	t.Parallel()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	c := &command{Cmd: exec.CommandContext(t.Context(), self), t: t}
	c.Env = append(os.Environ(), roleVariable+"="+role)
	c.input, _ = c.StdinPipe()
	output, _ := c.StdoutPipe()
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	c.lines = bufio.NewScanner(output)
	c.says("ready")
	c.terminate()
	return c
}

func (c *command) terminate() {
	if err := c.Process.Signal(syscall.SIGTERM); err != nil {
		c.t.Fatal(err)
	}
}

func (c *command) says(want string) {
	c.t.Helper()
	if !c.lines.Scan() || c.lines.Text() != want {
		c.t.Fatalf("the process says %q, want %q", c.lines.Text(), want)
	}
}

func (c *command) diesBySignal() {
	c.t.Helper()
	if err := c.Wait(); c.ProcessState.Sys().(syscall.WaitStatus).Signal() != syscall.SIGTERM {
		c.t.Errorf("the process ended with %v, want SIGTERM", err)
	}
}

func TestACleanUpOutlastsTheGracePeriod(t *testing.T) {
	testmode.E2E(t)
	c := terminated(t, "cleans up")
	c.says("still saving")
	c.input.Close()
	if err := c.Wait(); err != nil {
		t.Error(err)
	}
}

func TestASecondSignalEndsACleanUp(t *testing.T) {
	testmode.E2E(t)
	c := terminated(t, "cleans up")
	c.says("still saving")
	c.terminate()
	c.says("interrupted")
	c.diesBySignal()
}

func TestABlockedLastMessageDoesNotKeepTheProcess(t *testing.T) {
	testmode.E2E(t)
	terminated(t, "blocked output").diesBySignal()
}
