package raftpath

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	files "github.com/deliberd/deliberd/internal/sys/disk"
)

// Names in the data directory and in a group's directory.
const (
	raftFile    = "raft.db"
	damagedFile = "damaged"   // its votes are lost: the node stays out of this group
	newHome     = "group.new" // a group's directory while it is being made
)

// keyBase is where a group's stable store has its base.
var keyBase = []byte("Base")

// home is the directory of the latest group in which this node has voted. It stays until
// the next one exists, so the node never starts an earlier group afresh.
type home struct {
	name, dir string // empty: there is none
	group     Group  // epoch and generation only
}

func (h home) usable() bool {
	_, damaged := os.Stat(filepath.Join(h.dir, damagedFile))
	_, missing := os.Stat(filepath.Join(h.dir, raftFile))
	return h.dir != "" && damaged != nil && missing == nil
}

// findHome finds the latest group's directory and deletes the others.
func (p *Path) findHome() error {
	entries, err := os.ReadDir(p.cfg.Store.Dir())
	if err != nil {
		return err
	}
	var stale []string
	for _, e := range entries {
		h, suffix := home{name: e.Name(), dir: filepath.Join(p.cfg.Store.Dir(), e.Name())}, ""
		if _, err := fmt.Sscanf(h.name, "raft-%d-%d-%s", &h.group.Epoch, &h.group.Generation, &suffix); err != nil || !e.IsDir() {
			continue
		}
		if h.group.compare(p.home.group) > 0 {
			h, p.home = p.home, h
		}
		if h.dir != "" && h.dir != p.home.dir {
			stale = append(stale, h.dir)
		}
	}
	return p.keeper.dropReplacedHomes(stale)
}

// makeHome makes the directory of a group. On every node its log continues after index
// base+1 of term 1, which no leader writes in: so the logs agree whatever indexes the
// entries had before.
func (p *Path) makeHome(g Group, base uint64) error {
	root := p.cfg.Store.Dir()
	temp := filepath.Join(root, newHome)
	if err := errors.Join(files.RemoveAll(temp), files.MkdirAll(temp)); err != nil {
		return err
	}
	d, err := p.openDisk(temp)
	if err != nil {
		return err
	}
	err = d.anchors.move(anchor{index: base + 1, term: 1, seq: base})
	if err == nil {
		err = d.keys.Set(keyBase, g.base().append(nil))
	}
	if err == nil {
		err = d.storeLeader(g)
	}
	if err = errors.Join(err, d.close(), files.SyncDir(temp)); err != nil {
		return err
	}
	if err := p.keeper.replaceHome(temp, filepath.Join(root, g.dirName())); err != nil {
		return err
	}
	return p.findHome()
}

// disk is the open directory of one group.
type disk struct {
	bolt    *walLogs
	logs    raft.LogStore // bolt behind the watchdog, a cache, the anchor and the keeper
	keys    *votes
	anchors *anchors
	vital   *vital
	run     *run // nil: Raft does not use it
}

func (p *Path) openDisk(dir string) (*disk, error) {
	file := filepath.Join(dir, raftFile)
	bolt, err := p.openLogs(dir)
	if err != nil {
		return nil, err
	}
	d := &disk{bolt: bolt, vital: &vital{store: p.cfg.Store}}
	watched := watchedLogs{bolt, p.watch, d.vital}
	d.keys, err = newVotes(watched)
	if err == nil {
		d.anchors, err = openAnchors(bolt)
	}
	if err != nil {
		return nil, errors.Join(err, bolt.Close())
	}
	d.logs = keptLogs{anchoredLogs{&cachedLogs{LogStore: watched, file: file}, d.anchors}, &p.keeper, d}
	d.anchors.advance = func(a anchor) error { return p.keeper.advanceAnchor(d, a) }
	return d, nil
}

// withDisk opens the present directory for f. The caller holds life, and Raft is stopped.
func (p *Path) withDisk(f func(*disk) error) error {
	d, err := p.openDisk(p.home.dir)
	if err != nil {
		return err
	}
	return errors.Join(f(d), d.close())
}

// context ends when the Raft that uses the directory stops.
func (d *disk) context() context.Context {
	if d.run == nil {
		return context.Background()
	}
	return d.run.t.ctx
}

// reaches reports whether the log has an anchor's entry, or continues after it.
func (d *disk) reaches(a anchor) (bool, error) {
	if d.anchors.get().index >= a.index {
		return true, nil
	}
	var at raft.Log
	err := d.logs.GetLog(a.index, &at)
	if errors.Is(err, raft.ErrLogNotFound) {
		return d.anchors.get().index >= a.index, nil // it may just have been cut
	}
	return err == nil && at.Term == a.term, err
}

func (d *disk) close() error { return d.bolt.Close() }

// base is the head that the group continues; zero for a group of e12b547.
func (d *disk) base() (logHead, error) {
	b, err := d.keys.Get(keyBase)
	if errors.Is(err, raftboltdb.ErrKeyNotFound) {
		return logHead{}, nil
	} else if err != nil {
		return logHead{}, err
	}
	r := &reader{b: b}
	return r.logHead(), r.end()
}

// logHead is the decision log at the end of an entry.
type logHead struct {
	size uint64
	root [32]byte
}

func (h logHead) append(b []byte) []byte {
	return append(binary.BigEndian.AppendUint64(b, h.size), h.root[:]...)
}

func (r *reader) logHead() (h logHead) {
	h.size = r.u64()
	copy(h.root[:], r.take(len(h.root)))
	return h
}
