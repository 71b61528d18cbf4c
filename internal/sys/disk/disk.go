// Package disk changes files whose every write has to survive a crash. Tests end
// the writing at any of these changes: see package disktest.
package disk

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"sync/atomic"
	"syscall"
	"time"
)

// Kind is what a change does.
type Kind int

// The kinds of change.
const (
	Creates Kind = iota // an empty file
	Writes
	Syncs     // makes a file's data and size durable
	Datasyncs // makes a file's data durable, as far as the size already is
	Renames
	Removes
	MakesDir
	SyncsDir // makes the names in a folder durable
	Commits  // a transaction of a database, durable at once
)

// Change is one change on the disk.
type Change struct {
	Kind Kind
	Path string
	To   string // the new name, of Renames

	At, Size int64 // the range of bytes, of Writes
}

var watcher atomic.Pointer[func(c Change, do func() error) error]

// Watch has all changes go through a function, which carries each out or does not;
// nil: they are just carried out. It is for tests.
func Watch(f func(c Change, do func() error) error) {
	if f == nil {
		watcher.Store(nil)
		return
	}
	watcher.Store(&f)
}

// Do carries out a change.
func Do(c Change, do func() error) error {
	defer Begin(c.Path)()
	if w := watcher.Load(); w != nil {
		return (*w)(c, do)
	}
	return do()
}

// Create makes a file that only its owner can read, or empties the one that is there.
func Create(path string) (f *os.File, err error) {
	err = Do(Change{Kind: Creates, Path: path}, func() error {
		f, err = os.OpenFile(path, os.O_CREATE|os.O_TRUNC|os.O_RDWR, 0o600)
		return err
	})
	return f, err
}

// WriteAt writes at a place of a file.
func WriteAt(f *os.File, data []byte, at int64) error {
	return Do(Change{Kind: Writes, Path: f.Name(), At: at, Size: int64(len(data))}, func() error {
		_, err := f.WriteAt(data, at)
		return err
	})
}

// Sync makes a file's data and size durable.
func Sync(f *os.File) error { return Do(Change{Kind: Syncs, Path: f.Name()}, f.Sync) }

// Datasync makes what was written durable. The file's size and blocks must not
// have changed since the last [Sync]: its metadata need not follow then.
func Datasync(f *os.File) error {
	return Do(Change{Kind: Datasyncs, Path: f.Name()}, func() error { return datasync(f) })
}

// Rename gives a file another name, in place of the file that has it. It is
// durable after [SyncDir].
func Rename(from, to string) error {
	return Do(Change{Kind: Renames, Path: from, To: to}, whenClosed(func() error { return os.Rename(from, to) }))
}

// Remove deletes a file, if it is there. It is durable after [SyncDir].
func Remove(path string) error {
	return Do(Change{Kind: Removes, Path: path}, whenClosed(func() error {
		if err := os.Remove(path); !errors.Is(err, os.ErrNotExist) {
			return err
		}
		return nil
	}))
}

// RemoveAll is [os.RemoveAll]. On Windows it removes one file at a time, and waits for each to be closed.
func RemoveAll(path string) (err error) {
	if runtime.GOOS != "windows" {
		return os.RemoveAll(path)
	}
	if info, missing := os.Lstat(path); missing == nil && info.IsDir() {
		entries, _ := os.ReadDir(path) // what is not listed makes Remove fail
		for _, e := range entries {
			err = errors.Join(err, RemoveAll(filepath.Join(path, e.Name())))
		}
	}
	return errors.Join(err, Remove(path))
}

// whenClosed repeats a change for two seconds while Windows refuses it because the file is
// open, as it is briefly for a reader, a virus scanner or the search indexer.
func whenClosed(change func() error) func() error {
	const accessDenied, sharingViolation = syscall.Errno(5), syscall.Errno(32)
	return func() error {
		for tries := 100; ; tries-- {
			err := change()
			if runtime.GOOS != "windows" || tries == 0 || !errors.Is(err, accessDenied) && !errors.Is(err, sharingViolation) {
				return err
			}
			time.Sleep(20 * time.Millisecond)
		}
	}
}

// MkdirAll makes a folder that only its owner can read, if it is missing. It is
// durable after [SyncDir] of the folder above.
func MkdirAll(dir string) error {
	return Do(Change{Kind: MakesDir, Path: dir}, func() error { return os.MkdirAll(dir, 0o700) })
}

// SyncDir makes the names in a folder durable.
func SyncDir(dir string) error {
	return Do(Change{Kind: SyncsDir, Path: dir}, func() error {
		if runtime.GOOS == "windows" { // which refuses to sync a folder
			return nil
		}
		d, err := os.Open(dir)
		if err != nil {
			return err
		}
		defer d.Close()
		if err := d.Sync(); err != nil && !errors.Is(err, errors.ErrUnsupported) && !errors.Is(err, io.EOF) {
			return err
		}
		return nil
	})
}
