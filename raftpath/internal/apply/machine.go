package apply

import (
	"slices"

	"github.com/deliberd/deliberd/machine"
)

// The state machine is opaque here. These are the calls that it gets, and its result for an entry.

// Machine is what this package needs of raftpath.Applier, besides [State.ApplyEntry].
type Machine interface {
	Prepare(tx machine.Tx, entry []byte) any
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

// Outcome has the fields of raftpath.Outcome, which documents them.
type Outcome struct {
	Seq           uint64
	Stamp         machine.Stamp
	Answers       [][]byte
	Settled       bool
	Events        any
	Dump          bool
	BeforeStoring func() error
	Unpaid        map[int]error
	Deferred      []int
	Index, Term   uint64
}

// Defers reports whether a position is in an outcome's Deferred.
func Defers(deferred []int, position int) bool {
	_, found := slices.BinarySearch(deferred, position)
	return found
}
