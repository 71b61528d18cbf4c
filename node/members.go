package node

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath"
)

// peerSet is who a node talks to: members, and strangers with an open
// invitation. It is rebuilt from the state whenever membership has changed.
type peerSet struct {
	members []membership.Node
	voters  []string
	self    membership.Role // empty: not a member (any more)
	epoch   uint64
	admit   map[string]bool
	invited map[string]bool             // strangers: they may join and nothing else
	removed map[string]bool             // who were members and never will be again
	shut    map[string]*machine.Refusal // holders of invitations that cannot be used: why

	needsRestating bool // see [membership.NeedsRestating]
}

// introduce adds a peer, or its addresses: those in an old state may be out of date.
func (c *peerSet) introduce(m membership.Node) {
	c.admit[m.Node] = true
	if i := slices.IndexFunc(c.members, func(known membership.Node) bool { return known.Node == m.Node }); i >= 0 {
		c.members[i].Addrs = slices.Concat(c.members[i].Addrs, m.Addrs)
		return
	}
	c.members = append(c.members, m)
}

// admitted answers package p2p for every connection.
func (n *Node) admitted(id string) bool {
	c := n.peers.Load()
	return c != nil && (c.admit[id] || c.invited[id]) || n.grace.has(id) || n.joining.has(id)
}

// serves answers package p2p for every stream: an invitation that nobody has
// used yet reads nothing.
func (n *Node) serves(id, proto string) bool {
	c := n.peers.Load()
	return proto == p2p.Join || c != nil && c.admit[id] || n.grace.has(id)
}

// voterIDs tells package p2p whom a quorum needs.
func (n *Node) voterIDs() []string {
	if c := n.peers.Load(); c != nil {
		return c.voters
	}
	return nil
}

// removedPeer answers package p2p for those who are not admitted: who has been
// removed may hear that.
func (n *Node) removedPeer(id string) bool {
	c := n.peers.Load()
	return c != nil && c.removed[id]
}

