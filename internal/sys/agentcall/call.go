// Package agentcall reads what a tool call would do: the commands of a shell line, the files of
// an edit, the hosts of a fetch. It maps the tools of coding agents to common kinds, so that one
// policy serves all of them. docs/reference/hooks.md has the rules and their limits.
package agentcall

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

// The kinds of tool, as a policy names them.
const (
	Shell = "shell"
	Read  = "read"
	Edit  = "edit"
	Fetch = "fetch"
	MCP   = "mcp:"   // then SERVER:TOOL
	Agent = "agent:" // then the agent's own name for any other tool
)

// Call is a call that its requester carries out itself.
type Call struct {
	Tool      string
	Arguments map[string]any // as approvers see them
	Parts     []Part         // at least one
	Project   string         // without links; empty if there is none
	Run       string         // of the agent; may be empty
}

// Part is one thing that a call does.
type Part struct {
	Words []string
	Paths []string // absolute and without links
	// Opaque marks a part whose words and paths are not all that it does.
	Opaque  bool
	piped   bool   // it reads another command's output, which may decide what it does
	named   bool   // its words are the names of arguments
	program string // what its first word runs, if that is known
}

// ProjectAt is a directory as [Call.Project]. The home directory, or one above it, is no project.
func ProjectAt(dir string) string {
	if dir = protect.Resolve("", dir)[0]; protect.Inside(home(), dir) || dir == filepath.Dir(dir) {
		return ""
	}
	return dir
}

func home() string { return protect.Resolve("", protect.Home("~"))[0] }

// OfArguments is the part of a call whose tool is not known. Its paths are the arguments that are
// absolute paths or lists of them, and its words are their names.
func OfArguments(arguments []byte) (p Part) {
	p.named = true
	var fields map[string]any
	_ = json.Unmarshal(arguments, &fields) // anything but an object has none
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		texts := textsOf(fields[name])
		if len(texts) == 0 || slices.ContainsFunc(texts, func(t string) bool { return !filepath.IsAbs(t) || strings.ContainsAny(t, "\n*") }) {
			continue
		}
		p.Words = append(p.Words, name)
		for _, text := range texts {
			p.Paths = append(p.Paths, protect.Resolve("", text)...)
		}
	}
	return p
}

// textsOf reads a string or a list of strings. Any other item of a list is empty.
func textsOf(value any) (texts []string) {
	if text, ok := value.(string); ok {
		return []string{text}
	}
	items, _ := value.([]any)
	for _, item := range items {
		text, _ := item.(string)
		texts = append(texts, text)
	}
	return texts
}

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
		if p.program != "" {
			words = append([]string{p.program}, words[1:]...)
		}
		exact := toolcall.Scope{Words: words, Named: p.named, Paths: outermost(p.Paths, func(path string) string { return path })}
		wider := toolcall.Scope{Words: words, Named: p.named, Paths: outermost(p.Paths, c.around)}
		if n := subcommand(p.Words); c.Tool == Shell && n > 0 {
			wider.Words, wider.Prefix = words[:n], true
		}
		if does, like = add(does, exact), add(like, wider); p.piped || len(does) > toolcall.MaxScopes || len(exact.Paths) > toolcall.MaxPaths {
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
