//go:build byzantine

package node

import (
	"maps"
	"slices"

	"github.com/deliberd/deliberd/raftpath"
)

// Attacks names all attacks of the test build, ascending.
func Attacks() []string {
	return slices.Sorted(slices.Values(slices.AppendSeq(slices.Collect(maps.Keys(pbftAttacks)), maps.Keys(raftpath.Attacks))))
}

// Attack has this node carry out one of [Attacks] until it is closed. Unlike the attack
// file, this does not outlast the process.
func (n *Node) Attack(name string) {
	n = n.current()
	n.life.Go(func() { attackNamed(name)(n, n.life.Context(), func() {}) })
}
