//go:build unix

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/decidecmd"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// echoAgent returns the document as it got it.
const echoAgent = "sed '1,/^" + bounce.DocumentLine + "$/d'"

// bounceShell works in a copy of examples/bounce.
func bounceShell(t *testing.T) *shell {
	s := newShell(t)
	if err := os.CopyFS(".", os.DirFS(filepath.Join(home, "../../examples/bounce"))); err != nil {
		t.Fatal(err)
	}
	return s
}

func againstStubborn(composer string, more ...string) []string {
	return append([]string{"bounce", "run", "contract.md", "--run-dir", "run", "--agent", "customer=sh stubborn.sh", "--agent", "supplier=" + composer}, more...)
}

func (s *shell) fileHas(name string, parts ...string) {
	s.t.Helper()
	text, err := os.ReadFile(name)
	for _, part := range parts {
		if err != nil || !strings.Contains(string(text), part) {
			s.t.Errorf("%s lacks %q: %v\n%s", name, part, err, text)
		}
	}
}

func TestBounceAdjudicatesBetweenAStubbornAndARuleBreakingAgent(t *testing.T) {
	testmode.E2E(t)
	s := bounceShell(t)
	code, out, progress := s.run(againstStubborn("sh rulebreaker.sh", "--passes", "4", "--out", "agreed.md")...)
	if code != cli.ExitDone {
		t.Fatalf("exit %d\n%s", code, progress)
	}
	golden(t, "bounce_run", progress+out)
	s.fileHas("contract.md", "within 14 days.\n")
	s.fileHas("agreed.md", "monthly payment run.\n")
	s.fileHas("run/pass-4-attempt-1-rejected.md", "I still disagree")
	s.fileHas("run/pass-4-attempt-1.json", "new_note")
	code, out, errs := s.run("bounce", "check", "run/pass-3-clean.md")
	if code != cli.ExitRefused {
		t.Errorf("a document with notes: exit %d", code)
	}
	golden(t, "bounce_check", out+errs+s.ok("bounce", "check", "agreed.md")+s.ok("bounce", "check", "run"))
}

func TestBounceIsStuckBetweenTwoStubbornAgents(t *testing.T) {
	testmode.E2E(t)
	s := bounceShell(t)
	code, out, errs := s.run(againstStubborn("sh stubborn.sh", "--passes", "4", "--retries", "2", "--out", "contract.md", "--json")...)
	var got decidecmd.BounceSummary
	if err := json.Unmarshal([]byte(out), &got); err != nil || code != cli.ExitRefused || got.Outcome != bounce.Stuck || len(got.Calls) != 7 || !json.Valid([]byte(errs)) {
		t.Fatalf("exit %d\n%s%s", code, out, errs)
	}
	s.fileHas(got.Document, "CO-EVOLVE:STUCK", "[CONTESTED]")
	s.fileHas(got.Conforming, "[CONTESTED]")
	s.ok("bounce", "check", "contract.md") // --out has not replaced it
	if code, _, errs := s.run("bounce", "check", "run"); code != cli.ExitRefused || !strings.Contains(errs, "convergence_not_stuck") {
		t.Errorf("exit %d\n%s", code, errs)
	}
}

func TestBounceKeepsEarlierPassesWhenAnAgentFails(t *testing.T) {
	testmode.E2E(t)
	for want, command := range map[string]string{
		"empty_output":    "true",
		"short_output":    "echo Please log in.",
		"output_not_text": `printf '\377'`,
		"no credit":       "cat contract.md; echo no credit >&2; exit 3",
		"printed more":    "yes",
	} {
		t.Run(want, func(t *testing.T) {
			s := bounceShell(t)
			code, _, errs := s.run(againstStubborn(command)...)
			if code != cli.ExitRefused || !strings.Contains(errs, "(aborted)\ntry: ") {
				t.Errorf("exit %d\n%s", code, errs)
			}
			s.fileHas("run/pass-2-attempt-2.json", want)
			s.fileHas("run/last-conforming.md", "Make it 30 days")
		})
	}
}

func TestBounceKillsAnAgentThatTakesTooLong(t *testing.T) {
	testmode.E2E(t)
	code, _, errs := bounceShell(t).run("bounce", "run", "contract.md", "--agent", "a=sleep 600", "--agent", "b=true", "--pass-timeout", "10ms")
	if code != cli.ExitRefused || !strings.Contains(errs, "took longer than 10ms") {
		t.Errorf("exit %d\n%s", code, errs)
	}
}

// cancelOn is a stream that cancels when a text is written to it.
type cancelOn struct {
	text   string
	cancel func()
}

func (c cancelOn) Write(b []byte) (int, error) {
	if bytes.Contains(b, []byte(c.text)) {
		c.cancel()
	}
	return len(b), nil
}

