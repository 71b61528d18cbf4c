package main

import (
	"strings"
	"testing"
)

// These pages share the cluster of getting-started.md.
func TestTheCommandsOfTheReadmeAndTheFirstGuidesWork(t *testing.T) {
	t.Parallel()
	out := follow(t, "README.md", "docs/guide/getting-started.md")
	for page, wanted := range map[string][]string{
		"README.md": {"fast path", "conflict path", "all nodes agree: true", "done and dissolved"},
		"getting-started.md": {"approved, 2 yes and 1 no", "wrote plan", "agora.resolved", `"pump A" by ada`,
			"running  [1 2 3 4]", "Find two hours next week"},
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
	if t.Failed() {
		t.Log(out)
	}
}
