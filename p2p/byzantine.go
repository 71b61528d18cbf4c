//go:build byzantine

package p2p

import (
	"sync"

	"github.com/libp2p/go-libp2p/core/network"
)

func init() {
	intercept = func(s network.Stream) network.Stream {
		return cuttable{tap(lag(s)), s.Conn().LocalPeer().String()}
	}
}

// cutProtocols holds, by cutKey, what to call when data is dropped.
var cutProtocols sync.Map

type cutKey struct{ host, proto string }

// CutProtocol lets nothing of one protocol in or out of this host until the result
// is called. No firewall can do that, since one connection carries all protocols.
func (h *Host) CutProtocol(proto string, dropped func()) (restore func()) {
	key := cutKey{h.ID(), string(wireID(proto))}
	cutProtocols.Store(key, dropped)
	return func() { cutProtocols.Delete(key) }
}

// cuttable is a stream that is reset when data would pass while its protocol is cut.
type cuttable struct {
	network.Stream
	host string
}

func (s cuttable) cut() bool {
	dropped, cut := cutProtocols.Load(cutKey{s.host, string(s.Protocol())})
	if cut {
		dropped.(func())()
		_ = s.Reset()
	}
	return cut
}

func (s cuttable) Read(b []byte) (int, error) {
	n, err := s.Stream.Read(b)
	if s.cut() {
		return 0, network.ErrReset
	}
	return n, err
}

func (s cuttable) Write(b []byte) (int, error) {
	if s.cut() {
		return 0, network.ErrReset
	}
	return s.Stream.Write(b)
}

// Divert gives the frames that this host queues for peers on a protocol to f,
// and sends what f returns in place of each, until the result is called. See
// node/byzantine.go.
func (h *Host) Divert(proto string, peers []string, f func(peer string, frame []byte) [][]byte) (restore func()) {
	var undo []func()
	for _, id := range peers {
		real, err := h.queueTo(id, proto)
		if err != nil {
			continue
		}
		diverted := &queue{h: h, to: real.to, wake: make(chan struct{}, 1)}
		end := make(chan struct{})
		h.wg.Go(func() {
			for {
				select {
				case <-diverted.wake:
				case <-end:
					return
				case <-h.ctx.Done():
					return
				}
				for _, frame := range diverted.takeAll() {
					for _, other := range f(id, frame) {
						_ = real.add(other, false) // a full queue drops it
					}
				}
			}
		})
		h.setQueue(diverted)
		undo = append(undo, func() {
			h.setQueue(real)
			close(end)
		})
	}
	return func() {
		for _, f := range undo {
			f()
		}
	}
}

func (h *Host) setQueue(q *queue) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.queues[q.to] = q
}
