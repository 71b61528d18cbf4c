package wire

import (
	"encoding/binary"
	"errors"
)

// All formats consist of a few primitives. The reader keeps its first error, so a decoder checks once, at the end.

// MaxPosition bounds raft indexes and terms from the wire, so that sums cannot overflow.
const MaxPosition = 1 << 62

// ErrFrame is the error of all decoders.
var ErrFrame = errors.New("malformed raft frame")

func AppendBytes(b, x []byte) []byte {
	return append(binary.AppendUvarint(b, uint64(len(x))), x...)
}

func AppendBool(b []byte, x bool) []byte {
	if x {
		return append(b, 1)
	}
	return append(b, 0)
}

// Reader decodes a frame; the first error sticks.
type Reader struct {
	Rest []byte
	Err  error
}

// NewReader reads from b, and returns slices of it.
func NewReader(b []byte) *Reader { return &Reader{Rest: b} }

func (r *Reader) fail() {
	r.Err = ErrFrame
	r.Rest = nil
}

func (r *Reader) U64() uint64 {
	if len(r.Rest) < 8 {
		r.fail()
		return 0
	}
	v := binary.BigEndian.Uint64(r.Rest)
	r.Rest = r.Rest[8:]
	return v
}

// Position is a raft index or term.
func (r *Reader) Position() uint64 {
	v := r.U64()
	if v > MaxPosition {
		r.fail()
		return 0
	}
	return v
}

func (r *Reader) byte() byte {
	if len(r.Rest) < 1 {
		r.fail()
		return 0
	}
	v := r.Rest[0]
	r.Rest = r.Rest[1:]
	return v
}

func (r *Reader) Bool() bool {
	switch r.byte() {
	case 0:
		return false
	case 1:
		return true
	}
	r.fail()
	return false
}

func (r *Reader) Uvarint(limit uint64) uint64 {
	v, n := binary.Uvarint(r.Rest)
	if n <= 0 || v > limit {
		r.fail()
		return 0
	}
	r.Rest = r.Rest[n:]
	return v
}

func (r *Reader) Bytes() []byte {
	n := r.Uvarint(uint64(len(r.Rest)))
	if r.Err != nil || n > uint64(len(r.Rest)) {
		r.fail()
		return nil
	}
	v := r.Rest[:n:n]
	r.Rest = r.Rest[n:]
	return v
}

// Take reads n bytes; none after an error.
func (r *Reader) Take(n int) []byte {
	if len(r.Rest) < n {
		r.fail()
		return nil
	}
	v := r.Rest[:n:n]
	r.Rest = r.Rest[n:]
	return v
}

// End checks that nothing is left over.
func (r *Reader) End() error {
	if r.Err == nil && len(r.Rest) != 0 {
		r.fail()
	}
	return r.Err
}
