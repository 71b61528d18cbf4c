package fsm

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"

	"github.com/transparency-dev/merkle/compact"
	"github.com/transparency-dev/merkle/rfc6962"

	"github.com/deliberd/deliberd/internal/base/canon"
)

// Audit recomputes the decision log of a state that is read once, in key order, in
// constant memory.
type Audit struct {
	tree             *compact.RangeFactory
	log              *compact.Range
	computed, stored hash.Hash // of the tree's nodes, which are completed in key order
	head             []byte
}

// NewAudit starts an audit.
func NewAudit() *Audit {
	tree := newTree()
	return &Audit{tree: tree, log: tree.NewEmptyRange(0), computed: sha256.New(), stored: sha256.New()}
}

// Add takes the state's next key and value, and reports whether the value is the
// text of the next leaf.
func (a *Audit) Add(key, value []byte) (leaf bool, err error) {
	switch {
	case bytes.Equal(key, headKey):
		a.head = bytes.Clone(value)
	case bytes.HasPrefix(key, []byte{nsNode}):
		addNode(a.stored, key, value)
	case bytes.HasPrefix(key, []byte{nsRecord}) && isGap(value):
		return false, subtrees(value, a.addSubtree)
	case bytes.HasPrefix(key, []byte{nsRecord}):
		if !bytes.Equal(key, seqKey(nsRecord, a.log.End())) {
			return false, fmt.Errorf("leaf %d is missing", a.log.End())
		}
		return true, a.log.Append(rfc6962.DefaultHasher.HashLeaf(value), a.compute)
	}
	return false, nil
}

func (a *Audit) compute(id compact.NodeID, hash []byte) { addNode(a.computed, nodeKey(id), hash) }

// addSubtree takes the root of leaves whose texts have left the state.
func (a *Audit) addSubtree(id compact.NodeID, hash []byte) error {
	begin, end := id.Coverage()
	subtree, err := a.tree.NewRange(begin, end, [][]byte{hash})
	if err != nil || begin != a.log.End() {
		return fmt.Errorf("leaf %d is missing", a.log.End())
	}
	a.compute(id, hash)
	return a.log.AppendRange(subtree, a.compute)
}

func addNode(to hash.Hash, key, value []byte) {
	for _, part := range [][]byte{seqKey(0, uint64(len(key))), key, seqKey(0, uint64(len(value))), value} {
		to.Write(part)
	}
}

// Head is the state's head. It errs unless the leaves hash to the stored tree and to the head's root.
func (a *Audit) Head() (Head, error) {
	var h Head
	if err := canon.Unmarshal(a.head, &h); err != nil {
		return Head{}, fmt.Errorf("head: %w", err)
	}
	root, err := rootOf(a.log)
	if err != nil {
		return Head{}, err
	}
	if h.Size != a.log.End() || h.Root != hex.EncodeToString(root[:]) {
		return Head{}, errors.New("the leaves do not hash to the log's root")
	}
	if !bytes.Equal(a.computed.Sum(nil), a.stored.Sum(nil)) {
		return Head{}, errors.New("the leaves do not hash to the stored Merkle tree")
	}
	return h, nil
}
