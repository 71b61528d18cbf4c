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
