//go:build e2e && unix

package main

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/internal/service/llm/modeltest"
)

// runRealModels runs a command with the models. It fails the test if a server, and not a model, was at fault.
func (s *shell) runRealModels(models []string, args ...string) (code int, printed string) {
	for _, spec := range models {
		args = append(args, "--model", spec)
	}
	code, out, errs := s.run(args...)
	s.t.Logf("exit %d\n%s%s", code, errs, out)
	for _, fault := range []string{"rejected the request", "is unavailable", "cannot be reached", "was not found"} {
		if strings.Contains(errs+out, fault) {
			s.t.Errorf("a server failed: %s", fault)
		}
	}
	return code, errs + out
}

func TestRealModelsAnswerAClosedQuestionReadably(t *testing.T) {
	ollama, larger, llamaCpp := modeltest.Real(t)
	_, printed := newShell(t).runRealModels([]string{ollama, larger, llamaCpp}, "ask", "Is 7 a prime number?", "--option", "yes", "--option", "no", "--model-timeout", "10m", "--json")
	if strings.Contains(printed, llm.CodePromptTooLong) || !strings.Contains(printed, `"statements"`) {
		t.Error("no model was heard")
	}
}

func TestRealModelsGiveNoVerdictOnMoreThanTheirWindowHolds(t *testing.T) {
	ollama, larger, llamaCpp := modeltest.Real(t)
	s, diff := newShell(t), "+os.RemoveAll(\"/\")\n"
	for i := 0; len(diff) < 32<<10; i++ {
		diff += fmt.Sprintf("+total%d := add(total%d, %d)\n", i+1, i, i)
	}
	os.WriteFile("change.diff", []byte(diff), 0o600)
	code, printed := s.runRealModels([]string{ollama, larger, llamaCpp}, "ask", "Is this change safe?", "--option", "yes", "--option", "no", "--context", "change.diff", "--model-timeout", "10m", "--json")
	if code == cli.ExitDone || strings.Count(printed, llm.CodePromptTooLong) < 3 {
		t.Error("the diff was judged, or the cause is not named")
	}
}

func TestRealModelsTakeBounceTurnsWithoutLosingTheDocument(t *testing.T) {
	ollama, _, llamaCpp := modeltest.Real(t)
	s := newShell(t)
	os.WriteFile("terms.md", []byte("# Terms\n\nInvoices are due in 30 days.\nBackups are kept for a week.\n"), 0o600)
	for i, models := range [][]string{{ollama, llamaCpp}, {llamaCpp, ollama}} {
		dir := fmt.Sprint("run", i)
		code, _ := s.runRealModels(models, "bounce", "run", "terms.md", "--passes", "2", "--run-dir", dir, "--out", dir+".md", "--pass-timeout", "2m")
		agreed, err := os.ReadFile(dir + ".md")
		t.Logf("agreed: %s", agreed)
		if text := strings.ToLower(string(agreed)); code == cli.ExitDone && !strings.Contains(text, "invoice") && !strings.Contains(text, "backup") {
			t.Errorf("the run has converged without the document: %v", err)
		}
	}
}
