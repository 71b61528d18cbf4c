package p2p

import (
	"bufio"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"

	"github.com/deliberd/deliberd/internal/sys/waitlock"
	"github.com/deliberd/deliberd/machine"
)

// The protocols nodes speak.
const (
	Raft    = "raft"    // ordering, between voters of one generation
	Notice  = "notice"  // commit notices, beside Raft
	Forward = "forward" // actions and reads to whoever can serve them
	Sync    = "sync"    // state and entries to whoever is behind
	BFT     = "bft"     // frames of pbft and attest
	Join    = "join"    // invitations
)

// Protocols lists all protocols.
var Protocols = []string{Raft, Notice, Forward, Sync, BFT, Join}

// sameGeneration holds the protocols that mean nothing across a reset. The
// others are how a node learns of one.
var sameGeneration = map[string]bool{Raft: true, Notice: true}

func wireID(name string) protocol.ID { return protocol.ID("/deliberd/" + name + "/1") }

// wireVersion stands in the top byte of the hello's generation, where e12b547 has 0. That
// release numbers entries by Raft's index, so the two cannot share a cluster.
const (
	wireVersion = 1
	wireShift   = 56
)

// helloSize is genesis, generation, and the number of the process.
const helloSize = 32 + 8 + 8

// Stream is a two-way sequence of frames with one peer. One goroutine may
// send while another receives.
type Stream struct {
	h          *Host
	s          network.Stream
	peer       string
	id         peer.ID
	generation uint64
	process    uint64 // the peer's, as its hello said; 0 before
	r          *bufio.Reader
	w          *bufio.Writer
	greeted    bool // the other side's hello has been checked
	once       sync.Once

	proto   string
	served  bool // the peer has opened it
	lane    *lane
	reading waitlock.Mutex            // held in Recv: see drain
	readBy  atomic.Pointer[time.Time] // the read deadline
	*claims                           // behind a pointer, so that a Stream stays comparable
}

// claims are what a stream holds of its peer's budget, and its waits for more.
type claims struct {
	held   holdings
	ctx    context.Context // ends the waits
	cancel context.CancelFunc
}

// intercept is replaced in the test build, which can cut one protocol: see byzantine.go.
var intercept = func(s network.Stream) network.Stream { return s }

func (h *Host) wrap(raw network.Stream, proto string) *Stream {
	raw = intercept(raw)
	id := raw.Conn().RemotePeer()
	s := &Stream{
		h: h, s: raw, peer: id.String(), id: id, proto: proto, lane: h.laneOf(route{id, proto}),
		r: bufio.NewReaderSize(raw, readBuffer), w: bufio.NewWriterSize(raw, writeBuffer),
	}
	s.claims = new(claims)
	s.ctx, s.cancel = context.WithCancel(h.ctx)
	return s
}

// Peer is the authenticated peer id at the other end.
func (s *Stream) Peer() string { return s.peer }

// Generation is the peer's raft generation as its hello said; 0 before the
// first frame has been received.
func (s *Stream) Generation() uint64 { return s.generation }

// SetDeadline bounds everything sent and received until changed; the zero
// time lifts it.
func (s *Stream) SetDeadline(t time.Time) {
	s.readBy.Store(&t)
	s.deadline(s.s.SetDeadline, t)
}

// SetReadDeadline is SetDeadline for receiving.
func (s *Stream) SetReadDeadline(t time.Time) {
	s.readBy.Store(&t)
	s.deadline(s.s.SetReadDeadline, t)
}

// SetWriteDeadline is SetDeadline for sending.
func (s *Stream) SetWriteDeadline(t time.Time) { s.deadline(s.s.SetWriteDeadline, t) }

// deadline ignores the error: a muxed stream gives one only when it is
// closed, and then reading and writing say so too.
func (s *Stream) deadline(set func(time.Time) error, t time.Time) { _ = set(t) }

// Send writes one frame and flushes it.
func (s *Stream) Send(frame []byte) error {
	if err := s.Write(frame); err != nil {
		return err
	}
	return s.Flush()
}

// Write puts one frame into the buffer; Flush sends what is there.
func (s *Stream) Write(frame []byte) error {
	most := s.lane.request
	if s.served {
		most = s.lane.response
	}
	if len(frame) > most {
		return machine.Refuse(CodeFrameTooLarge, "", "a frame has at most %d bytes, got %d", most, len(frame))
	}
	if s.served && s.lane.paced() {
		return s.respond(frame)
	}
	return s.write(frameOK, frame)
}

