package agentcall

import (
	"maps"
	"slices"

	"mvdan.cc/sh/v3/syntax"
)

func (l *line) list(stmts []*syntax.Stmt, at frame, s state) outcome {
	out := either(s)
	for _, stmt := range stmts {
		out = l.statement(stmt, at, out.any())
	}
	return out
}

func (l *line) statement(n *syntax.Stmt, at frame, s state) outcome {
	if n == nil || !l.spend(stepWork+s.size()) {
		return either(s)
	}
	if at.inEval && !alwaysSucceeds(n) {
		l.mayFailEval(s)
	}
	if list, ok := n.Cmd.(*syntax.BinaryCmd); ok && inBackground(n) && isAndOr(list) {
		return either(l.backgroundList(*list, at, s))
	}
	first, abandoned := len(l.parts), len(l.abandoned)
	at, s = l.redirected(n, at, s)
	out := l.compound(n.Cmd, at.receiving(l.parts[first:]), s)
	if _, simple := n.Cmd.(*syntax.CallExpr); simple {
		l.rememberWritten(l.parts[first:], at)
	}
	if len(n.Redirs) > 0 { // if one fails, the command does not run
		out.failed = out.failed.or(s)
	}
	switch {
	case inBackground(n):
		l.contain(abandoned)
		return either(s)
	case n.Negated: // zsh does not negate the failure of a redirection
		return either(out.any())
	}
	return out
}

func inBackground(n *syntax.Stmt) bool { return n.Background || n.Coprocess || n.Disown }

func isAndOr(n *syntax.BinaryCmd) bool { return n.Op == syntax.AndStmt || n.Op == syntax.OrStmt }

// backgroundList follows a list such as `a && b &`. bash puts all of it in the background, so its state stays
// as it was. zsh puts only the last pipeline there, and continues in the state that the others have left.
func (l *line) backgroundList(list syntax.BinaryCmd, at frame, s state) state {
	last := *list.Y
	last.Background = true
	list.Y = &last
	return s.or(l.compound(&list, at, s).any())
}

func (l *line) compound(command syntax.Command, at frame, s state) outcome {
	if _, simple := command.(*syntax.CallExpr); !simple {
		at.shared = true
	}
	switch n := command.(type) {
	case nil:
		return either(s)
	case *syntax.CallExpr:
		return l.call(n, at, s)
	case *syntax.BinaryCmd:
		return l.binary(n, at, s)
	case *syntax.Block:
		return l.list(n.Stmts, at, s)
	case *syntax.Subshell:
		l.subshell(n.Stmts, at, s)
		return either(s)
	case *syntax.TimeClause:
		return either(s.or(l.statement(n.Stmt, at, s).any()))
	case *syntax.IfClause:
		return l.branches(n, at, s)
	case *syntax.CaseClause:
		return either(l.cases(n, at, s))
	case *syntax.WhileClause:
		return either(l.repeat(s, func(s state) state {
			tested := l.list(n.Cond, at, s).any()
			return tested.or(l.list(n.Do, at, tested).any())
		}))
	case *syntax.ForClause:
		return either(l.loop(n, at, s))
	case *syntax.FuncDecl:
		return either(l.declare(n, at, s))
	case *syntax.DeclClause:
		return either(l.declaration(n, at, s))
	case *syntax.TestClause:
		return either(l.condition(n, at, s))
	case *syntax.ArithmCmd:
		s.unsure = s.unsure || at.posix // dash reads two subshells
		return either(l.calculation(n.X, at, s))
	}
	return either(l.unfollowed(command, at, s))
}

// unfollowed adds an opaque part for a node, and the statements within it.
func (l *line) unfollowed(node syntax.Node, at frame, s state) state {
	s = s.confused()
	l.doubt(at.source(node), at)
	syntax.Walk(node, func(inner syntax.Node) bool {
		stmt, ok := inner.(*syntax.Stmt)
		if ok {
			l.statement(stmt, at, s)
		}
		return !ok
	})
	return s
}

// evaluating is [line.unfollowed] for a node that may evaluate a text as arithmetic, and does no more than that.
func (l *line) evaluating(node syntax.Node, at frame, s state) state {
	s = s.afterEvaluation()
	l.unfollowed(node, at, s)
	return s
}

func (l *line) binary(n *syntax.BinaryCmd, at frame, s state) outcome {
	first, abandoned := len(l.parts), len(l.abandoned)
	x := l.statement(n.X, at, s)
	switch n.Op {
	case syntax.AndStmt:
		y := l.statement(n.Y, at, x.ok)
		return outcome{y.ok, y.failed.or(x.failed)}
	case syntax.OrStmt:
		y := l.statement(n.Y, at, x.failed)
		return outcome{y.ok.or(x.ok), y.failed}
	}
	l.contain(abandoned)
	at = at.reading(l.printed(n.X, l.parts[first:], at, s)).receiving(l.parts[first:])
	at.inputs = printedLast(l.parts[first:])
	return either(s.or(l.statement(n.Y, at, s).any())) // zsh runs the last command itself, and bash does not
}

func (l *line) branches(n *syntax.IfClause, at frame, s state) outcome {
	if len(n.Cond) == 0 { // else
		return l.list(n.Then, at, s)
	}
	tested := l.list(n.Cond, at, s)
	out := l.list(n.Then, at, tested.ok)
	if n.Else == nil {
		return out.or(either(tested.failed))
	}
	return out.or(l.branches(n.Else, at, tested.failed))
}

