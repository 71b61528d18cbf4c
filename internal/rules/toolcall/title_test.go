package toolcall

import (
	"strings"
	"testing"
)

func TestATitleSaysWhatAnAgentDoesAndWhere(t *testing.T) {
	hidden := `"` + HiddenPrefix + strings.Repeat("0", 64) + `"`
	for _, tc := range []struct{ tool, arguments, want string }{
		{"shell", `"command":"git push\n","directory":"/home/kim/shop"`, "git push · ~kim/shop · codex"},
		{"shell", `"command":"a\nb\u001b[2J","directory":"/srv"`, `a ↵ b\u001b[2J · /srv · codex`},
		{"shell", `"command":"` + strings.Repeat("x", 99) + `"`, strings.Repeat("x", 79) + "… · codex"},
		{"edit", `"paths":["/Users/kim/shop/a.go","/b"]`, "Edit a.go and 1 more · ~kim/shop · codex"},
		{"read", `"paths":["/etc"]`, "Read etc · / · codex"},
		{"fetch", `"hosts":["example.com"]`, "Fetch example.com · codex"},
		{"shell", `"command":"ls","directory":` + hidden, "ls · codex"},
		{"shell", `"command":` + hidden, ""},
		{"read", `"paths":[` + hidden + `]`, ""},
		{"read", `"paths":7`, ""},
		{"pay", `"command":"ls"`, ""},
	} {
		if got := (Call{Server: AgentsServer, Tool: tc.tool, Arguments: []byte(`{"agent":"codex",` + tc.arguments + `}`)}).Title(); got != tc.want {
			t.Errorf("%s: %q", tc.arguments, got)
		}
	}
	if got := (Call{Server: AgentsServer, Tool: "shell", Arguments: []byte(`{"command":"ls"}`)}).Title(); got != "" {
		t.Errorf("without an agent: %q", got)
	}
	gated := Call{Server: "files", Tool: "shell", Arguments: []byte(`{"agent":"codex","cmd":"rm x","command":"ls"}`)}
	if got := gated.Title(); got != "" {
		t.Errorf("behind a gate: %q", got)
	}
}
