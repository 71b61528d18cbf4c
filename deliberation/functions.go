package deliberation

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/semantics"
)

// New returns the state machine of rounds.
//
// Deprecated: Use [deliberatic.New].
func New() *Machine { return deliberatic.New() }

// AnswerHash is the SHA-256 of an answer's canonical JSON.
//
// Deprecated: Use [deliberatic.AnswerHash].
func AnswerHash(answer json.RawMessage) (string, error) { return deliberatic.AnswerHash(answer) }

// CertDigest is the value that the voters certify for a frozen round.
//
// Deprecated: Use [deliberatic.CertDigest].
func CertDigest(genesis string, generation, epoch uint64, round, outcomeHash string, at machine.Checkpoint) [32]byte {
	return deliberatic.CertDigest(genesis, generation, epoch, round, outcomeHash, at)
}

// Instance is the PBFT instance of a frozen round.
//
// Deprecated: Use [deliberatic.Instance].
func Instance(genesis string, f FrozenRound) pbft.Instance { return deliberatic.Instance(genesis, f) }

// MajorityOf is the smallest majority of n.
//
// Deprecated: Use [deliberatic.MajorityOf].
func MajorityOf(n int) int { return deliberatic.MajorityOf(n) }

// TwoThirdsOf is the smallest supermajority of n.
//
// Deprecated: Use [deliberatic.TwoThirdsOf].
func TwoThirdsOf(n int) int { return deliberatic.TwoThirdsOf(n) }

// Frozen lists the rounds that wait for a certificate, ascending by id.
//
// Deprecated: Use [deliberatic.Frozen].
func Frozen(tx machine.Tx) ([]FrozenRound, error) {
	rounds, err := deliberatic.FrozenInAnyEpoch(tx)
	slices.SortFunc(rounds, func(a, b FrozenRound) int { return cmp.Compare(a.Round, b.Round) })
	return rounds, err
}

// Compute is the graded semantics of a round over its arguments.
//
// Deprecated: Use [deliberatic.Compute].
func Compute(r *Round, args []*Argument) (*semantics.Result, error) {
	return deliberatic.Compute(r, converted(args), nil)
}

// Grade computes the semantics and applies the gap rule; authors maps argument ids to their authors.
//
// Deprecated: Use [deliberatic.Grade].
func Grade(r *Round, args []*Argument) (g *Graded, authors map[string]string, err error) {
	return deliberatic.Grade(r, converted(args))
}

// Explain says why a round's arguments have their strengths.
//
// Deprecated: Use [deliberatic.Explain].
func Explain(r *Round, args []*Argument) (*Explanation, error) {
	return deliberatic.Explain(r, converted(args), nil)
}

// converted keeps what the semantics reads of each argument.
func converted(args []*Argument) []*deliberatic.Argument {
	out := make([]*deliberatic.Argument, len(args))
	for i, a := range args {
		out[i] = &deliberatic.Argument{ID: a.ID, Kind: a.Kind, Author: a.Author, Target: a.Target, AnswerHash: a.AnswerHash, Probability: a.Probability, Refs: a.Refs, At: a.At}
		for _, e := range a.Evidence {
			out[i].Evidence = append(out[i].Evidence, deliberatic.Evidence{Type: e.Type, Value: &e.Value, Confidence: &e.Confidence})
		}
	}
	return out
}
