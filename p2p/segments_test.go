package p2p

import (
	"bytes"
	"context"
	"io"
	"net"
	"testing"

	"github.com/libp2p/go-libp2p/core/network"
)

// muxedPair is the two ends of one stream.
func muxedPair(t *testing.T) (out, in network.MuxedStream, server countedConn) {
	a, b := net.Pipe()
	client, errClient := muxer(voterAllowance).NewConn(a, false, &network.NullScope{})
	served, errServer := muxer(voterAllowance).NewConn(b, true, &network.NullScope{})
	if errClient != nil || errServer != nil {
		t.Fatal(errClient, errServer)
	}
	t.Cleanup(func() { _, _ = client.Close(), served.Close() })
	out, err := client.OpenStream(context.Background())
	if err == nil {
		in, err = served.AcceptStream()
	}
	if err != nil {
		t.Fatal(err)
	}
	return out, in, served.(timelyConn).MuxedConn.(countedConn)
}

func TestTinyFramesThatNobodyReadsEndTheConnection(t *testing.T) {
	out, _, server := muxedPair(t)
	for range 2 * maxSegments { // half of the stream's window
		if _, err := out.Write([]byte{1}); err != nil {
			break
		}
	}
	eventually(t, "the connection to end", server.IsClosed)
}

func TestFramesThatAreReadOrWhoseStreamHasEndedAreNotCounted(t *testing.T) {
	out, in, server := muxedPair(t)
	total := func() int {
		server.segments.mu.Lock()
		defer server.segments.mu.Unlock()
		return server.segments.total
	}
	for _, size := range []int{1, 300, 100_000, 1} {
		if _, err := out.Write(make([]byte, size)); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := io.ReadFull(in, make([]byte, 100_302)); err != nil || total() != 1 {
		t.Fatalf("%d are counted beside the stream; %v", total()-1, err)
	}
	if _, err := out.Write([]byte{1}); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the frame to be counted", func() bool { return total() == 2 })
	if err := in.Reset(); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the ended stream not to be counted", func() bool { return total() == 0 })
}

type readerConn struct {
	net.Conn
	from io.Reader
}

func (c readerConn) Read(b []byte) (int, error) { return c.from.Read(b) }

func FuzzSegments(f *testing.F) {
	f.Add([]byte("\x00\x00\x00\x01\x00\x00\x00\x01\x00\x00\x00\x02ab\x00\x00\x00\x00\x00\x00\x00\x01\x00\x00\x00\x01c"), uint8(4))
	f.Fuzz(func(t *testing.T, data []byte, piece uint8) {
		count := func(size int) int {
			s := &segments{Conn: readerConn{from: bytes.NewReader(data)}, unread: map[uint32]int{}}
			for b, err := make([]byte, size), error(nil); err == nil; {
				_, err = s.Read(b)
			}
			return s.total
		}
		if whole, split := count(len(data)+1), count(int(piece)+1); whole != split {
			t.Errorf("%d segments in one read, and %d in reads of %d bytes", whole, split, int(piece)+1)
		}
	})
}