// shutInvitation answers package p2p for those who hold an invitation that
// cannot be used: they may hear why.
func (n *Node) shutInvitation(id string) *machine.Refusal {
	if c := n.peers.Load(); c != nil {
		return c.shut[id]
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
func (n *Node) firstPeers(peers []knownPeer) *peerSet {
	c := &peerSet{admit: map[string]bool{}}
	for _, v := range n.genesis.Voters {
		c.admit[v.Node] = true
		c.voters = append(c.voters, v.Node)
		c.members = append(c.members, membership.Node{Node: v.Node, Role: membership.RoleVoter, Addrs: v.Addrs})
	}
	for _, p := range peers {
		c.admit[p.ID] = true
		c.members = append(c.members, membership.Node{Node: p.ID, Role: membership.RoleVoter, Addrs: p.Addrs})
	}
	return c
}

// readPeers reads the set from the state.
func (n *Node) readPeers(tx machine.Tx) (*peerSet, error) {
	own, _, err := n.fsm.View(tx, membership.Name)
	if err != nil {
		return nil, err
	}
	c := &peerSet{admit: map[string]bool{}, invited: map[string]bool{}, removed: map[string]bool{}, shut: map[string]*machine.Refusal{}}
	if c.members, err = membership.Members(own); err != nil {
		return nil, err
	}
	if c.members, err = membership.Attributed(own, c.members); err != nil {
		return nil, err
	}
	for _, m := range c.members {
		c.admit[m.Node] = true
		if m.Node == n.keys.ID() {
			c.self = m.Role
		}
	}
	if c.self == "" || n.repairing() { // its state has not come to the present members yet
		for _, m := range n.firstPeers(n.introduced).members {
			c.introduce(m)
		}
	}
	gone, err := membership.Removed(own)
	if err != nil {
		return nil, err
	}
	for _, m := range gone {
		c.removed[m.Node] = true
	}
	if c.needsRestating, err = membership.NeedsRestating(own); err != nil {
		return nil, err
	}
	if c.voters, err = membership.Voters(own); err != nil {
		return nil, err
	}
	if c.epoch, err = membership.Epoch(own); err != nil {
		return nil, err
	}
	invitations, err := membership.Invitations(own)
	for _, inv := range invitations {
		if r := inv.Refusal(); r != nil && c.removed[inv.Node] {
			c.shut[inv.Peer] = machine.Refuse(membership.CodeRemoved, "ask "+inv.By+" for another invitation, and join with a new directory",
				"node %s, which joined by this invitation, has been removed", inv.Node)
		} else if r != nil {
			c.shut[inv.Peer] = r
		} else {
			c.invited[inv.Peer] = true
		}
	}
	return c, err
}

// currentPeers is the set of the ordered state. A removal counts only once it is attested:
// the removed voter may have to sign it, and a reset may revoke it.
func (n *Node) currentPeers() (c *peerSet, err error) {
	var final *peerSet
	err = n.store.ViewFinal(func(tx machine.Tx) (err error) {
		final, err = n.readPeers(tx)
		return err
	})
	if err != nil {
		return nil, err
	}
	err = n.store.ViewOrdered(func(tx machine.Tx) (err error) {
		c, err = n.readPeers(tx)
		return err
	})
	if err != nil {
		return nil, err
	}
	for _, m := range final.members {
		if !c.admit[m.Node] {
			c.introduce(m)
		}
	}
	c.self, c.removed = cmp.Or(c.self, final.self), final.removed
	return c, nil
}

// usePeers brings a set into force: who may connect, and where to find them.
func (n *Node) usePeers(c *peerSet) {
	if old := n.peers.Swap(c); old != nil {
		n.noteRemovals(old, c)
	}
	for _, m := range c.members {
		if m.Node == n.keys.ID() {
			continue
		}
		if len(m.Addrs) > 0 {
			if err := n.host.SetAddrs(m.Node, m.Addrs); err != nil {
				n.log.Warn("a member's address is unusable", "node", m.Node, "err", err)
			}
		}
		n.host.Protect(m.Node)
	}
	n.host.Refresh()
}

// noteRemovals lets those who were members a moment ago hear that they are not
// any more, and stops this node if it is one of them.
func (n *Node) noteRemovals(old, now *peerSet) {
	if now.epoch == 0 {
		return
	}
	for _, m := range old.members {
		if !now.admit[m.Node] {
			n.grace.add(m.Node)
		}
	}
	if id := n.keys.ID(); now.removed[id] && !old.removed[id] {
		n.wg.Go(n.leave)
	}
}

// farewell is how long a removed voter stays at most. The others may still need its
// signature under the end of the epoch, or its entries.
const farewell = 5 * time.Second

func (n *Node) leave() {
	ctx, cancel := context.WithTimeout(n.ctx, farewell)
	defer cancel()
	for pause(ctx, 20*time.Millisecond) == nil {
		if s := n.path.Status(); s.Leader != "" && !slices.Contains(s.Voters, n.keys.ID()) {
			break // the next group runs
		}
	}
	n.fail(removedRefusal())
}

func removedRefusal() error {
	return machine.Refuse(raftpath.CodeRemoved, "a removed node needs a new data directory and an invitation", "this node is no longer a member")
}

// refreshPeers reads the set again after membership has changed. A node whose
// build lacks the version that the cluster has gone over to stops then: as the
// leader it would order nothing, and keep its place.
func (n *Node) refreshPeers() {
	n.refreshing.Lock()
	defer n.refreshing.Unlock()
	c, err := n.currentPeers()
	if r, ok := machine.IsRefusal(err); ok && r.Code == fsm.CodeVersion {
		n.wg.Go(func() { // the log waits for this function
			n.handOver()
			n.path.Halt(err)
		})
		return
	}
	if err != nil {
		n.log.Error("reading the members failed", "err", err)
		return
	}
	n.usePeers(c)
	select {
	case n.duty <- struct{}{}:
	default:
	}
}

// peersToAsk lists the members that a node without Raft may ask, voters first.
func (n *Node) peersToAsk() []string {
	c := n.peers.Load()
	out := slices.Clone(c.voters)
	for _, m := range c.members {
		if !slices.Contains(out, m.Node) {
			out = append(out, m.Node)
		}
	}
	self := n.keys.ID()
	return slices.DeleteFunc(out, func(id string) bool { return id == self })
}

// announced are the addresses that others should find this node at.
func (n *Node) announced() []string {
	if len(n.cfg.Announce) > 0 {
		return n.cfg.Announce
	}
	return withoutImpliedLoopback(n.host.Addrs(), n.cfg.Listen)
}

// duties does what a node owes the cluster on its own account: tell its
// addresses and what its build speaks when that has changed, and say that it is ready to vote once it has
// caught up, and restate the voters after an upgrade. All are actions; they are repeated until they show in the state.
func (n *Node) duties(ctx context.Context) {
	retry, stop := n.idle.Ticker(time.Second)
	defer stop()
	for {
		n.host.Refresh() // for those whose grace period is over
		if err := n.markRaft(); err != nil {
			n.log.Error("marking that Raft runs here failed", "err", err)
		}
		if err := n.doDuties(ctx); err != nil && ctx.Err() == nil {
			n.idle.Wake()
			n.log.Info("will try again", "err", err)
		}
		select {
		case <-ctx.Done():
			return
		case <-n.duty:
		case <-retry:
		}
	}
}

func (n *Node) doDuties(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	c := n.peers.Load()
	if c.self == "" || c.epoch == 0 || n.repairing() {
		return nil
	}
	key, err := n.finality.NextKey()
	if err != nil {
		return err
	}
	for _, m := range c.members {
		news := key != "" || !slices.Equal(m.Addrs, n.announced()) || m.FSMVersion() != n.fsm.Speaks()
		if m.Node != n.keys.ID() || !news {
			continue
		}
		n.idle.Wake()
		if n.telling.due(time.Now()) {
			if err := n.announce(ctx, key); err != nil {
				return err
			}
		}
	}
	if c.self == membership.RoleJoining && n.path.Status().CaughtUp {
		return n.act(ctx, string(membership.KindReady), membership.Ready{})
	}
	if c.self == membership.RoleVoter && c.needsRestating && n.restating.due(time.Now()) {
		return n.restate(ctx)
	}
	return nil
}

// keyProofSince is the state-machine version that wants a proof with an attestation key. Earlier ones refuse it.
const keyProofSince = 4

// announce tells the cluster this node's addresses, its build's version and, unless empty, its next key.
func (n *Node) announce(ctx context.Context, key string) error {
	news := membership.Announce{Addrs: n.announced(), Speaks: n.fsm.Speaks(), AttestKey: key}
	version, err := readIn(n.fsm, n.store.ViewOrdered, membership.Name, membership.FSMVersion)
	if err != nil {
		return err
	}
	if key != "" && version >= keyProofSince {
		news.AttestProof = n.finality.KeyProof()
	}
	return n.act(ctx, string(membership.KindAnnounce), news)
}

// telling spaces out what a node says of itself. Two processes under one identity
// contradict each other for as long as both run.
type telling struct {
	last  time.Time
	pause time.Duration
}

const (
	tellFirst = time.Second
	tellMost  = 10 * time.Minute
)

// due reports whether the node may speak now, and notes that it does.
func (t *telling) due(now time.Time) bool {
	since := now.Sub(t.last)
	if since < t.pause {
		return false
	}
	if t.pause = min(2*t.pause, tellMost); since > 2*tellMost || t.pause == 0 {
		t.pause = tellFirst
	}
	t.last = now
	return true
}

// act sends an action of the node's own.
func (n *Node) act(ctx context.Context, kind string, body any) error {
	_, err := n.ask(ctx, kind, body)
	return err
}

// changesMembers reports whether a record may have changed the set of peers.
func changesMembers(r fsm.Record) bool {
	return len(r.Type) > len(membership.Name) && r.Type[:len(membership.Name)+1] == membership.Name+"."
}