// Flush sends buffered frames.
func (s *Stream) Flush() error { return s.w.Flush() }

// SendError tells the peer why nothing more will come.
func (s *Stream) SendError(err error) error {
	refusal, ok := machine.IsRefusal(err)
	if !ok {
		refusal = &machine.Refusal{Code: CodeInternal, Message: "the request failed at the other node", Fix: "try another node; its log has the cause"}
	}
	short := *refusal
	short.Message = clip(short.Message)
	text, err := json.Marshal(&short)
	if err != nil {
		return err
	}
	if err := s.write(frameErr, text); err != nil {
		return err
	}
	return s.Flush()
}

// Recv reads one frame. A peer's SendError comes back as its [machine.Refusal].
// The frame counts against the peer's budget until the next Recv or the end of the stream.
func (s *Stream) Recv() ([]byte, error) {
	s.reading.Lock()
	defer s.reading.Unlock()
	if !s.greeted {
		if err := s.readHello(); err != nil {
			return nil, err
		}
	}
	return s.recv()
}

// Close ends the stream in order: what was sent arrives.
func (s *Stream) Close() error {
	s.end()
	if s.lane.paced() { // libp2p first waits until the peer has confirmed the protocol
		defer time.AfterFunc(overdueAfter, s.Reset).Stop()
	}
	return s.s.Close()
}

// Reset ends the stream at once, at both ends.
func (s *Stream) Reset() {
	s.end()
	s.once.Do(func() { _ = s.s.Reset() })
}

// end frees the stream's part of the budget. A handler's frames count until it returns.
func (s *Stream) end() {
	s.cancel()
	if !s.served {
		s.held.end()
	}
}

func (s *Stream) writeHello() error {
	hello := make([]byte, 0, helloSize)
	hello = append(hello, s.h.genesis[:]...)
	hello = binary.BigEndian.AppendUint64(hello, wireVersion<<wireShift|s.h.cfg.Generation())
	hello = binary.BigEndian.AppendUint64(hello, s.h.process)
	return s.write(frameOK, hello)
}

// readHello checks that the peer belongs to this cluster, and for some
// protocols to this generation.
func (s *Stream) readHello() error {
	kind, size, err := s.readHead()
	var hello [helloSize]byte
	fits := kind == frameOK && size == helloSize
	if err == nil && fits {
		_, err = io.ReadFull(s.r, hello[:])
	}
	if err != nil {
		return err
	}
	if !fits || [32]byte(hello[:32]) != s.h.genesis {
		return machine.Refuse(CodeWrongGenesis, "check the genesis file and the addresses", "peer %s belongs to another cluster", s.peer)
	}
	if version := hello[32]; version != wireVersion {
		return s.h.otherBuild(s.peer, version)
	}
	s.generation = binary.BigEndian.Uint64(hello[32:40]) & (1<<wireShift - 1)
	if own := s.h.cfg.Generation(); sameGeneration[s.proto] && s.generation != own {
		return machine.Refuse(CodeWrongGeneration, "fetch the state of the newer generation", "peer %s is in generation %d, this node in %d", s.peer, s.generation, own).
			With("generation", own)
	}
	s.greeted = true
	s.process = binary.BigEndian.Uint64(hello[40:])
	s.h.hear(s.id, s.process)
	return nil
}

// otherBuild refuses a peer with another wire version, and logs that once a minute.
func (h *Host) otherBuild(peer string, version byte) error {
	const fix = "stop all nodes, install the same release on each, and start them again (`deliberd help upgrading`)"
	h.metOther.Store(time.Now().UnixMilli())
	h.mixed.Do(func() { h.log.Error("a peer runs an incompatible release: "+fix, "peer", peer) })
	return machine.Refuse(CodeWrongBuild, fix, "node %s has wire version %d and node %s has %d: %s", peer, version, h.ID(), wireVersion, fix)
}

// MetOtherBuild reports whether a peer was refused with [CodeWrongBuild] in the last minute.
func (h *Host) MetOtherBuild() bool {
	return time.Since(time.UnixMilli(h.metOther.Load())) < time.Minute
}

// Open opens a stream. The caller ends it with Close or Reset. Nothing is
// known of the peer's hello before the first Recv.
func (h *Host) Open(ctx context.Context, id, proto string) (*Stream, error) {
	p, err := parsePeer(id)
	if err != nil {
		return nil, err
	}
	return h.open(ctx, p, proto)
}

