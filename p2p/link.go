package p2p

import (
	"context"
	"io"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/multiformats/go-multistream"

	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/internal/sys/tcphost"
)

// echoProtocol sends back every byte that it receives.
const echoProtocol protocol.ID = "/deliberd/echo/1"

const (
	firstProbe = 4 * kib // fills whole packets, so it fails on a path that drops only large ones
	maxProbes  = 64      // that await their echo

	probeAfter  = time.Second     // without traffic in one of the two directions
	silentAfter = 2 * time.Second // without a received byte: the router looks for another path
	deadAfter   = 8 * time.Second // without a received byte: the router closes the connection in any case

	// A circuit is slow while a round trip takes longer than slowRoundTrip, unless its load explains that.
	slowRoundTrip      = 400 * time.Millisecond
	busyBytesPerSecond = mib
	// It is stalled while a round trip takes longer than silentAfter, and it carries too little to finish a download.
	trickleBytesPerSecond = 16 * kib
	// No tick counts for more than this, so that one burst does not excuse a long trickle.
	burstBytesPerSecond = 8 * trickleBytesPerSecond
)

// link is a connection to a member, and what the router has measured of it. The router's mutex guards it.
// Its durations add up ticks instead of reading the clock, so that a pause of this process counts against no peer.
type link struct {
	conn    network.Conn
	relay   peer.ID // empty if the connection is direct; otherwise the link is a circuit
	traffic *tcphost.Traffic
	due     chan struct{} // asks for a probe
	settled chan struct{} // closed when the first probe has returned or failed
	cancel  context.CancelFunc

	proven   bool // the first probe has returned
	exempt   bool // the peer does not echo, so its silence means nothing
	outlived bool // while it was silent, the peer was heard on another link
	busy     bool // it carried busyBytesPerSecond in the last tick

	throughput      float64 // bytes a second, as a moving average
	received, sent  int64   // bytes at the last tick
	unheard, unsent time.Duration
	age             time.Duration
	stable          time.Duration // for how long it has been working
	spare           time.Duration // for how long another link has been preferred
	slowFor         time.Duration
	stalledFor      time.Duration

	probes    []time.Time // when those that await their echo were sent
	roundTrip time.Duration
}

func (l *link) direct() bool { return l.relay == "" }

// silence is the time since the last received byte.
func (l *link) silence() time.Duration {
	if l.exempt || l.traffic.Received.Load() != l.received {
		return 0
	}
	return l.unheard
}

func (l *link) silent() bool { return l.silence() >= silentAfter }

func (l *link) works() bool { return l.proven && !l.silent() && !l.conn.IsClosed() }

// delay is the last round trip, or the age of the oldest unanswered probe if that is longer. A probe
// travels in one encrypted byte stream with all other data, so a relay cannot let it overtake.
func (l *link) delay() time.Duration {
	if len(l.probes) == 0 {
		return l.roundTrip
	}
	return max(l.roundTrip, time.Since(l.probes[0]))
}

func (l *link) slow() bool { return !l.direct() && !l.busy && l.delay() > slowRoundTrip }

// measure accounts for one tick, and asks for a probe if one is due.
func (l *link) measure() {
	received, sent := l.traffic.Received.Load(), l.traffic.Sent.Load()
	l.unheard = extend(l.unheard, received == l.received && !l.exempt)
	l.unsent = extend(l.unsent, sent == l.sent)
	perSecond := float64(received-l.received+sent-l.sent) / tick.Seconds()
	l.busy = perSecond >= busyBytesPerSecond
	l.throughput += (min(perSecond, burstBytesPerSecond) - l.throughput) / 8
	l.stalledFor = extend(l.stalledFor, !l.direct() && l.delay() > silentAfter && l.throughput < trickleBytesPerSecond)
	l.received, l.sent = received, sent
	l.age += tick
	l.stable = extend(l.stable, l.works())
	if l.slow() {
		l.slowFor += tick
	} else {
		l.slowFor = max(l.slowFor-tick/8, 0) // slowly, so that repeated short stalls add up
	}
	// A side that only receives probes too, because the sender's own probes may wait behind its data.
	if max(l.unheard, l.unsent) >= probeAfter || !l.direct() && l.age%probeAfter == 0 {
		signal(l.due)
	}
}

