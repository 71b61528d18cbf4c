package raftlog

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

// Homes are the directories of a node's Raft groups. Set the exported fields before use.
type Homes struct {
	Store  *store.Store
	State  *apply.State
	Keeper *Keeper
	Watch  *Watchdog
	Tasks  *tasks.Runner
	Log    *slog.Logger
	InUse  func() *Disk     // the directory on which Raft runs; nil if it does not
	OnLost func(dir string) // stops Raft in a damaged directory; it runs in a goroutine of its own

	home   Home           // guarded by life
	losing waitlock.Mutex // one marking of a damaged directory at a time
}

// Latest is the present directory. The caller holds life.
func (s *Homes) Latest() Home { return s.home }

// Names in the data directory and in a group's directory.
const (
	RaftFile    = "raft.db"
	damagedFile = "damaged"   // its votes are lost: the node stays out of this group
	newHome     = "group.new" // a group's directory while it is being made
)

// Home is the directory of the latest group in which this node has voted. It stays until
// the next one exists, so the node never starts an earlier group afresh.
type Home struct {
	Name, Dir string // empty: there is none
	Group     wire.GroupID
}

// Usable reports whether the directory has a log that is not marked as damaged.
func (h Home) Usable() bool {
	_, damaged := os.Stat(filepath.Join(h.Dir, damagedFile))
	_, missing := os.Stat(filepath.Join(h.Dir, RaftFile))
	return h.Dir != "" && damaged != nil && missing == nil
}

// FindHome finds the latest group's directory and deletes the others.
func (s *Homes) FindHome() error {
	entries, err := os.ReadDir(s.Store.Dir())
	if err != nil {
		return err
	}
	var stale []string
	for _, e := range entries {
		h, suffix := Home{Name: e.Name(), Dir: filepath.Join(s.Store.Dir(), e.Name())}, ""
		if _, err := fmt.Sscanf(h.Name, "raft-%d-%d-%s", &h.Group.Epoch, &h.Group.Generation, &suffix); err != nil ||
			!e.IsDir() {
			continue
		}
		if h.Group.Compare(s.home.Group) > 0 {
			h, s.home = s.home, h
		}
		if h.Dir != "" && h.Dir != s.home.Dir {
			stale = append(stale, h.Dir)
		}
	}
	return s.Keeper.dropReplacedHomes(stale)
}

// MakeHome makes the directory of a group. On every node its log continues after index
// base+1 of term 1, which no leader writes in: so the logs agree whatever indexes the
// entries had before.
func (s *Homes) MakeHome(name string, head wire.LogHead, base uint64, leader func() (string, error)) error {
	root := s.Store.Dir()
	temp := filepath.Join(root, newHome)
	if err := errors.Join(files.RemoveAll(temp), files.MkdirAll(temp)); err != nil {
		return err
	}
	d, err := s.OpenDisk(temp)
	if err != nil {
		return err
	}
	err = d.Anchors.move(wire.Anchor{Index: base + 1, Term: 1, Seq: base})
	if err == nil {
		err = d.Keys.Set(keyBase, head.Append(nil))
	}
	if err == nil {
		err = d.storeLeader(leader)
	}
	if err = errors.Join(err, d.Close(), files.SyncDir(temp)); err != nil {
		return err
	}
	if err := s.Keeper.replaceHome(temp, filepath.Join(root, name)); err != nil {
		return err
	}
	return s.FindHome()
}
