package tcphost

import (
	"io"
	"slices"
	"testing"

	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/p2p/protocol/circuitv2/client"
	"github.com/libp2p/go-libp2p/p2p/protocol/circuitv2/relay"
	"github.com/multiformats/go-multiaddr"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func start(t *testing.T, listen ...multiaddr.Multiaddr) *Host {
	t.Helper()
	key, _, err := crypto.GenerateEd25519Key(nil)
	must(t, err)
	h, err := New(Config{Key: key, UserAgent: "test"})
	must(t, err)
	t.Cleanup(func() { must(t, h.Close()) })
	must(t, h.Network().Listen(listen...))
	return h
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func loopback() multiaddr.Multiaddr { return multiaddr.StringCast("/ip4/127.0.0.1/tcp/0") }

func addressOf(h *Host) peer.AddrInfo { return peer.AddrInfo{ID: h.ID(), Addrs: h.Addrs()} }

// The expected values are those of every release: a change would split a cluster during an upgrade.
func TestHostsNegotiateTheProtocolsOfEarlierReleases(t *testing.T) {
	caller, callee := start(t), start(t, loopback())
	must(t, caller.Connect(t.Context(), addressOf(callee)))

	want := network.ConnectionState{
		Transport: "tcp", Security: "/noise", StreamMultiplexer: "/yamux/1.0.0", UsedEarlyMuxerNegotiation: true,
	}
	if got := caller.Network().ConnsToPeer(callee.ID())[0].ConnState(); got != want {
		t.Errorf("the connection uses %+v, want %+v", got, want)
	}
	served := slices.Sorted(slices.Values(callee.Mux().Protocols()))
	if !slices.Equal(served, []protocol.ID{"/ipfs/id/1.0.0", "/ipfs/id/push/1.0.0"}) {
		t.Errorf("a new host serves %v, want only identify", served)
	}
	if agent, err := caller.Peerstore().Get(callee.ID(), "AgentVersion"); agent != "test" {
		t.Errorf("identify reports the user agent %v: %v", agent, err)
	}
}

func TestHostsThatDoNotListenReachEachOtherThroughACircuitRelay(t *testing.T) {
	middle, caller, callee := start(t, loopback()), start(t), start(t)
	service, err := relay.New(middle, relay.WithInfiniteLimits())
	must(t, err)
	defer service.Close()
	for _, h := range []*Host{caller, callee} {
		must(t, client.AddTransport(h, h.Upgrader))
		must(t, h.Connect(t.Context(), addressOf(middle)))
	}
	_, err = client.Reserve(t.Context(), callee, addressOf(middle))
	must(t, err)
	callee.SetStreamHandler("/greeting", func(s network.Stream) {
		defer s.Close()
		_, _ = io.WriteString(s, "hello") // the caller reports a failure
	})

	circuit := multiaddr.StringCast("/p2p/" + middle.ID().String() + "/p2p-circuit")
	must(t, caller.Connect(t.Context(), peer.AddrInfo{ID: callee.ID(), Addrs: []multiaddr.Multiaddr{circuit}}))
	s, err := caller.NewStream(t.Context(), callee.ID(), "/greeting")
	must(t, err)
	defer s.Close()
	if got, err := io.ReadAll(s); string(got) != "hello" {
		t.Errorf("the relayed stream carries %q: %v", got, err)
	}
}
