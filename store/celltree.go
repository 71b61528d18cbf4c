package store

import "github.com/google/btree"

// cellTree orders cells by their keys. It is an interface so that the packages that use a [Store] do not compile the
// generic B-tree again.
type cellTree interface {
	Get(*cell) (*cell, bool)
	ReplaceOrInsert(*cell) (*cell, bool)
	Ascend(btree.ItemIteratorG[*cell])
	AscendGreaterOrEqual(*cell, btree.ItemIteratorG[*cell])
	clone() cellTree
}

type cellBTree struct{ *btree.BTreeG[*cell] }

func newCellTree() cellTree {
	return cellBTree{btree.NewG(16, func(a, b *cell) bool { return a.key < b.key })}
}

func (t cellBTree) clone() cellTree { return cellBTree{t.Clone()} }
