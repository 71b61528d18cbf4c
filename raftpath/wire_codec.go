package raftpath

import (
	"encoding/binary"
	"errors"
)

// All formats consist of a few primitives. The reader keeps its first error, so a decoder checks once, at the end.

// maxPosition bounds raft indexes and terms from the wire, so that sums cannot overflow.
const maxPosition = 1 << 62

// errFrame is the error of all decoders.
var errFrame = errors.New("malformed raft frame")

func appendBytes(b, x []byte) []byte {
	return append(binary.AppendUvarint(b, uint64(len(x))), x...)
}

func appendBool(b []byte, x bool) []byte {
	if x {
		return append(b, 1)
	}
	return append(b, 0)
}

// reader decodes a frame; the first error sticks.
type reader struct {
	b   []byte
	err error
}

// newReader reads from b, and returns slices of it.
func newReader(b []byte) *reader { return &reader{b: b} }

func (r *reader) fail() {
	r.err = errFrame
	r.b = nil
}

func (r *reader) u64() uint64 {
	if len(r.b) < 8 {
		r.fail()
		return 0
	}
	v := binary.BigEndian.Uint64(r.b)
	r.b = r.b[8:]
	return v
}

// position is a raft index or term.
func (r *reader) position() uint64 {
	v := r.u64()
	if v > maxPosition {
		r.fail()
		return 0
	}
	return v
}

func (r *reader) byte() byte {
	if len(r.b) < 1 {
		r.fail()
		return 0
	}
	v := r.b[0]
	r.b = r.b[1:]
	return v
}

func (r *reader) bool() bool {
	switch r.byte() {
	case 0:
		return false
	case 1:
		return true
	}
	r.fail()
	return false
}

func (r *reader) uvarint(limit uint64) uint64 {
	v, n := binary.Uvarint(r.b)
	if n <= 0 || v > limit {
		r.fail()
		return 0
	}
	r.b = r.b[n:]
	return v
}

func (r *reader) bytes() []byte {
	n := r.uvarint(uint64(len(r.b)))
	if r.err != nil || n > uint64(len(r.b)) {
		r.fail()
		return nil
	}
	v := r.b[:n:n]
	r.b = r.b[n:]
	return v
}

// take reads n bytes; none after an error.
func (r *reader) take(n int) []byte {
	if len(r.b) < n {
		r.fail()
		return nil
	}
	v := r.b[:n:n]
	r.b = r.b[n:]
	return v
}

// end checks that nothing is left over.
func (r *reader) end() error {
	if r.err == nil && len(r.b) != 0 {
		r.fail()
	}
	return r.err
}
