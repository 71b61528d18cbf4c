package raftlog

import (
	"context"
	"math"
	"sync/atomic"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// A later reset may continue from any entry that this node has signed, so its last copy must stay.

// Keeper keeps on disk what this node has signed. Everything that deletes or overwrites an entry
// goes through [Keeper.drop]; deletions.go has its callers.
//
// The caller of a Path may sign an entry at any moment once it is applied, so the keeper takes
// every applied entry for signed. Such an entry is in Raft's log, in the tails or in the store.
type Keeper struct {
	Store *store.Store
	State *apply.State
	Tasks *tasks.Runner

	// replayed is the index up to which entries of the present Raft log were applied by other
	// means than its present run.
	replayed atomic.Uint64
	// forgotten is a signed head that only the journal knows, as after a repair of the state.
	// It is nil if there is none: see recall.go.
	forgotten atomic.Pointer[wire.LogHead]
}

// Values of a deletion's last entry.
const (
	noSignedEntry = 0
	anyEntry      = math.MaxUint64 // the entries are signed or committed, and their numbers are not known
)

// ErrSigned is the keeper's refusal of a deletion.
var ErrSigned = machine.Refuse(wire.CodeNotReady, "it is tried again",
	"the entries may be signed, and this node has no other copy")

// drop runs erase, unless that could delete the last copy of a signed entry. last is the
// number of the last entry that erase deletes, of those that may be signed and are not in the tails.
//
// Once the final state on disk has reached that number, each such entry is part of it or
// contradicts it, and no reset can name it as its base.
func (k *Keeper) drop(ctx context.Context, last uint64, erase func() error) error {
	if err := k.Allows(last); err != nil {
		return err
	}
	if last != noSignedEntry {
		if err := k.Store.Flush(ctx); err != nil {
			return err
		}
	}
	return erase()
}

// Allows is the check of drop. It refuses with ErrSigned.
func (k *Keeper) Allows(last uint64) error {
	if last > k.State.Final() {
		return ErrSigned
	}
	return nil
}

// LastSigned is the last entry that this node may have signed. While Raft is stopped and the
// caller holds life, only final entries can follow it.
func (k *Keeper) LastSigned() uint64 {
	if k.forgotten.Load() != nil {
		return anyEntry
	}
	k.State.Applying.Lock() // the sync stream applies and finalizes under this lock
	defer k.State.Applying.Unlock()
	return k.State.At().Seq
}

// Replayed is the index up to which Raft's log was applied by other means than its present run.
func (k *Keeper) Replayed() uint64 { return k.replayed.Load() }

// SetReplayed records how far a run of Raft that has just stopped had applied its log.
func (k *Keeper) SetReplayed(index uint64) { k.replayed.Store(index) }

// HasForgotten reports whether a signed head waits to be applied again.
func (k *Keeper) HasForgotten() bool { return k.forgotten.Load() != nil }

// Remind tells the keeper of the last head that this node has signed.
func (k *Keeper) Remind(signed wire.LogHead) {
	if signed.Size > 0 {
		k.forgotten.Store(&signed)
	}
}
