package agentcall

import (
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// After some errors a shell abandons the commands that follow, and yet continues further on: bash with
// the script's next line, and zsh after the eval that it is in. The abandoned commands have had no
// effect there, so the state at each possible error is one of those in which the shell continues.

// countingBuiltins make bash abandon the line if they get more than one argument.
const countingBuiltins = `exit return break continue shift history suspend`

// sameLine matches the text from a statement's separator to the next statement, unless a line ends in it.
var sameLine = lazyregexp.New(`^[;&|!]+([ \t]|\\\n)*$`)

// abandonment is the state at a possible error.
type abandonment struct {
	state    state
	onlyEval bool // it ends no more than the innermost eval
}

// mayAbandon records a state in which an error can make bash abandon the line.
func (l *line) mayAbandon(s state) { l.abandoned = append(l.abandoned, abandonment{state: s}) }

// mayFailEval records a state in which an error can make zsh abandon an eval.
func (l *line) mayFailEval(s state) {
	l.abandoned = append(l.abandoned, abandonment{state: s, onlyEval: true})
}

// alwaysSucceeds reports whether a statement only assigns a literal to a variable that the shell does not own.
func alwaysSucceeds(n *syntax.Stmt) bool {
	call, simple := n.Cmd.(*syntax.CallExpr)
	if !simple || len(call.Args) > 0 || len(call.Assigns) != 1 || len(n.Redirs) > 0 || inBackground(n) {
		return false
	}
	a := call.Assigns[0]
	if a.Array != nil || a.Index != nil || listed(resultNames, a.Name.Value) {
		return false
	}
	return a.Value == nil || !slices.ContainsFunc(a.Value.Parts, mayExpand)
}

// mayExpand reports whether a shell may replace a piece of an assigned value. zsh fails at an unknown ~USER or =COMMAND.
func mayExpand(part syntax.WordPart) bool {
	switch p := part.(type) {
	case *syntax.Lit:
		return strings.ContainsAny(p.Value, "~=$")
	case *syntax.SglQuoted:
		return p.Dollar
	case *syntax.DblQuoted:
		return p.Dollar || slices.ContainsFunc(p.Parts, mayExpand)
	}
	return true
}

// tooManyArguments reports whether bash may abandon the line because of a builtin's arguments.
func tooManyArguments(name string, args []value) bool {
	splits := func(v value) bool { return v.splits && !v.someNumber() }
	return listed(countingBuiltins, name) && (len(args) > 1 || slices.ContainsFunc(args, splits))
}

// unwind applies the end of a scope to the states that were recorded within it, from the first on.
func (l *line) unwind(first int, leave func(state) state) {
	for i, a := range l.abandoned[first:] {
		if l.spend(stepWork + a.state.size()) {
			l.abandoned[first+i].state = leave(a.state)
		}
	}
}

// halfAssigned marks the states from the first on as those of an error in a simple command that has already assigned
// the named variables. Bash then keeps the command's temporary environment, and only some of the later commands see it.
func (l *line) halfAssigned(first int, names []string) {
	assigned := func(name string) bool { return l.spend(len(names)) && slices.Contains(names, name) }
	l.unwind(first, func(s state) state { return s.without(assigned).confused() })
}

// contain drops the states from the first on, because their errors abandon nothing around them, as in another process.
func (l *line) contain(first int) { l.abandoned = l.abandoned[:first] }

// subshell follows statements that run in a copy of the shell.
func (l *line) subshell(stmts []*syntax.Stmt, at frame, s state) {
	defer l.contain(len(l.abandoned))
	l.list(stmts, at, s)
}

// topLevel follows the statements of a script. Each line also starts in the states in which the one
// before it may have been abandoned.
func (l *line) topLevel(stmts []*syntax.Stmt, at frame, s state) outcome {
	out, first := either(s), len(l.abandoned)
	for i, stmt := range stmts {
		s = out.any()
		if i > 0 && !onOneLine(stmts[i-1], stmt, at) {
			for _, a := range l.abandoned[first:] {
				if !a.onlyEval && l.spend(stepWork+s.size()) {
					s = s.or(a.state)
				}
			}
			first = len(l.abandoned)
		}
		out = l.statement(stmt, at, s)
	}
	return out
}

// onOneLine reports whether a shell reads a statement together with the one before it.
func onOneLine(before, next *syntax.Stmt, at frame) bool {
	if !before.Semicolon.IsValid() {
		return false
	}
	end := min(int(next.Pos().Offset()), len(at.text))
	return sameLine.MatchString(at.text[min(int(before.Semicolon.Offset()), end):end])
}

// evaluated follows the script of eval. In zsh, an error in any statement makes it fail there, as a glob
// without a match does. It fails before its first statement if zsh refuses the syntax of a later one.
func (l *line) evaluated(text value, at frame, s state) outcome {
	first := len(l.abandoned)
	at.inEval = true
	out := l.script(text, at, s)
	for _, a := range l.abandoned[first:] {
		if l.spend(stepWork + a.state.size()) {
			out.failed = out.failed.or(s).or(a.state)
		}
	}
	outlasting := slices.DeleteFunc(l.abandoned[first:], func(a abandonment) bool { return a.onlyEval })
	l.contain(first + len(outlasting))
	return out
}
