package p2p

import (
	"context"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
)

// All streams of a yamux connection share one send queue, which pongs overtake. So a peer that
// pings and reads slowly keeps the queue full and the connection alive. yamux waits for that
// queue without a deadline in Reset and Close, and forgets a stream's deadlines when the peer
// resets it. This file makes every call on a stream end in time all the same.
const (
	endWait      = 10 * time.Millisecond // after which Reset and Close continue in the background
	overdueAfter = time.Second           // beyond its deadline, after which a call ends the connection
)

// timelyMuxer is a multiplexer whose calls do not outlast their deadlines or their streams.
type timelyMuxer struct{ network.Multiplexer }

// NewConn implements [network.Multiplexer].
func (m timelyMuxer) NewConn(c net.Conn, isServer bool, scope network.PeerScope) (network.MuxedConn, error) {
	muxed, err := m.Multiplexer.NewConn(c, isServer, scope)
	if err != nil {
		return nil, err
	}
	return timelyConn{muxed}, nil
}

type timelyConn struct{ network.MuxedConn }

// OpenStream implements [network.MuxedConn]. yamux keeps a stream that it could not announce, and
// what the peer sends on it, until the connection ends.
func (c timelyConn) OpenStream(ctx context.Context) (network.MuxedStream, error) {
	began := time.Now()
	s, err := c.MuxedConn.OpenStream(ctx)
	if err != nil && time.Since(began) > overdueAfter {
		go c.abort()
	}
	return c.watch(s, err)
}

// AcceptStream implements [network.MuxedConn].
func (c timelyConn) AcceptStream() (network.MuxedStream, error) {
	return c.watch(c.MuxedConn.AcceptStream())
}

func (c timelyConn) watch(s network.MuxedStream, err error) (network.MuxedStream, error) {
	if err != nil {
		return nil, err
	}
	return &timelyStream{MuxedStream: s, reads: watchdog{conn: c}, writes: watchdog{conn: c}}, nil
}

func (c timelyConn) abort() { _ = c.Close() } // its streams report the end

type timelyStream struct {
	network.MuxedStream
	reads, writes watchdog
	ended         atomic.Bool
}

func (s *timelyStream) Read(b []byte) (int, error) {
	s.reads.count(1)
	defer s.reads.count(-1)
	return s.outcome(s.MuxedStream.Read(b))
}

func (s *timelyStream) Write(b []byte) (int, error) {
	s.writes.count(1)
	defer s.writes.count(-1)
	return s.outcome(s.MuxedStream.Write(b))
}

// outcome hides the deadline by which end interrupts a call.
func (s *timelyStream) outcome(n int, err error) (int, error) {
	if err != nil && s.ended.Load() && timedOut(err) {
		err = network.ErrReset
	}
	return n, err
}

func (s *timelyStream) SetDeadline(t time.Time) error {
	if err := s.SetReadDeadline(t); err != nil {
		return err
	}
	return s.SetWriteDeadline(t)
}

func (s *timelyStream) SetReadDeadline(t time.Time) error {
	return s.reads.limit(t, &s.ended, s.MuxedStream.SetReadDeadline)
}

func (s *timelyStream) SetWriteDeadline(t time.Time) error {
	return s.writes.limit(t, &s.ended, s.MuxedStream.SetWriteDeadline)
}

func (s *timelyStream) Close() error { return s.end(s.MuxedStream.Close) }

func (s *timelyStream) Reset() error { return s.end(s.MuxedStream.Reset) }

func (s *timelyStream) ResetWithError(code network.StreamErrorCode) error {
	return s.end(func() error { return s.MuxedStream.ResetWithError(code) })
}

// end interrupts the stream's calls, and tells the peer. The stream keeps its receive window
// until then, so the peer's allowance bounds the goroutines that wait.
func (s *timelyStream) end(tell func() error) error {
	if s.ended.Swap(true) {
		return nil
	}
	_ = s.SetDeadline(time.Now()) // yamux returns no error
	told := make(chan error, 1)
	go func() { told <- tell() }()
	select {
	case err := <-told:
		return err
	case <-time.After(endWait):
		return nil
	}
}

// watchdog ends the connection when a call in one direction of a stream is overdue.
type watchdog struct {
	conn timelyConn

	mu       sync.Mutex
	calls    int
	deadline time.Time
	timer    *time.Timer
	warned   bool // the timer has fired once
}

func (w *watchdog) count(calls int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.calls += calls
	w.arm()
}

// limit sets the deadline, here and in yamux. That of an ended stream stays in the past.
func (w *watchdog) limit(t time.Time, ended *atomic.Bool, set func(time.Time) error) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if ended.Load() {
		t = time.Now()
	}
	w.deadline = t
	w.arm()
	return set(t)
}

// arm starts or stops the timer. The caller holds mu.
func (w *watchdog) arm() {
	w.warned = false
	if w.timer != nil {
		w.timer.Stop()
	}
	if w.calls == 0 || w.deadline.IsZero() {
		return
	}
	wait := max(time.Until(w.deadline), 0) + overdueAfter/2
	if w.timer == nil {
		w.timer = time.AfterFunc(wait, w.fire)
	} else {
		w.timer.Reset(wait)
	}
}

// fire acts the second time, because after a pause of the process all timers are due at once.
func (w *watchdog) fire() {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case w.calls == 0 || w.deadline.IsZero() || time.Now().Before(w.deadline):
	case w.warned:
		go w.conn.abort()
	default:
		w.warned = true
		w.timer.Reset(overdueAfter / 2)
	}
}
