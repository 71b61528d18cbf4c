package p2p

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/multiformats/go-multiaddr"
)

// names is a resolver whose one name stands for whatever addresses a test sets.
type names struct {
	network.MultiaddrDNSResolver
	mu    sync.Mutex
	addrs []string
}

func (n *names) point(at ...*endpoint) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.addrs = nil
	for _, p := range at {
		n.addrs = append(n.addrs, p.Addrs()...)
	}
}

func (n *names) ResolveDNSComponent(_ context.Context, a multiaddr.Multiaddr, _ int) (out []multiaddr.Multiaddr, _ error) {
	if !strings.HasPrefix(a.String(), "/dns") {
		return []multiaddr.Multiaddr{a}, nil
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, text := range n.addrs {
		out = append(out, multiaddr.StringCast(text))
	}
	return out, nil
}

const theName = "/dns4/members.test/tcp/7701"

// strangers are members of one cluster that know none of each other's addresses.
func strangers(t *testing.T, n int, resolver *names) (all []*endpoint, ids func() []string) {
	var list []string
	for range n {
		p := newPeer(t, func(c *Config) { c.resolver = resolver })
		all, list = append(all, p), append(list, p.ID())
	}
	for _, p := range all {
		for _, id := range list {
			p.rules.set(id, true)
		}
	}
	return all, func() []string { return list }
}

func (p *endpoint) discover(t *testing.T, ids func() []string, seeds ...string) {
	var wg sync.WaitGroup
	wg.Go(func() {
		if err := p.Discover(t.Context(), Discovery{Own: p.Addrs(), Seeds: seeds, Members: ids}); err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(wg.Wait)
}

func awaitMesh(t *testing.T, all ...*endpoint) {
	t.Helper()
	apart := func(p *endpoint) bool { return len(p.Connected()) < len(all)-1 }
	for deadline := time.Now().Add(time.Minute); slices.ContainsFunc(all, apart); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("the members have not all found each other")
		}
	}
}

func TestMembersFindEachOtherThroughOneSeed(t *testing.T) {
	t.Parallel()
	all, ids := strangers(t, 4, &names{})
	outsider, seed := newPeer(t, nil), all[0].Addrs()[0]
	all[0].discover(t, ids)
	all[1].discover(t, ids, seed+"/p2p/"+all[0].ID())
	all[2].discover(t, ids, outsider.Addrs()[0], seed)
	all[3].discover(t, ids, all[3].Addrs()[0], seed)
	awaitMesh(t, all...)
	if got := outsider.Connected(); len(got) > 0 {
		t.Errorf("a host that is no member is connected to %v", got)
	}
}

func TestASeedsNameIsResolvedAgainAndMayStandForSeveralMembers(t *testing.T) {
	t.Parallel()
	resolver := &names{}
	all, ids := strangers(t, 3, resolver)
	resolver.point(all[1])
	all[0].discover(t, ids, theName)
	awaitMesh(t, all[:2]...)
	all[1].discover(t, ids)
	all[2].discover(t, ids)
	resolver.point(all...)
	awaitMesh(t, all...)
}

func TestAMembersNameIsResolvedAtEveryDial(t *testing.T) {
	t.Parallel()
	resolver := &names{}
	all, _ := strangers(t, 2, resolver)
	a, b := all[0], all[1]
	moved := newPeer(t, func(c *Config) { c.Key, c.Admit = b.key, b.rules.admit })
	if err := a.SetAddrs(b.ID(), []string{theName}); err != nil {
		t.Fatal(err)
	}
	for _, at := range []*endpoint{b, moved} {
		resolver.point(at)
		at.Handle(Join, func(context.Context, string, []byte) ([]byte, error) { return nil, nil })
		for deadline := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
			if _, err := a.Call(t.Context(), b.ID(), Join, nil); err == nil {
				break
			} else if time.Now().After(deadline) {
				t.Fatal(err)
			}
		}
		if err := at.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

func TestANameToListenOnStaysAName(t *testing.T) {
	t.Parallel()
	got := newPeer(t, func(c *Config) { c.Listen = []string{"/dns4/localhost/tcp/0", "/ip4/127.0.0.1/tcp/0"} }).Addrs()
	if slices.Sort(got); len(got) != 2 || !strings.HasPrefix(got[0], "/dns4/localhost/tcp/") || CheckDial(got[0]) != nil || !strings.HasPrefix(got[1], "/ip4/") {
		t.Errorf("%v", got)
	}
}

func TestOnlyAMembersOwnLatestRecordOfThisClusterCounts(t *testing.T) {
	t.Parallel()
	all, ids := strangers(t, 2, &names{})
	a, b := all[0], all[1]
	elsewhere := newPeer(t, func(c *Config) { c.Key, c.Genesis = b.key, strings.Repeat("0c", 32) })
	sealed := func(by *endpoint, seq int64, addrs ...string) []byte {
		r, err := by.sealRecord(seq, addrs)
		if err != nil {
			t.Fatal(err)
		}
		return r.envelope
	}
	const first, second = "/ip4/127.0.0.1/tcp/1", "/ip4/127.0.0.1/tcp/2"
	a.book.records[a.h.ID()] = signedRecord{addressRecord: addressRecord{Seq: 1, Addrs: []string{first}}}
	s := &search{host: a.Host, Discovery: Discovery{Members: ids}}
	for _, c := range []struct {
		what     string
		envelope []byte
		refused  bool
	}{
		{"the first", sealed(b, 5, first), false},
		{"an older one", sealed(b, 4, second), false},
		{"a stranger's", sealed(newPeer(t, nil), 9, second), false},
		{"the host's own from a clock that was ahead", sealed(a, 9, second), false},
		{"another cluster's", sealed(elsewhere, 9, second), true},
		{"a changed one", []byte(strings.Replace(string(sealed(b, 9, first)), "tcp/1", "tcp/2", 1)), true},
		{"one that cannot be dialed", sealed(b, 9, "/ip4/127.0.0.1/udp/2"), true},
		{"one with too many addresses", sealed(b, 9, slices.Repeat([]string{second}, 17)...), true},
	} {
		message, _ := json.Marshal([][]byte{c.envelope})
		_, err := s.take(message)
		if known := a.h.Peerstore().Addrs(b.h.ID()); (err != nil) != c.refused || len(known) != 1 || known[0].String() != first || len(a.book.records) != 2 {
			t.Errorf("after %s: %v, addresses %v, %d records", c.what, err, known, len(a.book.records))
		}
	}
	if own := a.book.records[a.h.ID()]; own.Seq != 10 || own.Addrs[0] != first {
		t.Errorf("the host's own record: %+v", own.addressRecord)
	}
	if err := a.SetAddrs(b.ID(), []string{second}); err != nil || len(a.h.Peerstore().Addrs(b.h.ID())) != 2 {
		t.Errorf("the log's address hides the signed one: %v", err)
	}
}

func FuzzAddressRecord(f *testing.F) {
	r, err := newPeer(f, nil).sealRecord(1, []string{theName})
	if err != nil {
		f.Fatal(err)
	}
	f.Add(r.envelope)
	f.Fuzz(func(t *testing.T, envelope []byte) {
		if _, r, err := openRecord(envelope, genesis); err == nil && !slices.Equal(r.Addrs, []string{theName}) {
			t.Errorf("a record that nobody signed: %+v", r)
		}
	})
}
