package decidecmd

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
)

func TestAPersonCanNarrowAnOfferThatHasParts(t *testing.T) {
	offered := []toolcall.Scope{{Words: []string{"git", "push"}, Prefix: true}, {Words: []string{"git", "fetch"}, Prefix: true}}
	parts := []toolcall.Scope{{Words: []string{"git", "push", "origin", "feature"}}}
	o := offer{takeover.Standing{Tool: "shell", Scopes: offered, Parts: parts, Narrower: toolcall.Narrowings(parts, offered)}}
	whole := offer{Standing: takeover.Standing{Tool: "shell", Scopes: offered}}
	for input, want := range map[string]string{
		"c": "shell: git push origin feature …", "e": "shell: git push origin feature", "-1": "shell: git fetch …",
		"r": "", "1h": "", "1": "", "-3": "", "-9223372036854775808": "", "": "",
	} {
		if got := scopeLines(takeover.Standing{Tool: "shell", Scopes: o.changed(offered, input)}); strings.Join(got, "; ") != want {
			t.Errorf("%q chooses %q", input, got)
		}
		if got := whole.changed(offered, input); got != nil {
			t.Errorf("without parts, %q chooses %+v", input, got)
		}
	}
	var with, without strings.Builder
	o.print(&with, offered, true)
	whole.print(&without, offered, false)
	for _, text := range []string{"2. shell: git fetch …", "[e] only exactly this: shell: git push origin feature\n", "[-2]", "own prompts and sandbox"} {
		if !strings.Contains(with.String(), text) || strings.Contains(without.String(), text) {
			t.Errorf("%q must be only in the first of\n%s\n%s", text, &with, &without)
		}
	}
}
