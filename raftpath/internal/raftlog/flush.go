package raftlog

import (
	"sync/atomic"
	"time"

	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/store"
)

// Final entries reach the store's file in the background, many in one transaction.

// Flusher writes final entries to the store's file. Set the exported fields and call Open before use.
type Flusher struct {
	Store        *store.Store
	State        *apply.State
	Keeper       *Keeper
	Tasks        *tasks.Runner
	TrailingLogs uint64              // raw entries that are kept for peers
	NeededFrom   func() uint64       // the first raw entry that a signed snapshot needs
	Work         func() (end func()) // measures a write

	released atomic.Uint64
	written  uint64 // last entry on disk; only Write uses it
}

// Open notes how far the store's file is, before any entry is applied.
func (f *Flusher) Open() { f.written = f.State.At().Seq }

// Release gives up the trailing entries before seq.
func (f *Flusher) Release(seq uint64) { f.released.Store(seq) }

// FlushEvery is how long final entries stay in memory only. A restart replays them from
// raft's log.
const FlushEvery = 500 * time.Millisecond

// Write moves final entries to the disk, and deletes what nobody needs any more.
func (f *Flusher) Write() {
	final := f.State.Final()
	if final == f.written {
		return
	}
	end := f.Work()
	err := f.Store.Flush(f.Tasks.Ctx)
	end()
	if err == nil {
		f.written = final
		err = f.prune(final)
	}
	if err != nil && f.Tasks.Ctx.Err() == nil && !store.IsFull(err) {
		f.Tasks.Halt(err)
	}
}

// pruneBatch is how many records one transaction deletes at most, and a sixteenth of that at least.
const pruneBatch = 16384

// prune deletes the raw entries before the newest signed dump, except for the trailing
// ones that are not released, and the tails that no base can need.
func (f *Flusher) prune(written uint64) error {
	released := min(written, f.released.Load())
	keep := max(released, written-min(written, f.TrailingLogs))
	if keep > 0 {
		keep = min(keep, f.NeededFrom())
	}
	// The records are numbered without gaps, so the first says whether enough have gathered.
	least := min(pruneBatch/16, f.TrailingLogs)
	keys, err := f.Keeper.LocalKeys(store.RecordKey(0),
		store.RecordKey(max(min(keep, released), keep+1-min(keep+1, least))), 1)
	if err == nil && len(keys) > 0 {
		_, err = f.Keeper.DropRecords(f.Tasks.Ctx, keep)
	}
	if err != nil {
		return err
	}
	return f.Keeper.DropTails(f.Tasks.Ctx)
}
