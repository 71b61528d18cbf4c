// The state decides who may connect to this node. A new member counts once it is ordered, and a removal once it is
// attested.

package core

import (
	"cmp"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/sys/waitlock"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/node/internal/peers"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/store"
)

// peerBook keeps the set of peers in line with the state, and answers the network about it.
type peerBook struct {
	cfg        Config
	self       string
	genesis    membership.Genesis
	log        *slog.Logger
	store      *store.Store
	fsm        *fsm.FSM
	repair     *datadir.Repair
	host       *p2p.Host
	introduced []datadir.Peer // who let this node join
	onRemoved  func()         // hears that this node is no longer a member

	set        atomic.Pointer[peers.Set]
	refreshing waitlock.Mutex // the set is read and replaced by one at a time
	grace      grace          // members just removed
	joining    grace          // strangers who are using an invitation
}

// current is nil until the first set is in force.
func (b *peerBook) current() *peers.Set { return b.set.Load() }

// refresh reads the set again and brings it into force.
func (b *peerBook) refresh() error {
	b.refreshing.Lock()
	defer b.refreshing.Unlock()
	c, err := b.currentPeers()
	if err == nil {
		b.usePeers(c)
	}
	return err
}

// admitted answers package p2p for every connection.
func (b *peerBook) admitted(id string) bool {
	c := b.current()
	return c != nil && (c.Admit[id] || c.Invited[id]) || b.grace.has(id) || b.joining.has(id)
}

// serves answers package p2p for every stream: an invitation that nobody has
// used yet reads nothing.
func (b *peerBook) serves(id, proto string) bool {
	c := b.current()
	return proto == p2p.Join || c != nil && c.Admit[id] || b.grace.has(id)
}

// voterIDs tells package p2p whom a quorum needs.
func (b *peerBook) voterIDs() []string {
	if c := b.current(); c != nil {
		return c.Voters
	}
	return nil
}

// removedPeer answers package p2p for those who are not admitted: who has been
// removed may hear that.
func (b *peerBook) removedPeer(id string) bool {
	c := b.current()
	return c != nil && c.Removed[id]
}

// shutInvitation answers package p2p for those who hold an invitation that
// cannot be used: they may hear why.
func (b *peerBook) shutInvitation(id string) *machine.Refusal {
	if c := b.current(); c != nil {
		return c.Shut[id]
	}
	return nil
}

// gracePeriod is how long somebody who has just lost the right to connect may
// stay: long enough to hear why.
const gracePeriod = 10 * time.Second

// grace holds strangers who are joining, or members just removed. Using an
// invitation takes away the right to connect under it, and would cut off the
// answer; a removed node should apply its own removal.
type grace struct {
	mu    sync.Mutex
	until map[string]time.Time
}

func (g *grace) add(id string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.until == nil {
		g.until = map[string]time.Time{}
	}
	now := time.Now()
	maps.DeleteFunc(g.until, func(_ string, until time.Time) bool { return until.Before(now) })
	g.until[id] = now.Add(gracePeriod)
}

func (g *grace) has(id string) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return time.Now().Before(g.until[id])
}

// firstPeers is the set before there is any state: the founders, or the
// members that let this node join.
func (b *peerBook) firstPeers(known []datadir.Peer) *peers.Set {
	c := &peers.Set{Admit: map[string]bool{}}
	for _, v := range b.genesis.Voters {
		c.Admit[v.Node] = true
		c.Voters = append(c.Voters, v.Node)
		c.Members = append(c.Members, membership.Node{Node: v.Node, Role: membership.RoleVoter, Addrs: v.Addrs})
	}
	for _, p := range known {
		c.Admit[p.ID] = true
		c.Members = append(c.Members, membership.Node{Node: p.ID, Role: membership.RoleVoter, Addrs: p.Addrs})
	}
	return c
}

// readPeers reads the set from the state.
func (b *peerBook) readPeers(tx machine.Tx) (*peers.Set, error) {
	own, _, err := b.fsm.View(tx, membership.Name)
	if err != nil {
		return nil, err
	}
	c := &peers.Set{
		Admit: map[string]bool{}, Invited: map[string]bool{}, Removed: map[string]bool{}, Shut: map[string]*machine.Refusal{},
	}
	if c.Members, err = membership.Members(own); err != nil {
		return nil, err
	}
	if c.Members, err = membership.Attributed(own, c.Members); err != nil {
		return nil, err
	}
	for _, m := range c.Members {
		c.Admit[m.Node] = true
		if m.Node == b.self {
			c.Self = m.Role
		}
	}
	if c.Self == "" || b.repair.Repairing() { // its state has not come to the present members yet
		for _, m := range b.firstPeers(b.introduced).Members {
			c.Introduce(m)
		}
	}
	gone, err := membership.Removed(own)
	if err != nil {
		return nil, err
	}
	for _, m := range gone {
		c.Removed[m.Node] = true
	}
	if c.NeedsRestating, err = membership.NeedsRestating(own); err != nil {
		return nil, err
	}
	if c.Voters, err = membership.Voters(own); err != nil {
		return nil, err
	}
	if c.Epoch, err = membership.Epoch(own); err != nil {
		return nil, err
	}
	invitations, err := membership.Invitations(own)
	for _, inv := range invitations {
		if r := inv.Refusal(); r != nil && c.Removed[inv.Node] {
			c.Shut[inv.Peer] = machine.Refuse(membership.CodeRemoved,
				"ask "+inv.By+" for another invitation, and join with a new directory",
				"node %s, which joined by this invitation, has been removed", inv.Node)
		} else if r != nil {
			c.Shut[inv.Peer] = r
		} else {
			c.Invited[inv.Peer] = true
		}
	}
	return c, err
}

