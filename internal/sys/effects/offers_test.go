//go:build unix

package effects_test

import (
	"slices"
	"testing"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/effects"
	"github.com/deliberd/deliberd/internal/testkit/gittree"
)

func TestNoOfferCoversAFurtherRiskyEffect(t *testing.T) {
	h := gittree.New(t)
	h.Write("app/README.md", "")
	var lines []string
	for _, words := range effects.Samples() {
		line := agentcall.Quote(words...)
		lines = append(lines, line, line+" --help", line+" --dry-run")
		for n := 1; n < len(words); n++ {
			lines = append(lines, agentcall.Quote(words[:n]...), agentcall.Quote(words[:n]...)+" --help")
		}
	}
	slices.Sort(lines)

	type part struct {
		line        string
		does        effects.Set
		exact, like []toolcall.Scope
	}
	var parts []part
	for _, line := range slices.Compact(lines) {
		c := agentcall.Payload{Dir: h.Path("app"), Tool: "Bash", Input: map[string]any{"command": line}}.Call("agent", "")
		for i, p := range c.Parts {
			if exact, like := agentcall.Scopes(c, c.Parts[i:i+1]); like != nil {
				parts = append(parts, part{line, agentcall.About(p).Command.Does & effects.Risky, exact, like})
			}
		}
	}
	if len(parts) < len(effects.Samples()) {
		t.Fatalf("only %d parts have an offer", len(parts))
	}
	for _, first := range parts {
		if !toolcall.Covered(first.exact, first.like) {
			t.Errorf("the offer for %s does not cover it", first.line)
		}
		for _, second := range parts {
			if more := second.does &^ first.does; more != 0 && toolcall.Covered(second.exact, first.like) {
				t.Errorf("%s covers %s, which also does [%v]", first.line, second.line, more)
			}
		}
	}
}

func TestNoOfferCoversAnotherFileThatDecidesWhatACommandDoes(t *testing.T) {
	h := gittree.New(t)
	h.Write("app/README.md", "")
	scopes := func(line string) (exact, like []toolcall.Scope) {
		c := agentcall.Payload{Dir: h.Path("app"), Tool: "Bash", Input: map[string]any{"command": line}}.Call("agent", "")
		return agentcall.Scopes(c, slices.DeleteFunc(c.Parts, func(p agentcall.Part) bool { return agentcall.About(p).Kind == agentcall.Read }))
	}
	for command, covers := range map[string]bool{
		"sqlite3 app.db": false, "psql": false, "docker exec -i db mysql": false, "mongosh": false, "kubectl apply -f -": false,
		"bash": false, "python3": false, "python3 -u": false, "node --input-type=module": false, "redis-cli": false,
		"python3 -mjson.tool": true, "wc -l": true, "node count.js": true,
	} {
		_, like := scopes(command + " < one")
		other, _ := scopes(command + " < two")
		if got := other != nil && toolcall.Covered(other, like); got != covers {
			t.Errorf("the offer for %s < one is %v, and with another file it does %v", command, like, other)
		}
	}
}
