package agentcall

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestACurrentCallHasTheFilesThatItsGlobsFindNow(t *testing.T) {
	dir := t.TempDir()
	create := func(name string) {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	create("a.md")
	input := map[string]any{"command": "rm *.md"}
	calls := map[string]Call{
		"a hook":      Payload{Dir: dir, Tool: "Bash", Input: input}.Call("claude-code", ""),
		"an MCP tool": Payload{Dir: dir, Tool: "mcp__shell__run", Input: input}.Call("claude-code", ""),
		"exec":        OfCommand("/bin/sh", []string{"sh", "-c", "rm *.md"}, dir),
	}
	create("b.md")
	removesNew := func(p Part) bool { return slices.Contains(p.Words, "b.md") }
	for name, call := range calls {
		now := Current(call)
		if _, line, found := Line(now); found {
			now = line
		}
		if slices.ContainsFunc(call.Parts, removesNew) || !slices.ContainsFunc(now.Parts, removesNew) {
			t.Errorf("the call of %s had the parts %v, and now has %v", name, call.Parts, now.Parts)
		}
	}
}
