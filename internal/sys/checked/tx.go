package checked

import (
	"bytes"
	"fmt"
	"runtime/debug"

	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/deliberd/deliberd/internal/sys/limits"
	"github.com/deliberd/deliberd/machine"
)

// Tx is a transaction on one space, for one goroutine.
type Tx struct {
	file   *File
	space  string
	tx     *bbolt.Tx
	b      *bbolt.Bucket
	cursor *bbolt.Cursor // of everything but Range
	plain  bool          // data format 2: no trailers and no head
	head   head
	damage error // the first that was met

	parent   *Tx // of a sibling
	siblings []*Tx

	deleted int    // bounds the number of empty leaves
	written record // the last one inserted; bbolt holds this very slice

	mapping mapping
	leaf    []byte // the last one that was checked
}

var _ machine.Tx = (*Tx)(nil)

// fill is how full a page is left when it is split. Most keys are ids and numbers that
// only grow, so what a split leaves empty stays empty for good.
const fill = 1.0

const (
	badSum  = "a record fails its checksum"
	badLink = "a record is missing or out of place"
)

// trim bounds the resident memory that reading takes. bbolt does not move its
// mapping while a transaction is in use, and slices into it stay valid.
func (t *Tx) trim() {
	if t.file.gauge.Exceeded() {
		limits.Release(t.file.Info().Data, uintptr(t.tx.Size()))
	}
}

// pair is a key with its record; the key is nil beyond either end of the space.
type pair struct {
	key []byte
	rec record
}

func pairOf(key, value []byte) pair { return pair{key, value} }

// value is a pair's verified value, never nil.
func (t *Tx) value(p pair) ([]byte, error) {
	switch {
	case t.plain && p.rec == nil:
		return []byte{}, nil
	case t.plain:
		return p.rec, nil
	case !p.rec.intact(p.key):
		return nil, t.fail(badSum)
	}
	return p.rec.value(), nil
}

// before proves that the space has no key from k up to, but without, next. The cursor
// stands at next, and moves to the pair before k, which is returned.
func (t *Tx) before(c *bbolt.Cursor, k, next []byte) (p pair, err error) {
	if next != nil && bytes.Compare(next, k) < 0 {
		return p, t.fail(badLink)
	}
	if bytes.Equal(next, t.head.first) {
		return p, nil
	}
	for range t.deleted + 1 { // Prev stops at each leaf that this transaction has emptied
		if p = pairOf(c.Prev()); p.key != nil {
			break
		}
	}
	if bytes.Compare(p.key, k) >= 0 || !p.rec.linked(p.key, next) {
		return p, t.fail(badLink)
	}
	return p, t.checkPlace(p)
}

// Plain reports whether the space is of data format 2.
func (t *Tx) Plain() bool { return t.plain }

// Ceiling returns the first record from key k on, and the key before that record. Either
// key is nil if there is none. The space must not be plain.
func (t *Tx) Ceiling(k []byte) (before, key, value []byte, err error) {
	defer t.guard(&err, debug.SetPanicOnFault(true))
	t.trim()
	at, err := t.seek(t.cursor, k)
	if err != nil {
		return nil, nil, nil, err
	}
	prev, err := t.before(t.cursor, k, at.key)
	if err == nil && at.key != nil {
		value, err = t.value(at)
	}
	return prev.key, at.key, value, err
}

// Get implements [machine.Tx].
func (t *Tx) Get(k []byte) (v []byte, err error) {
	defer t.guard(&err, debug.SetPanicOnFault(true))
	t.trim()
	at, err := t.seek(t.cursor, k)
	switch {
	case err != nil:
	case at.key != nil && bytes.Equal(at.key, k):
		return t.value(at)
	case !t.plain:
		_, err = t.before(t.cursor, k, at.key)
	}
	return nil, err
}

