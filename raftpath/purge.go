package raftpath

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/deliberd/deliberd/internal/sys/checked"
	files "github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
)

// ReleaseEntries says that no node needs the raw entries before seq for their own sake. They are
// deleted, however recent, once a signed snapshot replaces them.
func (p *Path) ReleaseEntries(seq uint64) { p.released.Store(seq) }

// readersWait is how long a purge holds up the store's writes to wait for readers.
const readersWait = 500 * time.Millisecond

// Purge removes every trace of the entries before seq, and of the states before it, from this node's
// files: snapshots, raw entries, Raft's log and the free pages of both databases. A voter first needs
// a signed snapshot from seq on, unless heldElsewhere says that an honest voter has one. Purge refuses
// with not_ready while it has to wait, and can be repeated.
func (p *Path) Purge(ctx context.Context, seq uint64, heldElsewhere bool) error {
	if p.pos.getFinal() < seq {
		return purgeWaits("the entry is not attested")
	}
	if err := p.cfg.Store.Flush(ctx); err != nil {
		return err
	}
	if err := p.dumps.dropBefore(seq, heldElsewhere || !p.makesDumps()); err != nil {
		return err
	}
	if err := p.purgeGroup(seq); err != nil {
		return err
	}
	err := p.keeper.dropTails(ctx) // those that stay continue the final state, so they come after seq
	for more := true; more && err == nil; {
		more, err = p.keeper.dropRecords(ctx, seq)
	}
	if err != nil {
		return err
	}
	limited, cancel := context.WithTimeoutCause(ctx, readersWait, purgeWaits("a backup or a snapshot is reading the state"))
	defer cancel()
	return p.cfg.Store.WipeFree(limited)
}

func purgeWaits(why string) error {
	return machine.Refuse(CodeNotReady, "it is tried again", "the purge waits: %s", why)
}

// dropBefore deletes the dumps before an entry. Unless anyway, a later one must be signed.
func (d *dumps) dropBefore(seq uint64, anyway bool) (err error) {
	if d.p.cfg.Prover == nil {
		return nil
	}
	if newest, _, _ := d.newest(0); newest.seq < seq && !anyway {
		return purgeWaits("no later snapshot is signed")
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	idle := d.writing.TryLock()
	if idle {
		defer d.writing.Unlock()
	}
	if !idle || d.busy.Load() > 0 {
		return purgeWaits("a snapshot is being written")
	}
	d.list = slices.DeleteFunc(d.list, func(one dump) bool { return one.seq < seq })
	entries, err := os.ReadDir(d.dir)
	for _, e := range entries {
		if one, ok := parseDump(e.Name()); !ok || one.seq < seq {
			err = errors.Join(err, os.Remove(filepath.Join(d.dir, e.Name())))
		}
	}
	return errors.Join(err, files.SyncDir(d.dir))
}

// purgeGroup purges the directory of the Raft group.
func (p *Path) purgeGroup(seq uint64) error {
	if !p.life.TryLock() {
		return purgeWaits("a Raft group begins")
	}
	defer p.life.Unlock()
	if !p.begun {
		return purgeWaits("no Raft group has begun")
	}
	if x := p.running(); x != nil {
		return x.purgeLog(seq)
	}
	if p.votes() && p.home.name == p.Group().dirName() && p.home.usable() {
		return purgeWaits("Raft is not running")
	}
	return p.keeper.emptyHome(p.home)
}

// purgeLog cuts Raft's log at least up to an entry, and wipes what was cut.
func (x *run) purgeLog(seq uint64) error {
	at := *x.cursor.Load()
	if at.seq < seq {
		return purgeWaits("Raft has not delivered the entry")
	}
	index := at.index - (at.seq - seq) // Raft's own entries may lie between, so seq is not later
	if x.disk.anchors.get().index < index {
		if err := x.r.Snapshot().Error(); err != nil {
			return err
		}
	}
	first, err := x.disk.logs.FirstIndex()
	if err == nil && first > 0 && first <= index {
		err = x.disk.logs.DeleteRange(first, index)
	}
	if err != nil {
		return err
	}
	return x.disk.bolt.wipeFree()
}

// wipeFree overwrites the write-ahead file and the free pages of raft.db.
func (s *walLogs) wipeFree() error {
	s.appending.Lock()
	defer s.appending.Unlock()
	if err := s.spill(nil); err != nil {
		return err
	}
	if err := s.wipe(); err != nil {
		return err
	}
	s.writing.Lock()
	defer s.writing.Unlock()
	s.reading.Lock()
	defer s.reading.Unlock()
	return checked.WipeFree(s.path)
}
