package agentcall

import (
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// prepare follows what the expansion of a node runs or assigns. Afterwards its words can be expanded
// any number of times.
func (l *line) prepare(node syntax.Node, at frame, s state) state {
	inner := at.ofSubstitutions()
	inner.pathsFrom, inner.shared = nil, true
	syntax.Walk(node, func(node syntax.Node) bool {
		if part, ok := node.(syntax.WordPart); ok && !l.spend(1+len(at.source(part))/stepWork) {
			return false
		}
		switch n := node.(type) {
		case *syntax.CmdSubst:
			if !l.endsAlike(n, at) {
				s = l.unfollowed(n, inner, s)
			} else if _, isText := quotedText(n, at); !isText || s.redefined() {
				l.subshell(n.Stmts, inner, s)
			}
			return false
		case *syntax.ProcSubst:
			if at.posix || strings.Contains(at.source(n), "<<") {
				s = l.unfollowed(n, inner, s)
				return false
			}
			reader := inner
			if n.Op == syntax.CmdOut {
				reader = inner.reading(nil)
			}
			l.subshell(n.Stmts, reader, s)
			return false
		case *syntax.ArithmExp:
			s = l.substituted(n.X, inner, s)
			return false
		case *syntax.ParamExp:
			if evaluates(n, at) {
				s = l.evaluating(n, inner, s)
				return false
			}
			if parameterMayFail(n) {
				l.mayAbandon(s)
			}
		case *syntax.Assign:
			if n.Index != nil || n.Array != nil && strings.Contains(at.source(n), "[") {
				s = l.evaluating(n, inner, s)
				return false
			}
		case *syntax.ExtGlob: // zsh reads qualifiers, which can run commands
			s = l.unfollowed(n, inner, s)
		}
		return true
	})
	return s
}

// redefined reports whether the name of a common program may mean another one.
func (s state) redefined() bool {
	for _, set := range s.environment {
		if strings.EqualFold(set.name, "PATH") {
			return true
		}
	}
	return s.doubtful()
}

// evaluates reports whether an expansion may assign a variable or evaluate a text as code.
func evaluates(p *syntax.ParamExp, at frame) bool {
	fixed := func(x syntax.ArithmExpr) bool {
		word, ok := x.(*syntax.Word)
		return x == nil || ok && (isDigits(word.Lit()) || word.Lit() == "@" || word.Lit() == "*")
	}
	return p.Param == nil || p.Excl || p.Flags != nil || !fixed(p.Index) ||
		p.Slice != nil && !(fixed(p.Slice.Offset) && fixed(p.Slice.Length)) ||
		p.Exp != nil && listed("= := @", p.Exp.Op.String()) ||
		(p.Exp != nil || p.Repl != nil) && strings.ContainsAny(at.source(p), `'\`) || // the shells differ in these quotes
		p.Exp != nil && strings.Contains(strings.ReplaceAll(at.source(p), "$(", ""), "(") ||
		p.Short && strings.HasPrefix(at.after(p), "[")
}

// output is what a substitution becomes.
func output(n *syntax.CmdSubst, at frame, s state) value {
	if text, ok := quotedText(n, at); ok && !s.redefined() {
		return value{text: text}
	}
	if source := at.source(n); source == "$(pwd)" || source == "`pwd`" {
		return s.workingDirectory()
	}
	return value{text: at.source(n), is: produced}
}

// quotedText reads $(cat <<'EOF' … EOF), which is how agents pass a text of several lines.
func quotedText(n *syntax.CmdSubst, at frame) (text string, ok bool) {
	if len(n.Stmts) != 1 || n.Backquotes {
		return "", false
	}
	stmt := n.Stmts[0]
	call, ok := stmt.Cmd.(*syntax.CallExpr)
	if !ok || at.source(call) != "cat" || len(stmt.Redirs) != 1 || stmt.Background || stmt.Negated {
		return "", false
	}
	r := stmt.Redirs[0]
	if !isDocument(r) || r.N != nil || !delimiter.MatchString(at.source(r.Word)) {
		return "", false
	}
	if r.Hdoc != nil {
		if text = r.Hdoc.Lit(); !isQuoted(r, at) && strings.ContainsAny(at.source(r.Hdoc), "$`\\") {
			return "", false
		}
	}
	return strings.TrimRight(withoutTabs(text, r), "\n"), true
}

