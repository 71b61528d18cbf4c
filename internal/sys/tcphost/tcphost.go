// Package tcphost assembles a libp2p host from the parts that nodes use: TCP, Noise, yamux and
// the identify protocol. It replaces libp2p.New, which links QUIC, WebRTC, WebTransport and a
// dependency injection framework into every program that imports it.
package tcphost

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"time"

	"github.com/libp2p/go-libp2p/core/connmgr"
	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/sec"
	"github.com/libp2p/go-libp2p/core/transport"
	basichost "github.com/libp2p/go-libp2p/p2p/host/basic"
	"github.com/libp2p/go-libp2p/p2p/host/eventbus"
	"github.com/libp2p/go-libp2p/p2p/host/peerstore/pstoremem"
	"github.com/libp2p/go-libp2p/p2p/muxer/yamux"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	"github.com/libp2p/go-libp2p/p2p/net/upgrader"
	"github.com/libp2p/go-libp2p/p2p/security/noise"
	"github.com/libp2p/go-libp2p/p2p/transport/tcp"
	"github.com/multiformats/go-multiaddr"

	"github.com/deliberd/deliberd/internal/sys/sockets"
)

// Config lists the parts of a host. Only Key is required.
type Config struct {
	Key       crypto.PrivKey
	UserAgent string                  // what the identify protocol tells peers
	Muxer     network.Multiplexer     // must speak yamux; nil: yamux with its defaults
	Gater     connmgr.ConnectionGater // nil: every peer may connect
	Conns     connmgr.ConnManager     // nil: connections are never trimmed
	Resources network.ResourceManager // nil: no limits
	Dialer    tcp.ContextDialer       // nil: the system's
	TCP       []tcp.Option
	Swarm     []swarm.Option
}

// Host is a running libp2p host.
type Host struct {
	*basichost.BasicHost
	// Upgrader secures and multiplexes raw connections under the host's gater and limits. A further
	// transport, such as the client of libp2p's circuit relay, is built from it.
	Upgrader transport.Upgrader

	clamps *clamps
}

// New starts a host that does not listen yet. Closing the host closes cfg.Conns and cfg.Resources;
// after an error the caller must close them.
func New(cfg Config) (*Host, error) {
	upgrade, err := newUpgrader(cfg)
	if err != nil {
		return nil, fmt.Errorf("set up Noise and yamux: %w", err)
	}
	id, err := peer.IDFromPrivateKey(cfg.Key)
	if err != nil {
		return nil, fmt.Errorf("derive the peer ID: %w", err)
	}
	peers, err := pstoremem.NewPeerstore()
	if err != nil {
		return nil, fmt.Errorf("create the peer store: %w", err)
	}
	if err := errors.Join(peers.AddPrivKey(id, cfg.Key), peers.AddPubKey(id, cfg.Key.GetPublic())); err != nil {
		return nil, abandon("store the host's key", err, peers)
	}
	bus := eventbus.NewBus()
	options := []swarm.Option{swarm.WithConnectionGater(cfg.Gater), swarm.WithResourceManager(cfg.Resources)}
	connections, err := swarm.NewSwarm(id, peers, bus, append(options, cfg.Swarm...)...)
	if err != nil {
		return nil, abandon("create the swarm", err, peers)
	}
	clamped := &clamps{until: map[netip.Addr]time.Time{}}
	if err := addTCP(connections, upgrade, cfg, clamped); err != nil {
		return nil, abandon("add the TCP transport", err, connections, peers)
	}
	basic, err := basichost.NewHost(connections, &basichost.HostOpts{
		EventBus:    bus,
		ConnManager: cfg.Conns,
		UserAgent:   cfg.UserAgent,
	})
	if err != nil {
		return nil, abandon("create the host", err, connections, peers)
	}
	basic.Start()
	return &Host{BasicHost: basic, Upgrader: upgrade, clamps: clamped}, nil
}

// Close closes the connections before the services that watch them, in the order of libp2p.New.
func (h *Host) Close() error {
	return errors.Join(h.Network().Close(), h.BasicHost.Close())
}

func newUpgrader(cfg Config) (transport.Upgrader, error) {
	if cfg.Muxer == nil {
		cfg.Muxer = yamux.DefaultTransport
	}
	muxers := []upgrader.StreamMuxer{{ID: yamux.ID, Muxer: meteredMuxer{cfg.Muxer}}}
	security, err := noise.New(noise.ID, cfg.Key, muxers) // offering the muxer in the handshake saves a round trip
	if err != nil {
		return nil, err
	}
	return upgrader.New([]sec.SecureTransport{meteredSecurity{security}}, muxers, nil, cfg.Resources, cfg.Gater)
}

func addTCP(to *swarm.Swarm, upgrade transport.Upgrader, cfg Config, clamped *clamps) error {
	// Without the reuse of ports, a second process that listens on the same port is refused.
	options := append([]tcp.Option{tcp.DisableReuseport()}, cfg.TCP...)
	inMemory := sockets.Replacement()
	if cfg.Dialer == nil && inMemory != nil {
		cfg.Dialer = inMemory
	}
	if cfg.Dialer == nil {
		cfg.Dialer = &net.Dialer{Control: clamped.control}
	}
	options = append(options, tcp.WithDialerForAddr(func(multiaddr.Multiaddr) (tcp.ContextDialer, error) { return cfg.Dialer, nil }))
	overTCP, err := tcp.NewTCPTransport(upgrade, cfg.Resources, nil, options...)
	if err != nil {
		return err
	}
	if inMemory != nil {
		return to.AddTransport(replaced{overTCP, upgrade})
	}
	return to.AddTransport(overTCP)
}

// abandon closes the parts of a host that could not be completed.
func abandon(doing string, err error, parts ...io.Closer) error {
	for _, part := range parts {
		err = errors.Join(err, part.Close())
	}
	return fmt.Errorf("%s: %w", doing, err)
}
