package tcphost

import (
	"github.com/libp2p/go-libp2p/core/transport"
	"github.com/libp2p/go-libp2p/p2p/transport/tcp"
	"github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"

	"github.com/deliberd/deliberd/internal/sys/sockets"
)

// replaced is the TCP transport on the network of [sockets.Replace]. libp2p has an option for
// the dialer, but none for the listener.
type replaced struct {
	*tcp.TcpTransport
	upgrade transport.Upgrader
}

// Listen implements [transport.Transport].
func (t replaced) Listen(at multiaddr.Multiaddr) (transport.Listener, error) {
	_, address, err := manet.DialArgs(at)
	if err != nil {
		return nil, err
	}
	raw, err := sockets.Listen(address)
	if err != nil {
		return nil, err
	}
	wrapped, err := manet.WrapNetListener(raw)
	if err != nil {
		return nil, abandon("listen on "+address, err, raw)
	}
	return t.upgrade.UpgradeGatedMaListener(t, t.upgrade.GateMaListener(wrapped)), nil
}
