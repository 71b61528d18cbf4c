package packed

import (
	"bytes"
	"encoding/binary"
	"slices"
	"sort"

	"github.com/deliberd/deliberd/internal/sys/checked"
	"github.com/deliberd/deliberd/machine"
)

// Tx is a transaction on one space, for one goroutine at a time.
type Tx struct {
	file     *File
	space    string
	records  *checked.Tx
	writable bool

	known  []*span // ascending, without their blocks; while those are cached, a reader needs no database
	writer *writer
}

var _ machine.Tx = (*Tx)(nil)

// Bounds of the spans that a transaction remembers.
const (
	maxKnown       = 4096
	maxKnownFences = 512 // bytes of each
)

// span is the keys above one fence up to the next, and the block that holds those that exist.
type span struct {
	after []byte // nil: from the first key on
	fence []byte // nil: to the end, and no key exists
	stamp uint64
	*block
}

func (s span) holds(k []byte) bool {
	return (s.after == nil || bytes.Compare(s.after, k) < 0) && s.reaches(k)
}

func (s span) reaches(k []byte) bool { return s.fence == nil || bytes.Compare(k, s.fence) <= 0 }

var empty = new(block)

func (f *File) newTx(space string, records *checked.Tx, writable bool) *Tx {
	return &Tx{file: f, space: space, records: records, writable: writable}
}

// Do runs do in the transaction. It reports damage even if do has ignored it.
func (t *Tx) Do(do func(machine.Tx) error) error {
	return t.records.Do(func(machine.Tx) error { return do(t) })
}

// Commit makes the writes durable.
func (t *Tx) Commit() error {
	if err := t.records.Do(func(machine.Tx) error { return t.finishWrites() }); err != nil {
		return err
	}
	t.file.beforeCommit()
	defer t.file.afterCommit()
	return t.records.Commit()
}

// Rollback ends the transaction, if it has not ended.
func (t *Tx) Rollback() { t.records.Rollback() }

// Size is the size of the file as the transaction sees it.
func (t *Tx) Size() int64 { return t.records.Size() }

// find is the span that holds k. If keep is false, it is not worth remembering.
func (t *Tx) find(k []byte, keep bool) (span, error) {
	if t.writer != nil && t.writer.open && t.writer.span.holds(k) {
		if err := t.writer.close(); err != nil {
			return span{}, err
		}
	}
	i := sort.Search(len(t.known), func(i int) bool { return t.known[i].reaches(k) })
	known := i < len(t.known) && t.known[i].holds(k)
	if known {
		s := *t.known[i]
		if s.block = empty; s.fence != nil {
			s.block = t.file.cache.get(s.stamp)
		}
		if s.block != nil {
			return s, nil
		}
	}
	s, fresh, err := t.load(k, nil)
	if err != nil || !keep {
		return s, err
	}
	if fresh {
		t.file.cache.put(s.stamp, s.block)
	}
	if !known && !t.writable {
		t.remember(i, s)
	}
	return s, nil
}

// remember makes a span the known one at position i. It copies the fences, so that a search
// touches no page of the file.
func (t *Tx) remember(i int, s span) {
	if len(s.after)+len(s.fence) > maxKnownFences {
		return
	}
	if len(t.known) == maxKnown {
		t.known, i = slices.Delete(t.known, 0, maxKnown), 0
	}
	t.known = slices.Insert(t.known, i, &span{after: bytes.Clone(s.after), fence: bytes.Clone(s.fence), stamp: s.stamp})
}

// load reads the span that holds k. Unless its block is cached it decodes it, into spare
// if that is not nil, and reports it as fresh.
func (t *Tx) load(k []byte, spare *block) (s span, fresh bool, err error) {
	var record []byte
	if s.after, s.fence, record, err = t.records.Ceiling(k); err != nil || s.fence == nil {
		s.block = empty
		return s, false, err
	}
	if len(record) >= stampSize {
		s.stamp = binary.BigEndian.Uint64(record)
		if s.block = t.file.cache.get(s.stamp); s.block != nil {
			return s, false, nil
		}
	}
	if s.block = spare; spare == nil {
		s.block = new(block)
	}
	if err := s.decode(record); err != nil {
		return s, false, t.records.Fail(err)
	}
	return s, true, nil
}

// Get implements [machine.Tx].
func (t *Tx) Get(k []byte) ([]byte, error) {
	if t.records.Plain() {
		return t.records.Get(k)
	}
	s, err := t.find(k, true)
	if err != nil {
		return nil, err
	}
	if i := s.search(k); i < s.len() {
		if key, v := s.pair(i); bytes.Equal(key, k) {
			return v, nil
		}
	}
	return nil, nil
}

// keptOfRange is how many blocks of one range are cached: a snapshot must not push out all others.
const keptOfRange = 8

// Range implements [machine.Tx].
func (t *Tx) Range(from, to []byte, f func(k, v []byte) (bool, error)) error {
	if t.records.Plain() {
		return t.records.Range(from, to, f)
	}
	var next []byte
	for n := 0; ; n++ {
		s, err := t.find(from, n < keptOfRange)
		if err != nil {
			return err
		}
		for i := s.search(from); i < s.len(); i++ {
			k, v := s.pair(i)
			if to != nil && bytes.Compare(k, to) >= 0 {
				return nil
			}
			if more, err := f(k, v); err != nil || !more {
				return err
			}
		}
		if s.fence == nil || to != nil && s.reaches(to) {
			return nil
		}
		next = append(append(next[:0], s.fence...), 0)
		from = next
	}
}
