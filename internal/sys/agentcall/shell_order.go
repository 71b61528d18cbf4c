package agentcall

import (
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// The parser follows the redirections of a statement before its command. For a simple command, bash expands the
// words first, and also assigns first if there is no command. So neither side is sure of what the other changes.

// bashBuiltins are all the commands that bash runs itself.
const bashBuiltins = `. : [ alias bg bind break builtin caller cd command compgen complete compopt continue declare dirs
	disown echo enable eval exec exit export false fc fg getopts hash help history jobs kill let local logout mapfile
	popd printf pushd pwd read readarray readonly return set shift shopt source suspend test times trap true type
	typeset ulimit umask unalias unset wait`

// functionCall is the call of a function that is being followed.
type functionCall struct {
	body     *syntax.Stmt
	assigned []string // the variables that are set before the function's name
	globs    bool     // an argument may be a glob, so shift cannot be sure which words it drops
}

// redirected is [line.redirections] for a statement whose command may be expanded before them.
func (l *line) redirected(n *syntax.Stmt, at frame, s state) (frame, state) {
	at.unredirected = nil
	if n == at.called.body && len(n.Redirs) > 0 {
		return l.redirectedFunction(n, at, s)
	}
	call, isCall := n.Cmd.(*syntax.CallExpr)
	if _, declares := n.Cmd.(*syntax.DeclClause); len(n.Redirs) == 0 || !isCall && !declares {
		return l.redirections(n, at, s)
	}
	assigned, forks := l.assignedWithin(n.Cmd, s), false
	before := l.withUnknown(assigned, at, s)
	if isCall && len(call.Assigns) > 0 {
		var runs bool
		assigned = slices.Concat(assigned, namesOf(call.Assigns))
		if runs, forks = l.commandOf(call, at, before); !runs {
			before = l.withUnknown(namesOf(call.Assigns), at, before)
		}
	}
	abandoned := len(l.abandoned)
	inner, after := l.redirections(n, at, before)
	if len(assigned) > 0 && !forks {
		l.halfAssigned(abandoned, assigned)
	}
	if at.file != nil && inner.file != at.file || at.input != nil && inner.input != at.input {
		inner.unredirected = new(at)
	}
	if after.equal(before) {
		return inner, s
	}
	return inner, s.or(after)
}

// redirectedFunction follows the redirections in a function's definition. Bash expands them with the arguments and
// assignments of the call, and zsh without. So they are followed again with those unknown, which counts if it differs.
func (l *line) redirectedFunction(n *syntax.Stmt, at frame, s state) (frame, state) {
	first := len(l.parts)
	inner, after := l.redirections(n, at, s)
	second := len(l.parts)
	without, _ := l.redirections(n, at, l.withUnknown(at.called.assigned, at, s).withoutArguments())
	alike := func(a, b Part) bool { return a.Opaque == b.Opaque && slices.Equal(a.Words, b.Words) }
	if slices.EqualFunc(l.parts[first:second], l.parts[second:], alike) {
		l.parts = l.parts[:second]
	}
	if inner.input != nil && without.input != nil && *inner.input != *without.input {
		inner.input.is = max(inner.input.is, without.input.is, produced)
	}
	return inner, after
}

// ofSubstitutions is the frame of the substitutions in a command's words. If they may read either of two inputs,
// they get the text and the files of both, as an input that is not exact.
func (f frame) ofSubstitutions() frame {
	if f.unredirected == nil {
		return f
	}
	var text *value
	for _, input := range []*value{f.unredirected.input, f.input} {
		if input != nil && text == nil {
			text = &value{text: input.text, is: max(input.is, produced)}
		} else if input != nil {
			text = &value{text: text.text + "\n" + input.text, is: max(text.is, input.is)}
		}
	}
	either := f.reading(text)
	either.inputs = slices.Concat(f.unredirected.inputs, f.inputs)
	return either
}

// commandOf reports whether a call's words surely leave a command, and whether that is surely a program.
// Bash expands the redirections of a program in the new process, where an error leaves the shell as it is.
func (l *line) commandOf(call *syntax.CallExpr, at frame, s state) (runs, forks bool) {
	for i, word := range call.Args {
		runs, forks = true, i == 0 && !s.doubtful()
		for _, way := range l.expansions([]*syntax.Word{word}, at, s) {
			runs = runs && slices.ContainsFunc(way.words, func(v value) bool { return !v.splits })
			forks = forks && runs && s.isProgram(way.words[0])
		}
		if runs {
			return true, forks
		}
	}
	return false, false
}

func (s state) isProgram(name value) bool {
	return name.is == exact && s.functions[name.text] == nil && !listed(bashBuiltins, name.text) &&
		!strings.HasPrefix(name.text, "%") // it names a job
}

// withUnknown is the state in which some variables may have been assigned any value.
func (l *line) withUnknown(names []string, at frame, s state) state {
	for _, name := range names {
		if !isSpecial(name) { // the assignment itself adds an opaque part for these
			s = l.assign(name, value{text: "$" + name, is: foreign}, false, at, s)
		}
	}
	return s
}

// assignedWithin lists the variables that the expansion of a command's words assigns by name.
func (l *line) assignedWithin(command syntax.Command, s state) (names []string) {
	syntax.Walk(command, func(node syntax.Node) bool {
		switch n := node.(type) {
		case *syntax.CmdSubst, *syntax.ProcSubst: // what a subshell assigns does not last
			return false
		case *syntax.ParamExp:
			if n.Param != nil && n.Exp != nil && listed("= :=", n.Exp.Op.String()) {
				if v := s.lookup(n.Param.Value); v.is != exact || v.text == "" || n.Index != nil {
					names = append(names, n.Param.Value)
				}
			}
		default:
			if name, _ := targetOf(node); name != "" {
				names = append(names, name)
			}
		}
		return l.spend(1)
	})
	return names
}
