package raftpath

import (
	"context"
	"time"

	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// ReleaseEntries says that no node needs the raw entries before seq for their own sake. They are
// deleted, however recent, once a signed snapshot replaces them.
func (p *Path) ReleaseEntries(seq uint64) { p.flusher.Release(seq) }

// readersWait is how long a purge holds up the store's writes to wait for readers.
const readersWait = 500 * time.Millisecond

// Purge removes every trace of the entries before seq, and of the states before it, from this node's
// files: snapshots, raw entries, Raft's log and the free pages of both databases. A voter first needs
// a signed snapshot from seq on, unless heldElsewhere says that an honest voter has one. Purge refuses
// with not_ready while it has to wait, and can be repeated.
func (p *Path) Purge(ctx context.Context, seq uint64, heldElsewhere bool) error {
	if p.state.Final() < seq {
		return wire.PurgeWaits("the entry is not attested")
	}
	if err := p.cfg.Store.Flush(ctx); err != nil {
		return err
	}
	if err := p.dumps.DropBefore(seq, heldElsewhere || !p.makesDumps()); err != nil {
		return err
	}
	if err := p.purgeGroup(seq); err != nil {
		return err
	}
	err := p.keeper.DropTails(ctx) // those that stay continue the final state, so they come after seq
	for more := true; more && err == nil; {
		more, err = p.keeper.DropRecords(ctx, seq)
	}
	if err != nil {
		return err
	}
	limited, cancel := context.WithTimeoutCause(ctx, readersWait,
		wire.PurgeWaits("a backup or a snapshot is reading the state"))
	defer cancel()
	return p.cfg.Store.WipeFree(limited)
}

// purgeGroup purges the directory of the Raft group.
func (p *Path) purgeGroup(seq uint64) error {
	if !p.life.TryLock() {
		return wire.PurgeWaits("a Raft group begins")
	}
	defer p.life.Unlock()
	if !p.begun {
		return wire.PurgeWaits("no Raft group has begun")
	}
	if x := p.running(); x != nil {
		return x.purgeLog(seq)
	}
	if p.votes() && p.homes.Latest().Name == p.Group().dirName() && p.homes.Latest().Usable() {
		return wire.PurgeWaits("Raft is not running")
	}
	return p.keeper.EmptyHome(p.homes.Latest())
}

// purgeLog cuts Raft's log at least up to an entry, and wipes what was cut.
func (x *run) purgeLog(seq uint64) error {
	at := *x.cursor.Load()
	if at.Seq < seq {
		return wire.PurgeWaits("Raft has not delivered the entry")
	}
	index := at.Index - (at.Seq - seq) // Raft's own entries may lie between, so seq is not later
	if x.disk.Anchors.Get().Index < index {
		if err := x.snapshotSoon(); err != nil {
			return err
		}
	}
	return x.disk.Purge(index)
}

// snapshotWait is how long a purge may hold up a reset to wait for Raft's snapshot.
const snapshotWait = time.Second

// snapshotSoon has Raft take a snapshot, and refuses if that takes long. The snapshot waits until the last delivered
// entry is attested, which may need a reset, and a reset needs the lock that the caller holds.
func (x *run) snapshotSoon() error {
	unattested := wire.PurgeWaits("the last entries are not attested")
	if !x.snapshotting.CompareAndSwap(false, true) { // otherwise each retry would leave a goroutine waiting
		return unattested
	}
	taken := make(chan error, 1)
	x.wg.Go(func() {
		err := x.r.Snapshot().Error()
		x.snapshotting.Store(false)
		taken <- err
	})
	select {
	case err := <-taken:
		return err
	case <-time.After(snapshotWait):
		return unattested
	}
}
