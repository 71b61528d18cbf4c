// A cluster's only member sleeps while it has nothing to do, to save processor time.

package core

import "context"

// sleepWhenIdle suspends periodic work while the node is quiet, until ctx ends. Every entry wakes it.
func (n *Core) sleepWhenIdle(ctx context.Context) { n.idle.Run(ctx, n.cfg.Clock, n.quiet) }

// quiet reports whether this node is its cluster's only member, and has no consensus work left.
// A node with peers never sleeps, because it has to notice their silence.
func (n *Core) quiet() bool {
	if len(n.peers.current().Members) != 1 || len(n.host.Connected()) > 0 {
		return false
	}
	raft := n.path.Status()
	if len(raft.Voters) != 1 || raft.Leader != n.keys.ID() || !raft.CaughtUp || raft.Cramped {
		return false
	}
	notSigning, unattestedFor := n.finality.Signing()
	return len(notSigning) == 0 && unattestedFor == 0 && (n.bft == nil || n.bft.Stats().Undecided == 0)
}
