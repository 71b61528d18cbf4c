package agentcall

import (
	"slices"

	"mvdan.cc/sh/v3/syntax"
)

// The parser follows the redirections of a statement before its command. For a simple command, bash expands the
// words first, and assigns first if there is no command. This file finds the statements in which that matters.

// variableUse says what the expansion of some words may do with the shell's variables.
type variableUse struct {
	assigned []string // by arithmetic
	read     []string // as $NAME
	computes bool     // it runs commands or evaluates arithmetic, which may read any variable
}

func (e *variableUse) add(node syntax.Node) {
	assign := func(target syntax.ArithmExpr) {
		if word, ok := target.(*syntax.Word); ok {
			e.assigned = append(e.assigned, word.Lit())
		}
	}
	syntax.Walk(node, func(node syntax.Node) bool {
		switch n := node.(type) {
		case *syntax.CmdSubst, *syntax.ProcSubst: // what a subshell assigns does not last
			e.computes = true
			return false
		case *syntax.ArithmExp:
			e.computes = true
		case *syntax.ParamExp:
			if n.Param != nil {
				e.read = append(e.read, n.Param.Value)
			}
		case *syntax.BinaryArithm:
			if isAssignment(n.Op) {
				assign(n.X)
			}
		case *syntax.UnaryArithm:
			if n.Op == syntax.Inc || n.Op == syntax.Dec {
				assign(n.X)
			}
		}
		return true
	})
}

// changes reports whether one expansion may assign a variable that the other reads.
func (e variableUse) changes(other variableUse) bool {
	return slices.ContainsFunc(e.assigned, func(name string) bool { return other.computes || slices.Contains(other.read, name) })
}

// order is how the command of a statement and its redirections affect each other.
type order struct {
	matters      bool // one of them may see what the other assigns
	assignsFirst bool // bash may have assigned variables when it expands the redirections
}

func orderOf(n *syntax.Stmt) order {
	if len(n.Redirs) == 0 {
		return order{}
	}
	var prefixed, commandless bool
	switch command := n.Cmd.(type) {
	case *syntax.CallExpr:
		prefixed = len(command.Assigns) > 0
		commandless = !slices.ContainsFunc(command.Args, func(word *syntax.Word) bool { return word.Lit() != "" })
	case *syntax.DeclClause:
	default:
		return order{}
	}
	var words, redirections variableUse
	words.add(n.Cmd)
	for _, r := range n.Redirs {
		redirections.add(r)
	}
	return order{
		matters:      words.changes(redirections) || redirections.changes(words) || prefixed && commandless && redirections.computes,
		assignsFirst: prefixed || len(words.assigned) > 0,
	}
}

// redirected is [line.redirections] for a statement whose command may be expanded before them.
func (l *line) redirected(n *syntax.Stmt, at frame, s state) (frame, state) {
	order, abandoned := orderOf(n), len(l.abandoned)
	if order.matters {
		l.doubt(at.source(n), at)
		s = s.forgetful().confused()
	}
	at, s = l.redirections(n, at, s)
	if order.assignsFirst {
		l.halfAssigned(abandoned)
	}
	return at, s
}
