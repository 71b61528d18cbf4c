package node

import (
	"context"

	"github.com/deliberd/deliberd/p2p"
)

// discover looks for members that are not at the addresses in the log. Once there is a
// leader again, each node logs its new ones: see [Node.doDuties].
func (n *Node) discover(ctx context.Context) {
	if err := n.host.Discover(ctx, p2p.Discovery{Own: n.announced(), Seeds: n.cfg.Peers, Members: n.peersToAsk}); err != nil {
		n.fail(err)
	}
}
