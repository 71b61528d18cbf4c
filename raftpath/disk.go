package raftpath

import (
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
	for _, dir := range stale {
		err = errors.Join(err, files.RemoveAll(dir))
	}
	return err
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
	if err := errors.Join(files.Rename(temp, filepath.Join(root, g.dirName())), files.SyncDir(root)); err != nil {
		return err
	}
	return p.findHome()
}

// disk is the open directory of one group.
type disk struct {
	bolt    *walLogs
	logs    raft.LogStore // bolt behind the watchdog, a cache and the anchor
	keys    *votes
	anchors *anchors
	vital   *vital
}

func (p *Path) openDisk(dir string) (*disk, error) {
	file := filepath.Join(dir, raftFile)
	bolt, err := p.openLogs(dir)
	if err != nil {
		return nil, err
	}
	d := &disk{bolt: bolt, vital: &vital{store: p.cfg.Store}}
	watched := watchedLogs{keptLogs{bolt, p}, p.watch, d.vital}
	d.keys, err = newVotes(watched)
	if err == nil {
		d.anchors, err = openAnchors(bolt)
	}
	if err != nil {
		return nil, errors.Join(err, bolt.Close())
	}
	d.logs = anchoredLogs{&cachedLogs{LogStore: watched, file: file}, d.anchors}
	return d, nil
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

// keptLogs refuses to replace committed entries.
type keptLogs struct {
	logs
	p *Path
}

func (s keptLogs) DeleteRange(from, to uint64) error {
	last, err := s.LastIndex()
	if err != nil {
		return err
	}
	if x := s.p.running(); x != nil && to == last && to > x.disk.anchors.get().index && from <= max(x.floor(), x.r.CommitIndex()) {
		return fmt.Errorf("entries from %d on are committed: nobody may replace them", from)
	}
	return s.logs.DeleteRange(from, to)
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
