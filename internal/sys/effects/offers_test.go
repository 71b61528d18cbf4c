//go:build unix

package effects_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/effects"
	"github.com/deliberd/deliberd/internal/testkit/gittree"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

func TestNoOfferCoversAFurtherRiskyEffect(t *testing.T) {
	testmode.E2E(t)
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
		notHeld := func(p agentcall.Part) bool {
			return slices.Index(p.Words, "cd") == 0 || agentcall.About(p).Kind == agentcall.Read
		}
		return agentcall.Scopes(c, slices.DeleteFunc(slices.Clone(c.Parts), notHeld))
	}
	covers := func(first, second string) bool {
		_, like := scopes(first)
		exact, _ := scopes(second)
		return exact != nil && toolcall.Covered(exact, like)
	}
	for _, command := range []string{
		"sqlite3 app.db", "psql", "docker exec -i db mysql", "mongosh", "redis-cli", "bq query", "http example.org",
		"kubectl exec -i db -- psql", "ssh db psql", "docker compose exec -T db psql", "uv run pgcli", "npm exec mongosh", "kubectl apply -f -",
		"bash", "python3 -u", "python3 manage.py shell", "rails db", "./import",
	} {
		if !covers(command+" < one", command+" < one") {
			t.Errorf("the offer for %s < one does not cover it", command)
		}
		if covers(command+" < one", command+" < two") || covers(command+` < "$F"`, command+` < "$F"`) || covers(command, command+" < two") {
			t.Errorf("an offer for %s covers another file", command)
		}
	}
	if covers("python3 -m app db psql < one", "python3 -m app db psql < two") {
		t.Error("an offer for a module that runs a client covers another file")
	}
	for _, shell := range []string{"docker exec db", "docker compose exec -T db", "kubectl exec db --", "docker run --rm image"} {
		one, two := shell+" sh -c 'psql < /srv/one'", shell+" sh -c 'psql < /srv/two'"
		exact, _ := scopes(one)
		if !covers(one, one) || covers(one, two) || !slices.Contains(exact[len(exact)-1].Words, "/srv/one") {
			t.Errorf("%s has the scopes %v", one, exact)
		}
	}
	h.Write("app/a/up.sql", "")
	h.Write("app/b/up.sql", "")
	if covers("cd a && psql < up.sql", "cd b && psql < up.sql") || covers("psql < b/up.sql", "psql < */up.sql") {
		t.Error("an offer covers a file in another directory")
	}
	for _, line := range []string{
		"( psql < /dev/stdin ) <<< 'DROP TABLE x;'", "{ psql < /dev/stdin; } < two", "psql 2< two < /dev/stderr",
		"{ psql < /dev/fd/0; } < two", "{ psql < /proc/self/fd/0; } < two", "{ psql < /dev/./stdin; } < two",
		"psql < /proc/self/cwd/one", "cd /dev && { psql < stdin; } < /two", "docker exec -i db sh -c 'psql < /dev/stdin'",
		"docker exec -i db sh -c 'psql < /dev//fd/0'", "docker exec -i db sh -c 'psql < /proc/self/fd/0'",
	} {
		if exact, like := scopes(line); exact != nil || like != nil {
			t.Errorf("%s has a scope, which does not name its input", line)
		}
	}
	h.Write("app/a/b/c/file", "")
	if err := os.Symlink(h.Path("app/a/b/c"), h.Path("app/link")); err != nil {
		t.Fatal(err)
	}
	if up := strings.Repeat("/..", strings.Count(h.Path("app/link"), "/")); covers("./import", "./import < "+h.Path("app/link")+up+"/dev/null") {
		t.Error("a file behind a link passes for /dev/null")
	}
	if !covers("wc -l < one", "wc -l < two") || !covers("./import", "./import < /dev/null") {
		t.Error("an input that is only data narrows an offer")
	}
}
