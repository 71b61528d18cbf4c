package agentcall

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

// Scopes returns some of a call's parts as a standing approval compares them, and the scopes of
// the calls that are like them. Both are nil for a call that only a decision can approve.
func Scopes(c Call, parts []Part) (does, like []toolcall.Scope) {
	if slices.ContainsFunc(c.Parts, func(p Part) bool { return p.Opaque }) {
		return nil, nil
	}
	add := func(to []toolcall.Scope, s toolcall.Scope) []toolcall.Scope {
		if slices.ContainsFunc(to, func(o toolcall.Scope) bool {
			return o.Prefix == s.Prefix && slices.Equal(o.Words, s.Words) && slices.Equal(o.Paths, s.Paths)
		}) {
			return to
		}
		return append(to, s)
	}
	for _, p := range parts {
		words := p.Words
		if p.about.Program != "" {
			words = append([]string{p.about.Program}, words[1:]...)
		}
		exact := toolcall.Scope{Words: words, Named: p.about.Named, Paths: outermost(p.Paths, func(path string) string { return path })}
		wider := toolcall.Scope{Words: words, Named: p.about.Named, Paths: outermost(p.Paths, c.around)}
		if n := subcommand(p.Words); c.Tool == Shell && n > 0 {
			wider.Words, wider.Prefix = words[:n], true
		}
		if does, like = add(does, exact), add(like, wider); p.about.Piped || len(does) > toolcall.MaxScopes || len(exact.Paths) > toolcall.MaxPaths {
			return nil, nil
		}
	}
	return does, like
}

// around is what a scope allows in place of a path: for a command its project, and for a file its
// directory, unless that contains the home directory or the project.
func (c Call) around(path string) string {
	info, err := os.Stat(path)
	switch dir := filepath.Dir(path); {
	case c.Tool == Shell && protect.Inside(path, c.Project):
		return c.Project
	case c.Tool == Shell, err == nil && info.IsDir(), protect.Inside(home(), dir), dir != c.Project && protect.Inside(c.Project, dir):
		return path
	default:
		return dir
	}
}

// outermost maps paths, and keeps those that are not inside another, with slashes.
func outermost(paths []string, to func(string) string) (kept []string) {
	mapped := make([]string, len(paths))
	for i, path := range paths {
		mapped[i] = filepath.ToSlash(to(path))
	}
	slices.Sort(mapped)
	for _, path := range mapped {
		if !(toolcall.Scope{Paths: kept}).Covers(toolcall.Scope{Paths: []string{path}}) {
			kept = append(kept, path)
		}
	}
	return kept
}

// subcommands has the number of words that say what a well-known command does, by its first words.
// Any other command is only like itself, because its arguments may be code, as those of sh are.
var subcommands = map[string]int{
	"pytest": 1, "tsc": 1, "eslint": 1, "prettier": 1, "ruff": 1, "mypy": 1, "jest": 1, "vitest": 1, "gofmt": 1, "mkdir": 1, "touch": 1,
	"git": 2, "go": 2, "cargo": 2, "npm": 2, "pnpm": 2, "yarn": 2, "bun": 2, "npx": 2, "make": 2, "just": 2, "pip": 2, "uv": 2,
	"poetry": 2, "dotnet": 2, "mvn": 2, "gradle": 2, "./gradlew": 2, "terraform": 2, "kubectl": 2, "docker": 2,
	"gh": 3, "python -m": 3, "python3 -m": 3, "npm run": 3, "npm exec": 3, "pnpm run": 3, "pnpm exec": 3, "yarn run": 3, "bun run": 3,
	"uv run": 3, "poetry run": 3, "go run": 3, "go mod": 3, "go tool": 3, "docker compose": 3,
}

// subcommand is the length of the prefix that similar commands share, or 0.
func subcommand(words []string) (n int) {
	for i := range min(2, len(words)) {
		n = max(n, subcommands[strings.Join(words[:i+1], " ")])
	}
	isOption := func(word string) bool { return strings.HasPrefix(word, "-") && word != "-m" }
	if n == 0 || n > len(words) || slices.ContainsFunc(words[:n], isOption) || words[n-1] == "-m" {
		return 0
	}
	return n
}
