package p2p

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/bubble"
	"github.com/deliberd/deliberd/internal/testkit/memnet"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// site is a voter on a network in memory. These tests run in virtual time, so their bounds do not depend on the machine.
type site struct {
	*endpoint
	ip netip.Addr
}

type mesh struct {
	*testing.T
	network *memnet.Network
	sites   []site
	ids     []string
}

const linkDelay = 20 * time.Millisecond

// natDialer gets no response from the hosts behind NAT.
type natDialer struct {
	memnet.Dialer
	hidden []int
}

func (d natDialer) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	if slices.Contains(d.hidden, int(netip.MustParseAddrPort(address).Addr().As4()[2])) {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	return d.Dialer.DialContext(ctx, network, address)
}

// newMesh makes voters that know each other's addresses, and do not route yet.
func newMesh(t *testing.T, network *memnet.Network, n int, behindNAT ...int) *mesh {
	m := &mesh{T: t, network: network}
	network.SetDelay(func(_, _ netip.Addr, _ int) time.Duration { return linkDelay })
	for i := range n {
		ip := netip.AddrFrom4([4]byte{10, 0, byte(i), 1})
		p := newPeer(t, func(c *Config) {
			c.Listen, c.Dialer = []string{fmt.Sprintf("/ip4/%s/tcp/7701", ip)}, natDialer{network.From(ip), behindNAT}
			c.Voters = m.members
		})
		p.Handle(Forward, echo)
		for _, other := range m.sites {
			befriend(t, p, other.endpoint)
		}
		m.sites, m.ids = append(m.sites, site{p, ip}), append(m.ids, p.ID())
	}
	return m
}

func (m *mesh) members() []string { return m.ids }

func (m *mesh) start(sites ...site) {
	for _, s := range sites {
		s.discover(m.T, m.members)
	}
	time.Sleep(5 * time.Second)
}

// withFour runs a test on four routing voters, of which a and b are the first two.
func withFour(t *testing.T, test func(m *mesh, a, b site), behindNAT ...int) {
	bubble.Test(t, func(t *testing.T, network *memnet.Network) {
		m := newMesh(t, network, 4, behindNAT...)
		m.start(m.sites...)
		test(m, m.sites[0], m.sites[1])
	})
}

func (m *mesh) cut(a, b site) (mend func()) {
	there, back := m.network.Break(a.ip, b.ip), m.network.Break(b.ip, a.ip)
	return func() {
		there()
		back()
	}
}

func (m *mesh) call(from, to site, bytes int, limit time.Duration) error {
	ctx, cancel := context.WithTimeout(m.Context(), limit)
	defer cancel()
	_, err := from.Call(ctx, to.ID(), Forward, make([]byte, bytes))
	return err
}

func (m *mesh) talk(a, b site) bool {
	return m.call(a, b, 8*kib, tick) == nil && m.call(b, a, 8*kib, tick) == nil
}

func (m *mesh) within(limit time.Duration, what string, ok func() bool) {
	m.Helper()
	began := time.Now()
	for ; !ok(); time.Sleep(tick / 5) {
		if time.Since(began) > limit {
			m.Fatalf("not within %v: %s", limit, what)
		}
	}
	m.Logf("%s after %v", what, time.Since(began))
}

func (m *mesh) throughout(span time.Duration, what string, ok func() bool) {
	m.Helper()
	for began := time.Now(); time.Since(began) < span; time.Sleep(tick / 2) {
		if !ok() {
			m.Fatalf("no longer true after %v: %s", time.Since(began), what)
		}
	}
}

func via(a, b site) string {
	relay, _ := a.Relayed(b.ID())
	return relay
}

// unchanged returns a check that a still has the direct connections to b that it has now, and uses no relay.
func unchanged(a, b site) func() bool {
	before := a.h.Network().ConnsToPeer(b.h.ID())
	return func() bool {
		for _, c := range before {
			if c.IsClosed() {
				return false
			}
		}
		return len(before) > 0 && via(a, b) == ""
	}
}

func TestABrokenLinkIsRelayedUntilItHeals(t *testing.T) {
	for name, damage := range map[string]func(m *mesh, a, b site) (mend func()){
		"both ways": (*mesh).cut,
		"one way":   func(m *mesh, a, b site) func() { return m.network.Break(a.ip, b.ip) },
		"large packets": func(m *mesh, a, b site) func() {
			var mended atomic.Bool
			m.network.SetDelay(func(from, to netip.Addr, bytes int) time.Duration {
				if from == a.ip && to == b.ip && bytes > 1200 && !mended.Load() {
					return time.Hour
				}
				return linkDelay
			})
			return func() { mended.Store(true) }
		},
	} {
		t.Run(name, func(t *testing.T) {
			withFour(t, func(m *mesh, a, b site) {
				mend := damage(m, a, b)
				relayed := func() bool { return m.talk(a, b) && via(a, b) != "" && via(b, a) != "" }
				m.within(15*time.Second, "the pair is relayed", relayed)
				time.Sleep(2 * drainTime)
				m.throughout(time.Minute, "the pair is relayed", relayed)
				mend()
				m.throughout(20*time.Second, "no call fails on the way back", func() bool { return m.talk(a, b) })
				for _, c := range a.h.Network().ConnsToPeer(b.h.ID()) {
					if relayOf(c) != "" {
						m.Error("the circuit is still open")
					}
				}
			})
		})
	}
}

