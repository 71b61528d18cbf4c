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
		return l.evaluating(x, at, s)
	}
	for _, name := range assigned {
		v := value{text: "$" + name, is: number}
		top, ok := x.(*syntax.BinaryArithm)
		if sure := ok && top.Op == syntax.Assgn && len(assigned) == 1; !sure { // the assignment may be skipped
			if v.is = foreign; s.lookup(name).numeric() {
				v.is = s.lookup(name).asNumber()
			}
		}
		s = l.assign(name, v, false, at, s)
		s.hints = s.hints.with(name, numberGap)
	}
	return s
}

func onlyNumbers(x syntax.ArithmExpr, s state, assigned *[]string) bool {
	if name, assigns := targetOf(x); assigns && name == "" {
		return false
	} else if assigns {
		*assigned = append(*assigned, name)
	}
	switch n := x.(type) {
	case *syntax.ParenArithm:
		return onlyNumbers(n.X, s, assigned)
	case *syntax.UnaryArithm:
		return onlyNumbers(n.X, s, assigned)
	case *syntax.BinaryArithm:
		return (n.Op == syntax.Assgn || onlyNumbers(n.X, s, assigned)) && onlyNumbers(n.Y, s, assigned)
	case *syntax.Word:
		return arithmeticValue(n, s).numeric()
	}
	return false
}

// targetOf returns the variable that an arithmetic operator assigns. The name is empty if it is not a plain one.
func targetOf(node syntax.Node) (name string, assigns bool) {
	var target syntax.ArithmExpr
	switch n := node.(type) {
	case *syntax.UnaryArithm:
		target, assigns = n.X, n.Op == syntax.Inc || n.Op == syntax.Dec
	case *syntax.BinaryArithm:
		target, assigns = n.X, strings.HasSuffix(n.Op.String(), "=") && !listed("== != <= >=", n.Op.String())
	}
	if word, ok := target.(*syntax.Word); assigns && ok && syntax.ValidName(word.Lit()) {
		name = word.Lit()
	}
	return name, assigns
}

// arithmeticValue is the value of a word in an expression.
func arithmeticValue(word *syntax.Word, s state) value {
	if p, ok := word.Parts[0].(*syntax.ParamExp); ok && len(word.Parts) == 1 && isBare(p) {
		return s.lookup(p.Param.Value)
	} else if syntax.ValidName(word.Lit()) {
		return s.lookup(word.Lit())
	}
	return value{text: word.Lit()}
}

// calculation follows an expression whose error only makes its own command fail, perhaps before it has assigned.
func (l *line) calculation(x syntax.ArithmExpr, at frame, s state) state {
	after := l.arithmetic(x, at, s)
	if during := s.or(after); (evaluation{state: during, text: at.text, zsh: true}).mayFail(x) {
		return during
	}
	return after
}

// substituted follows the expression in $(( )), whose error makes bash abandon the line.
func (l *line) substituted(x syntax.ArithmExpr, at frame, s state) state {
	after := l.arithmetic(x, at, s)
	if during := s.or(after); (evaluation{state: during, text: at.text}).mayFail(x) {
		l.mayAbandon(during)
	}
	return after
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
			s = s.afterEvaluation()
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
