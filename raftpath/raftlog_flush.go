package raftpath

import (
	"sync/atomic"
	"time"

	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/store"
)

// Final entries reach the store's file in the background, many in one transaction.

// flusher writes final entries to the store's file. Set the exported fields and call Open before use.
type flusher struct {
	Store        *store.Store
	state        *apply.State
	keeper       *keeper
	tasks        *tasks.Runner
	TrailingLogs uint64              // raw entries that are kept for peers
	neededFrom   func() uint64       // the first raw entry that a signed snapshot needs
	work         func() (end func()) // measures a write

	released atomic.Uint64
	written  uint64 // last entry on disk; only Write uses it
}

// Open notes how far the store's file is, before any entry is applied.
func (f *flusher) Open() { f.written = f.state.At().Seq }

// Release gives up the trailing entries before seq.
func (f *flusher) Release(seq uint64) { f.released.Store(seq) }

// flushEvery is how long final entries stay in memory only. A restart replays them from
// raft's log.
const flushEvery = 500 * time.Millisecond

// write moves final entries to the disk, and deletes what nobody needs any more.
func (f *flusher) write() {
	final := f.state.Final()
	if final == f.written {
		return
	}
	end := f.work()
	err := f.Store.Flush(f.tasks.Ctx)
	end()
	if err == nil {
		f.written = final
		err = f.prune(final)
	}
	if err != nil && f.tasks.Ctx.Err() == nil && !store.IsFull(err) {
		f.tasks.Halt(err)
	}
}

// pruneBatch is how many records one transaction deletes at most, and a sixteenth of that at least.
const pruneBatch = 16384

// prune deletes the raw entries before the newest signed dump, except for the trailing
// ones that are not released, and the tails that no base can need.
func (f *flusher) prune(written uint64) error {
	released := min(written, f.released.Load())
	keep := max(released, written-min(written, f.TrailingLogs))
	if keep > 0 {
		keep = min(keep, f.neededFrom())
	}
	// The records are numbered without gaps, so the first says whether enough have gathered.
	least := min(pruneBatch/16, f.TrailingLogs)
	keys, err := f.keeper.localKeys(store.RecordKey(0),
		store.RecordKey(max(min(keep, released), keep+1-min(keep+1, least))), 1)
	if err == nil && len(keys) > 0 {
		_, err = f.keeper.dropRecords(f.tasks.Ctx, keep)
	}
	if err != nil {
		return err
	}
	return f.keeper.dropTails(f.tasks.Ctx)
}
