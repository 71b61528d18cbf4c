package raftpath

import (
	"context"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

// The caller supplies all proofs, so this package needs no knowledge of signatures.

// Prover makes and checks the proofs that travel with state and entries on the
// sync stream. Without one, peers are believed. A proof is opaque here. known is
// what a node says that it believes already, so that it need not be proven.
type Prover interface {
	// Begin makes the state before the first entry, where there is none.
	Begin() error
	Known() uint64
	// Signed waits until the voters have signed more than so many leaves of the
	// decision log, or ctx ends, and returns how many they have.
	Signed(ctx context.Context, above uint64) uint64
	// ProveLog proves that the decision log has this head after an entry. It
	// waits until the voters have signed so far.
	ProveLog(ctx context.Context, at machine.Checkpoint, known uint64) (proof []byte, err error)
	CheckLog(proof []byte, at machine.Checkpoint) error
	// Dumped hears of this node's copy of the state after an entry.
	Dumped(seq uint64, sum store.Sum)
	// ProveState proves such a copy; ok is false while too few voters have signed it.
	ProveState(seq uint64, known uint64) (proof []byte, ok bool)
	// Lacking is for how long a quorum has signed more than this node has applied.
	Lacking() time.Duration
	// CheckState checks a state that has come and the entry that it ends with.
	CheckState(proof []byte, sum store.Sum, state machine.Tx, entry []byte) error
}
