package p2p

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/sec"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	"github.com/multiformats/go-multiaddr"

	"github.com/deliberd/deliberd/internal/sys/idle"
	"github.com/deliberd/deliberd/machine"
)

// addressesProtocol swaps signed address records: request and response are JSON lists of envelopes.
const addressesProtocol = "addresses"

const (
	firstSearch = 250 * time.Millisecond // between two rounds, doubling while the same members are missing
	slowSearch  = 2 * time.Second
	swapsWith   = 3   // connected members that are asked in one round
	maxSeedIPs  = 128 // that one name may resolve to
	maxRecords  = 1024
)

// Discovery is how a host looks for the members that it has no connection to.
type Discovery struct {
	// Own are the addresses at which others reach this host.
	Own []string
	// Seeds are addresses at which members may be, with or without /p2p/ID. A name may
	// resolve to several members.
	Seeds []string
	// Members lists the other members' ids.
	Members func() []string
	// Operator names who runs a member, so that one operator's observers cannot fill a relay. It may be nil.
	Operator func(member string) string
}

// search is a running [Host.Discover].
type search struct {
	host *Host
	Discovery
	ctx  context.Context
	wg   sync.WaitGroup
	busy sync.Map // what is being tried: one attempt at a time
}

// Discover finds members that have moved, until ctx ends. It needs no leader: while a member is
// not connected, the host looks at the seeds, and swaps signed addresses with the members that
// it reaches. It refuses a seed with [CodeBadAddress].
//
// From then until it closes, the host also replaces connections to members that have gone silent,
// relays between members, and uses them as relays: see [Host.Relayed].
func (h *Host) Discover(ctx context.Context, d Discovery) error {
	for _, seed := range d.Seeds {
		if err := CheckDial(seed); err != nil {
			return err
		}
	}
	own := slices.DeleteFunc(slices.Clone(d.Own), func(a string) bool { return CheckDial(a) != nil })
	r, err := h.sealRecord(time.Now().UnixMilli(), own[:min(len(own), maxRecordAddrs)])
	if err != nil {
		return err
	}
	h.book.mu.Lock()
	h.book.records[h.h.ID()] = r
	h.book.mu.Unlock()
	s := &search{host: h, Discovery: d, ctx: ctx}
	h.Handle(addressesProtocol, func(_ context.Context, _ string, request []byte) ([]byte, error) {
		if _, err := s.take(request); err != nil {
			return nil, err
		}
		return json.Marshal(h.envelopes(s.members()))
	})
	h.router.start(d)
	s.run()
	return nil
}

func (s *search) run() {
	defer s.wg.Wait()
	var missed []peer.ID
	for first, wait := true, firstSearch; ; first = false {
		missing, connected := s.split()
		if wait = min(2*wait, slowSearch); first || !slices.Equal(missing, missed) {
			missed, wait = missing, firstSearch
		}
		if first || len(missing) > 0 {
			rand.Shuffle(len(connected), func(i, j int) { connected[i], connected[j] = connected[j], connected[i] })
			s.round(slices.Concat(missing, connected[:min(len(connected), swapsWith)]))
		}
		if idle.Pause(s.ctx, wait) != nil {
			return
		}
	}
}

func (s *search) members() []peer.ID { return s.host.others(s.Members()) }

// others parses peer ids, and leaves out this host's.
func (h *Host) others(ids []string) (out []peer.ID) {
	for _, id := range ids {
		if p, err := parsePeer(id); err == nil && p != h.h.ID() {
			out = append(out, p)
		}
	}
	return out
}

func (s *search) split() (missing, connected []peer.ID) {
	for _, p := range s.members() {
		if s.host.h.Network().Connectedness(p) == network.Connected {
			connected = append(connected, p)
		} else {
			missing = append(missing, p)
		}
	}
	return missing, connected
}

// round begins its attempts side by side, so that a silent address delays no other.
func (s *search) round(partners []peer.ID) {
	for _, p := range partners {
		s.attempt(p, func() { s.swap(p) })
	}
	for _, seed := range s.Seeds {
		s.attempt("seed "+seed, func() { s.visit(multiaddr.StringCast(seed)) })
	}
}

