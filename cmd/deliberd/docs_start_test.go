//go:build e2e

package main

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// On a busy machine, the demo's close round can be certified in a later view than the README shows.
var laterView = regexp.MustCompile(`\d+:$`)

func TestTheCommandsOfTheReadmeAndTheFirstGuidesWork(t *testing.T) {
	t.Parallel()
	out := follow(t, "README.md", "docs/guide/getting-started.md")
	for page, wanted := range map[string][]string{
		"README.md": {"lee approves (2 of 2)", "(wrong_proof)", "fast path", "conflict path", "all nodes agree: true", "done and dissolved"},
		"getting-started.md": {"registered lee as human", "running  [1 3 4]", "approved, 2 yes and 0 no", "\nversion 4.2 is deployed\n",
			"proven     agora.resolved", "approved by kim, lee for ada", "(too_few_approvals)", "not proven"},
	} {
		for _, want := range wanted {
			if !strings.Contains(out, want) {
				t.Errorf("the commands of %s do not print %q", page, want)
			}
		}
	}
	if strings.Contains(out, "all nodes agree: false") {
		t.Error("the demo's nodes disagree")
	}
	_, excerpt, _ := strings.Cut(string(must(os.ReadFile("../../README.md"))), "```text\n")
	excerpt, _, _ = strings.Cut(excerpt, "```")
	if excerpt == "" {
		t.Error("the README shows no output of the demo")
	}
	for line := range strings.Lines(excerpt) {
		line = laterView.ReplaceAllString(strings.TrimSpace(line), "")
		if line != "…" && !strings.Contains(out, line) {
			t.Errorf("the README shows %q, which the demo does not print", line)
		}
	}
	if t.Failed() {
		t.Log(out)
	}
}
