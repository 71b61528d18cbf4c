package archivefile

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/sys/disk"
)

// retryAfter is the pause before an unchanged file that could not be read or cleaned is tried again.
const retryAfter = 5 * time.Second

// folder is a directory on one disk, and what is known of its files.
type folder struct {
	path     string
	patience time.Duration // how long one operation may take; 0 is for ever
	hanging  atomic.Int32  // operations that have taken longer, and have not returned

	mu    sync.Mutex // one change of the files at a time
	known map[string]examined
}

// examined is what a file held when it was last read.
type examined struct {
	info     fs.FileInfo
	at       time.Time
	erasures int    // how many were applied
	key      string // of its segment; empty if the file is unreadable
	proven   bool
	err      error // why it is unreadable, or still holds erased text
}

// bounded runs an operation on a folder's disk. If that hangs, it is left behind, and
// all operations fail at once until it returns.
func bounded[T any](f *folder, operation func() (T, error)) (none T, err error) {
	if f.patience == 0 {
		return operation()
	}
	if f.hanging.Load() == 0 {
		var result T
		done := make(chan error, 1)
		go func() {
			var err error
			result, err = operation()
			done <- err
		}()
		select {
		case err := <-done:
			return result, err
		case <-time.After(f.patience):
			f.hanging.Add(1)
			go func() { <-done; f.hanging.Add(-1) }()
		}
	}
	return none, fmt.Errorf("the disk of %s has not responded for more than %s", f.path, f.patience)
}

func (f *folder) do(operation func() error) error {
	_, err := bounded(f, func() (struct{}, error) { return struct{}{}, operation() })
	return err
}

// reach fails if the directory may exist but cannot be reached.
func (f *folder) reach() error {
	return f.do(func() error {
		_, err := os.Stat(f.path)
		if !errors.Is(err, fs.ErrNotExist) {
			return err
		} else if target, err := os.Readlink(f.path); err == nil {
			return fmt.Errorf("%s is a link to %s, which does not exist", f.path, target)
		}
		return nil
	})
}

// write replaces a file, and makes the directory first if necessary. The caller holds mu.
func (f *folder) write(name string, text []byte) error {
	if err := f.reach(); err != nil {
		return err
	}
	return f.do(func() error {
		path := filepath.Join(f.path, name)
		if err := errors.Join(makeDir(f.path), makeDir(filepath.Dir(path))); err != nil {
			return err
		}
		return disk.Replace(path, text)
	})
}

// makeDir makes a directory durably, unless it exists.
func makeDir(path string) error {
	if _, err := os.Stat(path); err == nil {
		return nil
	}
	return errors.Join(disk.MkdirAll(path), disk.SyncDir(filepath.Dir(path)))
}

// put encodes and writes an archive file. The caller holds mu.
func (f *folder) put(name string, file *File) error {
	text, err := file.Encode()
	if err != nil {
		return err
	}
	delete(f.known, name)
	return f.write(name, text)
}

func (f *folder) remove(name string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.do(func() error { return disk.Remove(filepath.Join(f.path, name)) })
}

func (f *folder) read(name string) (*File, error) {
	text, err := bounded(f, func() ([]byte, error) { return os.ReadFile(filepath.Join(f.path, name)) })
	if err != nil {
		return nil, err
	}
	return Read(bytes.NewReader(text))
}

// examine identifies a file and removes erased text from it. It reads the file only if that has
// changed, or if the list of all erasures has grown.
func (f *folder) examine(name string, erasures []archive.Erasure) examined {
	f.mu.Lock()
	defer f.mu.Unlock()
	info, err := bounded(f, func() (fs.FileInfo, error) { return os.Stat(filepath.Join(f.path, name)) })
	if err != nil {
		return examined{err: err}
	} else if !info.Mode().IsRegular() {
		return examined{err: fs.ErrNotExist}
	}
	e := f.known[name]
	unchanged := e.info != nil && os.SameFile(e.info, info) && e.info.Size() == info.Size() && e.info.ModTime().Equal(info.ModTime())
	if unchanged && e.erasures >= len(erasures) && (e.err == nil || time.Since(e.at) < retryAfter) {
		return e
	}
	news := erasures
	if unchanged && e.err == nil {
		news = erasures[e.erasures:]
	}
	e = examined{info: info, at: time.Now(), erasures: len(erasures)}
	file, err := f.read(name)
	if err == nil {
		e.key, e.proven = file.Segment.Describe().Key(), len(file.Proof) > 0
		if file.Erase(news) {
			if err = f.put(name, file); err == nil {
				e.info = nil // the original may be put back with its size and time
			}
		}
	}
	if err != nil {
		e.err = fmt.Errorf("%s: %w", filepath.Join(f.path, name), err)
	}
	f.known[name] = e
	return e
}

// forget has a file read again at its next examination.
func (f *folder) forget(name string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.known, name)
}

// forgetAbsent drops what is known of a subdirectory's files that have been moved or deleted. present is
// sorted. A file that was examined after the listing began stays, because it may be newer than the list.
func (f *folder) forgetAbsent(sub string, present []string, listed time.Time) {
	f.mu.Lock()
	defer f.mu.Unlock()
	maps.DeleteFunc(f.known, func(name string, e examined) bool {
		_, found := slices.BinarySearch(present, name)
		return !found && filepath.Dir(name) == filepath.Clean(sub) && !e.at.After(listed)
	})
}

// list names the entries of a subdirectory that may not exist.
func (f *folder) list(sub string) (names []string, err error) {
	entries, err := bounded(f, func() ([]fs.DirEntry, error) { return os.ReadDir(filepath.Join(f.path, sub)) })
	if errors.Is(err, fs.ErrNotExist) {
		return nil, f.reach()
	}
	for _, e := range entries {
		names = append(names, filepath.Join(sub, e.Name()))
	}
	return names, err
}

// holding names the files that held a segment when they were last read.
func (f *folder) holding(key string) (names []string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for name, e := range f.known {
		if e.key == key {
			names = append(names, name)
		}
	}
	return names
}
