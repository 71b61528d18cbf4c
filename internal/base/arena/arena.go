// Package arena copies many small keys and values into few allocations. A copy keeps its
// whole chunk alive, so use it for data that is dropped together.
package arena

import "unsafe"

// Chunks double in size between these bounds.
const (
	firstChunk = 512
	lastChunk  = 16 << 10
)

// Arena is ready to use as its zero value. It is not safe for concurrent use, and never
// reuses memory.
type Arena struct {
	free  []byte
	chunk int
}

// Bytes returns a copy, which is never nil.
func (a *Arena) Bytes(b []byte) []byte {
	if len(b) > lastChunk/8 {
		return append([]byte{}, b...)
	}
	if len(b) >= len(a.free) {
		a.chunk = min(max(2*a.chunk, firstChunk, 2*len(b)), lastChunk)
		a.free = make([]byte, a.chunk)
	}
	n := copy(a.free, b)
	kept := a.free[:n:n]
	a.free = a.free[n:]
	return kept
}

// String returns a copy as a string.
func (a *Arena) String(b []byte) string {
	kept := a.Bytes(b)
	return unsafe.String(unsafe.SliceData(kept), len(kept)) // nobody else has these bytes
}
