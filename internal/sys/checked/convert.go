package checked

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"

	"go.etcd.io/bbolt"

	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
)

// Plain reports whether a file has data without checksums. A file that is missing, in
// use or unreadable has none: [Open] says what is wrong with it.
func Plain(path string) (plain bool) {
	err := inspect(path, func(f *File, _ int64) error {
		names, is, err := f.spaces()
		plain = is && len(names) > 0
		return err
	})
	return plain && err == nil
}

// Spaces is a [File], or a layer above one.
type Spaces interface {
	View(space string, do func(machine.Tx) error) error
	Update(space string, do func(machine.Tx) error) error
	Close() error
}

// Opener opens a file without syncs, or creates it with the given spaces.
type Opener func(path string, spaces ...string) (Spaces, error)

// Convert copies a file into a new one with checksums, reads that back and compares the two.
// It only reads the original, and does not sync the copy. step is called for each record.
func Convert(from, to string, open Opener, step func() error) error {
	if err := Verify(from); err != nil {
		return err
	}
	db, err := bbolt.Open(from, 0, &bbolt.Options{ReadOnly: true, Timeout: lockWait})
	if err != nil {
		return err
	}
	defer db.Close()
	old := &File{DB: db, path: from}
	spaces, _, err := old.spaces()
	if err != nil {
		return err
	}
	if err := old.copyTo(to, open, spaces, step); err != nil {
		return err
	}
	fresh, err := open(to, spaces...)
	if err != nil {
		return fmt.Errorf("reading the copy back: %v", err) // no damage of the original
	}
	defer fresh.Close()
	for _, name := range spaces {
		want, err := hashOf(old, name, step)
		if err != nil {
			return err
		}
		if got, err := hashOf(fresh, name, step); err != nil || got != want {
			return errors.Join(err, fmt.Errorf("the copy of %s differs from %s", name, from))
		}
	}
	return nil
}

// batchBytes is how much a conversion holds in memory before it commits.
const batchBytes = 4 << 20

func (f *File) copyTo(path string, open Opener, spaces []string, step func() error) (err error) {
	var to Spaces
	err = disk.Do(disk.Change{Kind: disk.Creates, Path: path}, func() (err error) {
		to, err = open(path, spaces...)
		return err
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, to.Close()) }()
	for _, name := range spaces {
		for from := []byte{}; from != nil; {
			err := disk.Do(disk.Change{Kind: disk.Commits, Path: path}, func() error {
				return to.Update(name, func(tx machine.Tx) (err error) {
					from, err = f.copyBatch(name, from, tx, step)
					return err
				})
			})
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// copyBatch returns the key with which the next batch begins, or nil after the last.
func (f *File) copyBatch(space string, from []byte, to machine.Tx, step func() error) (next []byte, err error) {
	size := 0
	err = f.View(space, func(tx machine.Tx) error {
		return tx.Range(from, nil, func(k, v []byte) (bool, error) {
			if size >= batchBytes {
				next = append(next, k...)
				return false, nil
			}
			size += len(k) + len(v) + trailer + elementSize
			return true, errors.Join(step(), to.Put(k, v))
		})
	})
	return next, err
}

func hashOf(f Spaces, space string, step func() error) (sum [sha256.Size]byte, err error) {
	h := sha256.New()
	err = f.View(space, func(tx machine.Tx) error {
		return tx.Range(nil, nil, func(k, v []byte) (bool, error) {
			h.Write(binary.BigEndian.AppendUint64(nil, uint64(len(k))<<32|uint64(len(v))))
			h.Write(k)
			h.Write(v)
			return true, step()
		})
	})
	h.Sum(sum[:0])
	return sum, err
}
