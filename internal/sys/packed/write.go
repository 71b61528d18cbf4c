package packed

import (
	"bytes"
	"fmt"
	"sync"

	bolterrors "go.etcd.io/bbolt/errors"
)

// Put implements [machine.Tx].
func (t *Tx) Put(k, v []byte) error {
	if len(k) == 0 || len(k) > MaxKey {
		return fmt.Errorf("a key has 1 to %d bytes, got %d", MaxKey, len(k))
	}
	if len(v) > MaxValue {
		return fmt.Errorf("a value has at most %d bytes, got %d", MaxValue, len(v))
	}
	if t.records.Plain() {
		return t.records.Put(k, v)
	}
	if _, err := t.remove(k); err != nil {
		return err
	}
	t.writer.changed = true
	return t.writer.add(k, v)
}

// Delete implements [machine.Tx].
func (t *Tx) Delete(k []byte) error {
	if t.records.Plain() {
		return t.records.Delete(k)
	}
	found, err := t.remove(k)
	if found {
		t.writer.changed = true
	}
	return err
}

// remove moves the writer past k, and reports whether that has dropped a pair.
func (t *Tx) remove(k []byte) (bool, error) {
	if !t.writable {
		return false, bolterrors.ErrTxNotWritable
	}
	if t.writer == nil {
		t.writer = writers.Get().(*writer)
		t.writer.tx = t
	}
	w := t.writer
	if !w.open || bytes.Compare(k, w.passed) <= 0 || !w.span.holds(k) {
		if err := w.moveTo(k); err != nil {
			return false, err
		}
	}
	w.passed = append(w.passed[:0], k...)
	for ; w.next < w.span.len(); w.next++ {
		key, value := w.span.pair(w.next)
		if order := bytes.Compare(key, k); order > 0 {
			break
		} else if order == 0 {
			w.next++
			return true, nil
		}
		if err := w.add(key, value); err != nil {
			return false, err
		}
	}
	return false, nil
}

// finishWrites stores what the writer still holds.
func (t *Tx) finishWrites() error {
	w := t.writer
	if w == nil {
		return nil
	}
	if err := w.close(); err != nil {
		return err
	}
	if t.writer, w.tx, w.span = nil, nil, (span{}); cap(w.pending.data)+cap(w.spare.data) <= maxCachedBlock {
		writers.Put(w)
	}
	return nil
}

// writer merges ascending writes with the pairs of one span, and stores the result as new blocks.
type writer struct {
	tx      *Tx
	open    bool
	span    span
	next    int    // the first pair of the span that is not merged yet
	passed  []byte // the last key written
	pending block  // merged, and not stored yet
	changed bool

	spare  block  // memory for the span's block
	record []byte // and for encoding
}

var writers = sync.Pool{New: func() any { return new(writer) }}

func (w *writer) moveTo(k []byte) (err error) {
	if err := w.close(); err != nil {
		return err
	}
	w.span, _, err = w.tx.load(k, &w.spare)
	w.open, w.next, w.changed = err == nil, 0, false
	return err
}

// add appends a pair, and stores the blocks that are then complete. A block is cut only
// when half another is pending, so that changes in its middle leave no tiny blocks.
func (w *writer) add(k, v []byte) error {
	p := &w.pending
	if n := p.len(); n > 0 && (len(k)+len(v) > blockSize || p.start(n)-p.start(n-1) > blockSize) {
		fence := p.key(n - 1)
		if gap := below(k); len(k)+len(v) > blockSize && bytes.Compare(gap, fence) > 0 {
			fence = gap // later keys in between stay out of the large pair's block
		}
		if err := w.store(n, fence); err != nil {
			return err
		}
	}
	if p.add(k, v); len(p.data) <= blockSize*3/2 || p.len() == 1 {
		return nil
	}
	n := 1
	for n < p.len()-1 && p.start(n) < blockSize {
		n++
	}
	return w.store(n, p.key(n-1))
}

// below is a key that is a little smaller than k.
func below(k []byte) []byte {
	end := len(k) - 1
	if k[end] == 0 {
		return k[:end]
	}
	return append(k[:end:end], k[end]-1)
}

// store writes the first n pending pairs as a block.
func (w *writer) store(n int, fence []byte) error {
	w.tx.file.stamp++
	w.record, w.changed = encode(w.record, w.tx.file.stamp, w.pending.data[:w.pending.start(n)]), true
	err := w.tx.records.Put(fence, w.record)
	w.pending.dropFirst(n)
	return err
}

// lastFence ends the last block, unless that has a higher key, so that appended keys join it.
var lastFence = []byte{0xff}

// close merges the rest of the span, and stores it if anything has changed.
func (w *writer) close() (err error) {
	if !w.open {
		return nil
	}
	w.open = false
	for ; w.changed && w.next < w.span.len() && err == nil; w.next++ {
		err = w.add(w.span.pair(w.next))
	}
	n, fence := w.pending.len(), w.span.fence
	switch {
	case err != nil || !w.changed:
		w.pending.dropFirst(n)
		return err
	case n == 0 && fence == nil:
		return nil
	case n == 0:
		return w.tx.records.Delete(fence)
	case fence == nil:
		if fence = w.pending.key(n - 1); bytes.Compare(fence, lastFence) < 0 {
			fence = lastFence
		}
	}
	return w.store(n, fence)
}
