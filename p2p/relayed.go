package p2p

import (
	"context"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/multiformats/go-multiaddr"
)

// Relayed reports whether this host reaches a peer through another member, and names that member.
// It reports false if a direct connection is in use, or if there is no connection at all.
func (h *Host) Relayed(id string) (via string, ok bool) {
	p, err := parsePeer(id)
	if err != nil {
		return "", false
	}
	if c := h.router.circuitTo(p); c != nil {
		return relayOf(c).String(), true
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
	if !isCircuit(c.RemoteMultiaddr()) {
		return ""
	}
	hop, _ := multiaddr.SplitFunc(c.RemoteMultiaddr(), func(c multiaddr.Component) bool { return c.Code() == multiaddr.P_CIRCUIT })
	_, relay := peer.SplitAddr(hop)
	return relay
}

// circuitTo returns the circuit that new streams to p must use, or nil.
func (r *router) circuitTo(p peer.ID) network.Conn {
	r.mu.Lock()
	defer r.mu.Unlock()
	if ps := r.paths[p]; ps != nil && ps.current != nil && !ps.current.direct() && !ps.current.conn.IsClosed() {
		return ps.current.conn
	}
	return nil
}

// directTo returns a direct connection to p that is known to work, or nil.
func (r *router) directTo(p peer.ID) network.Conn {
	r.mu.Lock()
	defer r.mu.Unlock()
	if ps := r.paths[p]; ps != nil {
		if l := ps.workingDirect(); l != nil {
			return l.conn
		}
	}
	return nil
}

// retired reports whether a connection is a circuit that is no longer chosen, and will soon be closed.
func (r *router) retired(c network.Conn) bool {
	return isCircuit(c.RemoteMultiaddr()) && r.circuitTo(c.RemotePeer()) != c
}

// newStream opens a stream on the chosen path to p. It dials if there is none.
func (r *router) newStream(ctx context.Context, p peer.ID, proto protocol.ID) (network.Stream, error) {
	if err := r.connect(ctx, p); err != nil {
		return nil, err
	}
	if c := r.circuitTo(p); c != nil {
		return openOn(ctx, c, proto)
	}
	return r.h.NewStream(ctx, p, proto)
}

// connect dials p until there is any connection. A dial to a member behind NAT gets no
// response, but that member's own dial or a circuit may arrive meanwhile.
func (r *router) connect(ctx context.Context, p peer.ID) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	r.mu.Lock()
	if ps := r.paths[p]; ps != nil {
		defer context.AfterFunc(ps.unreached, cancel)()
	}
	r.mu.Unlock()
	_, err := r.h.Network().DialPeer(ctx, p)
	if err != nil && r.h.Network().Connectedness(p) != network.Connected {
		return err
	}
	return nil
}
