package agentcall

import (
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// arithmetic follows an expression. The shells evaluate the text of a variable in it, which can run
// commands, so every operand must be known to be a number.
func (l *line) arithmetic(x syntax.ArithmExpr, at frame, s state) state {
	if x == nil {
		return s
	}
	var assigned []string
	if !onlyNumbers(x, s, &assigned) {
		return l.unfollowed(x, at, s.forgetful())
	}
	for _, name := range assigned {
		v := value{text: "$" + name, is: number}
		top, ok := x.(*syntax.BinaryArithm)
		if sure := ok && top.Op == syntax.Assgn && len(assigned) == 1; !sure && !s.lookup(name).numeric() {
			v.is = foreign // the assignment may be skipped
		}
		s = l.assign(name, v, false, at, s)
	}
	return s
}

func onlyNumbers(x syntax.ArithmExpr, s state, assigned *[]string) bool {
	target := func(x syntax.ArithmExpr) bool {
		word, ok := x.(*syntax.Word)
		if ok = ok && syntax.ValidName(word.Lit()); ok {
			*assigned = append(*assigned, word.Lit())
		}
		return ok
	}
	switch n := x.(type) {
	case *syntax.ParenArithm:
		return onlyNumbers(n.X, s, assigned)
	case *syntax.UnaryArithm:
		return onlyNumbers(n.X, s, assigned) && (n.Op != syntax.Inc && n.Op != syntax.Dec || target(n.X))
	case *syntax.BinaryArithm:
		op := n.Op.String()
		if strings.HasSuffix(op, "=") && !listed("== != <= >=", op) && !target(n.X) {
			return false
		}
		return (n.Op == syntax.Assgn || onlyNumbers(n.X, s, assigned)) && onlyNumbers(n.Y, s, assigned)
	case *syntax.Word:
		if p, ok := n.Parts[0].(*syntax.ParamExp); ok && len(n.Parts) == 1 && isBare(p) {
			return s.lookup(p.Param.Value).numeric()
		}
		return isDigits(n.Lit()) || syntax.ValidName(n.Lit()) && s.lookup(n.Lit()).numeric()
	}
	return false
}

// condition adds a part for each test within [[ and ]], as if it stood alone.
func (l *line) condition(n *syntax.TestClause, at frame, s state) state {
	s = l.prepare(n, at, s)
	s.unsure = s.unsure || at.posix
	operand := func(x syntax.TestExpr) value {
		if word, ok := x.(*syntax.Word); ok {
			return l.single(word, at, s)
		}
		return value{text: at.source(x), is: foreign}
	}
	add := func(evaluates bool, words ...value) {
		if evaluates {
			s = s.forgetful().confused()
		}
		l.add(append(append(exactly("[["), words...), value{text: "]]"}), at, s)
	}
	syntax.Walk(n.X, func(node syntax.Node) bool {
		switch x := node.(type) {
		case *syntax.Word:
			add(false, value{text: "-n"}, operand(x))
		case *syntax.UnaryTest:
			if x.Op == syntax.TsNot {
				return true
			}
			add(listed("-v -R -t", x.Op.String()) && !operand(x.X).numeric(), value{text: x.Op.String()}, operand(x.X))
		case *syntax.BinaryTest:
			if x.Op == syntax.AndTest || x.Op == syntax.OrTest {
				return true
			}
			a, op, b := operand(x.X), x.Op.String(), operand(x.Y)
			add(listed("-eq -ne -lt -le -gt -ge", op) && (!a.numeric() || !b.numeric()), a, value{text: op}, b)
		default:
			return true
		}
		return false
	})
	return s
}
