package transport

import (
	"time"

	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// Streams are reused between calls. All are tracked, so that stopping or muting ends every exchange at once.

// MaxPooled bounds idle streams to one voter; raft uses one for heartbeats and
// one for what it does not pipeline.
const MaxPooled = 3

// Tagged completes a request.
func (t *Transport) Tagged(frame []byte) []byte { return append(frame, t.Tag[:]...) }

// Call is one message and the body of its reply.
func (t *Transport) Call(to string, frame []byte, limit time.Duration) ([]byte, error) {
	s, err := t.get(to)
	if err != nil {
		return nil, err
	}
	s.SetDeadline(time.Now().Add(limit))
	if err = s.Send(t.Tagged(frame)); err == nil {
		var b []byte
		if b, err = s.Recv(); err == nil {
			t.put(to, s)
			return wire.ParseReply(b)
		}
	}
	t.drop(s)
	return nil, err
}

// get takes an idle stream or opens one, and counts it as live.
func (t *Transport) get(to string) (*p2p.Stream, error) {
	if t.Stopped() {
		return nil, wire.ErrStopped
	}
	t.mu.Lock()
	if idle := t.pool[to]; len(idle) > 0 {
		s := idle[len(idle)-1]
		t.pool[to] = idle[:len(idle)-1]
		t.live[s] = true
		t.mu.Unlock()
		return s, nil
	}
	t.mu.Unlock()
	return t.open(to)
}

func (t *Transport) open(to string) (*p2p.Stream, error) {
	s, err := t.host.Open(t.Ctx, to, p2p.Raft)
	if err != nil {
		return nil, err
	}
	t.mu.Lock()
	t.live[s] = true
	t.mu.Unlock()
	if t.Stopped() {
		t.drop(s)
		return nil, wire.ErrStopped
	}
	return s, nil
}

func (t *Transport) put(to string, s *p2p.Stream) {
	s.SetDeadline(time.Time{})
	t.mu.Lock()
	delete(t.live, s)
	keep := !t.Stopped() && len(t.pool[to]) < MaxPooled
	if keep {
		t.pool[to] = append(t.pool[to], s)
	}
	t.mu.Unlock()
	if !keep {
		s.Reset()
	}
}

// finish ends a stream in order.
func (t *Transport) finish(s *p2p.Stream) {
	t.mu.Lock()
	delete(t.live, s)
	t.mu.Unlock()
	if s.Close() != nil {
		s.Reset()
	}
}

// drop resets a stream, and with it the idle ones to the same peer: when one
// fails the others have likely failed too.
func (t *Transport) drop(s *p2p.Stream) {
	s.Reset()
	t.mu.Lock()
	delete(t.live, s)
	idle := t.pool[s.Peer()]
	delete(t.pool, s.Peer())
	t.mu.Unlock()
	for _, x := range idle {
		x.Reset()
	}
}

// ResetAll ends all streams, in use or idle.
func (t *Transport) ResetAll() {
	t.mu.Lock()
	defer t.mu.Unlock()
	for s := range t.live {
		s.Reset()
	}
	for id := range t.pool {
		for _, s := range t.pool[id] {
			s.Reset()
		}
		delete(t.pool, id)
	}
}
