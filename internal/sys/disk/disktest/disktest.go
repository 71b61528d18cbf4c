// Package disktest ends all writing through package disk at a chosen change, as a
// crash does, and leaves on the disk what a crash may leave.
package disktest

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/deliberd/deliberd/internal/sys/disk"
)

// Loss is what a crash takes away.
type Loss string

// What may be lost. Everything synced stays in any case.
const (
	Nothing Loss = "the process is killed"
	Data    Loss = "the power is cut, and new names have reached the disk"
	Names   Loss = "the power is cut, and new names have not reached the disk"
)

// Losses are all of them.
var Losses = []Loss{Nothing, Data, Names}

// ErrCrashed is what every change errs with from the crash on.
var ErrCrashed = errors.New("crashed")

// Disk is a folder, empty at first, whose changes are counted. Those of other
// folders are carried out. One test at a time can have one.
type Disk struct {
	t   testing.TB
	dir string

	mu      sync.Mutex
	left    int // changes until the crash; negative: none comes
	crashed bool
	opened  map[string]*file // by each name that it has had
	names   map[string]*file // files and folders as they are
	durable map[string]*file // as a power cut leaves them
}

// file is a file or, with folder, a folder.
type file struct {
	folder bool
	synced []byte
}

// New watches a new folder until the test ends.
func New(t testing.TB) *Disk {
	d := &Disk{t: t, dir: t.TempDir(), left: -1, opened: map[string]*file{}, names: map[string]*file{}, durable: map[string]*file{}}
	disk.Watch(d.change)
	t.Cleanup(func() { disk.Watch(nil) })
	return d
}

// Dir is the folder.
func (d *Disk) Dir() string { return d.dir }

// CrashAfter has the disk crash in place of the change after so many.
func (d *Disk) CrashAfter(changes int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.left = changes
}

// Crashed reports whether the crash has come.
func (d *Disk) Crashed() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.crashed
}

func (d *Disk) change(c disk.Change, do func() error) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if c.Path != d.dir && !strings.HasPrefix(c.Path, d.dir+string(filepath.Separator)) {
		return do()
	}
	if d.crashed = d.crashed || d.left == 0; d.crashed {
		return ErrCrashed
	}
	d.left--
	if c.Kind != disk.Syncs && c.Kind != disk.Datasyncs && c.Kind != disk.SyncsDir { // the machine itself does not crash
		if err := do(); err != nil {
			return err
		}
	}
	d.note(c)
	return nil
}

// note follows what a change has made durable.
func (d *Disk) note(c disk.Change) {
	switch c.Kind {
	case disk.Creates:
		d.opened[c.Path] = &file{}
		d.names[c.Path] = d.opened[c.Path]
	case disk.Syncs:
		f := d.opened[c.Path]
		f.synced = d.read(f)
	case disk.Datasyncs: // a file that has grown keeps its old size
		f := d.opened[c.Path]
		f.synced = d.read(f)[:len(f.synced)]
	case disk.Renames:
		d.names[c.To], d.opened[c.To] = d.names[c.Path], d.names[c.Path]
		delete(d.names, c.Path)
	case disk.Removes:
		delete(d.names, c.Path)
	case disk.MakesDir:
		if d.names[c.Path] == nil {
			d.names[c.Path] = &file{folder: true}
		}
	case disk.SyncsDir:
		in := func(name string, _ *file) bool { return filepath.Dir(name) == c.Path }
		maps.DeleteFunc(d.durable, in)
		for name, f := range d.names {
			if in(name, f) {
				d.durable[name] = f
			}
		}
	}
}

func (d *Disk) read(f *file) []byte {
	for name, at := range d.names {
		if at == f {
			text, err := os.ReadFile(name)
			if err != nil {
				d.t.Error(err)
			}
			return text
		}
	}
	return nil // it has no name any more
}

// Restart leaves on the disk what a crash with this loss does. From then on all
// changes are carried out. Whatever wrote before must have let go of its files.
func (d *Disk) Restart(loss Loss) {
	d.t.Helper()
	d.mu.Lock()
	defer d.mu.Unlock()
	d.crashed, d.left = false, -1
	if loss == Nothing {
		return
	}
	left := d.names
	if loss == Names {
		left = d.durable
	}
	for name := range d.names {
		if err := os.RemoveAll(name); err != nil {
			d.t.Fatal(err)
		}
	}
	for name, f := range left {
		if parent := left[filepath.Dir(name)]; f.folder || parent == nil && filepath.Dir(name) != d.dir {
			continue // a folder comes with its files, and goes with them
		}
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, f.synced, 0o600)); err != nil {
			d.t.Fatal(err)
		}
	}
}
