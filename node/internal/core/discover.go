// The addresses in the log can be out of date, so a node also searches for its members.

package core

import (
	"context"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/p2p"
)

// discover looks for members that are not at the addresses in the log. Once there is a
// leader again, each node logs its new ones: see [duties.doDuties].
func (n *Core) discover(ctx context.Context) {
	d := p2p.Discovery{
		Own: n.peers.announced(), Seeds: n.cfg.Peers, Members: n.peers.peersToAsk, Operator: n.peers.operatorOfNode,
	}
	if err := n.host.Discover(ctx, d); err != nil {
		n.Fail(err)
	}
}

// withoutImpliedLoopback leaves out the loopback addresses that come only from listening on all interfaces,
// because other members would dial them on their own machines. They stay if the machine has no other address.
func withoutImpliedLoopback(addrs, listen []string) []string {
	others := slices.DeleteFunc(slices.Clone(addrs), func(addr string) bool {
		ip, _, _ := strings.Cut(addr, "/tcp/")
		named := slices.ContainsFunc(listen, func(l string) bool { return strings.HasPrefix(l, ip+"/") })
		return !named && (strings.HasPrefix(ip, "/ip4/127.") || ip == "/ip6/::1")
	})
	if len(others) == 0 {
		return addrs
	}
	return others
}
