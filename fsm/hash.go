package fsm

import (
	"crypto/sha256"

	"github.com/transparency-dev/merkle/compact"
	"github.com/transparency-dev/merkle/rfc6962"

	"github.com/deliberd/deliberd/internal/base/arena"
)

// These are the hashes of RFC 6962, with fewer allocations than the library's.

func hashLeaf(text []byte) (sum [sha256.Size]byte) {
	h := sha256.New()
	h.Write([]byte{rfc6962.RFC6962LeafHashPrefix})
	h.Write(text)
	h.Sum(sum[:0])
	return sum
}

// newTree is for one goroutine at a time.
func newTree() *compact.RangeFactory {
	var hashes arena.Arena
	return &compact.RangeFactory{Hash: func(left, right []byte) []byte {
		var both [1 + 2*sha256.Size]byte
		sum := sha256.Sum256(append(append(append(both[:0], rfc6962.RFC6962NodeHashPrefix), left...), right...))
		return hashes.Bytes(sum[:])
	}}
}
