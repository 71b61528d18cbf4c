package p2p

import (
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/multiformats/go-multiaddr"
)

// Relayed reports whether all connections to a peer go through another member, and names that member.
// It reports false if there is a direct connection, or no connection at all.
func (h *Host) Relayed(id string) (via string, ok bool) {
	p, err := parsePeer(id)
	if err != nil {
		return "", false
	}
	for _, c := range h.h.Network().ConnsToPeer(p) {
		relay := relayOf(c)
		if relay == "" {
			return "", false
		}
		via = relay.String()
	}
	return via, via != ""
}

// relayOf returns the relay that carries a connection, or "" if the connection is direct.
func relayOf(c network.ConnMultiaddrs) peer.ID {
	hop, circuit := multiaddr.SplitFunc(c.RemoteMultiaddr(), func(c multiaddr.Component) bool { return c.Code() == multiaddr.P_CIRCUIT })
	if len(circuit) == 0 {
		return ""
	}
	_, relay := peer.SplitAddr(hop)
	return relay
}
