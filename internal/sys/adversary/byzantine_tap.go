//go:build byzantine

package adversary

import (
	"bytes"
	"context"
	"encoding/binary"
	"math/rand/v2"
	"sync"
	"sync/atomic"
)

// frame is a unit of package p2p: a 32-bit length, a kind that the length counts, and a body.
type frame struct {
	kind  byte
	body  []byte
	hello bool // the first one of its stream
}

const headSize = 5

func (f frame) head(bodySize int) []byte {
	return append(binary.BigEndian.AppendUint32(nil, uint32(bodySize+1)), f.kind)
}

func (f frame) encode() []byte { return append(f.head(len(f.body)), f.body...) }

func (f frame) with(body []byte) frame { return frame{f.kind, body, f.hello} }

// splitter cuts one direction of a stream into frames.
type splitter struct {
	limit   int // larger frames are skipped; 0: none is
	skip    int
	pending []byte
	greeted bool
}

// split calls each for the frames that b completes.
func (s *splitter) split(b []byte, each func(frame) error) error {
	skipped := min(s.skip, len(b))
	s.skip, s.pending = s.skip-skipped, append(s.pending, b[skipped:]...)
	for len(s.pending) >= headSize {
		end := max(headSize-1+int(binary.BigEndian.Uint32(s.pending)), headSize)
		if len(s.pending) < end {
			if s.limit > 0 && end > s.limit {
				s.skip, s.pending, s.greeted = end-len(s.pending), nil, true
			}
			return nil
		}
		f := frame{s.pending[headSize-1], s.pending[headSize:end:end], !s.greeted}
		if s.pending, s.greeted = s.pending[end:], true; len(s.pending) == 0 {
			s.pending = nil
		}
		if err := each(f); err != nil {
			return err
		}
	}
	return nil
}

// Tap passes the frames that the node writes to a stream through the current episode.
type Tap struct {
	adversary      *Adversary
	conn           Conn
	peer, protocol string
	served         bool
	in, out        splitter
	request        atomic.Pointer[[]byte]
	sender         *sender // of the last episode that has affected this stream
}

// Tap wraps a stream on which nothing has been read or written.
func (a *Adversary) Tap(conn Conn, peer, protocol string, served bool) *Tap {
	return &Tap{adversary: a, conn: conn, peer: peer, protocol: protocol, served: served, in: splitter{limit: maxRemembered}}
}

// Read changes nothing, and remembers frames for replays.
func (t *Tap) Read(b []byte) (int, error) {
	n, err := t.conn.Read(b)
	_ = t.in.split(b[:n], func(f frame) error { // never fails
		t.request.Store(&f.body)
		t.adversary.corpus.add(t.protocol, !t.served, f)
		return nil
	})
	return n, err
}

// Write holds back the beginning of a frame until its end is written.
func (t *Tap) Write(b []byte) (int, error) { return len(b), t.out.split(b, t.write) }

func (t *Tap) write(f frame) error {
	t.adversary.corpus.add(t.protocol, t.served, f)
	found, _ := t.adversary.active.Load(t.protocol)
	p, _ := found.(*performance)
	if p == nil || p.direction != "both" && t.served != (p.direction == "served") || !p.hits(t.peer) {
		_, err := t.conn.Write(f.encode())
		return err
	}
	if t.sender == nil || t.sender.performance != p {
		t.sender = &sender{performance: p, conn: t.conn, random: p.newRandom(), served: t.served}
	}
	if request := t.request.Load(); request != nil {
		t.sender.request = *request
	}
	defer context.AfterFunc(p.ctx, func() { _ = t.conn.Reset() })()
	return t.sender.handle(f)
}

// Bounds of the corpus, which the honest nodes of the test build keep too.
const (
	maxRemembered = 16 << 10 // bytes of a frame
	maxKinds      = 16       // first bytes, for each protocol and side
)

// corpus holds frames that this node has sent or received: the first and the latest
// for each protocol, side and first byte.
type corpus struct {
	mu     sync.Mutex
	frames map[side][][2]frame
}

type side struct {
	protocol string
	served   bool
}

func (c *corpus) add(protocol string, served bool, f frame) {
	if f.hello || len(f.body) == 0 || len(f.body) > maxRemembered {
		return
	}
	f.body = bytes.Clone(f.body)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.frames == nil {
		c.frames = map[side][][2]frame{}
	}
	known := c.frames[side{protocol, served}]
	for i := range known {
		if known[i][0].body[0] == f.body[0] {
			known[i][1] = f
			return
		}
	}
	if len(known) < maxKinds {
		c.frames[side{protocol, served}] = append(known, [2]frame{f, f})
	}
}

// sample returns otherwise if the corpus has no such frame.
func (c *corpus) sample(r *rand.Rand, protocol string, served bool, otherwise frame) frame {
	c.mu.Lock()
	defer c.mu.Unlock()
	if known := c.frames[side{protocol, served}]; len(known) > 0 {
		return pick(r, known...)[r.IntN(2)]
	}
	return otherwise
}
