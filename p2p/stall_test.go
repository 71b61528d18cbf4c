package p2p

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	goyamux "github.com/libp2p/go-yamux/v5"
)

// patientPipe has no write deadline, like a connection whose peer reads nothing but pongs.
type patientPipe struct{ net.Conn }

func (patientPipe) SetWriteDeadline(time.Time) error { return nil }

// stalled is a stream whose peer reads nothing, and a Write that waits for the full send queue.
type stalled struct {
	conn   network.MuxedConn
	stream network.MuxedStream
	peer   net.Conn
	wrote  chan error
}

func newStalled(t *testing.T) stalled {
	a, b := net.Pipe()
	conn, err := muxer(voterAllowance).NewConn(patientPipe{a}, false, &network.NullScope{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = b.Close(), conn.Close() })
	s := stalled{conn: conn, peer: b, wrote: make(chan error, 1)}
	if s.stream, err = conn.OpenStream(context.Background()); err != nil {
		t.Fatal(err)
	}
	var writes atomic.Int64
	go func() {
		var err error
		for ; err == nil; writes.Add(1) {
			_, err = s.stream.Write([]byte{1})
		}
		s.wrote <- err
	}()
	const sendQueue = 64
	eventually(t, "the send queue to fill", func() bool { return writes.Load() >= sendQueue-1 })
	return s
}

// resetByPeer has yamux forget the stream's deadlines.
func (s stalled) resetByPeer(t *testing.T) {
	const typeWindowUpdate, flagRST = 1, 8
	frame := binary.BigEndian.AppendUint32([]byte{0, typeWindowUpdate, 0, flagRST}, 1)
	if _, err := s.peer.Write(append(frame, 0, 0, 0, 0)); err != nil {
		t.Fatal(err)
	}
	var session *goyamux.Session
	if !s.conn.As(&session) {
		t.Fatal("not a yamux connection")
	}
	eventually(t, "the reset to arrive", func() bool { return session.NumStreams() == 0 })
}

func returns(t *testing.T, what string, result chan error) error {
	t.Helper()
	eventually(t, what+" to return", func() bool { return len(result) > 0 })
	return <-result
}

func TestEndingAStreamWaitsForNoPeerAndKeepsTheConnection(t *testing.T) {
	for name, end := range map[string]func(network.MuxedStream) error{"Reset": network.MuxedStream.Reset, "Close": network.MuxedStream.Close} {
		s, ended := newStalled(t), make(chan error, 1)
		go func() { ended <- end(s.stream) }()
		if err := returns(t, name, ended); err != nil {
			t.Error(err)
		}
		if err := returns(t, "Write", s.wrote); err == nil || timedOut(err) || s.conn.IsClosed() {
			t.Errorf("after %s: Write: %v; connection closed: %v", name, err, s.conn.IsClosed())
		}
	}
}

func TestAPeersResetDoesNotLiftTheDeadlineOfAWaitingWrite(t *testing.T) {
	t.Parallel()
	s := newStalled(t)
	s.resetByPeer(t)
	if err := s.stream.SetDeadline(time.Now()); err != nil {
		t.Fatal(err)
	}
	if err := returns(t, "Write", s.wrote); err == nil {
		t.Error("the write has succeeded")
	}
}

func TestAConnectionOnWhichNoStreamOpensIsClosed(t *testing.T) {
	t.Parallel()
	s := newStalled(t)
	ctx, cancel := context.WithTimeout(context.Background(), overdueAfter*3/2)
	defer cancel()
	var err error
	for err == nil { // the queue may have room for one more
		_, err = s.conn.OpenStream(ctx)
	}
	eventually(t, "the connection to end", s.conn.IsClosed)
}

func TestAHostWithoutVotersServes256StreamsOfAPeer(t *testing.T) {
	const streams = 256 // as release 7a5c163 does
	a, b := pair(t)
	b.HandleStream(Sync, func(_ context.Context, s *Stream) error {
		if err := s.Send(nil); err != nil {
			return err
		}
		_, err := s.Recv()
		return errors.Join(err, io.EOF)
	})
	for i := range streams {
		s, err := a.Open(t.Context(), b.ID(), Sync)
		if err == nil {
			defer s.Reset()
			err = s.Flush()
		}
		if err == nil {
			_, err = s.Recv()
		}
		if err != nil {
			t.Fatalf("stream %d: %v", i+1, err)
		}
	}
}

func TestCloseResetsAStreamWhoseProtocolThePeerDoesNotConfirm(t *testing.T) {
	t.Parallel()
	a, b := newPeer(t, func(c *Config) { c.Voters = func() []string { return nil } }), newPeer(t, nil)
	befriend(t, a, b)
	b.Handle(Forward, echo)
	if _, err := a.Call(t.Context(), b.ID(), Forward, nil); err != nil { // a learns b's protocols
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	b.h.Network().SetStreamHandler(func(s network.Stream) {
		defer s.Reset()
		if text, err := io.ReadAll(s); bytes.Contains(text, []byte(wireID(Forward))) {
			ended <- err
		}
	})
	s, err := a.Open(t.Context(), b.ID(), Forward)
	if err != nil {
		t.Fatal(err)
	}
	_ = s.Close() // the peer's view is checked
	if err := returns(t, "the peer's read", ended); !errors.Is(err, network.ErrReset) {
		t.Errorf("the stream ends with %v, after libp2p's own timeout", err)
	}
}
