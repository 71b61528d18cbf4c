package store

import (
	"bytes"
	"fmt"

	"go.etcd.io/bbolt"

	"github.com/deliberd/deliberd/internal/resident"
	"github.com/deliberd/deliberd/machine"
)

// boltTx is machine.Tx on one bucket of a bbolt transaction, and like it for one goroutine.
type boltTx struct {
	b     *bbolt.Bucket
	gauge *resident.Gauge
	reads *reads
}

// reads is what Get keeps between calls. One action asks for the same few keys
// many times: its sender's record, for one.
type reads struct {
	cursor *bbolt.Cursor
	recent [6]struct{ k, v []byte } // a ring of what was found last; the slices are bbolt's
	found  int                      // since the last write
}

var _ machine.Tx = boltTx{}

// fill is how full a page is left when it is split. Most keys are ids and numbers that
// only grow, so bbolt's default of a half would stay half empty for good.
const fill = 0.9

func newTx(tx *bbolt.Tx, bucket []byte, gauge *resident.Gauge) boltTx {
	t := boltTx{tx.Bucket(bucket), gauge, new(reads)}
	t.reads.cursor = t.b.Cursor()
	t.b.FillPercent = fill
	return t
}

// trim bounds the resident memory that reading takes. bbolt does not move its
// mapping while a transaction is in use, and slices into it stay valid.
func (t boltTx) trim() {
	if tx := t.b.Tx(); t.gauge.Exceeded() {
		resident.Release(tx.DB().Info().Data, uintptr(tx.Size()))
	}
}

func (t boltTx) Get(k []byte) ([]byte, error) {
	r := t.reads
	for _, known := range r.recent[:min(r.found, len(r.recent))] {
		if bytes.Equal(known.k, k) {
			return known.v, nil
		}
	}
	t.trim()
	found, v := r.cursor.Seek(k)
	if found == nil || !bytes.Equal(found, k) {
		return nil, nil
	}
	if v == nil {
		v = []byte{}
	}
	slot := &r.recent[r.found%len(r.recent)]
	slot.k, slot.v = found, v
	r.found++
	return v, nil
}

// Put copies v: bbolt keeps the slice until the transaction commits.
func (t boltTx) Put(k, v []byte) error {
	if len(k) == 0 || len(k) > MaxKey {
		return fmt.Errorf("a key has 1 to %d bytes, got %d", MaxKey, len(k))
	}
	if len(v) > MaxValue {
		return fmt.Errorf("a value has at most %d bytes, got %d", MaxValue, len(v))
	}
	t.reads.found = 0
	return t.b.Put(k, append(make([]byte, 0, len(v)), v...))
}

func (t boltTx) Delete(k []byte) error {
	t.reads.found = 0
	return t.b.Delete(k)
}

func (t boltTx) Range(from, to []byte, f func(k, v []byte) (bool, error)) error {
	c := t.b.Cursor()
	k, v := c.Seek(from)
	for ; k != nil; k, v = c.Next() {
		if to != nil && bytes.Compare(k, to) >= 0 {
			return nil
		}
		if v == nil {
			v = []byte{}
		}
		t.trim()
		if more, err := f(k, v); err != nil || !more {
			return err
		}
	}
	return nil
}