func (h *Host) open(ctx context.Context, p peer.ID, proto string) (*Stream, error) {
	if !h.admitted(p) {
		return nil, machine.Refuse(CodeNotAdmitted, "", "this node does not talk to %s", p)
	}
	ctx, cancel := context.WithTimeout(ctx, h.cfg.DialTimeout)
	defer cancel()
	h.forgive(p)
	raw, err := h.router.newStream(ctx, p, wireID(proto))
	if err != nil {
		return nil, h.unreachable(p, err)
	}
	s := h.wrap(raw, proto)
	if err := s.writeHello(); err != nil {
		s.Reset()
		return nil, h.unreachable(p, err)
	}
	return s, nil
}

func (h *Host) unreachable(p peer.ID, err error) error {
	return fmt.Errorf("%w (%w)", machine.Refuse(CodeUnreachable, "check that it runs and its address", "node %s cannot be reached", p), err)
}

// HandleStream serves a protocol: f runs in its own goroutine for each stream
// and owns it until it returns. A returned error is told to the peer before
// the stream ends. The peer's hello has been checked when f is called, and
// ctx ends with the host.
func (h *Host) HandleStream(proto string, f func(ctx context.Context, s *Stream) error) {
	h.log.Debug("serving a protocol", "protocol", proto)
	h.h.SetStreamHandler(wireID(proto), func(raw network.Stream) {
		if !h.begin() {
			_ = raw.Reset()
			return
		}
		defer h.wg.Done()
		s := h.wrap(raw, proto)
		s.served = true
		defer s.Reset()
		s.SetDeadline(time.Now().Add(h.cfg.CallTimeout))
		err := s.welcome()
		if err == nil {
			if r := h.refusal(s.id); r != nil {
				err = r
			}
		}
		if err == nil && h.cfg.Serves != nil && !h.cfg.Serves(s.peer, proto) {
			err = machine.Refuse(CodeNotAdmitted, "join first", "this node does not answer %s to %s", proto, s.peer)
		}
		if err == nil {
			err = s.serve(f)
		}
		h.finish(s, err)
	})
}

// serve runs a handler in one of the peer's slots. It waits a moment for one, because the
// handler of a stream that the peer has just ended may not have returned yet.
func (s *Stream) serve(f func(ctx context.Context, s *Stream) error) error {
	ctx, cancel := context.WithTimeout(s.ctx, slotTimeout)
	err := s.lane.served.Acquire(ctx, 1)
	if cancel(); err != nil {
		return machine.Refuse(machine.CodeBusy, "try again later", "this node serves %d streams of protocol %s to %s already", s.lane.streams, s.proto, s.peer)
	}
	defer s.lane.served.Release(1)
	defer s.held.end()
	s.SetDeadline(time.Time{})
	return f(s.h.ctx, s)
}

// begin counts a handler unless the host is closing.
func (h *Host) begin() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.closed {
		return false
	}
	h.wg.Add(1)
	return true
}

// welcome exchanges hellos at the serving side. Ours goes out even when
// theirs is refused, so that the peer can tell which cluster it has reached.
func (s *Stream) welcome() error {
	errRead := s.readHello()
	if err := s.writeHello(); err != nil {
		return err
	}
	if err := s.Flush(); err != nil {
		return err
	}
	return errRead
}

// finish tells the peer how its stream ended.
func (h *Host) finish(s *Stream, err error) {
	switch {
	case err == nil:
		if s.Flush() == nil {
			_ = s.s.Close()
		}
		return
	case errors.Is(err, io.EOF) || errors.Is(err, network.ErrReset) || errors.Is(err, context.Canceled) && s.ctx.Err() != nil || h.ctx.Err() != nil:
		return
	}
	if _, ok := machine.IsRefusal(err); !ok {
		h.log.Warn("stream failed", "peer", s.peer, "protocol", s.proto, "err", err)
	}
	s.SetWriteDeadline(time.Now().Add(time.Second))
	if s.SendError(err) == nil {
		s.drain()
		_ = s.s.Close()
	}
}

// drain discards the rest of a refused request: the peer reads the refusal only once it has
// written all of it. A goroutine that the handler has left in Recv does that already, and
// yamux would wake only one of two readers at the stream's end.
func (s *Stream) drain() {
	if !s.reading.TryLock() {
		return
	}
	defer s.reading.Unlock()
	_ = s.s.CloseWrite()
	s.SetReadDeadline(time.Now().Add(time.Second))
	_, _ = io.CopyN(io.Discard, s.s, MaxFrame)
}
