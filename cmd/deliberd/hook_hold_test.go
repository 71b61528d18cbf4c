//go:build e2e

package main

import (
	"os"
	"strings"
	"testing"
)

func TestHoldChoosesTheStartingPolicyAndLosesNoEdit(t *testing.T) {
	h := newHooked(t, "claude-code")
	has := func(path, want string) {
		t.Helper()
		if text, err := os.ReadFile(path); err != nil || string(text) != want {
			t.Fatalf("%s has %q: %v", path, text, err)
		}
	}
	reports := func(hold string, written bool, earlier string) {
		t.Helper()
		if s := h.setup; s.Hold != hold || s.Written != written || strings.TrimPrefix(s.Earlier, s.Policy) != earlier {
			t.Fatalf("%+v", s)
		}
	}
	all, risky := h.do("hook", "check", "--hold", "all"), h.do("hook", "check", "--hold", "risky")
	reports("all", true, "")
	has(h.setup.Policy, all)
	h.install("claude-code", "--hold", "all")
	reports("all", false, "")

	for _, earlier := range []string{".1.old", ".2.old"} {
		edited := all + "# mine" + earlier + "\n"
		os.WriteFile(h.setup.Policy, []byte(edited), 0o600)
		h.install("codex")
		reports("", false, "")
		h.install("codex", "--hold", "Risky")
		reports("risky", true, earlier)
		has(h.setup.Policy, risky)
		has(h.setup.Earlier, edited)
	}
	h.fails("not risky or all", "hook", "install", "codex", "--hold", "")
	h.fails("is in the cluster", "hook", "install", "codex", "--hold", "all", "--policy", "domain:team")
	h.fails("each name a policy", "hook", "check", "--hold", "all", "--policy", h.setup.Policy)
	wantWords(t, h.do("hook", "check", "--hold", "all", "shell", "touch x"), "approval")
	out := h.do("hook", "install", "codex", "--hold", "risky")
	if !strings.Contains(out, "not against an agent that hides") || !strings.Contains(out, "hook replay") {
		t.Error(out)
	}
}
