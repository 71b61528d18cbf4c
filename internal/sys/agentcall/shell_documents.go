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

// hereDocument is a redirection with << or <<-.
type hereDocument struct {
	*syntax.Redirect
	substitution syntax.Node // the innermost one that holds the operator; nil: none
}

// documentsAlike reports whether the parser has given each here-document the lines that all shells give it.
func documentsAlike(file *syntax.File, at frame) bool {
	first, next := 0, 0 // where the documents of the latest line with an operator begin and end
	for _, d := range hereDocuments(file) {
		switch operator := int(d.OpPos.Offset()); {
		case operator >= next:
			first = endOfLine(at.text, int(d.Word.End().Offset()), true)
			next = first
		case operator >= first: // within another document, which may have removed its tabs
			return false
		}
		var alike bool
		if next, alike = d.spans(next, at); !alike {
			return false
		}
	}
	return true
}

// hereDocuments lists those of a script in the order of their operators.
func hereDocuments(file *syntax.File) (found []hereDocument) {
	within := []syntax.Node{nil} // for each open node, the innermost substitution
	syntax.Walk(file, func(node syntax.Node) bool {
		substitution := within[len(within)-1]
		switch n := node.(type) {
		case nil:
			within = within[:len(within)-1]
			return true
		case *syntax.CmdSubst, *syntax.ProcSubst:
			substitution = n
		case *syntax.Redirect:
			if n.Op == syntax.Hdoc || n.Op == syntax.DashHdoc {
				found = append(found, hereDocument{n, substitution})
			}
		}
		within = append(within, substitution)
		return true
	})
	slices.SortFunc(found, func(a, b hereDocument) int { return cmp.Compare(a.OpPos.Offset(), b.OpPos.Offset()) })
	return found
}

// spans reports whether the parser's document begins at an offset, and ends at the first line
// at which a shell could end it. end is the offset after that line.
func (d hereDocument) spans(start int, at frame) (end int, alike bool) {
	if !delimiter.MatchString(at.source(d.Word)) || !d.ClosePos.IsValid() ||
		d.substitution != nil && d.ClosePos.After(d.substitution.End()) {
		return 0, false
	}
	body := d.ClosePos
	if d.Hdoc != nil {
		body = d.Hdoc.Pos()
	}
	closing := d.closingLine(start, at, false)
	if !isQuoted(d.Redirect, at) && d.closingLine(start, at, true) != closing {
		return 0, false
	}
	return endOfLine(at.text, closing, false), beginsLine(body, start, at) && beginsLine(d.ClosePos, closing, at)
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

// beginsLine reports whether a position is at the start of a line, but for tabs and continuations that the parser has skipped.
func beginsLine(p syntax.Pos, line int, at frame) bool {
	offset := int(p.Offset())
	return line <= offset && offset <= len(at.text) &&
		strings.Trim(strings.ReplaceAll(at.text[line:offset], "\\\n", ""), "\t") == ""
}
