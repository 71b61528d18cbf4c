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

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

// pseudoTerminal returns the end that a person uses, and the end that a program uses.
func pseudoTerminal(t *testing.T) (keys, screen *os.File) {
	keys, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Skip("no pseudo-terminal: ", err)
	}
	t.Cleanup(func() { keys.Close() })
	if err := unix.IoctlSetPointerInt(int(keys.Fd()), unix.TIOCSPTLCK, 0); err != nil {
		t.Fatal(err)
	}
	number := must(unix.IoctlGetInt(int(keys.Fd()), unix.TIOCGPTN))
	screen = must(os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0))
	t.Cleanup(func() { screen.Close() })
	return keys, screen
}

// typed starts the program in a pseudo-terminal. wait returns its exit code.
func (h *hooked) typed(args ...string) (term *terminal, wait func() int) {
	keys, screen := pseudoTerminal(h.T)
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

// converse runs a command in a terminal. dialogue has pairs of a text that must appear and the answer to it.
func (h *hooked) converse(want int, args string, dialogue ...string) {
	h.Helper()
	term, wait := h.typed(strings.Fields(args)...)
	for ; len(dialogue) > 0; dialogue = dialogue[2:] {
		term.until(dialogue[0], dialogue[1])
	}
	if got := wait(); got != want {
		h.Fatalf("%s: the exit code is %d, want %d", args, got, want)
	}
}

func TestATerminalIsAskedBeforeAPolicyIsWrittenOrAKeyIsDeleted(t *testing.T) {
	h := unhooked(t)
	h.sdkInit("billing")
	h.sdkInit("billing", "--person", "lee")
	answer := func(want int, args string, dialogue ...string) {
		t.Helper()
		h.converse(want, "hook install codex "+args, dialogue...)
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

func TestInATerminalApproveAndRejectAskFirst(t *testing.T) {
	h := unhooked(t)
	h.sdkInit("billing")
	for _, id := range []string{"1", "2", "3"} {
		h.do("agora", "propose", "--id", id, "--action", `{"pay":7}`, "--voters", "kim", "--approvals", "1", "--as", "billing")
	}
	h.converse(1, "approve billing/1", "pay: 7", "", "Approve this? [y/N] ", "\n", "nothing was sent", "")
	h.converse(0, "approve billing/1", "[y/N] ", "y\n", "is approved by kim", "")
	h.converse(0, "approve billing/2 --yes", "pay: 7", "", "is approved by kim", "")
	h.converse(0, "reject billing/3", "Reject this? [y/N] ", "y\n", "Reason (optional): ", "too much\n", "is not approved", "")
	wantWords(t, h.do("agora", "get", "billing/3"), "too much")
}

// approveAtTerminal runs approve after a whole and an unfinished yes have been typed ahead. Unless the answer is
// empty, it waits for the question and types that. logged redirects standard error.
func approveAtTerminal(t *testing.T, id, answer string, logged bool) int {
	keys, screen := pseudoTerminal(t)
	term, exit := &terminal{T: t, keys: keys}, make(chan int, 1)
	go io.Copy(term, keys)
	keys.WriteString("y\nyes")
	term.until("yes", "")
	var errs io.Writer = screen
	if logged {
		errs = term
	}
	go func() { exit <- run(t.Context(), []string{"approve", id}, screen, io.Discard, errs) }()
	if answer != "" {
		term.until("[y/N] ", answer)
	}
	return <-exit
}

func TestInATerminalAChangeIsAskedAboutOnlyIfARequestHadItsID(t *testing.T) {
	s := newStage(t)
	s.answers["membership.changes"] = membership.ChangesAnswer{Changes: []membership.Change{{Change: r1, What: "remove"}}}
	none := machine.Refuse(machine.CodeNotFound, "", "no such decision")
	s.answers["deliberatic.get"] = none
	s.actsAs(machine.Operator)
	for _, c := range []struct {
		proposal, vote any
		typed, sent    string
	}{
		{none, none, "", "membership.approve"},
		{acp.View{}, none, "n\n", ""},
		{none, agora.View{}, "n\n", ""},
		{acp.View{}, none, "y\n", "membership.approve"},
	} {
		s.answers["acp.get"], s.answers["agora.get"], s.last = c.proposal, c.vote, machine.Action{}
		approveAtTerminal(t, r1, c.typed, false)
		if s.last.Kind != c.sent {
			t.Errorf("beside %T and %T, typing %q sends %q, want %q", c.proposal, c.vote, c.typed, s.last.Kind, c.sent)
		}
	}
}

func TestAConfusableChangeIsAskedAboutWheneverTheInputIsATerminal(t *testing.T) {
	s := newStage(t)
	s.actsAs(machine.Operator)
	s.answers["membership.changes"] = membership.ChangesAnswer{Changes: []membership.Change{{Change: r1, What: "remove"}}}
	s.b.Ask("ada", machine.Ask{Ask: "review", Kind: "acp.resolve", Subject: r1[:25] + "Z", Schema: []byte(`{}`)})
	for _, query := range []string{"acp.get", "deliberatic.get", "agora.get"} {
		s.answers[query] = machine.Refuse(machine.CodeNotFound, "", "no such decision")
	}
	for _, logged := range []bool{false, true} {
		for typed, want := range map[string]string{"\n": "", "y\n": "membership.approve"} {
			s.last = machine.Action{}
			approveAtTerminal(t, r1[:10], typed, logged)
			if s.last.Kind != want {
				t.Errorf("logged %v: typing %q sends %q, want %q", logged, typed, s.last.Kind, want)
			}
		}
	}
	_, screen := pseudoTerminal(t)
	s.last = machine.Action{}
	run(t.Context(), []string{"approve", r1[:10]}, strings.NewReader(""), screen, screen)
	if s.last.Kind != "membership.approve" {
		t.Errorf("a script without input sends %q", s.last.Kind)
	}
}

func TestAYesThatWasTypedAheadApprovesNothing(t *testing.T) {
	s := newStage(t)
	s.b.Ask("ada", machine.Ask{Ask: "vote", Kind: "agora.vote", Subject: "bob/1", Schema: []byte(`{}`)})
	s.last = machine.Action{}
	if code := approveAtTerminal(t, "bob/1", "\n", false); code != cli.ExitRefused || s.last.Kind != "" {
		t.Errorf("approve exits with %d, and sends %q", code, s.last.Kind)
	}
}

func TestApproveSignsNothingIfARedirectionKeepsItFromAsking(t *testing.T) {
	s := newStage(t)
	s.b.Ask("ada", machine.Ask{Ask: "vote", Kind: "agora.vote", Subject: "bob/1", Schema: []byte(`{}`)})
	_, screen := pseudoTerminal(t)
	args := []string{"approve", "bob/1"}
	s.last = machine.Action{}
	piped := run(t.Context(), args, strings.NewReader("n\n"), io.Discard, screen)
	paged := run(t.Context(), args, screen, io.Discard, io.Discard)
	if piped != cli.ExitUsage || paged != cli.ExitUsage || s.last.Kind != "" {
		t.Errorf("it exits with %d and %d, and sends %q", piped, paged, s.last.Kind)
	}
	if run(t.Context(), append(args, "--yes"), screen, io.Discard, io.Discard); s.last.Kind != "agora.vote" {
		t.Errorf("with --yes it sends %q", s.last.Kind)
	}
}

func TestCtrlCAtTheQuestionOfApproveStopsTheScriptAroundIt(t *testing.T) {
	testmode.E2E(t)
	s := newStage(t)
	s.b.Ask("ada", machine.Ask{Ask: "vote", Kind: "agora.vote", Subject: "bob/1", Schema: []byte(`{}`)})
	letChildrenBeInterrupted()
	keys, screen := pseudoTerminal(t)
	cmd := exec.CommandContext(t.Context(), must(buildOnce()), "approve", "bob/1")
	cmd.Stdin, cmd.Stderr = screen, screen
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	term := &terminal{T: t, keys: keys}
	go io.Copy(term, keys)
	term.until("[y/N] ", "")
	cmd.Process.Signal(os.Interrupt)
	if cmd.Wait(); cmd.ProcessState.String() != "signal: interrupt" {
		t.Errorf("approve ended with %q", cmd.ProcessState)
	}
}

func TestCtrlCWhileExecWaitsExitsWith125AsInEveryRelease(t *testing.T) {
	h := unhooked(t)
	h.sdkInit("billing")
	letChildrenBeInterrupted()
	_, screen := pseudoTerminal(t)
	for name, in := range map[string]io.Reader{"terminal": screen, "script": nil} {
		term := &terminal{T: t}
		cmd := exec.CommandContext(t.Context(), h.bin, "exec", "--", "/bin/echo", name)
		cmd.Dir, cmd.Env = h.project, []string{"HOME=" + h.dir, "USER=kim", "DELIBERD_HTTP=" + h.address}
		cmd.Stdin, cmd.Stderr = in, term
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		term.until("waiting for", "")
		cmd.Process.Signal(os.Interrupt)
		cmd.Wait()
		if cmd.ProcessState.ExitCode() != 125 {
			t.Errorf("in a %s, exec ended with %q", name, cmd.ProcessState)
		}
	}
}