func (l *line) cases(n *syntax.CaseClause, at frame, s state) state {
	s = l.prepare(n.Word, at, s)
	out := s
	for _, item := range n.Items {
		for _, pattern := range item.Patterns {
			s = l.prepare(pattern, at, s)
		}
		end := l.list(item.Stmts, at, s).any()
		if out = out.or(s).or(end); item.Op != syntax.Break {
			s = s.or(end)
		}
	}
	return out
}

// landed joins a state with those from which the line has jumped since it had made some jumps.
func (l *line) landed(s state, jumps int) state {
	for _, from := range l.jumps[jumps:] {
		if l.spend(stepWork + s.size()) {
			s = s.or(from)
		}
	}
	return s
}

// repeat follows a body that runs any number of times. It widens the state until the body adds
// nothing to it, and keeps the parts of that last round.
func (l *line) repeat(s state, body func(state) state) state {
	for first := len(l.parts); ; l.parts = l.parts[:first] {
		jumps := len(l.jumps)
		next := s.or(l.landed(body(s), jumps))
		if next.equal(s) || !l.spend(stepWork) {
			return next
		}
		s = next
	}
}

func (l *line) loop(n *syntax.ForClause, at frame, s state) state {
	if counted, ok := n.Loop.(*syntax.CStyleLoop); ok {
		return l.repeat(l.calculation(counted.Init, at, s), func(s state) state {
			tested, jumps := l.calculation(counted.Cond, at, s), len(l.jumps)
			return tested.or(l.calculation(counted.Post, at, l.landed(l.list(n.Do, at, tested).any(), jumps)))
		})
	}
	over, ok := n.Loop.(*syntax.WordIter)
	if !ok || n.Select || over.Name == nil || !syntax.ValidName(over.Name.Value) {
		return l.unfollowed(n, at, s)
	}
	if !over.InPos.IsValid() { // it goes through "$@"
		words, _ := s.arguments()
		s.hints = s.hints.with(over.Name.Value, s.hints.patterns(words...)...)
		return l.unfollowed(n, at, s)
	}
	for _, item := range over.Items {
		s = l.prepare(item, at, s)
	}
	round := func(item value, s state) state {
		return l.list(n.Do, at, l.assign(over.Name.Value, item, false, at, s)).any()
	}
	out := state{ended: true}
	for i, way := range l.expansions(over.Items, at, s) {
		end, jumps := way.state, len(l.jumps)
		if allExact(way.words) && len(way.words) <= maxRounds && len(way.words) > 0 {
			for _, item := range way.words {
				end = l.landed(round(item, end), jumps)
			}
		} else {
			item := value{text: "$" + over.Name.Value, is: max(joined(way.words).is, produced)}
			patterns := end.hints.patterns(way.words...)
			end = l.repeat(end, func(s state) state {
				s.hints = s.hints.with(over.Name.Value, patterns...)
				return round(item, s)
			})
		}
		if out = out.or(end); i == 0 {
			out = end
		}
	}
	return out
}

// function is a function that the line declares.
type function struct {
	body   *syntax.Stmt
	text   string // the script that it is in
	called bool
}

// reservedFunctions are called by a shell itself, or replace a command that is followed without a part.
const reservedFunctions = `command_not_found_handle* chpwd precmd preexec periodic zsh* TRAP*
	export local cat pwd echo printf`

func (l *line) declare(n *syntax.FuncDecl, at frame, s state) state {
	if n.Name == nil || !functionName.MatchString(n.Name.Value) || listed(reservedFunctions, n.Name.Value) ||
		listed(shellBuiltins, n.Name.Value) {
		return l.unfollowed(n, at, s)
	}
	switch n.Body.Cmd.(type) {
	case *syntax.Block, *syntax.Subshell:
	default: // the parser takes all of `f() { a; } && b` for the body
		return l.unfollowed(n, at, s)
	}
	i := slices.IndexFunc(l.functions, func(f *function) bool { return f.body == n.Body })
	if i < 0 {
		i, l.functions = len(l.functions), append(l.functions, &function{body: n.Body, text: at.text})
	}
	functions := map[string]*function{}
	maps.Copy(functions, s.functions)
	functions[n.Name.Value] = l.functions[i]
	s.functions = functions
	return s
}

func (l *line) invoke(f *function, words []value, at frame, s state) state {
	if at.depth++; at.depth > maxDepth {
		l.doubt(joined(words).text, at)
		return s.confused()
	}
	f.called, at.text, at.inFunction = true, f.text, true
	jumps, abandoned, locals := len(l.jumps), len(l.abandoned), len(l.locals)
	end := l.landed(l.statement(f.body, at, s.withArguments(words[1:])).any(), jumps)
	leave := func(end state) state { return end.returned(s, l.locals[locals:]) }
	l.unwind(abandoned, leave)
	return leave(end)
}

// returned is the state after a function has ended, without its local variables and its arguments.
func (s state) returned(caller state, local []string) state {
	if len(local) > 0 {
		s = s.without(func(name string) bool { return slices.Contains(local, name) })
		s.environment = possibleSettings(s.environment, caller.environment)
		s.hints = s.hints.restored(caller.hints, local)
	}
	s = s.withoutArguments()
	if outer, known := caller.arguments(); known && !s.doubtful() {
		s = s.withArguments(outer)
	}
	s.hints = s.hints.withArgumentsOf(caller.hints, 0)
	return s
}

// uncalled adds the commands of the functions that the line does not call by name.
func (l *line) uncalled(s state) {
	for i := 0; i < len(l.functions); i++ {
		if f := l.functions[i]; !f.called {
			l.statement(f.body, frame{text: f.text}, s.confused())
		}
	}
}
