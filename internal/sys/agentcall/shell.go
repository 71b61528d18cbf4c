package agentcall

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"unicode"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

const (
	maxLine        = 64 << 10 // bytes that are parsed
	maxWords       = 1024     // of one command, after its globs are expanded
	maxDirectories = 8        // in which a line with cd may run
)

var (
	// unportable matches unquoted text that bash and zsh expand in ways that are not followed here, or that depend on the locale.
	unportable = lazyregexp.New(`[{}[$?]|\*\*|^=|^~[^/]`)
	// dotGlob matches a glob that older shells expand to "..".
	dotGlob = lazyregexp.New(`(^|/)\.+\*`)
	// quotedText is how agents pass a text of several lines. Its body has nothing that ends the
	// substitution early in any shell.
	quotedText = lazyregexp.New("^\"\\$\\(cat <<'EOF'\n([^)`\\\\]*)\nEOF\n *\\)\"$")
)

// line is a shell line that is being read.
type line struct {
	text   string
	dirs   []string // where the next command may run, since any cd may have failed
	parts  []Part
	rest   Part           // what is not a plain command
	readBy []*syntax.Stmt // the right sides of pipes
}

// shellParts lists the commands of a line that runs in dir. Only literal words and simple globs,
// joined by ; && || and |, are followed. Anything else adds an opaque part.
func shellParts(text, dir string) []Part {
	file, err := syntax.NewParser(syntax.KeepComments(true)).Parse(strings.NewReader(text[:min(len(text), maxLine)]), "")
	if err != nil || len(text) > maxLine || runtime.GOOS == "windows" { // there the shell may be PowerShell
		return []Part{{Words: strings.Fields(text), Opaque: true}}
	}
	l := &line{text: text, dirs: protect.Resolve("", dir)[:1]}
	l.rest.Opaque = strings.ContainsFunc(text, func(r rune) bool { return unicode.IsControl(r) && r != '\n' && r != '\t' })
	if syntax.Walk(file, l.visit); l.rest.Opaque || len(l.parts) == 0 {
		l.rest.Opaque = true
		return append(l.parts, l.rest)
	}
	return l.parts
}

func (l *line) visit(node syntax.Node) (descend bool) {
	switch n := node.(type) {
	case nil, *syntax.File:
	case *syntax.Stmt:
		l.rest.Opaque = l.rest.Opaque || n.Negated || n.Background || n.Coprocess || n.Disown || n.Cmd == nil
	case *syntax.BinaryCmd:
		if n.Op == syntax.Pipe || n.Op == syntax.PipeAll {
			l.readBy = append(l.readBy, n.Y)
		}
	case *syntax.CallExpr:
		return !l.command(n)
	case *syntax.Redirect:
		if slices.Contains([]string{"2>&1", ">&2", ">/dev/null", "2>/dev/null", "</dev/null"}, strings.ReplaceAll(l.source(n), " ", "")) && n.Word.Lit() != "" {
			return false
		}
		l.rest.Opaque, l.rest.Words = true, append(l.rest.Words, l.guess(n.Word))
	default:
		l.rest.Opaque = true
	}
	return true
}

func (l *line) source(n syntax.Node) string { return l.text[n.Pos().Offset():n.End().Offset()] }

// command adds a simple command, and reports whether all of it is known.
func (l *line) command(n *syntax.CallExpr) (known bool) {
	var words []string
	known = len(n.Assigns) == 0
	for _, word := range n.Args {
		fields, ok := l.expand(word)
		if !ok {
			fields, known = []string{l.guess(word)}, false
		}
		words = append(words, fields...)
	}
	if len(words) == 0 || len(words) > maxWords {
		l.rest.Opaque = true
		return false
	}
	p := commandPart(words, l.dirs)
	p.about.Piped = slices.ContainsFunc(l.readBy, func(s *syntax.Stmt) bool { return !s.Pos().After(n.Pos()) && s.End().After(n.Pos()) })
	if l.parts = append(l.parts, p); words[0] == "cd" && len(words) == 2 && !strings.ContainsAny(words[1][:min(1, len(words[1]))], "-+") && len(l.dirs) < maxDirectories {
		l.dirs = slices.Compact(slices.Sorted(slices.Values(p.Paths)))
	} else if slices.Contains([]string{"cd", "pushd", "popd"}, words[0]) {
		known = false
	}
	l.rest.Opaque = l.rest.Opaque || !known
	return known
}

