package p2p

import (
	"context"
	"encoding/binary"
	"net"
	"reflect"
	"sync"

	"github.com/libp2p/go-libp2p/core/network"
	goyamux "github.com/libp2p/go-yamux/v5"

	"github.com/deliberd/deliberd/machine"
)

// yamux keeps each data frame that is not read yet as a segment of its own, for some 40 bytes
// beside the payload. Its windows count only payload, so frames of one byte would hold 40 times
// a peer's windows. A connection therefore ends when it has too many unread segments.
const maxSegments = 1 << 16

// The parts of a yamux header that counting needs.
const (
	muxHeaderSize = 12 // version, type, flags:u16, stream:u32, length:u32
	muxTypeData   = 0
	muxFlagSYN    = 1
)

var errSegments = machine.Refuse(CodeQueueFull, "", "the peer has sent more than %d frames that are not read yet", maxSegments)

// countingMuxer is a yamux multiplexer whose connections keep to maxSegments.
type countingMuxer struct{ network.Multiplexer }

// NewConn implements [network.Multiplexer].
func (m countingMuxer) NewConn(c net.Conn, isServer bool, scope network.PeerScope) (network.MuxedConn, error) {
	s := &segments{Conn: c, unread: map[uint32]int{}}
	muxed, err := m.Multiplexer.NewConn(s, isServer, scope)
	if err != nil {
		return nil, err
	}
	return countedConn{muxed, s}, nil
}

// segments is the connection below yamux. It counts data frames as they arrive.
type segments struct {
	net.Conn
	header  []byte // of the frame that is arriving, while incomplete
	payload uint32 // bytes of it that have yet to arrive

	mu      sync.Mutex
	unread  map[uint32]int // by open stream
	total   int            // of unread, and one for each open stream
	shed    func()         // see whenCrowded; may be nil
	arrived int            // data frames so far
}

// whenCrowded has shed called, repeatedly, while a connection has more than half of maxSegments.
func whenCrowded(c network.Conn, shed func()) {
	var s *segments
	if c.As(&s) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.shed = shed
	}
}

func (s *segments) Read(b []byte) (int, error) {
	n, err := s.Conn.Read(b)
	for rest := b[:n]; len(rest) > 0; {
		skipped := min(s.payload, uint32(len(rest)))
		s.payload, rest = s.payload-skipped, rest[skipped:]
		taken := min(muxHeaderSize-len(s.header), len(rest))
		if s.header, rest = append(s.header, rest[:taken]...), rest[taken:]; len(s.header) < muxHeaderSize {
			break
		}
		if !s.arrive(s.header) {
			return 0, errSegments
		}
		s.header = s.header[:0]
	}
	return n, err
}

// arrive counts a frame by its header, and reports whether the connection is within its bound.
func (s *segments) arrive(header []byte) bool {
	id := binary.BigEndian.Uint32(header[4:])
	if binary.BigEndian.Uint16(header[2:])&muxFlagSYN != 0 && id != 0 { // a ping has stream 0
		s.open(id)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if header[1] == muxTypeData {
		s.payload = binary.BigEndian.Uint32(header[8:])
	}
	if _, open := s.unread[id]; open && s.payload > 0 {
		s.unread[id]++
		s.total++
		if s.arrived++; s.arrived%1024 == 0 && s.total > maxSegments/2 && s.shed != nil {
			go s.shed()
		}
	}
	return s.total <= maxSegments
}

func (s *segments) open(id uint32) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, open := s.unread[id]; !open {
		s.unread[id] = 0
		s.total++
	}
}

// read notes one read of a stream. yamux returns at most one segment for each.
func (s *segments) read(id uint32) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.unread[id] > 0 {
		s.unread[id]--
		s.total--
	}
}

func (s *segments) end(id uint32) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if unread, open := s.unread[id]; open {
		s.total -= unread + 1
		delete(s.unread, id)
	}
}

// countedConn is the connection above yamux. Its streams report what they read.
type countedConn struct {
	network.MuxedConn
	segments *segments
}

// As implements [network.MuxedConn].
func (c countedConn) As(target any) bool {
	if s, ok := target.(**segments); ok {
		*s = c.segments
		return true
	}
	return c.MuxedConn.As(target)
}

// OpenStream implements [network.MuxedConn].
func (c countedConn) OpenStream(ctx context.Context) (network.MuxedStream, error) {
	s, err := c.MuxedConn.OpenStream(ctx)
	if err != nil {
		return nil, err
	}
	c.segments.open(streamID(s))
	return countedStream{s, c.segments, streamID(s)}, nil
}

// AcceptStream implements [network.MuxedConn].
func (c countedConn) AcceptStream() (network.MuxedStream, error) {
	s, err := c.MuxedConn.AcceptStream()
	if err != nil {
		return nil, err
	}
	return countedStream{s, c.segments, streamID(s)}, nil
}

// streamID reads the id of libp2p's stream, which is yamux's under an unexported name.
func streamID(s network.MuxedStream) uint32 {
	return reflect.ValueOf(s).Convert(reflect.TypeFor[*goyamux.Stream]()).Interface().(*goyamux.Stream).StreamID()
}

type countedStream struct {
	network.MuxedStream
	segments *segments
	id       uint32
}

func (s countedStream) Read(b []byte) (int, error) {
	n, err := s.MuxedStream.Read(b)
	if n > 0 {
		s.segments.read(s.id)
	}
	return n, err
}

func (s countedStream) Close() error {
	defer s.segments.end(s.id)
	return s.MuxedStream.Close()
}

func (s countedStream) Reset() error {
	defer s.segments.end(s.id)
	return s.MuxedStream.Reset()
}

func (s countedStream) ResetWithError(code network.StreamErrorCode) error {
	defer s.segments.end(s.id)
	return s.MuxedStream.ResetWithError(code)
}
