//go:build byzantine

package p2p

import (
	"bytes"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
)

// lags holds the function that each host has given to [Host.Lag], by peer id.
var lags sync.Map

// Lag delays what this host writes to a peer on a protocol by what f returns at that moment.
// Writes keep their order. A negative delay resets the stream.
func (h *Host) Lag(f func(peer, proto string) time.Duration) { lags.Store(h.ID(), f) }

// lagging is a stream whose writes obey [Host.Lag].
type lagging struct {
	network.Stream
	host, peer string

	mu   sync.Mutex
	last chan struct{} // closed when the last delayed call is done; nil: none waits
}

func lag(s network.Stream) network.Stream {
	return &lagging{Stream: s, host: s.Conn().LocalPeer().String(), peer: s.Conn().RemotePeer().String()}
}

func (s *lagging) Write(b []byte) (int, error) {
	f, lags := lags.Load(s.host)
	if !lags {
		return s.Stream.Write(b)
	}
	proto, _ := nameOnWire(s.Protocol())
	delay := f.(func(peer, proto string) time.Duration)(s.peer, proto)
	if delay < 0 {
		_ = s.Reset()
		return 0, network.ErrReset
	}
	kept := bytes.Clone(b)
	if s.postpone(delay, func() { _, _ = s.Stream.Write(kept) }) { // the next read reports a broken stream
		return len(b), nil
	}
	return s.Stream.Write(b)
}

func (s *lagging) Close() error {
	if s.postpone(0, func() { _ = s.Stream.Close() }) {
		return nil
	}
	return s.Stream.Close()
}

// postpone has call run after a delay and after the earlier calls. It reports false, and does
// nothing, if there is nothing to wait for.
func (s *lagging) postpone(delay time.Duration, call func()) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	before, done := s.last, make(chan struct{})
	if delay == 0 && before == nil {
		return false
	}
	s.last = done
	time.AfterFunc(delay, func() {
		if before != nil {
			<-before
		}
		call()
		close(done)
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.last == done {
			s.last = nil
		}
	})
	return true
}
