package jepsen

import (
	"io"

	"github.com/deliberd/deliberd/jepsen/pauses"
)

// The types of the test of leader pauses.
//
// Deprecated: Use the same names in package [pauses].
type (
	Agreement  = pauses.Agreement
	Applied    = pauses.Applied
	Divergence = pauses.Divergence
	Setup      = pauses.Setup
	State      = pauses.State
)

// Genesis is the genesis hash of every cluster in the test of leader pauses.
//
// Deprecated: Use [pauses.Genesis].
var Genesis = pauses.Genesis

// NewAgreement compares what n nodes have applied.
//
// Deprecated: Use [pauses.NewAgreement].
func NewAgreement(n int) *Agreement { return pauses.NewAgreement(n) }

// RunNode is the main function of a node process.
//
// Deprecated: Use [pauses.RunNode].
func RunNode(in io.Reader, out io.Writer) error { return pauses.RunNode(in, out) }
