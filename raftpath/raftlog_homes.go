package raftpath

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	files "github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/waitlock"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// Each Raft group has a directory. A new one is made under another name and then renamed, so a crash never leaves
// half of one.

// homes are the directories of a node's Raft groups. Set the exported fields before use.
type homes struct {
	Store  *store.Store
	state  *apply.State
	keeper *keeper
	watch  *watchdog
	tasks  *tasks.Runner
	log    *slog.Logger
	inUse  func() *disk     // the directory on which Raft runs; nil if it does not
	onLost func(dir string) // stops Raft in a damaged directory; it runs in a goroutine of its own

	home   home           // guarded by life
	losing waitlock.Mutex // one marking of a damaged directory at a time
}

// Latest is the present directory. The caller holds life.
func (s *homes) Latest() home { return s.home }

// Names in the data directory and in a group's directory.
const (
	raftFile    = "raft.db"
	damagedFile = "damaged"   // its votes are lost: the node stays out of this group
	newHome     = "group.new" // a group's directory while it is being made
)

// home is the directory of the latest group in which this node has voted. It stays until
// the next one exists, so the node never starts an earlier group afresh.
type home struct {
	name, dir string // empty: there is none
	group     wire.GroupID
}

// usable reports whether the directory has a log that is not marked as damaged.
func (h home) usable() bool {
	_, damaged := os.Stat(filepath.Join(h.dir, damagedFile))
	_, missing := os.Stat(filepath.Join(h.dir, raftFile))
	return h.dir != "" && damaged != nil && missing == nil
}

// findHome finds the latest group's directory and deletes the others.
func (s *homes) findHome() error {
	entries, err := os.ReadDir(s.Store.Dir())
	if err != nil {
		return err
	}
	var stale []string
	for _, e := range entries {
		h, suffix := home{name: e.Name(), dir: filepath.Join(s.Store.Dir(), e.Name())}, ""
		if _, err := fmt.Sscanf(h.name, "raft-%d-%d-%s", &h.group.Epoch, &h.group.Generation, &suffix); err != nil || !e.IsDir() {
			continue
		}
		if h.group.Compare(s.home.group) > 0 {
			h, s.home = s.home, h
		}
		if h.dir != "" && h.dir != s.home.dir {
			stale = append(stale, h.dir)
		}
	}
	return s.keeper.dropReplacedHomes(stale)
}

// makeHome makes the directory of a group. On every node its log continues after index
// base+1 of term 1, which no leader writes in: so the logs agree whatever indexes the
// entries had before.
func (s *homes) makeHome(name string, head wire.LogHead, base uint64, leader func() (string, error)) error {
	root := s.Store.Dir()
	temp := filepath.Join(root, newHome)
	if err := errors.Join(files.RemoveAll(temp), files.MkdirAll(temp)); err != nil {
		return err
	}
	d, err := s.openDisk(temp)
	if err != nil {
		return err
	}
	err = d.anchors.move(wire.Anchor{Index: base + 1, Term: 1, Seq: base})
	if err == nil {
		err = d.keys.Set(keyBase, head.Append(nil))
	}
	if err == nil {
		err = d.storeLeader(leader)
	}
	if err = errors.Join(err, d.close(), files.SyncDir(temp)); err != nil {
		return err
	}
	if err := s.keeper.replaceHome(temp, filepath.Join(root, name)); err != nil {
		return err
	}
	return s.findHome()
}
