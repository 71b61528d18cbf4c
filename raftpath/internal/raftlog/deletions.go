package raftlog

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/hashicorp/raft"

	files "github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// These are all the ways in which an entry leaves the disk. Each tells [Keeper.drop] how far the
// entries go that it deletes. The package documentation lists them.

// keptLogs is the log as Raft and a purge see it.
type keptLogs struct {
	raft.LogStore
	k *Keeper
	d *Disk
}

// DeleteRange cuts the log's beginning, or an end that a leader replaces.
func (s keptLogs) DeleteRange(from, to uint64) error {
	return s.k.drop(s.d.context(), s.lastOf(from, to), func() error { return s.LogStore.DeleteRange(from, to) })
}

func (s keptLogs) StoreLog(l *raft.Log) error { return s.StoreLogs([]*raft.Log{l}) }

// StoreLogs appends entries. To overwrite some is to delete them.
func (s keptLogs) StoreLogs(entries []*raft.Log) error {
	end, err := s.LastIndex()
	if err != nil || len(entries) == 0 {
		return err
	}
	last := uint64(noSignedEntry)
	if entries[0].Index <= end {
		last = s.lastOf(entries[0].Index, end)
	}
	return s.k.drop(s.d.context(), last, func() error { return s.LogStore.StoreLogs(entries) })
}

// lastOf is the last entry that may be signed in a range of indexes. Raft raises its commit index
// on the thread that replaces entries, so none above that index can be applied meanwhile.
func (s keptLogs) lastOf(from, to uint64) uint64 {
	if a := s.d.Anchors.Get(); to <= a.Index {
		return a.Seq
	}
	if s.d.replaceable == nil || s.k.forgotten.Load() != nil || !s.d.replaceable(from) {
		return anyEntry
	}
	return noSignedEntry
}

// advanceAnchor gives up the entries up to an anchor: no restart replays them.
func (k *Keeper) advanceAnchor(d *Disk, a wire.Anchor) error {
	return k.drop(d.context(), a.Seq, func() error { return d.Anchors.setAnchor(a) })
}

// EmptyLog deletes the whole log of a stopped Raft, which then continues after an anchor.
func (k *Keeper) EmptyLog(d *Disk, a wire.Anchor) error {
	return k.drop(k.Tasks.Ctx, k.LastSigned(), func() error {
		k.replayed.Store(0)
		return d.Anchors.move(a)
	})
}

// leaveHome is drop for the whole directory of a stopped Raft. The tails may have its entries.
func (k *Keeper) leaveHome(erase func() error) error {
	last := k.LastSigned()
	if kept, err := k.State.InTails(k.State.At().Head); err != nil {
		return err
	} else if kept && last != anyEntry {
		last = noSignedEntry
	}
	return k.drop(k.Tasks.Ctx, last, erase)
}

// replaceHome makes a finished directory the latest one. No earlier one is opened again.
func (k *Keeper) replaceHome(finished, dir string) error {
	return k.leaveHome(func() error {
		k.replayed.Store(0)
		return errors.Join(files.Rename(finished, dir), files.SyncDir(filepath.Dir(dir)))
	})
}

// dropReplacedHomes deletes directories that replaceHome has given up, perhaps before a crash.
func (k *Keeper) dropReplacedHomes(dirs []string) error {
	return k.drop(k.Tasks.Ctx, noSignedEntry, func() (err error) {
		for _, dir := range dirs {
			err = errors.Join(err, files.RemoveAll(dir))
		}
		return err
	})
}

// EmptyHome deletes the log and the votes of a group in which this node takes no part any more.
func (k *Keeper) EmptyHome(h Home) error {
	if h.Dir == "" {
		return nil
	}
	return k.leaveHome(func() error {
		if err := files.Replace(filepath.Join(h.Dir, damagedFile), nil); err != nil {
			return err
		}
		entries, err := os.ReadDir(h.Dir)
		for _, e := range entries {
			if e.Name() != damagedFile {
				err = errors.Join(err, files.RemoveAll(filepath.Join(h.Dir, e.Name())))
			}
		}
		return errors.Join(err, files.SyncDir(h.Dir))
	})
}