// expand returns the fields of a word that does not depend on the shell or its state.
func (l *line) expand(word *syntax.Word) (fields []string, ok bool) {
	if m := quotedText.FindStringSubmatch(l.source(word)); m != nil && !strings.Contains(m[1], "EOF") {
		return []string{strings.TrimRight(m[1], "\n")}, true
	}
	ok, glob := true, false
	for _, part := range word.Parts {
		switch p := part.(type) {
		case *syntax.Lit:
			ok, glob = ok && !unportable.MatchString(p.Value) && (p.Value != "~" || len(word.Parts) == 1), glob || strings.Contains(p.Value, "*")
		case *syntax.SglQuoted:
			ok = ok && !p.Dollar
		case *syntax.DblQuoted:
			ok = ok && !p.Dollar && !slices.ContainsFunc(p.Parts, func(p syntax.WordPart) bool { _, isLit := p.(*syntax.Lit); return !isLit })
		default:
			ok = false
		}
	}
	if !ok || glob && (len(l.dirs) > 1 || dotGlob.MatchString(strings.ReplaceAll(l.guess(word), `\`, ""))) {
		return nil, false
	}
	fields, err := expand.Fields(&expand.Config{Env: l.environment(), ReadDir2: os.ReadDir}, word)
	return fields, err == nil
}

func (l *line) environment() expand.Environ {
	return expand.ListEnviron("HOME="+protect.Home("~"), "PWD="+l.dirs[0])
}

// guess is what a word most likely becomes. It serves only to deny or hold a call.
func (l *line) guess(word *syntax.Word) string {
	text := l.source(word)
	if strings.ContainsAny(text, "(`{") { // expanding it would run or compute something
		return strings.Trim(text, `"'`)
	}
	text, _ = expand.Literal(&expand.Config{Env: l.environment()}, word) // without a guess, the word is empty
	return text
}

// commandPart does not know which words are paths, so it resolves all of them in each directory.
func commandPart(words, dirs []string) Part {
	p := Part{Words: words, Paths: slices.Clone(dirs), about: Details{Dirs: dirs}}
	for _, word := range words[1:] {
		texts := []string{word}
		if _, value, ok := strings.Cut(word, "="); ok {
			texts = append(texts, value)
		}
		if len(word) > 2 && word[0] == '-' && word[1] != '-' {
			texts = append(texts, word[2:])
		}
		if slices.Contains([]string{"grep", "rg"}, words[0]) {
			texts = slices.DeleteFunc(texts, isPattern)
		}
		for _, text := range texts {
			for _, dir := range dirs {
				p.Paths = append(p.Paths, protect.Resolve(dir, text)...)
			}
		}
	}
	return p
}

// isPattern reports whether a word that begins with a slash, such as /api/users, names nothing on this machine.
func isPattern(word string) bool {
	first, _, _ := strings.Cut(strings.TrimPrefix(filepath.Clean(word), "/"), "/")
	_, err := os.Lstat("/" + first)
	return strings.HasPrefix(word, "/") && !strings.Contains(word, "..") && os.IsNotExist(err)
}

// OfCommand is the call of a program that no shell reads. Its directory, which has no links, is its project.
func OfCommand(program string, words []string, dir string) Call {
	part := commandPart(words, []string{dir})
	part.about.Program = program
	arguments := map[string]any{"command": Quote(words...), "directory": dir, "program": program}
	c := Call{Tool: Shell, Arguments: arguments, Project: ProjectAt(dir), Parts: []Part{part}, direct: true}
	c.describe()
	return c
}

var plainWord = lazyregexp.New(`^[A-Za-z0-9_@%+:,./-][A-Za-z0-9_@%+=:,./-]*$`)

// Quote writes words as a POSIX shell reads them.
func Quote(words ...string) string {
	quoted := slices.Clone(words)
	for i, word := range words {
		if !plainWord.MatchString(word) {
			quoted[i] = "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
		}
	}
	return strings.Join(quoted, " ")
}
