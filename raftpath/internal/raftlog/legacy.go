package raftlog

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"

	files "github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// A directory of data format 2 is converted in steps that a start can repeat after a crash.

// legacyDir is the one Raft directory of data format 2, for all epochs.
const legacyDir = "raft-0"

// AdoptLegacy makes that directory the first group of the state's epoch. Its log, terms
// and votes stay, so entries that were committed and not applied everywhere are not lost.
// Every step can be repeated, and the last one renames the directory.
// adopt records the group, and returns the name of its directory.
func (s *Homes) AdoptLegacy(adopt func(epoch uint64, voters []string) (name string, err error)) error {
	root := s.Store.Dir()
	dir := filepath.Join(root, legacyDir)
	if _, err := os.Stat(filepath.Join(dir, RaftFile)); err != nil {
		return nil
	}
	var head wire.Head
	err := s.Store.View(func(tx machine.Tx) (err error) {
		head, err = wire.ReadHead(tx)
		return err
	})
	if err != nil {
		return err
	}
	if err := addLogChecksums(filepath.Join(dir, RaftFile)); err != nil {
		return err
	}
	d, err := s.OpenDisk(dir)
	if err != nil {
		return err
	}
	var name string
	ids, err := legacyVoters(d, head)
	if err == nil {
		name, err = adopt(max(s.State.At().Epoch, 1), ids)
	}
	if err == nil {
		err = s.convertLegacy(d, dir, head)
	}
	if err = errors.Join(err, d.Close()); err != nil {
		return err
	}
	return errors.Join(files.Rename(dir, filepath.Join(root, name)), files.SyncDir(root))
}

// legacyVoters are those of the applied configuration, or of the first one.
func legacyVoters(d *Disk, head wire.Head) ([]string, error) {
	var first raft.Log
	if head.ConfigIndex == 0 && d.Logs.GetLog(1, &first) == nil && first.Type == raft.LogConfiguration {
		head.Config, head.ConfigIndex = first.Data, 1
	}
	config, err := head.Configuration()
	return wire.Voters(config), err
}

func (s *Homes) convertLegacy(d *Disk, dir string, head wire.Head) error {
	at := wire.Anchor{Index: max(head.Index, 1), Term: max(head.Term, 1), Seq: s.State.At().Seq}
	first, err := d.Logs.FirstIndex()
	if err != nil {
		return err
	}
	if head.Index == 0 && first > 1 { // the state is lost, and with it the numbers of these entries
		return files.Replace(filepath.Join(dir, damagedFile), nil)
	}
	var held raft.Log
	if err := d.Logs.GetLog(at.Index, &held); err != nil && !errors.Is(err, raft.ErrLogNotFound) {
		return err
	} else if err != nil || held.Term != at.Term { // the node stopped during a catch-up
		err = s.Keeper.EmptyLog(d, at)
		return errors.Join(err, removeSnapshots(dir))
	}
	if err := s.keepLegacyEntries(d, first, at); err != nil {
		return err
	}
	if err := s.Keeper.dropConfigurations(d, first); err != nil {
		return err
	}
	if err := s.Keeper.advanceAnchor(d, at); err != nil {
		return err
	}
	return removeSnapshots(dir)
}

func removeSnapshots(dir string) error {
	if err := files.RemoveAll(filepath.Join(dir, "snapshots")); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// keepLegacyEntries copies the applied entries to the store, from where they are served.
func (s *Homes) keepLegacyEntries(d *Disk, first uint64, at wire.Anchor) (err error) {
	for at.Index >= first && at.Seq > 0 && err == nil {
		err = s.Store.UpdateLocal(func(tx machine.Tx) error {
			for size := 0; at.Index >= first && at.Seq > 0 && size < wire.MaxAppendBytes; at.Index-- {
				var l raft.Log
				if err := d.Logs.GetLog(at.Index, &l); err != nil {
					return err
				}
				if l.Type != raft.LogCommand {
					continue
				}
				if err := tx.Put(store.RecordKey(at.Seq), l.Data); err != nil {
					return err
				}
				at.Seq, size = at.Seq-1, size+len(l.Data)+1024
			}
			return nil
		})
	}
	return err
}
