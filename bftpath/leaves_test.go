package bftpath

import (
	"sync"

	"github.com/transparency-dev/merkle/rfc6962"
	"github.com/transparency-dev/merkle/testonly"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/pbft"
)

const attestGenesis = "7c22ad1ea7f06c50f577116a68a0b89a233a4b1abf0d297b4be1321e53aea121"

// leaves is a decision log with a leaf an entry, shared by honest nodes.
type leaves struct {
	mu   sync.Mutex
	tree *testonly.Tree
}

func newLeaves() *leaves {
	l := &leaves{tree: testonly.New(rfc6962.DefaultHasher)}
	l.tree.AppendData([]byte("genesis"))
	return l
}

func (l *leaves) append(leaf string) attest.Entry {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.tree.AppendData([]byte(leaf))
	return attest.Entry{Seq: l.tree.Size() - 1, Head: attest.Head{Size: l.tree.Size(), Root: pbft.Digest(l.tree.Hash())}}
}

func (l *leaves) Root(size uint64) (pbft.Digest, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if size == 0 || size > l.tree.Size() {
		return pbft.Digest{}, false
	}
	return pbft.Digest(l.tree.HashAt(size)), true
}

func (l *leaves) Consistency(uint64, uint64) ([]pbft.Digest, bool) { return nil, false }
