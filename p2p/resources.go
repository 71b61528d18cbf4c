package p2p

import (
	"math"
	"net/netip"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	rcmgr "github.com/libp2p/go-libp2p/p2p/host/resource-manager"
	"github.com/libp2p/go-libp2p/p2p/muxer/yamux"
	"github.com/libp2p/go-libp2p/x/rate"
)

// resources has libp2p enforce each peer's [allowance]. Streams and memory have no shared
// limit, because a few peers could use that up for all others. libp2p's own connection rate
// (one in five seconds an address) would keep a node that lost its network from coming back.
func (h *Host) resources() (network.ResourceManager, error) {
	scaled := rcmgr.DefaultLimits.AutoScale().ToPartialLimitConfig()
	shared := rcmgr.PartialLimitConfig{
		System:    rcmgr.ResourceLimits{ConnsInbound: maxConns, ConnsOutbound: maxConns, FD: scaled.System.FD},
		Transient: rcmgr.ResourceLimits{ConnsInbound: maxHandshakes},
	}
	prefix := netip.MustParsePrefix
	limit := rate.Limit{RPS: dialsPerSecond, Burst: dialsBurst}
	manager, err := rcmgr.NewResourceManager(
		limiter{rcmgr.NewFixedLimiter(shared.Build(rcmgr.InfiniteLimits)), h},
		rcmgr.WithMetricsDisabled(),
		rcmgr.WithLimitPerSubnet(
			[]rcmgr.ConnLimitPerSubnet{{PrefixLength: 32, ConnCount: connsPerIP}},
			[]rcmgr.ConnLimitPerSubnet{{PrefixLength: 56, ConnCount: connsPerIP}}),
		rcmgr.WithConnRateLimiters(&rate.Limiter{
			NetworkPrefixLimits: []rate.PrefixLimit{{Prefix: prefix("127.0.0.0/8")}, {Prefix: prefix("::1/128")}},
			SubnetRateLimiter: rate.SubnetLimiter{
				IPv4SubnetLimits: []rate.SubnetLimit{{PrefixLength: 32, Limit: limit}},
				IPv6SubnetLimits: []rate.SubnetLimit{{PrefixLength: 56, Limit: limit}},
				GracePeriod:      time.Minute,
			},
		}),
	)
	return pacedStreams{manager, h}, err
}

// muxer resets a stream beyond the largest allowance. A stream beyond the peer's windows
// would end its whole connection.
func muxer(largest allowance) network.Multiplexer {
	t := *yamux.DefaultTransport
	t.MaxIncomingStreams = uint32(largest.streams)
	t.MaxStreamWindowSize = maxWindow
	return timelyMuxer{countingMuxer{&t}}
}

// largestAllowance is that of a voter, or of every admitted peer without [Config].Voters.
func (h *Host) largestAllowance() allowance {
	if h.cfg.Voters == nil {
		return defaultAllowance
	}
	return voterAllowance
}

// votes reports whether a peer has a voter's budget.
func (h *Host) votes(id string) bool {
	return h.cfg.Voters == nil || slices.Contains(h.cfg.Voters(), id)
}

func (h *Host) allowanceOf(p peer.ID) allowance {
	switch id := peerText(p); {
	case !h.cfg.Admit(id):
		return guestAllowance
	case h.votes(id):
		return h.largestAllowance()
	case h.cfg.Serves == nil || h.cfg.Serves(id, Sync):
		return observerAllowance
	}
	return guestAllowance
}

type limiter struct {
	rcmgr.Limiter
	h *Host
}

// GetPeerLimits implements [rcmgr.Limiter].
func (l limiter) GetPeerLimits(p peer.ID) rcmgr.Limit { return peerLimit{l.h, p} }

// peerLimit implements [rcmgr.Limit]. It looks the allowance up each time, because a peer's
// role changes while it is connected.
type peerLimit struct {
	h *Host
	p peer.ID
}

func (l peerLimit) GetMemoryLimit() int64                { return int64(l.h.allowanceOf(l.p).windows) }
func (l peerLimit) GetStreamLimit(network.Direction) int { return l.h.allowanceOf(l.p).streams }
func (l peerLimit) GetConnLimit(network.Direction) int   { return l.h.allowanceOf(l.p).conns }
func (peerLimit) GetStreamTotalLimit() int               { return math.MaxInt }
func (peerLimit) GetConnTotalLimit() int                 { return math.MaxInt }
func (peerLimit) GetFDLimit() int                        { return math.MaxInt }

// pacedStreams delays a peer that opens streams too fast. libp2p calls OpenStream in the
// goroutine that accepts the streams of one connection, so no other peer waits.
type pacedStreams struct {
	network.ResourceManager
	h *Host
}

// OpenStream implements [network.ResourceManager].
func (m pacedStreams) OpenStream(p peer.ID, dir network.Direction) (network.StreamManagementScope, error) {
	if dir == network.DirInbound && m.h.cfg.Voters != nil {
		cost := time.Second / time.Duration(m.h.allowanceOf(p).opensPerSecond)
		if err := m.h.accountOf(p).opens.spend(m.h.ctx, cost); err != nil {
			return nil, err
		}
	}
	return m.ResourceManager.OpenStream(p, dir)
}
