package clustercmd

import (
	"slices"
	"testing"

	"github.com/deliberd/deliberd/api"
)

func TestAnInvitationNamesTheAskedNodeThenEachVoterAndNoInventedPeer(t *testing.T) {
	const a, invented = "QmYyQSo1c1Ym7orWxLYvCrM2EmxFTANf8wXmmE7DWjhx5N", "QmNnooDu7bfjPFoTZYxMNLWUQJyrVwtbZg5gBMjTezGAJN"
	got := orderAddrs([]api.Peer{
		{NodeID: "o", Role: "observer", Addresses: []string{"/dns4/p2p/tcp/1"}},
		{NodeID: a, Role: "voter", Addresses: []string{"/tcp/2/p2p/" + invented, "junk", "/tcp/3/p2p/" + a, "/tcp/4"}},
		{NodeID: "b", Role: "voter", Addresses: []string{"/tcp/5"}, Self: true},
	})
	if want := []string{"/tcp/5/p2p/b", "/tcp/3/p2p/" + a, "/dns4/p2p/tcp/1/p2p/o", "/tcp/4/p2p/" + a}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestAnInvitationNeedsOneAddressThatNamesItsNode(t *testing.T) {
	const bare = "/ip4/192.0.2.1/tcp/7701"
	const named = bare + "/p2p/12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA"
	if checkGivenAddrs([]string{bare, "192.0.2.1:7701"}) == nil {
		t.Error("addresses without a node's ID pass")
	}
	for _, addrs := range [][]string{nil, {bare, named}} {
		if err := checkGivenAddrs(addrs); err != nil {
			t.Errorf("%v: %v", addrs, err)
		}
	}
}
