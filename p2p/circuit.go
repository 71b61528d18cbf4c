package p2p

import (
	"bytes"
	"context"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/core/transport"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	"github.com/libp2p/go-libp2p/p2p/protocol/circuitv2/client"
	"github.com/multiformats/go-multiaddr"
)

// circuits is libp2p's transport for relayed connections. Such a connection has its own Noise session,
// so a relay can delay or end it, but cannot read or change it.
//
// The swarm dials no peer that it is connected to, but a circuit must be open before a doubtful connection is
// closed. So the router dials with the transport itself, and hands the result to the swarm through a listener.
type circuits struct {
	*client.Client
	host   circuitHost
	dialed *handover
}

func circuitAddr(relay peer.ID) multiaddr.Multiaddr {
	return multiaddr.StringCast("/p2p/" + relay.String() + "/p2p-circuit")
}

func isCircuit(a multiaddr.Multiaddr) bool {
	_, err := a.ValueForProtocol(multiaddr.P_CIRCUIT)
	return err == nil
}

func startCircuits(r *router) (_ *circuits, err error) {
	c := &circuits{host: circuitHost{r.h, r}, dialed: &handover{conns: make(chan transport.CapableConn)}}
	c.dialed.ctx, c.dialed.cancel = context.WithCancel(context.Background())
	if c.Client, err = client.New(c.host, r.h.Upgrader); err != nil {
		return nil, err
	}
	connections := r.h.Network().(*swarm.Swarm)
	if err := connections.AddTransport(c); err != nil {
		return nil, err
	}
	c.Start()
	return c, connections.Listen(c.Listener().Multiaddr(), circuitAddr(r.h.ID()))
}

// Listen implements [transport.Transport]. The address with the host's own ID stands for the circuits that it dials.
func (c *circuits) Listen(at multiaddr.Multiaddr) (transport.Listener, error) {
	if at.Equal(circuitAddr(c.host.ID())) {
		return c.dialed, nil
	}
	return c.Client.Listen(at)
}

// reserve lets other members reach this host through a relay, for as long as the two stay connected.
func (c *circuits) reserve(ctx context.Context, relay peer.ID) error {
	ctx, cancel := context.WithTimeout(ctx, c.host.router.cfg.CallTimeout)
	defer cancel()
	_, err := client.Reserve(ctx, c.host, peer.AddrInfo{ID: relay})
	return err
}

// open connects to p through a relay.
func (c *circuits) open(relay, p peer.ID) error {
	ctx, cancel := context.WithTimeout(c.host.router.ctx, c.host.router.cfg.DialTimeout)
	defer cancel()
	conn, err := c.Dial(ctx, circuitAddr(relay), p)
	if err != nil {
		return err
	}
	select {
	case c.dialed.conns <- conn:
		return nil
	case <-ctx.Done():
		_ = conn.Close() // nothing has used it
		return ctx.Err()
	}
}

// handover is a [transport.Listener] that accepts the connections which are sent to it.
type handover struct {
	conns  chan transport.CapableConn
	ctx    context.Context
	cancel context.CancelFunc
}

func (l *handover) Accept() (transport.CapableConn, error) {
	select {
	case c := <-l.conns:
		return c, nil
	case <-l.ctx.Done():
		return nil, transport.ErrListenerClosed
	}
}

func (l *handover) Close() error {
	l.cancel()
	return nil
}

func (*handover) Addr() net.Addr { return new(client.NetAddr) }

func (*handover) Multiaddr() multiaddr.Multiaddr { return multiaddr.StringCast("/p2p-circuit") }

// circuitHost is the host as libp2p's relay client sees it: it has only direct connections to members.
type circuitHost struct {
	host.Host
	router *router
}

// NewStream implements [host.Host].
func (h circuitHost) NewStream(ctx context.Context, p peer.ID, protos ...protocol.ID) (network.Stream, error) {
	conn := h.router.directTo(p)
	if conn == nil {
		return nil, network.ErrNoConn
	}
	ctx, cancel := context.WithTimeout(ctx, h.router.cfg.DialTimeout)
	defer cancel()
	s, err := openOn(ctx, conn, protos[0])
	if err != nil {
		return nil, err
	}
	limit, _ := ctx.Deadline()
	return &handshakeStream{Stream: s, limit: limit}, nil
}

// SetStreamHandler implements [host.Host].
func (h circuitHost) SetStreamHandler(proto protocol.ID, handle network.StreamHandler) {
	h.serveMembers(proto, func(s network.Stream) { handle(&acceptedStream{Stream: s}) })
}

func (h circuitHost) serveMembers(proto protocol.ID, handle network.StreamHandler) {
	r := h.router
	h.Host.SetStreamHandler(proto, func(s network.Stream) {
		p := s.Conn().RemotePeer()
		if relayOf(s.Conn()) != "" || !r.isMember(p) || r.accountOf(p).relayed.spend(r.ctx, time.Second/relayRequestsPerSecond) != nil {
			_ = s.Reset()
			return
		}
		handle(s)
	})
}

// handshakeStream shortens the first deadline, which is that of the relay protocol's handshake. libp2p would wait
// a minute for a relay that does not respond, and would try no other relay to the same peer meanwhile.
type handshakeStream struct {
	network.Stream
	limit time.Time
	begun atomic.Bool
}

func (s *handshakeStream) SetDeadline(t time.Time) error {
	if !s.begun.Swap(true) {
		t = s.limit
	}
	return s.Stream.SetDeadline(t)
}

// acceptedStream holds back the response to a relay until the connection's own handshake begins. libp2p writes
// all responses in one goroutine, so a relay that does not read would keep out the circuits of all others.
type acceptedStream struct {
	network.Stream
	holding  atomic.Bool
	timed    atomic.Bool // the response's write deadline has been set
	response bytes.Buffer
	flush    sync.Once
}

// SetWriteDeadline tells the response from later data: libp2p sets a deadline before it, and lifts that after it.
func (s *acceptedStream) SetWriteDeadline(t time.Time) error {
	s.holding.Store(!s.timed.Swap(true))
	return s.Stream.SetWriteDeadline(t)
}

func (s *acceptedStream) Write(b []byte) (int, error) {
	if s.holding.Load() {
		return s.response.Write(b)
	}
	s.flush.Do(func() { _, _ = s.response.WriteTo(s.Stream) }) // the next write fails too
	return s.Stream.Write(b)
}
