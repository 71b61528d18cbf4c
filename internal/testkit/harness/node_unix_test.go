//go:build e2e && unix

package harness

import (
	"os/exec"
	"strings"
	"syscall"
	"testing"
)

func TestANodeKeepsTheOutputOfAllItsProcesses(t *testing.T) {
	n := NewNode(t, t.TempDir())
	for _, script := range []string{"echo first", "echo second >&2"} {
		n.Start(exec.Command("sh", "-c", script))
		if err := n.Wait(); err != nil {
			t.Fatal(err)
		}
	}
	if all := n.Logged(); !strings.Contains(all, "\nfirst\n") || !strings.Contains(all, "\nsecond\n") {
		t.Errorf("the node has logged %q", all)
	}
	if last := n.Printed(); strings.Contains(last, "first") || !strings.Contains(last, "\nsecond\n") {
		t.Errorf("the second process has printed %q", last)
	}
}

func TestStopReportsAnUncleanOrEarlyExit(t *testing.T) {
	n := NewNode(t, t.TempDir())
	n.Start(exec.Command("sleep", "600"))
	if err := n.Stop(syscall.SIGTERM); err == nil {
		t.Error("death by the signal counts as a clean stop")
	}
	n.Start(exec.Command("true"))
	if err := n.Wait(); err != nil {
		t.Fatal(err)
	}
	if err := n.Stop(syscall.SIGTERM); err == nil {
		t.Error("an exit before the signal counts as a clean stop")
	}
}

func TestAProcessEndsWithItsOwner(t *testing.T) {
	var n *Node
	t.Run("owner", func(t *testing.T) {
		n = NewNode(t, t.TempDir())
		n.Start(exec.Command("sleep", "600"))
		if n.Ended() {
			t.Error("it has ended at once")
		}
	})
	if !n.Ended() {
		t.Error("it still runs")
	}
}
