package p2p

import (
	"errors"
	"io"
	"slices"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/p2p/protocol/circuitv2/pb"
	"github.com/libp2p/go-libp2p/p2p/protocol/circuitv2/proto"
	"github.com/libp2p/go-libp2p/p2p/protocol/circuitv2/util"
	"golang.org/x/time/rate"
)

// throttle leaves a peer a share of its rate at a relay.
func throttle(relay, of site, share float64) {
	limiter := relay.accountOf(of.h.ID()).relayed.microseconds
	limiter.SetLimit(rate.Limit(1e6 * share))
	limiter.ReserveN(time.Now(), int(limiter.Tokens()))
}

// askForCircuit returns the raw circuit that a relay grants, or nil.
func (m *mesh) askForCircuit(from *endpoint, relay, to site) network.Stream {
	s, err := from.h.NewStream(m.Context(), relay.h.ID(), proto.ProtoIDv2Hop)
	if err != nil {
		return nil
	}
	message := &pb.HopMessage{Type: pb.HopMessage_CONNECT.Enum(), Peer: &pb.Peer{Id: []byte(to.h.ID())}}
	err = errors.Join(util.NewDelimitedWriter(s).WriteMsg(message), util.NewDelimitedReader(s, smallFrame).ReadMsg(message))
	if err != nil || message.GetStatus() != pb.Status_OK {
		_ = s.Reset()
		return nil
	}
	return s
}

func TestAFaultyRelayIsReplaced(t *testing.T) {
	for name, share := range map[string]float64{"black hole": 1e-9, "throttle": 1e-4} {
		t.Run(name, func(t *testing.T) {
			withFour(t, func(m *mesh, a, b site) {
				time.Sleep(drainTime)
				faulty := m.sites[slices.Index(m.ids, via(a, b))]
				throttle(faulty, a, share)
				throttle(faulty, b, share)
				replaced := func() bool { return m.talk(a, b) && via(a, b) != faulty.ID() && via(b, a) != faulty.ID() }
				m.within(10*time.Second, "another relay carries the pair", replaced)
				m.throughout(time.Minute, "another relay carries the pair", replaced)
				if cut := append(a.CutOffs(), b.CutOffs()...); len(cut) > 0 {
					m.Errorf("cut off: %v", cut)
				}
			}, 0, 1)
		})
	}
}

func TestARelayThatNeverRespondsIsPassedOver(t *testing.T) {
	withFour(t, func(m *mesh, a, b site) {
		faulty, honest := m.sites[2], m.sites[3]
		faulty.h.SetStreamHandler(proto.ProtoIDv2Hop, func(s network.Stream) { _, _ = io.Copy(io.Discard, s) })
		a.router.update(func() { a.router.paths[b.h.ID()].tried[honest.h.ID()] = time.Now() })
		b.router.update(func() { b.router.paths[a.h.ID()].tried[honest.h.ID()] = time.Now() })
		m.cut(a, b)
		m.within(10*time.Second, "the other relay carries the pair", func() bool { return m.talk(a, b) && via(a, b) == honest.ID() })
	})
}

func TestACircuitDoesNotDisplaceAWorkingDirectLink(t *testing.T) {
	withFour(t, func(m *mesh, a, b site) {
		kept := unchanged(b, a)
		if err := a.router.circuits.open(m.sites[2].h.ID(), b.h.ID()); err != nil {
			m.Fatal(err)
		}
		m.throughout(2*drainTime, "the direct link is in use", func() bool { return kept() && m.talk(a, b) })
	})
}

func TestACutOffOrRemovedPeerGainsNothingFromRelays(t *testing.T) {
	for name, expel := range map[string]func(by, whom site){
		"cut off": func(by, whom site) { by.Exceeded(whom.ID(), errors.New("a frame is too large")) },
		"removed": func(by, whom site) {
			by.rules.set(whom.ID(), false)
			by.Refresh()
		},
	} {
		t.Run(name, func(t *testing.T) {
			withFour(t, func(m *mesh, a, b site) {
				expel(a, b)
				time.Sleep(tick)
				if m.askForCircuit(b.endpoint, a, m.sites[2]) != nil || m.askForCircuit(m.sites[2].endpoint, a, b) != nil {
					m.Error("the host has relayed for the peer")
				}
				m.throughout(firstCutOff/2, "the peer stays out", func() bool {
					return m.call(b, a, 1, tick) != nil && !slices.Contains(a.Connected(), b.ID())
				})
			})
		})
	}
}

func TestARelayGivesEachMemberOneCircuitToAnotherAndGuestsNone(t *testing.T) {
	withFour(t, func(m *mesh, a, b site) {
		relay, guest := m.sites[2], newPeer(m.T, nil)
		befriend(m.T, guest, relay.endpoint)
		if m.askForCircuit(guest, relay, b) != nil || len(guest.Connected()) != 1 {
			m.Error("a guest must connect, and get no circuit")
		}
		first := m.askForCircuit(a.endpoint, relay, b)
		if first == nil || m.askForCircuit(a.endpoint, relay, b) != nil || m.askForCircuit(m.sites[3].endpoint, relay, b) == nil {
			m.Fatal("each member must get exactly one circuit")
		}
		_ = first.Reset()
		m.within(2*circuitInterval, "the slot is free", func() bool { return m.askForCircuit(a.endpoint, relay, b) != nil })
	})
}

func TestAnEndThatDoesNotReadLosesOnlyItsCircuit(t *testing.T) {
	withFour(t, func(m *mesh, a, b site) {
		b.h.SetStreamHandler(proto.ProtoIDv2Stop, func(s network.Stream) {
			_ = util.NewDelimitedWriter(s).WriteMsg(&pb.StopMessage{Type: pb.StopMessage_STATUS.Enum(), Status: pb.Status_OK.Enum()})
		})
		relay := m.sites[2]
		kept, s := unchanged(a, relay), m.askForCircuit(a.endpoint, relay, b)
		_, err := s.Write(make([]byte, 300*kib)) // fills the window towards b
		for i := 0; err == nil && i < 2*maxSegments; i++ {
			if _, err = s.Write([]byte{0}); i%1000 == 0 {
				time.Sleep(linkDelay)
			}
		}
		if err == nil || !kept() {
			m.Errorf("the circuit ended with %v; connections to the relay kept: %v", err, kept())
		}
	})
}
