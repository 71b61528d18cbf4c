// Package logtree says where the state keeps the nodes of the decision log's Merkle tree.
package logtree

import (
	"encoding/binary"
	"math/bits"

	"github.com/transparency-dev/merkle/compact"
)

// Prefix is the first byte of every node's key.
const Prefix = 'n'

// Key is the prefix and a node's [Number].
type Key [9]byte

// KeyOf is the key of a node.
func KeyOf(id compact.NodeID) Key {
	key := Key{Prefix}
	binary.BigEndian.PutUint64(key[1:], Number(id))
	return key
}

// Number counts the nodes in the order in which they are completed: a leaf, then the
// nodes above it whose last leaf it is. An entry so adds its nodes side by side, and the
// store writes one page for them.
func Number(id compact.NodeID) uint64 {
	last := (id.Index+1)<<id.Level - 1 // the leaf that completes it
	before := 2*last - uint64(bits.OnesCount64(last))
	return before + uint64(id.Level)
}