func TestBounceRecordsAnInterruptedRunAsAborted(t *testing.T) {
	testmode.E2E(t)
	s := bounceShell(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var out bytes.Buffer
	if code := run(ctx, againstStubborn("sleep 600"), nil, &out, cancelOn{"pass 2/2", cancel}); code != cli.ExitRefused || !strings.Contains(cli.Line(out.String(), 200), "calls 1 ") {
		t.Errorf("exit %d\n%s", code, &out)
	}
	s.fileHas("run/state.json", `"status": "aborted"`, "pass-1-clean.md")
}

func TestBounceTellsAgentsTheirLensMarkersAndTurn(t *testing.T) {
	testmode.E2E(t)
	s := newShell(t)
	s.in = "Log each request.\n"
	var got decidecmd.BounceSummary
	s.json(&got, "bounce", "run", "-", "--marker", "SECURITY", "--lens", "security", "--lens", "legal=Mind privacy, always.", "--task", "A policy",
		"--agent", "a="+echoAgent+"; echo '[SECURITY] Leave out tokens.'", "--agent", "b=cat > prompt; env | grep ^BOUNCE_ >&2; echo Log no tokens.")
	s.fileHas("prompt", "pass 2 of 2", "legal. Mind privacy, always.", "A policy", "- [SECURITY]")
	s.fileHas(filepath.Join(got.Folder, "pass-2-attempt-1-stderr.log"), "PASS=2", "PASSES=2", "ATTEMPT=1", "AGENT=b", "ROLE=legal", "FINAL=true")
	s.fileHas(filepath.Join(got.Folder, "state.json"), `"total_markers": 1`, "[SECURITY]")
	first := filepath.Join(got.Folder, "pass-1-security-a-raw.md")
	s.ok("bounce", "check", first)
	if code, out, _ := s.run("bounce", "check", first, "--marker", "[SECURITY]"); code != cli.ExitRefused || !strings.Contains(out, "1 custom") {
		t.Errorf("exit %d\n%s", code, out)
	}
}

func TestBounceRefusesBadInputBeforeItCallsAnAgent(t *testing.T) {
	s := bounceShell(t)
	for code, path := range map[string]string{"empty_document": s.write("empty", " \n"), "not_text": s.write("zip", "PK\x00"), "document_too_large": "/dev/zero"} {
		s.fails(cli.ExitRefused, code, "bounce", "check", path)
		s.fails(cli.ExitRefused, code, "bounce", "run", path, "--run-dir", "run", "--agent", "a=true", "--agent", "b=true")
	}
	for code, flag := range map[string]string{
		"invalid_budget": "--passes=0", "invalid_lens": "--lens=poet", "invalid_marker": "--marker=a b", "folder_not_empty": "--run-dir=.", "folder_unwritable": "--run-dir=zip/run",
	} {
		s.fails(cli.ExitRefused, code, againstStubborn("true", flag)...)
	}
	for _, flag := range []string{"--agent=c=true", "--out=missing/x", "--out=.", "--pass-timeout=0"} {
		s.fails(cli.ExitUsage, "usage", againstStubborn("true", flag)...)
	}
	s.fails(cli.ExitUsage, "usage", againstStubborn("")...)
	s.fails(cli.ExitUsage, "usage", "bounce", "check", "missing")
	s.fails(cli.ExitRefused, "invalid_run_folder", "bounce", "check", ".")
	if decidecmd.IsFolder("run") {
		t.Error("a refused run left a folder")
	}
}

func TestTheCommandsOfTheBounceGuideWork(t *testing.T) {
	t.Parallel()
	out := follow(t, "docs/reference/bounce.md")
	for _, want := range []string{"outcome   adjudicated", "calls     6", "not ready", "material_edit",
		"signed by ben as adjudicator", "bounce.ended", "approved"} {
		if !strings.Contains(out, want) {
			t.Errorf("the commands do not print %q:\n%s", want, out)
		}
	}
}

func TestBounceWarnsOfADoubtfulConvergence(t *testing.T) {
	s := newShell(t)
	doc := s.write("short.md", "# Price\n\nThe price is ten euros for each seat.\n[contested] Say five.\n")
	code, out, errs := s.run("bounce", "run", doc, "--agent", "a=echo Please log in", "--agent", "b=false")
	out += errs + s.ok("bounce", "check", doc)
	for _, want := range []string{"text_lost", "headings_lost", "b never saw the document", "line 4: [CONTESTED] malformed_marker"} {
		if code != cli.ExitDone || !strings.Contains(out, want) {
			t.Errorf("exit %d, want %q in\n%s", code, want, out)
		}
	}
}
