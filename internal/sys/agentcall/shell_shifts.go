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
			alike = alike && shiftsAlike(n, !n.Bracket || !at.posix, at)
		case *syntax.ArithmCmd, *syntax.CStyleLoop:
			alike = alike && shiftsAlike(n, !at.posix && beginsCommand(n, at), at)
		case *syntax.ParamExp:
			alike = alike && shiftsAlike(n, arithmetic || !n.Short, at)
		case *syntax.CmdSubst, *syntax.ProcSubst:
			alike = alike && shiftsAlike(n, false, at)
		default:
			return alike
		}
		return false
	})
	return alike
}

func beginsCommand(n syntax.Node, at frame) bool {
	const lookBack = 100 // bytes, so that the time is linear in the script's length
	offset := int(n.Pos().Offset())
	if offset <= lookBack {
		return beforeCommand.MatchString(":;" + at.text[:offset])
	}
	return beforeCommand.MatchString(at.text[offset-lookBack : offset])
}
