//go:build e2e

package main

import (
	"strings"
	"testing"
)

func TestTheCommandsOfTheACPGuideWork(t *testing.T) {
	t.Parallel()
	out := follow(t, "docs/reference/acp.md")
	t.Log(out)
	words := strings.Join(strings.Fields(out), " ")
	for _, want := range []string{"on-call in ops.*: kim", "responsible on-call waits for kim", "hypothesis ops.db ada approved #1", "cannot be approved until",
		"agora:ada/window by ada: met (approved)", "ops.deploy ada approved", "#2 met, #3 met", "replaced any earlier parties",
		`"outcome":"approved"`, `"weight":0.648`, `"action":"decide"`, "unsupported_version",
		"18 of 18 lines pass; conformance: full", `"level":"basic","passed":10`} {
		if !strings.Contains(words, want) {
			t.Errorf("the commands do not print %q", want)
		}
	}
}
