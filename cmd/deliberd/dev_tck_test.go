//go:build e2e

package main

import (
	"os/exec"
	"strings"
	"testing"
)

func TestTheCommandsOfTheA2AGuideWork(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("jq"); err != nil {
		t.Skip("the commands use jq")
	}
	out := follow(t, "docs/reference/a2a.md")
	for _, want := range []string{"You are asked: position", `"artifactId":"verdict"`, "the position of ada", "ready for the A2A test kit", "Hello from TCK"} {
		if !strings.Contains(out, want) {
			t.Errorf("the commands do not print %q:\n%s", want, out)
		}
	}
}
