package clustercmd

import (
	"context"
	"slices"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/sys/peeraddr"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

// memberAddrs are where a newcomer can knock, as many as an invitation holds. It asks the nodes in the
// user's order, because a leader that makes the first one lag could otherwise choose who names the members.
func (a *app) memberAddrs(ctx context.Context) ([]string, error) {
	c, err := a.DialTo(a.Cfg.Node, false)
	if err != nil {
		return nil, err
	}
	peers, err := c.Peers(ctx)
	if err != nil {
		return nil, err
	}
	out := orderAddrs(peers)
	if len(out) == 0 {
		return nil, machine.Refuse("no_address", "give one with --addr /ip4/…/tcp/…/p2p/ID", "the cluster knows no address of a member")
	}
	return out[:min(len(out), membership.MaxInvitationAddrs)], nil
}

// checkGivenAddrs refuses an invitation with which nobody could join, before a quorum approves it in vain.
func checkGivenAddrs(addrs []string) error {
	namesPeer := func(addr string) bool {
		id, _ := peeraddr.Peer(addr)
		return id != ""
	}
	if len(addrs) == 0 || slices.ContainsFunc(addrs, namesPeer) {
		return nil
	}
	return &cli.UsageError{
		Message: "no address in --addr names its node",
		Fix:     "write /ip4/192.0.2.1/tcp/7701/p2p/ID; `deliberd status --field node_id` prints a node's ID",
	}
}

// orderAddrs begins with the node that was asked, because the first member that responds carries out the join.
// One address of each voter follows, so that no other party can fill the invitation.
func orderAddrs(peers []api.Peer) []string {
	var first, further []string
	for _, p := range peers {
		for i, addr := range ownAddrs(p) {
			switch {
			case i == 0 && p.Self:
				first = slices.Insert(first, 0, addr)
			case i == 0 && p.Role == string(membership.RoleVoter):
				first = append(first, addr)
			default:
				further = append(further, addr)
			}
		}
	}
	return append(first, further...)
}

// ownAddrs end with the member's peer id. Those that are malformed or name another peer are left out.
func ownAddrs(p api.Peer) (addrs []string) {
	for _, addr := range p.Addresses {
		if named, ok := peeraddr.Peer(addr); ok && named == "" {
			addrs = append(addrs, addr+"/p2p/"+p.NodeID)
		} else if named == p.NodeID {
			addrs = append(addrs, addr)
		}
	}
	return addrs
}
