package p2p

import (
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
	"syscall"

	"github.com/libp2p/go-libp2p/core/control"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/multiformats/go-multiaddr"

	"github.com/deliberd/deliberd/machine"
)

// gater lets admitted peers through at the connection and nobody else: the
// Noise handshake has proved the peer id when InterceptSecured is asked.
// Peers that may hear why they are refused are let through as far as their
// streams' refusal, when they call. Only members may connect through a relay,
// and only the router chooses relays.
type gater struct{ h *Host }

func (g gater) InterceptPeerDial(p peer.ID) bool                        { return g.h.admitted(p) }
func (g gater) InterceptAddrDial(_ peer.ID, a multiaddr.Multiaddr) bool { return !isCircuit(a) }
func (g gater) InterceptAccept(network.ConnMultiaddrs) bool             { return true }
func (g gater) InterceptSecured(dir network.Direction, p peer.ID, c network.ConnMultiaddrs) bool {
	ok := g.h.admitted(p) || dir == network.DirInbound && g.h.refusal(p) != nil
	if isCircuit(c.RemoteMultiaddr()) {
		ok = g.h.router.isMember(p)
	}
	if !ok {
		g.h.log.Info("peer refused at the connection", "peer", p)
	}
	return ok
}
func (g gater) InterceptUpgraded(network.Conn) (bool, control.DisconnectReason) { return true, 0 }

func (h *Host) admitted(p peer.ID) bool {
	return !h.barred(p) && h.cfg.Admit(peerText(p))
}

// refusal is all that a peer hears which is not admitted; nil for those who are,
// and for strangers, who hear nothing.
func (h *Host) refusal(p peer.ID) *machine.Refusal {
	id := p.String()
	switch {
	case h.barred(p) || h.cfg.Admit(id):
		return nil
	case h.cfg.Removed != nil && h.cfg.Removed(id):
		return machine.Refuse(CodeRemoved, "a removed node needs a new data directory and an invitation", "node %s is no longer a member", id)
	case h.cfg.Refusal != nil:
		return h.cfg.Refusal(id)
	}
	return nil
}

func parseGenesis(s string) (g [32]byte, err error) {
	raw, err := hex.DecodeString(s)
	if err != nil || len(raw) != len(g) || strings.ToLower(s) != s {
		return g, fmt.Errorf("p2p: a genesis hash is 64 lower-case hex digits, got %q", s)
	}
	copy(g[:], raw)
	return g, nil
}

// wsaeAddrInUse is EADDRINUSE on Windows.
const wsaeAddrInUse = syscall.Errno(10048)

func listenError(addrs []string, err error) *machine.Refusal {
	// libp2p joins the errors of all addresses into one text.
	if errors.Is(err, syscall.EADDRINUSE) || strings.Contains(err.Error(), "address already in use") || strings.Contains(err.Error(), wsaeAddrInUse.Error()) {
		return machine.Refuse(CodePortInUse, "stop the other process, or choose another port with --listen", "cannot listen on %s: the port is in use", strings.Join(addrs, ", "))
	}
	return machine.Refuse(CodeBadAddress, "listen on an address of this machine, or on all: /ip4/0.0.0.0/tcp/7701", "cannot listen on %s: %v", strings.Join(addrs, ", "), err)
}
