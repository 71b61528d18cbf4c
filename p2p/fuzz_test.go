package p2p

import (
	"bufio"
	"bytes"
	"testing"

	"github.com/libp2p/go-libp2p/core/network"
)

// resettable stands for the connection of a stream that reads from memory.
type resettable struct{ network.Stream }

func (resettable) Reset() error { return nil }

// FuzzRecv: bytes from a peer never do more than fail, and frames that are
// written are read back.
func FuzzRecv(f *testing.F) {
	f.Add([]byte{0, 0, 0, 1, 0})
	f.Add([]byte{0, 0, 0, 3, 1, '{', '}'})
	f.Add([]byte{0, 1, 0, 0, 0, 'x'})
	f.Add([]byte{0xff, 0xff, 0xff, 0xff, 0})
	h := newPeer(f, nil).Host
	lane := h.laneOf(route{proto: Sync})
	f.Fuzz(func(t *testing.T, b []byte) {
		s := &Stream{h: h, s: resettable{}, lane: lane, claims: &claims{ctx: t.Context(), cancel: func() {}}, greeted: true, r: bufio.NewReader(bytes.NewReader(b))}
		defer s.Reset()
		for {
			frame, err := s.Recv()
			if err != nil {
				return
			}
			var out bytes.Buffer
			w := &Stream{lane: lane, w: bufio.NewWriter(&out)}
			if err := w.Send(frame); err != nil {
				t.Fatal(err)
			}
			if !bytes.Contains(b, out.Bytes()) {
				t.Fatalf("frame %x was not in %x", frame, b)
			}
		}
	})
}
