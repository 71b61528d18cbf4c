//go:build unix

package main

import (
	"os"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/service/llm/modeltest"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// editor is a model that edits the document, and wraps it as chat models do.
func editor(from, to string) modeltest.Model {
	return func(r modeltest.Request) modeltest.Response {
		_, document, _ := strings.Cut(r.Prompt(), bounce.DocumentLine+"\n")
		return modeltest.Say("<think>Hm.</think>\nHere is the revised document:\n\n```markdown\n" + strings.Replace(document, from, to, 1) + "```")
	}
}

const termNote = "14 days.\n[CONTESTED] Too short. Make it 21 days.\n"

func editors(t *testing.T) *modeltest.Server {
	return modeltest.New(t, modeltest.Models{
		"org/critic:7b": editor("14 days.\n", termNote), "writer": editor(termNote, "21 days.\n"),
		"locked": modeltest.RequireKey("right", editor("", "")),
	})
}

func TestBounceTakesModelsAndCommandsInTheOrderGiven(t *testing.T) {
	testmode.E2E(t)
	s, server := bounceShell(t), editors(t)
	original, _ := os.ReadFile("contract.md")
	s.ok("bounce", "run", "contract.md", "--model", server.Spec("org/critic:7b"), "--model", server.Spec("writer"), "--out", "agreed.md")
	if agreed, _ := os.ReadFile("agreed.md"); string(agreed) != strings.Replace(string(original), "14 days.\n", "21 days.\n", 1) {
		t.Errorf("the result is\n%s", agreed)
	}
	code, _, errs := s.run("bounce", "run", "contract.md", "--run-dir", "run", "--agent", "ada=sh stubborn.sh", "--model", server.Spec("locked"))
	if code != cli.ExitRefused || !strings.Contains(errs, "pass 2/2: locked") || !strings.Contains(errs, "(model_unauthorized)") || len(server.Requests("locked")) != 1 {
		t.Errorf("exit %d after %d requests\n%s", code, len(server.Requests("locked")), errs)
	}
	s.fileHas("run/last-conforming.md", "[CONTESTED]")
	s.fails(cli.ExitRefused, "bad_model", "bounce", "run", "contract.md", "--model", "a@ftp://box", "--model", "b")
}

func TestBounceCountsEveryMarkerInAFileThatIsNotMarkdown(t *testing.T) {
	testmode.E2E(t)
	s := newShell(t)
	os.WriteFile("quoted.tex", []byte("So ``a [CONTESTED] Use b.`` too.\n"), 0o600)
	if code, out, _ := s.run("bounce", "check", "quoted.tex"); code != cli.ExitRefused || !strings.Contains(out, "1 contested") {
		t.Errorf("exit %d\n%s", code, out)
	}
	s.ok("bounce", "check", "quoted.tex", "--format", "markdown")
	s.fails(cli.ExitRefused, "malformed", "bounce", "check", "quoted.tex", "--format", "word")
	s.run("bounce", "run", "quoted.tex", "--run-dir", "run", "--agent", "a="+echoAgent, "--agent", "b="+echoAgent)
	s.fileHas("run/state.json", `"stuck"`)
	if _, out, _ := s.run("bounce", "check", "run"); !strings.Contains(out, "notes left: 1") {
		t.Errorf("the run is scored as\n%s", out)
	}
}

func TestModelsJoinAClusterRunThatThenVerifies(t *testing.T) {
	l, server := newBounceLab(t, 1), editors(t)
	if _, _, errs := l.run(l.as("ada", "bounce join RUN", "--model", server.Spec("locked"))...); !strings.Contains(errs, "(model_unauthorized)") || len(server.Requests("locked")) != 1 {
		t.Error(errs)
	}
	joined := make(chan int)
	go func() {
		var out strings.Builder
		joined <- run(t.Context(), l.as("ben", "bounce join RUN --run-dir ben", "--model", server.Spec("writer")), strings.NewReader(""), &out, &out)
	}()
	l.ok(l.as("ada", "bounce join RUN --run-dir ada", "--model", server.Spec("org/critic:7b"))...)
	if code := <-joined; code != cli.ExitDone {
		t.Errorf("ben: exit %d", code)
	}
	l.fileHas("ben/final.md", "21 days.\n")
	l.ok("bounce", "verify", "ada", labGenesis)
}

func TestAPositionInAnotherSpellingIsPointedOutUnlessItIsExact(t *testing.T) {
	l := newBounceLab(t, 1)
	var opened struct{ Result struct{ Round string } }
	l.json(&opened, l.as("ada", "round open Which? --participants ada,ben,cyd --window 1h")...)
	l.id = opened.Result.Round
	l.ok(l.as("ada", "round position RUN --answer Valve")...)
	if errs := l.fails(cli.ExitRefused, "same_answer", l.as("ben", "round position RUN --answer valve.")...); !strings.Contains(errs, "--exact") {
		t.Error(errs)
	}
	l.ok(l.as("ben", "round position RUN --answer valve. --exact")...)
}
