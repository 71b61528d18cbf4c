//go:build byzantine

package virtual

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/store"
)

// drive is one data directory. It delays syncs, and knows what a power cut would take away.
//
// A bbolt commit takes no virtual time and is durable at once. So is a new name: no time passes
// between a rename and the sync of its directory.
type drive struct {
	dir   string
	delay func() time.Duration // of one sync
	full  atomic.Bool          // nothing is free but the node's reserve

	mu       sync.Mutex
	lies     bool                   // syncs make nothing durable: the control of the check for durability
	unsynced map[string][]overwrite // by path, the oldest first
	appended []byte                 // what was written and synced since anything was last deleted
	found    [][]byte               // the entries that an image has had since then
}

// overwrite is a write that is not synced, and what the file had before.
type overwrite struct {
	at, size int64 // size is the file's
	old, new []byte
}

// largestRecord is more than any append. A larger write fills a file with zeros.
const largestRecord = 48 << 10

// drives are the data directories that are in use.
type drives struct{ byDir sync.Map }

func (ds *drives) add(dir string, delay func() time.Duration) *drive {
	d := &drive{dir: dir, delay: delay, unsynced: map[string][]overwrite{}}
	ds.byDir.Store(dir, d)
	return d
}

// change is the function for [disk.Watch].
func (ds *drives) change(c disk.Change, do func() error) error {
	if c.Kind == disk.Syncs || c.Kind == disk.Datasyncs || c.Kind == disk.SyncsDir {
		do = func() error { return nil } // the real machine does not crash
	}
	for dir := c.Path; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if d, ok := ds.byDir.Load(dir); ok {
			return d.(*drive).change(c, do)
		}
	}
	return do()
}

func (d *drive) change(c disk.Change, do func() error) error {
	if d.lacksRoom(c) {
		return &fs.PathError{Op: "write", Path: c.Path, Err: syscall.ENOSPC}
	}
	switch c.Kind {
	case disk.Writes:
		return d.write(c, do)
	case disk.Datasyncs, disk.Commits:
		time.Sleep(d.delay())
	}
	err := do()
	d.mu.Lock()
	defer d.mu.Unlock()
	switch c.Kind {
	case disk.Syncs, disk.Datasyncs:
		if d.lies && c.Kind == disk.Datasyncs {
			break
		}
		for _, w := range d.unsynced[c.Path] {
			d.appended = append(d.appended, w.new...)
		}
		delete(d.unsynced, c.Path)
	case disk.Commits, disk.Renames, disk.Removes:
		if c.Kind == disk.Commits || strings.Contains(c.Path+c.To, "raft") {
			d.appended, d.found = nil, nil
		}
	}
	return err
}

// lacksRoom reports whether a change needs space while the disk is full, and the node has not given up its reserve.
func (d *drive) lacksRoom(c disk.Change) bool {
	if !d.full.Load() {
		return false
	}
	if _, err := os.Stat(filepath.Join(d.dir, reserveFile)); err != nil {
		return false
	}
	if c.Kind == disk.Writes {
		info, err := os.Stat(c.Path)
		return err == nil && c.At+c.Size > info.Size()
	}
	return c.Kind == disk.MakesDir || c.Kind == disk.Commits
}

func (d *drive) write(c disk.Change, do func() error) error {
	f, err := os.Open(c.Path)
	if err != nil {
		return do() // it has been renamed or deleted
	}
	defer f.Close()
	w := overwrite{at: c.At}
	if w.size, err = f.Seek(0, io.SeekEnd); err != nil {
		return err
	}
	w.old, w.new = make([]byte, max(0, min(c.Size, w.size-c.At))), make([]byte, c.Size)
	_, before := f.ReadAt(w.old, c.At)
	if err := errors.Join(before, do()); err != nil {
		return err
	}
	if _, err = f.ReadAt(w.new, c.At); c.Size > largestRecord {
		w.new = nil
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.unsynced[c.Path] = append(d.unsynced[c.Path], w)
	return err
}

// syncing reports whether a write waits for its sync.
func (d *drive) syncing() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return len(d.unsynced) > 0
}

// neverSynced is the file that a node writes without package disk, because it may be lost.
const neverSynced = "checkpoint.latest"

// image writes what a power cut would leave of the files below a prefix to a new directory.
// All goroutines must be blocked.
func (d *drive) image(to, prefix string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	return filepath.WalkDir(d.dir, func(path string, e fs.DirEntry, err error) error {
		name, _ := filepath.Rel(d.dir, path) // it is below
		switch {
		case err != nil || name != "." && !strings.HasPrefix(name, prefix) || name == neverSynced || name == reserveFile:
			return err
		case e.IsDir():
			return os.MkdirAll(filepath.Join(to, name), 0o700)
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		for _, w := range slices.Backward(d.unsynced[path]) {
			copy(text[min(w.at, int64(len(text))):], w.old)
			text = text[:min(w.size, int64(len(text)))]
		}
		return writeSparse(filepath.Join(to, name), bytes.TrimRight(text, "\x00"), int64(len(text)))
	})
}

const reserveFile = "reserve"

// fakeReserve spares a node the allocation of its reserve of disk space.
func fakeReserve(dir string) error {
	return writeSparse(filepath.Join(dir, reserveFile), nil, store.Reserve)
}

func writeSparse(path string, start []byte, size int64) error {
	if err := os.WriteFile(path, start, 0o600); err != nil {
		return err
	}
	return os.Truncate(path, size)
}
