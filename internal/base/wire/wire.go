// Package wire reads binary messages whose numbers are big-endian.
package wire

import "encoding/binary"

// Reader takes values off the front of a message. It remembers that one was
// missing, and then gives zeros.
type Reader struct {
	Left []byte
	Bad  bool // a value was missing or not as wanted
}

// Want notes whether a value is as it must be.
func (r *Reader) Want(ok bool) { r.Bad = r.Bad || !ok }

// Bytes takes n bytes; they stay part of the message. None is nil.
func (r *Reader) Bytes(n int) []byte {
	if r.Want(n >= 0 && n <= len(r.Left)); r.Bad || n == 0 {
		return nil
	}
	out := r.Left[:n:n]
	r.Left = r.Left[n:]
	return out
}

// fixed takes n bytes, or gives as many zeros.
func (r *Reader) fixed(n int) []byte {
	if b := r.Bytes(n); b != nil {
		return b
	}
	return make([]byte, n)
}

func (r *Reader) U8() uint8   { return r.fixed(1)[0] }
func (r *Reader) U16() uint16 { return binary.BigEndian.Uint16(r.fixed(2)) }
func (r *Reader) U32() uint32 { return binary.BigEndian.Uint32(r.fixed(4)) }
func (r *Reader) U64() uint64 { return binary.BigEndian.Uint64(r.fixed(8)) }

// Digest takes a SHA-256 value.
func (r *Reader) Digest() [32]byte { return [32]byte(r.fixed(32)) }

// Signature takes an Ed25519 signature.
func (r *Reader) Signature() [64]byte { return [64]byte(r.fixed(64)) }

// Done reports whether all was as wanted and nothing is left.
func (r *Reader) Done() bool { return !r.Bad && len(r.Left) == 0 }
