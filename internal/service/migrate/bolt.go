package migrate

import (
	"bytes"
	"errors"
	"slices"
	"time"

	"go.etcd.io/bbolt"

	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/store"
)

// The buckets of state.db. Package store cannot be used here: it writes to every file it opens.
var (
	stateBucket = []byte("state")
	localBucket = []byte("local")
)

var readOnly = &bbolt.Options{ReadOnly: true, Timeout: time.Second}

// openOriginal opens a bbolt file for reading, after checking its structure.
func openOriginal(path string) (*bbolt.DB, error) {
	if err := store.Verify(path); err != nil {
		return nil, err
	}
	return bbolt.Open(path, 0, readOnly)
}

// bucket is a machine.Tx over one bbolt bucket.
type bucket struct{ *bbolt.Bucket }

func (b bucket) Get(k []byte) ([]byte, error) {
	found, v := b.Cursor().Seek(k)
	if !bytes.Equal(found, k) {
		return nil, nil
	}
	return append([]byte{}, v...), nil // a copy outlives a writer's next commit
}

// Put copies the value, because bbolt keeps the slice until it commits, and the caller may reuse it.
func (b bucket) Put(k, v []byte) error { return b.Bucket.Put(k, append([]byte{}, v...)) }

func (b bucket) Range(from, to []byte, f func(k, v []byte) (bool, error)) error {
	c := b.Cursor()
	for k, v := c.Seek(from); k != nil && (to == nil || bytes.Compare(k, to) < 0); k, v = c.Next() {
		if more, err := f(k, v); err != nil || !more {
			return err
		}
	}
	return nil
}

// batchBytes is how much a writer puts into one transaction. bbolt splits pages only when
// it commits, so inserting into a large transaction takes quadratic time.
const batchBytes = 256 << 10

// writer is a machine.Tx that fills the state of a new file in bounded transactions.
// Nothing is synced before [commit]. A Range callback must not write.
type writer struct {
	bucket
	db      *bbolt.DB
	limit   int // bytes in one transaction
	pending int
}

func newWriter(path string, limit int) (w *writer, err error) {
	w = &writer{limit: limit}
	err = disk.Do(disk.Change{Kind: disk.Creates, Path: path}, func() (err error) {
		w.db, err = bbolt.Open(path, 0o600, &bbolt.Options{NoSync: true, NoFreelistSync: true, FreelistType: bbolt.FreelistMapType})
		return err
	})
	if err != nil {
		return nil, err
	}
	if err := w.begin(); err != nil {
		return nil, errors.Join(err, w.db.Close())
	}
	return w, nil
}

func (w *writer) begin() error {
	tx, err := w.db.Begin(true)
	if err != nil {
		return err
	}
	if w.Bucket, err = tx.CreateBucketIfNotExists(stateBucket); err != nil {
		return errors.Join(err, tx.Rollback())
	}
	w.FillPercent, w.pending = 0.9, 0
	return nil
}

func (w *writer) Put(k, v []byte) error {
	if w.pending >= w.limit {
		k, v = slices.Clone(k), slices.Clone(v)
		if err := w.flush(); err != nil {
			return err
		}
	}
	w.pending += len(k) + len(v)
	return w.bucket.Put(k, v)
}

// flush commits what has been written.
func (w *writer) flush() error {
	if err := disk.Do(disk.Change{Kind: disk.Commits, Path: w.db.Path()}, w.Tx().Commit); err != nil {
		return err
	}
	return w.begin()
}

// close drops what has not been flushed.
func (w *writer) close() error {
	if w.Bucket != nil {
		_ = w.Tx().Rollback() // fails only if a failed commit has ended the transaction
	}
	return w.db.Close()
}