func TestVotersBehindNATExchangeLargeFramesOnOneCircuit(t *testing.T) {
	withFour(t, func(m *mesh, a, b site) {
		m.throughout(drainTime, "calls pass", func() bool { return m.call(a, b, 2*mib, 5*time.Second) == nil && m.talk(a, b) })
		if conns := a.h.Network().ConnsToPeer(b.h.ID()); len(conns) != 1 || via(a, b) == "" || len(a.Addrs()) != 1 {
			m.Errorf("connections %v, own addresses %v", conns, a.Addrs())
		}
	}, 0, 1)
}

func TestAnUnsteadyLinkIsLeftAlone(t *testing.T) {
	withFour(t, func(m *mesh, a, b site) {
		flap := func(check func() bool) {
			for range 5 {
				mend := m.cut(a, b)
				m.throughout(10*time.Second, "calls pass while the link is down", check)
				mend()
				m.throughout(10*time.Second, "calls pass while the link is up", check)
			}
		}
		flap(func() bool { return true })
		flap(func() bool { return m.talk(a, b) })
	})
}

func TestAPausedPeerKeepsItsConnections(t *testing.T) {
	withFour(t, func(m *mesh, a, b site) {
		for _, other := range m.sites[1:] {
			time.AfterFunc(5*time.Second, m.cut(a, other))
		}
		m.throughout(20*time.Second, "the connections stay", unchanged(b, a))
	})
}

func TestAQueueOnASlowLinkIsNoSilence(t *testing.T) {
	withFour(t, func(m *mesh, a, b site) {
		var free time.Time
		m.network.SetDelay(func(from, to netip.Addr, bytes int) time.Duration {
			if from != a.ip || to != b.ip {
				return linkDelay
			}
			free = time.Now().Add(max(time.Until(free), 0) + time.Duration(bytes)*time.Second/(64*kib))
			return time.Until(free)
		})
		kept := unchanged(a, b)
		if err := m.call(a, b, mib, time.Minute); err != nil || !kept() {
			m.Errorf("the call returned %v; connections kept: %v", err, kept())
		}
	})
}

func TestADeadConnectionIsClosedWithoutAnotherPath(t *testing.T) {
	withFour(t, func(m *mesh, a, b site) {
		m.network.PowerOff(b.ip)
		m.within(deadAfter+2*tick, "the connection is closed", func() bool { return !slices.Contains(a.Connected(), b.ID()) })
	})
}

func TestANodeOfAnOlderReleaseKeepsItsConnectionsAndIsNoRelay(t *testing.T) {
	bubble.Test(t, func(t *testing.T, network *memnet.Network) {
		m := newMesh(t, network, 4, 0, 1)
		a, b, relay, old := m.sites[0], m.sites[1], m.sites[2], m.sites[3]
		m.start(a, b, relay)
		m.throughout(time.Minute, "the idle connection stays", unchanged(a, old))
		if !m.talk(a, old) || !m.talk(a, b) || via(a, b) != relay.ID() {
			t.Errorf("the relay is %q", via(a, b))
		}
	})
}

func TestTheTrafficForEachPairDoesNotGrowWithTheCluster(t *testing.T) {
	testmode.E2E(t)
	bubble.Test(t, func(t *testing.T, network *memnet.Network) {
		writesForEachPair := func(n int) float64 {
			m := newMesh(t, network, n, 0, 1)
			m.start(m.sites[:n*3/4]...)
			for _, down := range m.sites[n*3/4:] {
				_ = down.Close()
			}
			var writes atomic.Int64
			network.SetDelay(func(_, _ netip.Addr, _ int) time.Duration {
				writes.Add(1)
				return linkDelay
			})
			time.Sleep(15 * time.Second)
			for _, s := range m.sites {
				_ = s.Close()
			}
			return float64(writes.Load()) / float64(n*(n-1))
		}
		if small, large := writesForEachPair(4), writesForEachPair(12); large > 1.5*small {
			t.Errorf("%.0f writes for each pair of 4 voters, but %.0f of 12", small, large)
		}
	})
}
