//go:build unix

package policy

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/testkit/gittree"
)

// monorepo has the packages web and billing, a bare fixture, and worktrees inside and beside it.
func monorepo(t *testing.T) gittree.Home {
	h := gittree.New(t)
	h.Write("mono/web/a.js", "hello\n")
	h.Write("mono/web/.env", "PW=1\n")
	h.Write("mono/billing/rates.txt", "rate\n")
	h.Repository("mono")
	h.Git("mono/web/testdata/fixture.git", "init -q --bare")
	h.Git("mono", "worktree add -q ../beside")
	h.Git("mono", "worktree add -q .claude/worktrees/task")
	return h
}

func TestEachKindOfPathHasItsFiles(t *testing.T) {
	h := monorepo(t)
	t.Setenv("TMPDIR", h.Path("scratch"))
	h.Link("mono/.env.local", "shared/local")
	h.Write("private/a", "")
	if err := os.Link(h.Path("private/a"), h.Path("mono/hard")); err != nil {
		t.Skip(err)
	}
	// The files that any rule has, those that only a rule that denies has, and those that none has.
	for entry, files := range map[string][3]string{
		"project":            {"mono/a mono/.claude/worktrees/task/a", "MONO/a", "beside/a mono2"},
		"project/billing":    {"mono/billing/a", "mono/.claude/worktrees/task/billing/a", "mono/web/billing beside/billing"},
		"repository":         {"mono/a beside/a", "MONO/a", ". other/a"},
		"repository/billing": {"mono/billing beside/billing/a mono/.claude/worktrees/task/billing", "beside/Billing", "beside/web"},
		"agent":              {".claude/plans/a.md", "", ".claude/settings.json mono/a"},
		"temp":               {"scratch/a /dev/null /dev/stderr", "", "scratch mono/a /dev/sda"},
		"temp/job":           {"scratch/job/a", "", "scratch/a /dev/null"},
		"git":                {"mono/.git/config mono/web/testdata/fixture.git/config beside/.git", "", "mono/web/a.js"},
		"git/hooks":          {"mono/.git/hooks/a mono/web/testdata/fixture.git/hooks/a", "", "mono/.git/config mono/hooks/a"},
		"**/HEAD":            {"mono/a/HEAD", "mono/web/testdata/fixture.git/config", "mono/web/testdata/a"},
		"**/.env*":           {"mono/.env mono/a/.env.production/b", "mono/.ENV shared/local", "mono/a.env"},
		"**/*.p?m":           {"mono/a/key.pem", "mono/KEY.PEM", "mono/a.pem.txt"},
		"**/[id]":            {"mono/[id]/page", "", "mono/i"},
		"**/.mcp.json":       {"mono/.mcp.json", "mono/.mcp.jſon", "mono/mcp.json"},
		"**/.claude":         {"mono/.claude/worktrees/made/a mono/.claude/worktrees/task/.claude/a", "", "mono/.claude/worktrees/task/a"},
		"~/private/a":        {"private/a", "mono/hard", "private/b"},
	} {
		for _, then := range []Effect{Allow, Deny} {
			r := &Rule{Tools: []string{agentcall.Edit}, Paths: []string{entry}, Then: then}
			if err := r.preparePaths(); err != nil {
				t.Fatal(err)
			}
			for i, want := range []bool{true, then == Deny, false} {
				for name := range strings.FieldsSeq(files[i]) {
					if r.holdsPath(h.Path("mono"))(h.Path(name)) != want {
						t.Errorf("%s %s, %s: want %v", then, entry, name, want)
					}
				}
			}
		}
	}
}

func TestAPathThatCannotMatchIsRefused(t *testing.T) {
	for _, entry := range []string{"", "src", "repo", "agent/memory", "repository/../x", "temp/*", "*.pem", "**", "**/", "**/a/b", "**/**"} {
		if err := (&Rule{Paths: []string{entry}}).preparePaths(); err == nil {
			t.Errorf("%q is accepted", entry)
		}
	}
}

func TestAPolicyOfLiteralCommandsKnowsGitsPlacesAndSearches(t *testing.T) {
	h := monorepo(t)
	p, err := Parse([]byte(`
server: s
otherwise: deny
rules:
  - {name: secret, tools: [shell, read], paths: ["**/.env", "**/rates.txt"], then: deny}
  - {name: settings, tools: [edit], paths: ["**/.git", "**/HEAD", "**/.claude"], acp: &person {domain: a, human: true}}
  - {name: files, tools: [read, edit], paths: [project], then: allow}
  - {name: harmless, tools: [shell], paths: [project], commands: [cd, git status, git show, git diff, grep], then: allow}
  - {name: rest, tools: ["*"], acp: *person}
`))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range [][4]string{
		{"mono/web", "Write", "testdata/fixture.git/config", "settings"},
		{"mono/web", "Bash", "cd testdata/fixture.git && git status", "rest"},
		{"mono/web", "Bash", "git show HEAD:billing/a", "rest"},
		{"mono/web", "Bash", "git diff HEAD -- :/billing", "rest"},
		{"mono/web", "Bash", "git show HEAD:web/a.js", "harmless"},
		{"mono/web", "Bash", "git show HEAD:web/.env", "secret"},
		{"mono", "Write", ".claude/worktrees/task/web/a.js", "files"},
		{"mono", "Write", ".claude/worktrees/task/.git", "settings"},
		{"mono", "Bash", "grep -r PW .", "secret"},
		{"mono", "Bash", "grep -r rate .", "secret"},
		{"mono", "Bash", "grep -r hello .", "harmless"},
		{"mono", "Grep", "PW", "secret"},
		{"mono", "Grep", "hello", "files"},
	} {
		field := map[string]string{"Write": "file_path", "Bash": "command", "Grep": "pattern"}[c[1]]
		call := agentcall.Payload{Dir: h.Path(c[0]), Tool: c[1], Input: map[string]any{field: c[2]}}.Call("agent", "")
		applying, err := p.RulesOfParts(call, fmt.Appendf(nil, "{%q:%q}", field, c[2]))
		if err != nil || applying[len(applying)-1][0].Name != c[3] {
			t.Errorf("%s: %v, %v", c, applying, err)
		}
	}
}
