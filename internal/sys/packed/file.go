package packed

import (
	"math/rand/v2"
	"slices"
	"sync"

	"go.etcd.io/bbolt"

	"github.com/deliberd/deliberd/internal/sys/checked"
	"github.com/deliberd/deliberd/machine"
)

// pageSize is that of a new file. Several compressed blocks fit into a page, so little of it stays empty.
const pageSize = 16 << 10

// maxIdle is how many read transactions are kept for the next readers.
const maxIdle = 8

// File is an open file. It is safe for concurrent use.
type File struct {
	Records *checked.File // the blocks as they are stored

	cache cache
	stamp uint64 // of the last block written; only the one write transaction uses it

	mu         sync.Mutex
	idle       []*Tx  // they show the last commit, and know the blocks that they have read
	commits    uint64 // that have ended
	committing int    // also 1 once the file is closed
}

// Open is [checked.Open] for a file of blocks.
func Open(path string, options bbolt.Options, spaces ...string) (*File, error) {
	options.PageSize, options.NoFreelistSync = pageSize, false
	records, err := checked.Open(path, options, spaces...)
	if err != nil {
		return nil, err
	}
	return &File{Records: records, stamp: rand.Uint64()}, nil // far from the stamps of earlier runs
}

// Convert is [checked.Convert] into a file of blocks.
func Convert(from, to string, step func() error) error {
	return checked.Convert(from, to, func(path string, spaces ...string) (checked.Spaces, error) {
		return Open(path, bbolt.Options{NoSync: true}, spaces...)
	}, step)
}

// Compact copies the blocks of a file into a new one without free pages, as [checked.Convert] does.
func Compact(from, to string, step func() error) error {
	return checked.Convert(from, to, func(path string, spaces ...string) (checked.Spaces, error) {
		return checked.Open(path, bbolt.Options{NoSync: true, PageSize: pageSize}, spaces...)
	}, step)
}

// Close waits for the transactions in use.
func (f *File) Close() error {
	f.beforeCommit()
	return f.Records.Close()
}

// Begin starts a transaction on one space. The caller ends it with Commit or Rollback.
func (f *File) Begin(space string, writable bool) (*Tx, error) {
	records, err := f.Records.Begin(space, writable)
	if err != nil {
		return nil, err
	}
	return f.newTx(space, records, writable), nil
}

// View runs do on one moment of a space.
func (f *File) View(space string, do func(machine.Tx) error) (err error) {
	t, commits := f.takeIdle(space)
	if t == nil {
		if t, err = f.Begin(space, false); err != nil {
			return err
		}
	}
	defer func() {
		if t.records.Damaged() || !f.keepIdle(t, commits) {
			t.Rollback()
		}
	}()
	return t.Do(do)
}

// takeIdle returns an idle transaction or nil, and the number of commits that either shows at least.
func (f *File) takeIdle(space string) (*Tx, uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for i, t := range slices.Backward(f.idle) {
		if t.space == space {
			f.idle = slices.Delete(f.idle, i, i+1)
			return t, f.commits
		}
	}
	return nil, f.commits
}

func (f *File) keepIdle(t *Tx, commits uint64) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.committing > 0 || f.commits != commits || len(f.idle) == maxIdle {
		return false
	}
	f.idle = append(f.idle, t)
	return true
}

// beforeCommit ends the idle transactions. They would be out of date, and bbolt waits for
// all readers when it moves its mapping.
func (f *File) beforeCommit() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.committing++
	for _, t := range f.idle {
		t.Rollback()
	}
	f.idle = slices.Delete(f.idle, 0, len(f.idle))
}

func (f *File) afterCommit() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.committing--
	f.commits++
}

// Update runs do in one transaction, and commits unless do fails or has met damage.
func (f *File) Update(space string, do func(machine.Tx) error) error {
	t, err := f.Begin(space, true)
	if err != nil {
		return err
	}
	defer t.Rollback()
	if err := t.Do(do); err != nil {
		return err
	}
	return t.Commit()
}

// UpdateBoth is [File.Update] on two spaces.
func (f *File) UpdateBoth(first, second string, do func(first, second machine.Tx) error) error {
	return f.Update(first, func(tx machine.Tx) error {
		records, err := tx.(*Tx).records.Sibling(second)
		if err != nil {
			return err
		}
		sibling := f.newTx(second, records, true)
		if err := do(tx, sibling); err != nil {
			return err
		}
		return sibling.finishWrites()
	})
}
