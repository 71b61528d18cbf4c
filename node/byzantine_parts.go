//go:build byzantine

package node

import (
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/node/finality"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath"
	"github.com/deliberd/deliberd/store"
)

// Parts are what the adversary of internal/testkit/virtual drives, and what its checkers read.
type Parts struct {
	Host     *p2p.Host
	Path     *raftpath.Path
	Store    *store.Store
	FSM      *fsm.FSM
	Finality *finality.Service
	// Repairing is set while the state is disputed, or is catching up after a repair.
	Repairing bool
}

// Parts returns the node's present parts. A repair replaces them.
func (n *Node) Parts() Parts {
	n = n.current()
	return Parts{n.parts.Host, n.parts.Path, n.parts.Store, n.parts.FSM, n.parts.Finality, n.parts.Repair.Repairing()}
}
