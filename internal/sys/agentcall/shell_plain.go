package agentcall

import (
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// fancyText matches unquoted text that is more than a literal or the glob *.
var fancyText = lazyregexp.New(`[{}[$?]|\*\*|^=|^~[^/]`)

// plainDirs is nil for a line that is [Details.Extended]. For a plain line, it has the directories in
// which each command's [Part.Paths] are resolved: all that the line has been in, as if any cd may fail.
// A policy without `unparsed` allows only plain lines, and only by those paths, so neither may widen.
func (l *line) plainDirs(file *syntax.File, at frame, s state) map[*syntax.CallExpr][]string {
	found, dirs, plain := map[*syntax.CallExpr][]string{}, s.realDirs(), true
	syntax.Walk(file, func(node syntax.Node) bool {
		switch n := node.(type) {
		case nil, *syntax.File, *syntax.BinaryCmd:
		case *syntax.Stmt:
			plain = plain && !n.Negated && !n.Background && n.Cmd != nil &&
				!slices.ContainsFunc(n.Redirs, func(r *syntax.Redirect) bool { return !plainRedirection(r, n, at) })
		case *syntax.Redirect:
			return false
		case *syntax.CallExpr:
			plain = plain && len(n.Assigns) == 0 &&
				!slices.ContainsFunc(n.Args, func(w *syntax.Word) bool { return !plainArgument(w, len(dirs) == 1, at) })
			if found[n] = dirs; plain {
				dirs, plain = plainMove(texts(l.expansions(n.Args, at, s)[0].words), dirs)
			}
			return false
		default:
			plain = false
		}
		return plain
	})
	if !plain {
		return nil
	}
	return found
}

func plainMove(words, dirs []string) (after []string, plain bool) {
	if len(words) == 2 && words[0] == "cd" && strings.IndexAny(words[1], "-+") != 0 && len(dirs) < maxDirectories {
		return slices.Compact(slices.Sorted(slices.Values(commandPart(words, dirs).Paths))), true
	}
	return dirs, len(words) > 0 && !listed("cd pushd popd", words[0])
}

// takesMessage matches the commands for which a here-document is prose.
var takesMessage = lazyregexp.New(`^(git (commit|tag)|gh (pr|issue|release)) |^cat$`)

func plainRedirection(r *syntax.Redirect, of *syntax.Stmt, at frame) bool {
	if isDocument(r) {
		return isQuoted(r, at) && takesMessage.MatchString(at.source(of.Cmd))
	}
	return r.Word.Lit() != "" && listed("2>&1 >&2 >/dev/null 2>/dev/null </dev/null", strings.ReplaceAll(at.source(r), " ", ""))
}

func plainArgument(word *syntax.Word, mayGlob bool, at frame) bool {
	for _, part := range word.Parts {
		plain := false
		switch p := part.(type) {
		case *syntax.Lit:
			plain = !fancyText.MatchString(p.Value) && (mayGlob || !strings.Contains(p.Value, "*"))
		case *syntax.SglQuoted:
			plain = !p.Dollar
		case *syntax.DblQuoted:
			plain = !p.Dollar && !slices.ContainsFunc(p.Parts, func(inner syntax.WordPart) bool {
				_, isText := inner.(*syntax.Lit)
				if n, ok := inner.(*syntax.CmdSubst); ok && len(p.Parts) == 1 && len(word.Parts) == 1 {
					_, isText = quotedText(n, at)
				}
				return !isText
			})
		}
		if !plain {
			return false
		}
	}
	return true
}
