// A shell cuts a here-document out of a script by lines, before it looks at what is in it. The parser finds its
// bounds while it reads tokens, and can begin or end it elsewhere. Then it takes commands for text, or the reverse.

package agentcall

import (
	"cmp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// continuation matches what some shell removes when it joins two lines of a document.
var continuation = lazyregexp.New(`\\\n\t*`)

// scope is a script, or a substitution in it. A shell reads the documents of each by themselves.
type scope struct {
	substitution syntax.Node // nil: the script
	documents    []*syntax.Redirect
	quotes       []syntax.Node // in which a line break does not begin a document
}

// documentsAlike reports whether the parser has given each here-document the lines that all shells give it.
func documentsAlike(file *syntax.File, at frame) bool {
	script := &scope{}
	return script.collect(file, at) && script.alike(at)
}

// collect finds the documents and quotes below a node, and checks the substitutions there.
func (s *scope) collect(root syntax.Node, at frame) (alike bool) {
	alike = true
	syntax.Walk(root, func(node syntax.Node) bool {
		switch n := node.(type) {
		case *syntax.CmdSubst, *syntax.ProcSubst:
			if n != root {
				inner := &scope{substitution: n}
				alike = alike && inner.collect(n, at) && inner.alike(at)
				return false
			}
		case *syntax.SglQuoted:
			s.quotes = append(s.quotes, n)
		case *syntax.DblQuoted:
			if !at.posix || !strings.Contains(at.source(n), "$(") { // dash may begin the document in the substitution
				s.quotes = append(s.quotes, n)
			}
		case *syntax.Redirect:
			if isDocument(n) {
				s.documents = append(s.documents, n)
				alike = alike && (n.Hdoc == nil || !hasDocument(n.Hdoc)) // the outer one may remove the tabs of the inner one
				return false
			}
		}
		return alike
	})
	return alike
}

func isDocument(r *syntax.Redirect) bool { return r.Op == syntax.Hdoc || r.Op == syntax.DashHdoc }

func hasDocument(root syntax.Node) bool {
	for node := range syntax.Preorder(root) {
		if r, ok := node.(*syntax.Redirect); ok && isDocument(r) {
			return true
		}
	}
	return false
}

// alike checks the documents in the order of their operators. Those of one line follow that line one after another.
func (s *scope) alike(at frame) bool {
	slices.SortFunc(s.documents, func(a, b *syntax.Redirect) int { return cmp.Compare(a.OpPos.Offset(), b.OpPos.Offset()) })
	slices.SortFunc(s.quotes, func(a, b syntax.Node) int { return cmp.Compare(a.Pos().Offset(), b.Pos().Offset()) })
	next := 0
	for _, r := range s.documents {
		if int(r.OpPos.Offset()) >= next {
			next = s.endOfCommands(int(r.Word.End().Offset()), at)
		}
		var alike bool
		if next, alike = (hereDocument{r, s.substitution}).spans(next, at); !alike {
			return false
		}
	}
	return true
}

// endOfCommands is the offset after the next line break that is neither quoted nor escaped. It uses up the earlier quotes.
func (s *scope) endOfCommands(from int, at frame) int {
	end := endOfLine(at.text, from, true)
	for ; len(s.quotes) > 0 && int(s.quotes[0].Pos().Offset()) < end; s.quotes = s.quotes[1:] {
		if closed := int(s.quotes[0].End().Offset()); closed >= end {
			end = endOfLine(at.text, closed, true)
		}
	}
	return end
}

// hereDocument is a redirection with << or <<-.
type hereDocument struct {
	*syntax.Redirect
	substitution syntax.Node // the innermost one that holds the operator; nil: none
}

// spans reports whether the parser's document begins at an offset, and ends at the first line
// at which a shell could end it. end is the offset after that line.
func (d hereDocument) spans(start int, at frame) (end int, alike bool) {
	closing := d.closingLine(start, at, false)
	switch {
	case !delimiter.MatchString(at.source(d.Word)),
		!isQuoted(d.Redirect, at) && d.closingLine(start, at, true) != closing,
		d.Hdoc == nil && closing != start,
		d.Hdoc != nil && !beginsLine(d.Hdoc.Pos(), start, at):
		return 0, false
	case !d.ClosePos.IsValid(): // the end of the script closes it
		return closing, closing == len(at.text) && d.substitution == nil
	case d.substitution != nil && d.ClosePos.After(d.substitution.End()):
		return 0, false
	}
	return endOfLine(at.text, closing, false), beginsLine(d.ClosePos, closing, at)
}

// closingLine is the offset of the first line that may end the document. With joined, it continues lines as bash does.
func (d hereDocument) closingLine(start int, at frame, joined bool) int {
	word := strings.Trim(at.source(d.Word), `'"\`)
	for start < len(at.text) {
		end := endOfLine(at.text, start, joined)
		text := strings.TrimSuffix(at.text[start:end], "\n")
		if joined {
			text = continuation.ReplaceAllString(text, "")
		}
		if d.Op == syntax.DashHdoc {
			text = strings.TrimLeft(text, "\t")
		}
		rest, begins := strings.CutPrefix(text, word)
		if begins && (rest == "" || d.substitution != nil && strings.Contains(rest, ")")) { // bash takes END) too
			break
		}
		start = end
	}
	return start
}

// endOfLine is the offset after the next line break. With joined, a break after a backslash does not count.
func endOfLine(text string, from int, joined bool) int {
	for i := from; i < len(text); i++ {
		if text[i] == '\n' {
			return i + 1
		} else if text[i] == '\\' && joined {
			i++
		}
	}
	return len(text)
}

// beginsLine reports whether a position is at the start of a line, but for tabs and backslashes that the parser has skipped.
func beginsLine(p syntax.Pos, line int, at frame) bool {
	offset := int(p.Offset())
	return line <= offset && offset <= len(at.text) &&
		strings.Trim(strings.ReplaceAll(at.text[line:offset], "\\\n", ""), "\t\\") == ""
}
