package p2p

import (
	"bytes"
	"context"
	"io"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/p2p/protocol/circuitv2/pb"
	"github.com/libp2p/go-libp2p/p2p/protocol/circuitv2/relay"
	"github.com/libp2p/go-libp2p/p2p/protocol/circuitv2/util"
)

// relayHost is the host as libp2p's relay service sees it. It keeps the circuits within the peers' budgets. libp2p's own
// limits do not fit: they end long circuits, and they let one source use up all circuits to a destination.
type relayHost struct {
	circuitHost

	mu       sync.Mutex
	carried  slots
	forwards map[*forwardedStream]bool
}

func startRelay(r *router) (io.Closer, error) {
	h := &relayHost{circuitHost: circuitHost{r.h, r}, carried: slots{}, forwards: map[*forwardedStream]bool{}}
	return relay.New(h, relay.WithResources(relay.Resources{
		ReservationTTL:        100 * 365 * 24 * time.Hour, // it ends with the connection, whatever the two clocks say
		MaxReservations:       maxConns,
		MaxReservationsPerIP:  maxConns,
		MaxReservationsPerASN: maxConns,
		MaxCircuits:           math.MaxInt,
		BufferSize:            writeBuffer,
	}))
}

// NewStream opens the half of a circuit that leads to its destination.
func (h *relayHost) NewStream(ctx context.Context, p peer.ID, protos ...protocol.ID) (network.Stream, error) {
	s, err := h.circuitHost.NewStream(ctx, p, protos...)
	if err != nil {
		return nil, err
	}
	return h.forward(s, s, func() {}), nil
}

// SetStreamHandler checks each request before libp2p reads it again.
func (h *relayHost) SetStreamHandler(proto protocol.ID, handle network.StreamHandler) {
	h.serveMembers(proto, func(s network.Stream) {
		var seen bytes.Buffer
		var request pb.HopMessage
		reader := util.NewDelimitedReader(io.TeeReader(s, &seen), smallFrame)
		defer reader.Close()
		_ = s.SetReadDeadline(time.Now().Add(h.router.cfg.CallTimeout)) // yamux returns no error
		release, ok := func() {}, reader.ReadMsg(&request) == nil
		if ok && request.GetType() == pb.HopMessage_CONNECT {
			release, ok = h.admit(ends{s.Conn().RemotePeer(), peer.ID(request.GetPeer().GetId())})
		}
		if !ok {
			_ = s.Reset()
			return
		}
		handle(h.forward(s, io.MultiReader(&seen, s), release))
	})
}

// admit takes the slot of a circuit.
func (h *relayHost) admit(e ends) (release func(), ok bool) {
	r := h.router
	if r.directTo(e.to) == nil || e.from == e.to || !r.isMember(e.to) {
		return nil, false
	}
	operators := map[peer.ID]string{}
	for _, p := range []peer.ID{e.from, e.to} {
		if !r.votes(peerText(p)) {
			operators[p] = r.operatorOf(p)
		}
	}
	atVoter := r.votes(r.ID())
	h.mu.Lock()
	defer h.mu.Unlock()
	if !h.carried.take(e, operators, atVoter) {
		return nil, false
	}
	// The destination counts new circuits against this host's rate of connections.
	free := time.Now().Add(circuitInterval)
	return func() {
		time.AfterFunc(time.Until(free), func() {
			h.mu.Lock()
			defer h.mu.Unlock()
			delete(h.carried, e)
		})
	}, true
}

func (h *relayHost) forward(s network.Stream, from io.Reader, release func()) network.Stream {
	conn := s.Conn()
	f := &forwardedStream{Stream: s, from: from, ctx: h.router.ctx, budget: h.router.accountOf(conn.RemotePeer()).relayed}
	f.release = sync.OnceFunc(func() {
		release()
		h.mu.Lock()
		defer h.mu.Unlock()
		delete(h.forwards, f)
	})
	whenCrowded(conn, func() { h.shed(conn) })
	h.mu.Lock()
	defer h.mu.Unlock()
	h.forwards[f] = true
	return f
}

// shed ends the circuits whose data from a connection waits for their other end. Otherwise a member that
// does not read could push an honest member's connection to this host beyond maxSegments.
func (h *relayHost) shed(conn network.Conn) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for f := range h.forwards {
		if f.Conn() == conn && !f.reading.Load() {
			go func() { _ = f.Stream.Reset() }() // the slot stays taken until libp2p has ended both halves
		}
	}
}

// forwardedStream is one half of a circuit at its relay. What the peer sends counts against the peer's rate.
type forwardedStream struct {
	network.Stream
	from    io.Reader
	ctx     context.Context
	budget  pace
	reading atomic.Bool
	release func()
}

func (s *forwardedStream) Read(b []byte) (int, error) {
	s.reading.Store(true)
	n, err := s.from.Read(b)
	s.reading.Store(false)
	if err != nil {
		return n, err
	}
	return n, s.budget.spend(s.ctx, time.Second/relayedFramesPerSecond+time.Duration(n)*time.Second/relayedBytesPerSecond)
}

func (s *forwardedStream) Close() error {
	defer s.release()
	return s.Stream.Close()
}

func (s *forwardedStream) Reset() error {
	defer s.release()
	return s.Stream.Reset()
}
