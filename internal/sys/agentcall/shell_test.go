package agentcall

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
)

func opaque(parts []Part) bool {
	return slices.ContainsFunc(parts, func(p Part) bool { return p.Opaque })
}

func FuzzShell(f *testing.F) {
	for _, text := range []string{"git status; curl x", "cd a && ls *.go | head -n1 2>&1", "x=$(a) b <<EOF\n$c\nEOF", "a \"$(cat <<'EOF'\nb\nEOF\n)\""} {
		f.Add(text)
	}
	dir := f.TempDir()
	f.Fuzz(func(t *testing.T, text string) {
		if strings.Contains(text, "/") || strings.Contains(text, "~") { // a glob stays in the empty directory
			return
		}
		c := Call{Tool: Shell, Parts: shellParts(text, dir), Project: dir}
		if does, like := Scopes(c, c.Parts); len(c.Parts) == 0 || does != nil && !toolcall.Covered(does, like) {
			t.Fatalf("the parts %+v are not within %+v", does, like)
		}
		for _, p := range c.Parts {
			if again := shellParts(Quote(p.Words...), dir); !opaque(c.Parts) && !opaque(again) && (len(again) != 1 || !slices.Equal(again[0].Words, p.Words)) {
				t.Fatalf("%q is read back as %+v", p.Words, again)
			}
		}
	})
}

func FuzzPayload(f *testing.F) {
	f.Add(`{"cwd":"/p","tool_name":"apply_patch","tool_input":{"command":"*** Begin Patch\n*** Add File: a\n*** End Patch"}}`)
	f.Add(`{"cwd":"/p","tool_name":"web_fetch","tool_input":{"prompt":"https://a.example"},"mcp_context":{}}`)
	f.Add(`{"cwd":"/p","tool_name":"mcp__a__b","tool_input":{"paths":["/a",1]}}`)
	f.Fuzz(func(t *testing.T, text string) {
		p, err := ParsePayload([]byte(text))
		if err != nil || kinds[p.Tool] == Shell {
			return
		}
		if c := p.Call("agent", ""); c.Tool == "" || len(c.Parts) == 0 || c.Arguments == nil {
			t.Fatalf("%+v", c)
		}
	})
}