func (s *search) attempt(what any, try func()) {
	if _, running := s.busy.LoadOrStore(what, true); !running {
		s.wg.Go(func() {
			defer s.busy.Delete(what)
			try()
		})
	}
}

// swap sends a member the records known here, and takes its own. It then calls the members
// that it has learned of, so that they learn of this host.
func (s *search) swap(p peer.ID) {
	request, _ := json.Marshal(s.host.envelopes(s.members())) // bytes always encode
	response, err := s.host.Call(s.ctx, p.String(), addressesProtocol, request)
	var moved []peer.ID
	if err == nil {
		moved, err = s.take(response)
	}
	if err != nil {
		s.host.log.Debug("no addresses were exchanged", "peer", p, "err", err)
	}
	for _, next := range moved {
		if s.host.h.Network().Connectedness(next) != network.Connected {
			s.attempt(next, func() { s.swap(next) })
		}
	}
}

// take keeps the members' records in a message, and lists those that were new. It passes over
// the records of others: the sender may know of a member that this host does not know yet.
func (s *search) take(message []byte) (moved []peer.ID, err error) {
	var envelopes [][]byte
	// Counted before decoding, which takes 24 bytes for each empty record.
	if bytes.Count(message, []byte(",")) >= maxRecords || json.Unmarshal(message, &envelopes) != nil {
		return nil, machine.Refuse(machine.CodeMalformed, "use a deliberd of the cluster's version", "not a list of address records")
	}
	members := s.members()
	known := s.host.envelopes(members)
	for _, envelope := range envelopes {
		if slices.ContainsFunc(known, func(k []byte) bool { return bytes.Equal(k, envelope) }) {
			continue
		}
		p, r, err := openRecord(envelope, s.host.cfg.Genesis)
		if err != nil {
			return moved, machine.Refuse(machine.CodeBadSignature, "send records as their signers made them", "an address record: %v", err)
		}
		if (p == s.host.h.ID() || slices.Contains(members, p)) && s.host.learn(p, r) {
			moved = append(moved, p)
		}
	}
	return moved, nil
}

// visit finds out which members are at a seed.
func (s *search) visit(seed multiaddr.Multiaddr) {
	bare, named := peer.SplitAddr(seed)
	if named != "" {
		s.met(named, seed)
		return
	}
	addrs, err := s.host.resolver.ResolveDNSComponent(s.ctx, bare, maxSeedIPs)
	if err != nil {
		s.host.log.Debug("a name in peers does not resolve", "addr", seed, "err", err)
	}
	for _, addr := range addrs {
		s.attempt(addr.String(), func() {
			if p := s.whoIsAt(addr); p != "" {
				s.met(p, addr)
			} else {
				s.host.unsight(addr)
			}
		})
	}
}

func (s *search) met(p peer.ID, addr multiaddr.Multiaddr) {
	if slices.Contains(s.members(), p) && s.host.sight(p, addr) {
		s.host.log.Info("looking for a member at an address in peers", "peer", p, "addr", addr)
		s.swap(p)
	}
}

// nobody is a peer id that no key has.
const nobody = peer.ID("nobody")

// whoIsAt begins a handshake, and returns the id that the other end claims; empty if there is
// none. libp2p dials only a peer that it expects, and names the actual one when it refuses.
func (s *search) whoIsAt(addr multiaddr.Multiaddr) peer.ID {
	ctx, cancel := context.WithTimeout(s.ctx, s.host.cfg.DialTimeout)
	defer cancel()
	transport := s.host.h.Network().(*swarm.Swarm).TransportForDialing(addr)
	if transport == nil {
		return ""
	}
	conn, err := transport.Dial(ctx, addr, nobody)
	if err == nil {
		_ = conn.Close() // cannot happen: no key hashes to that id
	}
	mismatch, _ := errors.AsType[sec.ErrPeerIDMismatch](err)
	return mismatch.Actual
}
