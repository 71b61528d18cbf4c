package sim

import (
	"math/bits"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/base/simrand"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/pbft"
)

// keys are those of an epoch's voters. Schedules share them.
type keys struct {
	*attest.Voters
	ring *simrand.Ring
}

func (pl *Player) keysOf(epoch, n int) keys {
	k, ok := pl.keys[[2]int{epoch, n}]
	if !ok {
		k.ring = simrand.New(uint64(epoch), n)
		k.Voters = attest.NewVoters(strings.Repeat("f", 64), pbft.NewSimulatedCommittee(uint64(epoch), k.ring))
		pl.keys[[2]int{epoch, n}] = k
	}
	return k
}

func (k keys) signer(seat int) views.Signer {
	return func(message []byte) pbft.Signature { return k.ring.Sign(seat, message) }
}

func (k keys) sign(s attest.Statement, seat int) attest.Signed {
	return k.SignWith(s, seat, k.signer(seat)).Signed()
}

// epoch is a set of voters, and everything that they have signed.
type epoch struct {
	keys
	members   []*node // by seat
	byzantine uint64  // seats, a bit each
	faulty    uint64  // the same, and those whose journal may be restored
	opening   *entry  // nil until a node enters

	certified []attest.Statement // of which the adversary can show a certificate
	provable  []attest.Statement // final, by a quorum if the faulty voters join in
	reports   []*views.Report    // of voters that run the protocol
	starts    []*views.Start     // adopted by somebody
}

func (r *run) addEpoch(members []*node) {
	ep := &epoch{keys: r.keysOf(len(r.epochs), len(members)), members: members}
	for seat, p := range members {
		if p.byzantine != nil {
			ep.byzantine |= 1 << seat
		}
		if !p.honest() {
			ep.faulty |= 1 << seat
		}
	}
	r.epochs = append(r.epochs, ep)
}

// seat is a node's place among the voters, or [pbft.Observer].
func (ep *epoch) seat(p *node) int { return slices.Index(ep.members, p) }

// nameOf is a node's peer id. Simulated committees name voters by their seats, so it
// depends on the epoch.
func (ep *epoch) nameOf(p *node) string {
	if seat := ep.seat(p); seat != pbft.Observer {
		return ep.Node(seat)
	}
	return p.name
}

// named is the inverse of [epoch.nameOf]; nil: there is no such node.
func (r *run) named(ep *epoch, name string) *node {
	if seat := ep.Index(name); seat != pbft.Observer {
		return ep.members[seat]
	}
	if i := slices.IndexFunc(r.nodes, func(p *node) bool { return p.name == name }); i >= 0 {
		return r.nodes[i]
	}
	return nil
}

// quorum reports whether some seats are q or more.
func (ep *epoch) quorum(seats uint64) bool { return bits.OnesCount64(seats) >= ep.Q() }

// certificate joins the first q signatures of some seats.
func (ep *epoch) certificate(s attest.Statement, seats uint64) *attest.Certificate {
	c := &attest.Certificate{Statement: s}
	for seat := range ep.members {
		if seats>>seat&1 == 1 && len(c.Votes) < ep.Q() {
			c.Votes = append(c.Votes, attest.Vote{Voter: seat, Signature: ep.sign(s, seat).Signature})
		}
	}
	return c
}

// keyOf is what a node knows of an epoch and its key in it, without its journal.
func (ep *epoch) keyOf(p *node) views.Epoch {
	seat := ep.seat(p)
	return views.Epoch{Voters: ep.Voters, Self: seat, Sign: ep.signer(seat), Opening: ep.opening.head}
}