// extend adds a tick to the time for which a condition has held without interruption.
func extend(d time.Duration, holds bool) time.Duration {
	if holds {
		return d + tick
	}
	return 0
}

func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// watch begins to probe a connection, until the link is cancelled.
func (r *router) watch(c network.Conn) *link {
	ctx, cancel := context.WithCancel(r.ctx)
	l := &link{
		conn: c, relay: relayOf(c), traffic: tcphost.TrafficOf(c),
		due: make(chan struct{}, 1), settled: make(chan struct{}), cancel: cancel,
	}
	settle := sync.OnceFunc(func() { close(l.settled) })
	r.wg.Go(func() {
		defer settle()
		if !l.direct() {
			r.probe(ctx, l, settle)
			_ = c.Close() // every node that accepts circuits echoes
			return
		}
		retry(ctx, func() bool {
			r.update(func() { l.exempt = false })
			r.probe(ctx, l, settle)
			r.update(func() { l.exempt = !c.IsClosed() })
			return false
		})
	})
	if l.direct() {
		r.wg.Go(func() {
			<-l.settled
			retry(ctx, func() bool { return r.circuits.reserve(ctx, c.RemotePeer()) == nil })
		})
	}
	return l
}

// retry calls f with growing pauses, until it reports success or ctx ends.
func retry(ctx context.Context, f func() bool) {
	for pause := tick; ctx.Err() == nil && !f(); pause = min(2*pause, deadAfter) {
		_ = sleep.For(ctx, pause) // the loop checks ctx
	}
}

// probe sends the first probe, and then one byte whenever a probe is due. It returns when its stream fails.
func (r *router) probe(ctx context.Context, l *link, proven func()) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	s, err := openOn(ctx, l.conn, echoProtocol)
	if err != nil {
		return
	}
	context.AfterFunc(ctx, func() { _ = s.Reset() })
	began, buffer := time.Now(), make([]byte, firstProbe)
	if _, err := s.Write(buffer); err != nil {
		return
	}
	if _, err := io.ReadFull(s, buffer); err != nil {
		return
	}
	r.update(func() { l.proven, l.probes, l.roundTrip = true, nil, time.Since(began) })
	proven()
	signal(r.changed)
	r.wg.Go(func() { r.sendProbes(ctx, l, s) })
	for asked := true; asked; {
		if _, err := io.ReadFull(s, buffer[:1]); err != nil {
			return
		}
		r.update(func() {
			if asked = len(l.probes) > 0; asked {
				l.roundTrip, l.probes = time.Since(l.probes[0]), l.probes[1:]
			}
		})
	}
}

func (r *router) sendProbes(ctx context.Context, l *link, s network.Stream) {
	for {
		select {
		case <-l.due:
		case <-ctx.Done():
			return
		}
		var room bool
		r.update(func() {
			if room = len(l.probes) < maxProbes; room {
				l.probes = append(l.probes, time.Now())
			}
		})
		if room {
			_, _ = s.Write([]byte{0}) // the reader notices a failed stream
		}
	}
}

// echo serves echoProtocol to a member.
func (r *router) echo(s network.Stream) {
	defer func() { _ = s.Reset() }()
	p := s.Conn().RemotePeer()
	if !r.isMember(p) {
		return
	}
	budget, buffer := r.accountOf(p).echoes, make([]byte, firstProbe)
	for budget.spend(r.ctx, time.Second/echoesPerSecond) == nil {
		n, err := s.Read(buffer)
		if err == nil {
			_, err = s.Write(buffer[:n])
		}
		if err != nil {
			return
		}
	}
}

// openOn opens a stream on one connection. libp2p's host would choose the connection itself.
func openOn(ctx context.Context, c network.Conn, proto protocol.ID) (network.Stream, error) {
	s, err := c.NewStream(ctx)
	if err != nil {
		return nil, err
	}
	defer context.AfterFunc(ctx, func() { _ = s.Reset() })()
	if err = s.SetProtocol(proto); err == nil {
		err = multistream.SelectProtoOrFail(proto, s)
	}
	if err != nil {
		_ = s.Reset()
		return nil, err
	}
	return s, nil
}
