package apply

import (
	"slices"

	"github.com/deliberd/deliberd/machine"
)

// The state machine is opaque here. These are the calls that it gets, and its result for an entry.

// Machine is what this package needs of raftpath.Applier.
type Machine interface {
	Prepare(tx machine.Tx, entry []byte) any
	Apply(tx machine.Tx, prepared any) (Outcome, error)
	Next(tx machine.Tx) (machine.Stamp, bool, error)
	Head(tx machine.Tx) (seq uint64, stamp machine.Stamp, err error)
}

// Inspector is raftpath.Inspector.
type Inspector interface {
	Epoch(tx machine.Tx) (uint64, error)
	Actions(entry []byte) [][]byte
}

type parallelChecker interface {
	Checks(prepared any) int
	Check(prepared any, i int)
}

type checkpointer interface {
	CheckpointAt(tx machine.Tx, seq uint64) (machine.Checkpoint, bool, error)
}

// Outcome is what one entry came to.
type Outcome struct {
	Seq     uint64 // the entry's number
	Stamp   machine.Stamp
	Answers [][]byte // one per action, in order; opaque here
	Settled bool     // something that had fallen due was done; more may be left
	Events  any      // for OnApplied; opaque here
	Dump    bool     // all voters copy the state as it is after this entry: see raftpath.Prover
	// BeforeStoring, unless nil, must succeed before the entry's changes are written to disk.
	BeforeStoring func() error
	// Unpaid has the positions of the actions that no quota has paid for, each with its refusal,
	// or nil if it only repeats an earlier action. They count against the leader.
	Unpaid map[int]error
	// Deferred has the positions of the actions that the entry had no work left for; they still
	// wait to be ordered. They are Unpaid too.
	Deferred []int
	// Index and Term are the entry's place in the log of its Raft group; raftpath fills them in.
	// An entry that was fetched from a peer has Seq+1 and 1.
	Index, Term uint64
}

// Defers reports whether a position is in an outcome's Deferred.
func Defers(deferred []int, position int) bool {
	_, found := slices.BinarySearch(deferred, position)
	return found
}
