package agentcall

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// This file says which expressions and expansions can stop with an error.

var (
	// badOctal matches the digits that are no number to bash, which reads them as octal after a zero.
	badOctal = lazyregexp.New(`^0\d*[89]\d*$`)
	// smallNumber matches a number above zero that cannot overflow.
	smallNumber = lazyregexp.New(`^[1-9]\d{0,17}$`)
)

// evaluation is the setting in which a shell evaluates an expression.
type evaluation struct {
	state state  // it holds both before and after the expression's own assignments
	text  string // the script that it is in
	zsh   bool   // an error of zsh counts too, and not only one of bash
}

// mayFail reports whether the shell may stop with an error.
func (e evaluation) mayFail(x syntax.ArithmExpr) bool {
	switch n := x.(type) {
	case nil:
		return false
	case *syntax.ParenArithm:
		return e.mayFail(n.X)
	case *syntax.UnaryArithm:
		return e.mayFail(n.X)
	case *syntax.BinaryArithm:
		return e.operatorMayFail(n) || n.Op != syntax.Assgn && e.mayFail(n.X) || e.mayFail(n.Y)
	case *syntax.Word:
		v := arithmeticValue(n, e.state)
		// An empty $NAME leaves an operator without its operand. zsh may join the sign of a negative one to an operator.
		breaks := e.pasted(n) && (v.is == numberOrEmpty || e.zsh && !listed(numberNames, strings.TrimPrefix(v.text, "$")))
		return !v.numeric() || v.asNumber() == digits || breaks
	}
	return true
}

func (e evaluation) operatorMayFail(n *syntax.BinaryArithm) bool {
	switch n.Op {
	case syntax.XorBool, syntax.XorBoolAssgn, syntax.AndBoolAssgn, syntax.OrBoolAssgn, syntax.PowAssgn: // bash lacks them
		return true
	case syntax.Quo, syntax.Rem, syntax.QuoAssgn, syntax.RemAssgn:
		divisor, known := e.constant(n.Y)
		return !known || divisor == 0
	case syntax.Pow:
		exponent, known := e.constant(n.Y)
		return !known || exponent < 0
	case syntax.And, syntax.Or, syntax.Xor, syntax.Shl, syntax.Shr: // zsh applies them first, and so reads 1/1&2 as 1/0
		return e.zsh && (dividesOrRaises(n.X) || dividesOrRaises(n.Y))
	case syntax.Sub: // with a negative n, bash reads a-$n as a-- and a number
		first, isWord := firstOperand(n.Y).(*syntax.Word)
		return isWord && e.pasted(first) && mayEndInName(n.X) && !strings.HasPrefix(e.after(n.OpPos), "- ")
	}
	return false
}

func (e evaluation) after(pos syntax.Pos) string { return e.text[min(int(pos.Offset()), len(e.text)):] }

// pasted reports whether a word is $NAME with an unknown text, which becomes part of the expression.
func (e evaluation) pasted(word *syntax.Word) bool {
	return word.Lit() == "" && arithmeticValue(word, e.state).is != exact
}

func dividesOrRaises(x syntax.ArithmExpr) bool {
	n, ok := x.(*syntax.BinaryArithm)
	return ok && (n.Op == syntax.Quo || n.Op == syntax.Rem || n.Op == syntax.Pow || dividesOrRaises(n.X) || dividesOrRaises(n.Y))
}

func firstOperand(x syntax.ArithmExpr) syntax.ArithmExpr {
	if n, ok := x.(*syntax.BinaryArithm); ok {
		return firstOperand(n.X)
	}
	return x
}

func mayEndInName(x syntax.ArithmExpr) bool {
	switch n := x.(type) {
	case *syntax.BinaryArithm:
		return mayEndInName(n.Y)
	case *syntax.Word:
		return syntax.ValidName(n.Lit())
	case *syntax.ParenArithm:
		return false
	}
	return true
}

// constant computes sums, differences and products of known numbers, as long as they are far from an overflow.
func (e evaluation) constant(x syntax.ArithmExpr) (result int64, known bool) {
	switch n := x.(type) {
	case *syntax.ParenArithm:
		return e.constant(n.X)
	case *syntax.Word:
		v := arithmeticValue(n, e.state)
		result, err := strconv.ParseInt(v.text, 10, 64)
		return result, err == nil && v.is == exact && (v.text == "0" || smallNumber.MatchString(v.text))
	case *syntax.BinaryArithm:
		if n.Op != syntax.Add && n.Op != syntax.Sub && n.Op != syntax.Mul {
			return 0, false
		}
		a, knownA := e.constant(n.X)
		b, knownB := e.constant(n.Y)
		known = knownA && knownB && max(a, -a, b, -b) <= math.MaxInt32
		return map[syntax.BinAritOperator]int64{syntax.Add: a + b, syntax.Sub: a - b, syntax.Mul: a * b}[n.Op], known
	}
	return 0, false
}

// parameterMayFail reports whether bash may stop with an error at an expansion for which [evaluates] is false.
func parameterMayFail(p *syntax.ParamExp) bool {
	plain := func(x syntax.ArithmExpr, others string) bool {
		word, ok := x.(*syntax.Word)
		return x == nil || ok && (smallNumber.MatchString(word.Lit()) || slices.Contains(strings.Fields(others), word.Lit()))
	}
	return !plain(p.Index, "0 @ *") || p.Slice != nil && !(plain(p.Slice.Offset, "0") && plain(p.Slice.Length, "0")) ||
		listed("? # $ ! -", p.Param.Value) && !isBare(p)
}
