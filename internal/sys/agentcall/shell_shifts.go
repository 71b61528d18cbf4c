// The operator << is a shift in arithmetic, and begins a here-document elsewhere. The shells know
// different forms of arithmetic, so one of them may begin a document where the parser sees a shift.

package agentcall

import (
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// beforeCommand matches a text after which bash and zsh both take (( for the start of arithmetic.
// After other words, such as `time -p`, or without a space, zsh takes it for a pattern.
var beforeCommand = lazyregexp.New(`[^\\<>][\n;&|][ \t]*((if|elif|then|else|while|until|for|do|!|\{)[ \t]+)*$`)

// simpleOperand matches an expansion in which no bracket can be unpaired.
var simpleOperand = lazyregexp.New(`"\$\w+"|\$\{#?\w+(\[[\w@*$]+\]|[:%#/-][\w:%#/.,*-]*)?\}|\$\(([\w ./|-]|< )*\)`)

// caseClause matches the start of a clause whose patterns end with an unpaired parenthesis.
var caseClause = lazyregexp.New(`\bcase\b`)

// shiftsAlike reports whether each shift below a node is one for all shells.
// arithmetic says whether they all read the node itself as arithmetic.
func shiftsAlike(root syntax.Node, arithmetic bool, at frame) bool {
	alike := true
	syntax.Walk(root, func(node syntax.Node) bool {
		if node == root {
			return true
		}
		switch n := node.(type) {
		case *syntax.BinaryArithm:
			alike = alike && (arithmetic || n.Op != syntax.Shl && n.Op != syntax.ShlAssgn)
			return alike
		case *syntax.ExtGlob: // in !(a <<E), a shell without such patterns sees a subshell
			alike = alike && !strings.Contains(n.Pattern.Value, "<<")
		case *syntax.ArithmExp:
			alike = alike && shiftsAlike(n, (!n.Bracket || !at.posix) && closesAlike(n, at), at)
		case *syntax.ArithmCmd, *syntax.CStyleLoop:
			alike = alike && shiftsAlike(n, !at.posix && beginsCommand(n, at) && closesAlike(n, at), at)
		case *syntax.ParamExp:
			alike = alike && shiftsAlike(n, arithmetic || !n.Short && closesAlike(n, at), at)
		case *syntax.CmdSubst, *syntax.ProcSubst:
			alike = alike && shiftsAlike(n, false, at)
		default:
			return alike
		}
		return false
	})
	return alike
}

// closesAlike reports whether all shells end arithmetic where the parser does. Some of them count the
// brackets within quotes and expansions, and then read the rest as commands.
func closesAlike(n syntax.Node, at frame) bool {
	const opening, longest = 2, 400 // bytes; the bound keeps the time linear in the script's length
	source := at.source(n)
	if len(source) < opening || len(source) > longest || caseClause.MatchString(source) {
		return false
	}
	rest := strings.ReplaceAll(simpleOperand.ReplaceAllString(source[opening:], "0"), "$((", "((")
	return !strings.ContainsAny(rest, "'\"`\\{") && !strings.Contains(rest, "$(")
}

func beginsCommand(n syntax.Node, at frame) bool {
	const lookBack = 100 // bytes, so that the time is linear in the script's length
	offset := int(n.Pos().Offset())
	if offset <= lookBack {
		return beforeCommand.MatchString(":;" + at.text[:offset])
	}
	return beforeCommand.MatchString(at.text[offset-lookBack : offset])
}
