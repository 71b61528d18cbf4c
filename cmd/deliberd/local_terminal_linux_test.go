package main

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

// typed starts the program in a pseudo-terminal. wait returns its exit code.
func (h *hooked) typed(args ...string) (term *terminal, wait func() int) {
	keys, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		h.Skip("no pseudo-terminal: ", err)
	}
	h.Cleanup(func() { keys.Close() })
	if err := unix.IoctlSetPointerInt(int(keys.Fd()), unix.TIOCSPTLCK, 0); err != nil {
		h.Fatal(err)
	}
	name := fmt.Sprint("/dev/pts/", must(unix.IoctlGetInt(int(keys.Fd()), unix.TIOCGPTN)))
	screen := must(os.OpenFile(name, os.O_RDWR|unix.O_NOCTTY, 0))
	defer screen.Close()
	cmd := exec.CommandContext(h.Context(), h.bin, args...)
	cmd.Dir, cmd.Env = h.project, []string{"HOME=" + h.dir, "USER=kim", "DELIBERD_HTTP=" + h.address}
	cmd.Stdin, cmd.Stdout, cmd.Stderr = screen, screen, screen
	if err := cmd.Start(); err != nil {
		h.Fatal(err)
	}
	term = &terminal{T: h.T, keys: keys}
	go io.Copy(term, keys)
	return term, func() int { cmd.Wait(); return cmd.ProcessState.ExitCode() }
}

func TestATerminalIsAskedBeforeAPolicyIsWrittenOrAKeyIsDeleted(t *testing.T) {
	h := unhooked(t)
	h.sdkInit("billing")
	h.sdkInit("billing", "--person", "lee")
	answer := func(want int, args string, dialogue ...string) {
		t.Helper()
		term, wait := h.typed(strings.Fields("hook install codex " + args)...)
		for ; len(dialogue) > 0; dialogue = dialogue[2:] {
			term.until(dialogue[0], dialogue[1])
		}
		if got := wait(); got != want {
			t.Fatalf("%s: the exit code is %d, want %d", args, got, want)
		}
	}
	answer(2, "", "Type risky or all: ", "\n")
	answer(2, "", "Type risky or all: ", "all\n", "passphrase or file: ", "\n")
	h.do("inbox")
	answer(2, "", "Type risky or all: ", "Risky\n", "passphrase or file: ", "browser\n", "key files of lee", "\n")
	answer(0, "", "passphrase or file: ", "browser\n", "key files of lee", "y\n")
	h.wantOnlyAgentsKeys("gate billing")
	answer(0, "")
	if h.install("codex"); h.setup.Hold != "risky" {
		t.Fatalf("%+v", h.setup)
	}

	os.WriteFile(h.setup.Policy, append(must(os.ReadFile(h.setup.Policy)), "# mine\n"...), 0o600)
	answer(2, "--hold all", "[y/N] ", "\n")
	wantWords(t, string(must(os.ReadFile(h.setup.Policy))), "# mine")
	answer(0, "--hold all", "[y/N] ", "y\n", "hook.yaml.1.old", "")
	answer(0, "--hold risky")
}

func TestInATerminalExecCreatesTheLocalNodeAndASetupWaitsForTheBrowser(t *testing.T) {
	h := unhooked(t)
	term, wait := h.typed("exec", "--", "./deploy.sh")
	kim := signIn(t, regexp.MustCompile(`\S+/#/enrol/\S+`).FindString(term.until("waiting for", "")))
	kim.approve()
	if term.until("deployed", ""); wait() != 0 {
		t.Fatal("the approved command has failed")
	}

	term, wait = h.typed("sdk", "init", "billing", "--person", "lee")
	kim.add(term.until("Waiting for the browser", ""))
	if term.until("export DELIBERD_AS=", ""); wait() != 0 {
		t.Fatal("the set-up has failed")
	}
	h.install("claude-code")
	h.passes(h.hook(h.bash("git push")), `"allow"`, kim)
	h.wantOnlyAgentsKeys("gate")
}
