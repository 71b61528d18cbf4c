package agentcall

import (
	"path/filepath"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

const (
	// shellBuiltins are the commands whose effect on the shell is followed.
	shellBuiltins = `cd pushd popd chdir exit return break continue shift set unset read source . eval trap exec
		command builtin :`
	// confusingBuiltins change, in bash or zsh, how later commands are read or what their names mean.
	confusingBuiltins = `alias unalias shopt setopt unsetopt emulate enable disable hash unhash autoload zmodload functions
		unfunction declare typeset readonly export local integer float private let getopts mapfile readarray vared getln
		zparseopts zstyle zformat zregexparse print fc r bind compgen complete sched coproc repeat foreach noglob nocorrect -`
	// partialReaders can take the start of a script away from the shell that reads it from standard input.
	partialReaders = `read head dd od xxd hexdump cmp`
)

var (
	functionName = lazyregexp.New(`^[A-Za-z_][\w-]*$`)
	// harmlessSet matches the options of set that only stop or trace a script.
	harmlessSet = lazyregexp.New(`^( [-+][euxvE]+| [-+][euxvE]*o (pipefail|errexit|nounset|xtrace|verbose|errtrace))*$`)
	// computingFormat matches a conversion of printf that evaluates its argument in zsh, or assigns to it.
	computingFormat = lazyregexp.New(`%[^%A-Za-z]*(\*|[ad-prt-zA-Z])`)
	// inertArgument matches a text that changes nothing when it is evaluated as arithmetic.
	inertArgument = lazyregexp.New(`^-?[\w .,:/]*$`)
)

// call follows a simple command.
func (l *line) call(n *syntax.CallExpr, at frame, s state) outcome {
	if len(n.Args) == 0 {
		return either(l.assignments(n.Assigns, at, s))
	}
	at.message = n.Args[0].Lit() == "git" || n.Args[0].Lit() == "gh"
	first := len(l.parts)
	for _, word := range n.Args {
		s = l.prepare(word, at, s)
		at.expands = at.expands || strings.Contains(at.source(word), "$")
	}
	at = at.receiving(l.parts[first:])
	var out outcome
	for i, way := range l.expansions(n.Args, at, s) {
		if end := l.expanded(n, way.words, at, way.state); i == 0 {
			out = end
		} else {
			out = out.or(end)
		}
	}
	l.withArrays(n, at, s)
	return out
}

func (l *line) expanded(n *syntax.CallExpr, words []value, at frame, s state) outcome {
	if len(words) == 0 {
		return either(s.or(l.assignments(n.Assigns, at, s)))
	}
	if first := at.source(n.Args[0]); oddCommand.MatchString(first) {
		words[0].is = max(words[0].is, produced)
	}
	at.pathsFrom, at.message = l.plain[n], false
	name, inner := words[0].text, l.prefixed(n.Assigns, words[0].text, at, s)
	abandoned := len(l.abandoned)
	var out outcome
	if f := s.functions[name]; f != nil && words[0].is == exact {
		globs := at.called.globs || slices.ContainsFunc(n.Args, hasWildcard)
		at.called = functionCall{f.body, namesOf(n.Assigns), globs}
		first := len(l.parts)
		out = either(l.invoke(f, words, at, inner))
		l.guessWrapped(first, words, at, inner)
	} else if out = l.command(words, at, inner); !listed(shellBuiltins, name) && !out.ok.doubtful() && name != "printf" {
		l.unwind(abandoned, func(state) state { return s })
		return either(s)
	}
	if len(n.Assigns) > 0 { // whether they outlast a function or a builtin depends on the shell
		leave := func(end state) state { return end.after(n.Assigns, s) }
		l.unwind(abandoned, leave)
		return outcome{leave(out.ok), leave(out.failed)}
	}
	return out
}

// oddCommand matches a first word that zsh may read as a block, a job, a negation or an assignment.
var oddCommand = lazyregexp.New(`^([{!%]|[^\s"'$/=]+=)`)

func (s state) after(assignments []*syntax.Assign, before state) state {
	names := namesOf(assignments)
	s.environment = possibleSettings(s.environment, before.environment)
	s.hints = s.hints.restored(before.hints, names)
	return s.without(func(name string) bool { return slices.Contains(names, name) })
}

// command follows a builtin or a program.
func (l *line) command(words []value, at frame, s state) outcome {
	name, args := words[0].text, words[1:]
	if at.fed && !at.piped && listed(partialReaders, name) && at.input == nil && at.file == nil {
		s = s.confused()
	}
	switch {
	case words[0].is != exact, listed(confusingBuiltins, name):
		l.program(words, at, s)
		return either(l.filledBy(name, args, s).confused())
	case name == "eval", name == "command", name == "builtin":
		return l.inSameShell(words, at, s)
	case name == "printf" && computes(args), (name == "test" || name == "[") && testsElement(args):
		l.add(words, at, s.confused())
		return either(l.filledBy(name, args, s).confused())
	case name == "exec" && len(args) == 0 && (at.input != nil || at.file != nil || at.piped):
		s = s.confused() // later commands read that input
	}
	if tooManyArguments(name, args) {
		l.mayAbandon(s)
	}
	l.program(words, at, s)
	return l.builtin(name, args, at, s)
}

// builtin is the effect of a command on the shell.
func (l *line) builtin(name string, args []value, at frame, s state) outcome {
	switch name {
	case "cd", "pushd", "popd", "chdir":
		s.unsure = s.doubtful() // CDPATH may be set
		return outcome{s.changeDirectory(name, args), s}
	case "exit":
		s.ended = s.ended || !s.doubtful() && (len(args) == 0 || len(args) == 1 && args[0].numeric())
	case "break", "continue", "return":
		if len(args) > 0 && !args[0].numeric() { // zsh evaluates it
			s = s.forgetful()
		}
		l.jumps = append(l.jumps, s)
	case "shift":
		if at.called.globs {
			return either(s.withoutArguments())
		}
		s = s.shifted(args)
	case "set":
		if all := joined(args); len(args) > 0 && (all.is != exact || !harmlessSet.MatchString(" "+all.text)) {
			s = s.withoutArguments().confused()
		}
	case "source", ".":
		s = s.forgetful()
	case "read", "unset":
		s = l.filledBy(name, args, l.overwrite(name, args, at, s))
	case "wait":
		s.unsure = s.unsure || slices.ContainsFunc(args, func(v value) bool { return strings.HasPrefix(v.text, "-") })
	case "trap":
		if len(args) > 1 && args[0].text != "-" && !l.exhausted {
			l.parts[len(l.parts)-1].about.runs = true
			later := s.atExit(at.text)
			later.lost, at.wrapped, at.pathsFrom = true, true, nil
			defer l.contain(len(l.abandoned))
			l.script(later.withScratchVariables(args[0]), at, later)
			s.unsure = s.unsure || len(args) > 2 || args[1].text != "EXIT"
		}
	}
	return either(s)
}

func (s state) changeDirectory(name string, args []value) state {
	if len(args) == 2 && args[0].text == "--" {
		args = args[1:]
	}
	switch {
	case name == "cd" && len(args) == 0:
		return s.moved(s.lookup("HOME"), true)
	case name == "popd", name == "chdir", len(args) != 1, strings.IndexAny(args[0].text, "-+") == 0:
		return s.moved(value{is: foreign}, true)
	}
	return s.moved(args[0], true)
}

// overwrite follows read and unset.
func (l *line) overwrite(command string, args []value, at frame, s state) state {
	for _, arg := range args {
		switch {
		case !l.spend(s.size()):
		case arg.is == exact && (command == "read" && arg.text == "-r" || command == "unset" && arg.text == "-v"):
		case arg.is != exact || !syntax.ValidName(arg.text):
			l.doubt(command+" "+arg.text, at)
			s = s.forgetful().confused()
		case command == "read":
			s = l.assign(arg.text, value{text: "$" + arg.text, is: produced}, false, at, s)
		case isSpecial(arg.text), arg.text == "PATH", arg.text == "path", s.functions[arg.text] != nil:
			s = s.confused()
		default:
			s = s.with(arg.text, value{is: produced})
			s.environment = possibleSettings(s.environment, nil)
		}
	}
	return s
}

// computes reports whether printf may assign a variable, or evaluate an argument that does.
func computes(args []value) bool {
	if len(args) > 1 && args[0] == (value{text: "--"}) {
		args = args[1:]
	} else if len(args) > 0 && strings.HasPrefix(args[0].text, "-v") {
		return true
	}
	if len(args) == 0 || args[0].is != exact {
		return len(args) > 1 || len(args) == 1 && args[0].splits
	}
	format := strings.ReplaceAll(args[0].text, "%%", "")
	active := func(v value) bool { return !v.numeric() && (v.is != exact || !inertArgument.MatchString(v.text)) }
	conversions := strings.Join(computingFormat.FindAllString(format, -1), "")
	return strings.Contains(conversions, "n") || conversions != "" && slices.ContainsFunc(args[1:], active)
}

// testsElement reports whether test may evaluate the index of an array, which can run commands.
func testsElement(args []value) bool {
	for i := 1; i < len(args); i++ {
		if listed("-v -t", args[i-1].text) && (args[i].is != exact || !inertArgument.MatchString(args[i].text)) {
			return true
		}
	}
	return false
}

// onlyShows reports whether a command does no more with the words that are not exact than print or
// compare them, and they are the line's own.
func onlyShows(words []value) bool {
	if words[0].is != exact || joined(words).is == foreign {
		return false
	}
	args := words[1:]
	switch words[0].text {
	case "echo", "printf":
		return true
	case "exit", "return", "sleep", "wait":
		return !slices.ContainsFunc(args, func(v value) bool { return v.is > digits })
	case "[", "[[":
		args = args[:max(0, len(args)-1)]
	case "test":
	default:
		return false
	}
	if words[0].text != "[[" && slices.ContainsFunc(args, func(v value) bool { return v.splits && !v.someNumber() }) {
		return false
	}
	return len(args) == 2 && args[0].is == exact && listed("-n -z", args[0].text) ||
		len(args) == 3 && args[1].is == exact && listed("= == != =~ -eq -ne -lt -le -gt -ge", args[1].text)
}

// printed is the output of a statement, if it is a plain echo, printf or cat. It has added the parts.
func (l *line) printed(n *syntax.Stmt, parts []Part, at frame, s state) *value {
	call, ok := n.Cmd.(*syntax.CallExpr)
	if !ok || len(call.Args) == 0 || len(parts) != 1 || len(parts[0].Words) == 0 || parts[0].about.Kind != "" {
		return nil
	}
	out := value{is: joined(l.expansions(call.Args, at, s)[0].words).is}
	switch words := parts[0].Words; {
	case words[0] == "cat" && len(words) == 1 && len(n.Redirs) == 1 && parts[0].about.Input != "":
		out.text = parts[0].about.Input
		if strings.ContainsAny(out.text, "$`") && !isQuoted(n.Redirs[0], at) {
			out.is = produced
		}
	case words[0] == "echo" && len(words) > 1,
		words[0] == "printf" && len(words) == 2 && !strings.Contains(words[1], "%"):
		out.text = strings.Join(words[1:], " ")
		if strings.Contains(out.text, `\`) || strings.HasPrefix(out.text, "-") { // the shells differ in these
			out = value{text: strings.ReplaceAll(out.text, `\n`, "\n"), is: produced}
		}
	case words[0] == "printf" && len(words) > 2 && words[1] == `%s\n`:
		out.text = strings.Join(words[2:], "\n")
	default:
		return nil
	}
	if parts[0].Opaque || parts[0].about.Environment != nil || s.functions[call.Args[0].Lit()] != nil ||
		call.Args[0].Lit() != parts[0].Words[0] || len(n.Redirs) > 0 && parts[0].Words[0] != "cat" {
		out.is = foreign
	}
	return &out
}

// program adds the part of a command, and those of the commands that it runs in other processes.
func (l *line) program(words []value, at frame, s state) {
	if first := words[0].text; len(s.dirs) > 1 && strings.Contains(first, "/") && !filepath.IsAbs(first) {
		for _, one := range s.each() { // it is another program in each
			l.program(words, at, one)
		}
		return
	}
	if own := len(l.parts); l.add(words, at, s) {
		defer l.contain(len(l.abandoned))
		l.unwrap(own, words, at, s)
	}
}