// Put implements [machine.Tx].
func (t *Tx) Put(k, v []byte) (err error) {
	if len(k) == 0 || len(k) > MaxKey {
		return fmt.Errorf("a key has 1 to %d bytes, got %d", MaxKey, len(k))
	}
	if len(v) > MaxValue {
		return fmt.Errorf("a value has at most %d bytes, got %d", MaxValue, len(v))
	}
	if !t.tx.Writable() {
		return bolterrors.ErrTxNotWritable
	}
	defer t.guard(&err, debug.SetPanicOnFault(true))
	if t.plain {
		return t.b.Put(k, append([]byte{}, v...)) // bbolt keeps the slice
	}
	at, err := t.seek(t.cursor, k)
	if err != nil {
		return err
	}
	rec := t.file.arena.seal(k, v)
	if bytes.Equal(at.key, k) {
		if _, err := t.value(at); err != nil {
			return err
		}
		copy(rec.link(), at.rec.link())
		t.head.total -= at.rec.weight()
	} else {
		prev, err := t.before(t.cursor, k, at.key)
		if err != nil {
			return err
		}
		rec.setLink(k, at.key)
		if err := t.relink(prev, k); err != nil {
			return err
		}
		t.written = rec
	}
	t.head.total += rec.weight()
	return t.b.Put(k, rec)
}

// relink makes next the key after prev.
func (t *Tx) relink(prev pair, next []byte) error {
	switch {
	case prev.key == nil:
		t.head.first = bytes.Clone(next)
		return nil
	case t.written != nil && &prev.rec[0] == &t.written[0]: // spares a copy when keys ascend
		prev.rec.setLink(prev.key, next)
		return nil
	}
	rec := record(append(t.file.arena.take(len(prev.rec)), prev.rec...))
	rec.setLink(prev.key, next)
	return t.b.Put(prev.key, rec)
}

// Delete implements [machine.Tx].
func (t *Tx) Delete(k []byte) (err error) {
	if !t.tx.Writable() {
		return bolterrors.ErrTxNotWritable
	}
	defer t.guard(&err, debug.SetPanicOnFault(true))
	if t.plain {
		return t.b.Delete(k)
	}
	if err := t.checkLeaf(k, true); err != nil {
		return err
	}
	at, err := t.seek(t.cursor, k)
	if err != nil {
		return err
	}
	prev, err := t.before(t.cursor, k, at.key)
	if err != nil || at.key == nil || !bytes.Equal(at.key, k) {
		return err
	}
	t.cursor.Seek(k)
	next, _ := t.cursor.Next()
	if !at.rec.linked(k, next) {
		return t.fail(badLink)
	}
	t.cursor.Seek(k)
	if err := t.cursor.Delete(); err != nil {
		return t.fail(err)
	}
	t.deleted++
	t.head.total -= at.rec.weight()
	return t.relink(prev, next)
}

// Range implements [machine.Tx].
func (t *Tx) Range(from, to []byte, f func(k, v []byte) (bool, error)) error {
	s := scan{t: t, c: t.b.Cursor(), from: from, to: to}
	for {
		k, v, err := s.next()
		if err != nil || k == nil {
			return err
		}
		if more, err := f(k, v); err != nil || !more {
			return err
		}
	}
}

// scan is the position of a Range.
type scan struct {
	t        *Tx
	c        *bbolt.Cursor
	from, to []byte
	at       pair
}

// next returns the next key and value, or a nil key at the end.
func (s *scan) next() (k, v []byte, err error) {
	t := s.t
	defer t.guard(&err, debug.SetPanicOnFault(true))
	t.trim()
	if s.at.key == nil {
		err = s.begin()
	} else {
		err = s.advance()
	}
	if err != nil {
		return nil, nil, err
	}
	if s.at.key == nil || s.to != nil && bytes.Compare(s.at.key, s.to) >= 0 {
		return nil, nil, nil
	}
	v, err = t.value(s.at)
	return s.at.key, v, err
}

func (s *scan) begin() (err error) {
	if s.at, err = s.t.seek(s.c, s.from); err != nil || s.t.plain {
		return err
	}
	prev, err := s.t.before(s.c, s.from, s.at.key)
	if prev.key != nil {
		s.c.Next()
	}
	return err
}

func (s *scan) advance() error {
	last := s.at
	if s.at = pairOf(s.c.Next()); s.t.plain {
		return nil
	}
	if !last.rec.linked(last.key, s.at.key) {
		return s.t.fail(badLink)
	}
	return s.t.checkPlace(s.at)
}