// oldQuote matches what bash 3.2 rewrites or pairs in further ways while it looks for the end of a substitution.
var oldQuote = lazyregexp.New(`\$['"[]`)

// endsAlike reports whether every shell ends a substitution where the parser does, or refuses the line.
func (l *line) endsAlike(n *syntax.CmdSubst, at frame) bool {
	source := at.source(n)
	if n.Backquotes { // a shell finds their end first, and removes backslashes, before it parses the inside
		return !strings.ContainsAny(source, `\#`) && !strings.Contains(source, "<<") && strings.Count(source, "`") == 2
	} else if !strings.HasPrefix(source, "$(") {
		return false
	} else if !strings.Contains(source, "<<") && !strings.Contains(source, "#") && !strings.Contains(source, "case") {
		return true
	}
	_, isText := quotedText(n, at)
	inQuotes := strings.HasSuffix(at.text[:n.Pos().Offset()], `"`) && strings.HasPrefix(at.after(n), `"`)
	prose := isText && at.message && inQuotes
	if !documentsEndAlike(n, at) || strings.Contains(source, "\\\n") && strings.Contains(source, "<<") && !prose {
		return false // old versions of bash join such lines even in a quoted here-document
	}
	text := at.text[n.Pos().Offset()+2:]
	for _, comments := range []bool{false, true} {
		switch end := oldClosing(text, ')', comments, 0); {
		case !l.spend(len(text) / stepWork), oldQuote.MatchString(source), end < 0 && oldQuote.MatchString(text):
			return false
		case end < 0, end == len(source)-3: // without an end, it is a syntax error
		case end > len(source)-3, !prose, strings.ContainsAny(source[end+2:], "$`\"\\"):
			return false
		} // otherwise the rest is still text within the double quotes
	}
	return true
}

// documentsEndAlike reports whether no line of a here-document begins with its delimiter. Within a
// substitution, bash ends the document at such a line if it has a parenthesis.
func documentsEndAlike(n *syntax.CmdSubst, at frame) bool {
	alike := true
	syntax.Walk(n, func(node syntax.Node) bool {
		if r, ok := node.(*syntax.Redirect); ok && r.Hdoc != nil {
			word, found := strings.Trim(at.source(r.Word), `'"\`), 0
			body := r.Hdoc.Lit()
			if body == "" {
				body, found = at.source(r.Hdoc), -1 // the source ends with the delimiter
			}
			if strings.Contains(body, "\\\n") {
				body += "\n" + strings.ReplaceAll(body, "\\\n", "")
			}
			for text := range strings.Lines(body) {
				if strings.HasPrefix(strings.TrimLeft(text, "\t"), word) {
					found++
				}
			}
			alike = alike && found <= 0
		}
		return alike
	})
	return alike
}

// oldClosing finds the end of a substitution as bash 3.2 does, which is /bin/bash and /bin/sh on a Mac.
// It pairs quotes and parentheses, and does not know of here-documents. It does so once to parse the
// line and again to expand the word, and only then always skips comments.
//
// The text begins inside of what the closer closes. The result is the closer's index, or -1.
func oldClosing(text string, closer byte, comments bool, depth int) int {
	if depth > maxNesting {
		return len(text)
	}
	inCode := closer == ')' || closer == '}'
	for i := 0; i < len(text); i++ {
		var opens byte
		switch b, dollar := text[i], i > 0 && text[i-1] == '$'; {
		case b == closer:
			return i
		case closer == '\'':
		case b == '\\':
			i++
		case closer == '`':
		case b == '#' && closer == ')' && comments && (i == 0 || strings.IndexByte(" \t\n", text[i-1]) >= 0):
			i += max(0, strings.IndexByte(text[i:], '\n'))
		case b == '`', inCode && (b == '"' || b == '\''):
			opens = b
		case b == '(' && (closer == ')' || dollar):
			opens = ')'
		case b == '{' && dollar && closer != ')':
			opens = '}'
		}
		if opens != 0 {
			n := oldClosing(text[i+1:], opens, comments, depth+1)
			if i += n + 1; n < 0 {
				return -1
			} else if i >= len(text) {
				return len(text)
			}
		}
	}
	return -1
}