// DropTails deletes the tails that do not continue the final state. Every later base extends
// that state, so it may need any other tail, even a revoked one.
func (k *Keeper) DropTails(ctx context.Context) error {
	type tail struct {
		key    []byte
		before wire.LogHead
	}
	var tails []tail // ascending by size, so each follows the one that it continues
	err := k.Store.Local(func(tx machine.Tx) error {
		return tx.Range(apply.TailKey(wire.LogHead{}), []byte(apply.TailPrefix+"\xff"),
			func(key, value []byte) (bool, error) {
				r := wire.NewReader(value)
				tails = append(tails, tail{bytes.Clone(key), r.Link().Before})
				return true, r.End()
			})
	})
	if err != nil || len(tails) == 0 {
		return err
	}
	final, err := k.State.FinalPosition() // after the tails, or newer ones could begin above it
	if err != nil {
		return err
	}
	var dead [][]byte
	continues := map[string]bool{string(apply.TailKey(final.Head)): true}
	for _, t := range tails {
		if continues[string(apply.TailKey(t.before))] {
			continues[string(t.key)] = true
		} else {
			dead = append(dead, t.key)
		}
	}
	if err := k.State.Wait(ctx, 0, final.Seq); err != nil { // the store hears of it first
		return err
	}
	return k.DropKeys(ctx, final.Seq, dead)
}

// DropRecords deletes up to pruneBatch raw entries before seq, and reports whether more may be left.
func (k *Keeper) DropRecords(ctx context.Context, seq uint64) (more bool, err error) {
	keys, err := k.LocalKeys(store.RecordKey(0), store.RecordKey(seq), pruneBatch)
	if err != nil || len(keys) == 0 {
		return false, err
	}
	return len(keys) == pruneBatch, k.DropKeys(ctx, seq-1, keys)
}

// DropKeys deletes keys of the store's local space.
func (k *Keeper) DropKeys(ctx context.Context, last uint64, keys [][]byte) error {
	for batch := range slices.Chunk(keys, pruneBatch) {
		err := k.drop(ctx, last, func() error {
			return k.Store.UpdateLocal(func(tx machine.Tx) (err error) {
				for i := 0; i < len(batch) && err == nil; i++ {
					err = tx.Delete(batch[i])
				}
				return err
			})
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// ReplaceState installs a peer's state in place of this node's and of its raw entries, which are
// all final. Raft's log and the tails stay. check must refuse a state that is not signed, or that
// does not lie beyond all applied entries.
func (k *Keeper) ReplaceState(ctx context.Context, stream io.Reader, check func(store.Sum, machine.Tx) error) error {
	return k.drop(ctx, k.State.Final(), func() error { return k.Store.Adopt(stream, check) })
}

// dropConfigurations turns the changes of the voters in a log of data format 2 into no-ops, and
// deletes the first configuration: a leader whose log is whole would never offer its anchor to a
// node that has made this group's directory afresh. They are Raft's own entries, which nobody signs.
func (k *Keeper) dropConfigurations(d *Disk, first uint64) error {
	return k.drop(k.Tasks.Ctx, noSignedEntry, func() error {
		last, err := d.bolt.LastIndex()
		for index := max(first, 2); index <= last && err == nil; index++ {
			var l raft.Log
			if err = d.bolt.GetLog(index, &l); err == nil && l.Type == raft.LogConfiguration {
				err = d.bolt.StoreLog(&raft.Log{Index: index, Term: l.Term, Type: raft.LogNoop})
			}
		}
		if err == nil && first == 1 {
			err = d.bolt.DeleteRange(1, 1)
		}
		return err
	})
}

// LocalKeys lists the first keys of a range in the store's local space.
func (k *Keeper) LocalKeys(from, to []byte, most int) (keys [][]byte, err error) {
	err = k.Store.Local(func(tx machine.Tx) error {
		return tx.Range(from, to, func(k, _ []byte) (bool, error) {
			keys = append(keys, bytes.Clone(k))
			return len(keys) < most, nil
		})
	})
	return keys, err
}
