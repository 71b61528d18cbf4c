//go:build e2e

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

func TestALaptopThatHasJoinedHasOneCluster(t *testing.T) {
	o := newOffice(t)
	h, kim := o.hire("kim", "--lead", "--yes")
	setup := h.init(t.TempDir())
	written := h.write(setup, "plan", "ship")
	kim.approve()
	if result := <-written; !strings.Contains(result, "wrote") {
		t.Errorf("the approved call ends with %q", result)
	}
	h.prints("write_note", "activity")
	h.prints("A lead sees the whole team", "activity")
	h.prints("kim-laptop", "sdk", "init", "billing")
	shell := exec.Command("sh", "-ec", `eval "$("$0" sdk init billing)"; "$0" sdk init mail; "$0" hook check shell ls`, h.bin)
	shell.Dir, shell.Env = h.dir, []string{"HOME=" + h.dir}
	if out, err := shell.CombinedOutput(); err != nil || !strings.Contains(string(out), "defer") {
		t.Errorf("a shell with a program's variables has lost the team: %v\n%s", err, out)
	}
	h.prints("your own is in the console", "inbox")
	h.prints("team.push", "domain", "list")
	h.prints("kim-laptop", "agent", "list")
	h.do("status")
	h.fails("cannot sign you in", "console")
	if local := filepath.Join(setup.Config, "../../../gate/deliberd.yaml"); cli.Exists(local) {
		t.Errorf("%s has been made", local)
	}
}

func TestWhatALaptopHasSetUpBeforeItJoinedKeepsWorking(t *testing.T) {
	o := newOffice(t)
	h, notes := o.laptop(), t.TempDir()
	before := h.init(notes)
	forCodex := []string{"gate", "init", "--client", "codex", "--name", "notes", "--", h.server, notes}
	h.do(forCodex...)
	h.install("claude-code", "--join", o.invite("kim", "--lead", "--yes").Invitation)
	if again := h.init(notes); again.Policy != before.Policy || again.Config != before.Config {
		t.Errorf("the gate has moved from %s to %s", before.Policy, again.Policy)
	}
	h.prints("uses the local node", "inbox")
	if further := h.init(t.TempDir()); further.Gate != "kim-laptop" {
		t.Errorf("a new gate acts as %s", further.Gate)
	}
	if err := os.Remove(before.Policy); err != nil {
		t.Fatal(err)
	}
	h.do(forCodex...)
	if entry := string(must(os.ReadFile(filepath.Join(h.dir, ".codex/config.toml")))); !strings.Contains(entry, "kim-laptop") {
		t.Errorf("the gate has not moved to the team:\n%s", entry)
	}
}