// currentPeers is the set of the ordered state. A removal counts only once it is attested:
// the removed voter may have to sign it, and a reset may revoke it.
func (b *peerBook) currentPeers() (c *peers.Set, err error) {
	var final *peers.Set
	err = b.store.ViewFinal(func(tx machine.Tx) (err error) {
		final, err = b.readPeers(tx)
		return err
	})
	if err != nil {
		return nil, err
	}
	err = b.store.ViewOrdered(func(tx machine.Tx) (err error) {
		c, err = b.readPeers(tx)
		return err
	})
	if err != nil {
		return nil, err
	}
	for _, m := range final.Members {
		if !c.Admit[m.Node] {
			c.Introduce(m)
		}
	}
	c.Self, c.Removed = cmp.Or(c.Self, final.Self), final.Removed
	return c, nil
}

// usePeers brings a set into force: who may connect, and where to find them.
func (b *peerBook) usePeers(c *peers.Set) {
	if old := b.set.Swap(c); old != nil {
		b.noteRemovals(old, c)
	}
	for _, m := range c.Members {
		if m.Node == b.self {
			continue
		}
		if len(m.Addrs) > 0 {
			if err := b.host.SetAddrs(m.Node, m.Addrs); err != nil {
				b.log.Warn("a member's address is unusable", "node", m.Node, "err", err)
			}
		}
		b.host.Protect(m.Node)
	}
	b.host.Refresh()
}

// noteRemovals lets those who were members a moment ago hear that they are not
// any more, and stops this node if it is one of them.
func (b *peerBook) noteRemovals(old, now *peers.Set) {
	if now.Epoch == 0 {
		return
	}
	for _, m := range old.Members {
		if !now.Admit[m.Node] {
			b.grace.add(m.Node)
		}
	}
	if id := b.self; now.Removed[id] && !old.Removed[id] {
		b.onRemoved()
	}
}

// peersToAsk lists the members that a node without Raft may ask, voters first.
func (b *peerBook) peersToAsk() []string {
	c := b.current()
	out := slices.Clone(c.Voters)
	for _, m := range c.Members {
		if !slices.Contains(out, m.Node) {
			out = append(out, m.Node)
		}
	}
	self := b.self
	return slices.DeleteFunc(out, func(id string) bool { return id == self })
}

// announced are the addresses that others should find this node at.
func (b *peerBook) announced() []string {
	if len(b.cfg.Announce) > 0 {
		return b.cfg.Announce
	}
	return withoutImpliedLoopback(b.host.Addrs(), b.cfg.Listen)
}

// changesMembers reports whether a record may have changed the set of peers.
func changesMembers(r fsm.Record) bool {
	return len(r.Type) > len(membership.Name) && r.Type[:len(membership.Name)+1] == membership.Name+"."
}

// operatorOfNode is empty for a node that is no member.
func (b *peerBook) operatorOfNode(id string) string {
	for _, m := range b.current().Members {
		if m.Node == id {
			return m.Operator
		}
	}
	return ""
}

// payer is the operator whose share of this node's capacity a principal uses. An unconfirmed node has a share of its own.
func (b *peerBook) payer(p machine.Principal) string {
	unconfirmed := func(m membership.Node) bool { return m.Node == p.ID && m.UnconfirmedFor != "" }
	if p.Kind == machine.Node && slices.ContainsFunc(b.current().Members, unconfirmed) {
		return p.ID
	}
	return p.Operator
}

// unconfirmedFor is the operator that has yet to confirm a node, or empty. It reads the state,
// because the set of peers may not have a node that has just joined.
func (b *peerBook) unconfirmedFor(id string) (string, error) {
	return ReadIn(b.fsm, b.store.ViewOrdered, membership.Name, func(tx machine.Tx) (string, error) {
		m, ok, err := membership.MemberOf(tx, id)
		if err != nil || !ok {
			return "", err
		}
		shown, err := membership.Attributed(tx, []membership.Node{m})
		return shown[0].UnconfirmedFor, err
	})
}
