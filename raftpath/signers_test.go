package raftpath

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// signers stands in for a cluster's finality services. It attests a head once a quorum
// of the voters has applied it, and begins the next group once the entry that closes
// an epoch is attested. It never resets: tests of resets use newDriven.
type signers struct {
	*notary

	mu       sync.Mutex
	changed  chan struct{} // closed and replaced at each signature
	group    Group
	next     []string                  // the voters of the next epoch
	last     map[string]wire.LogHead   // the last head that each node has applied
	seen     map[wire.LogHead][]string // the voters that have signed a head
	attested map[wire.LogHead]bool
	size     uint64 // of the largest attested head
}

func newSigners() *signers {
	return &signers{
		notary:   newNotary(),
		changed:  make(chan struct{}),
		last:     map[string]wire.LogHead{},
		seen:     map[wire.LogHead][]string{},
		attested: map[wire.LogHead]bool{},
	}
}

// now returns the present group, the attested size, and a channel that is closed when they may have changed.
func (s *signers) now() (Group, uint64, <-chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.group, s.size, s.changed
}

func (s *signers) Signed(ctx context.Context, above uint64) uint64 {
	for {
		_, size, changed := s.now()
		if size > above {
			return size
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return size
		}
	}
}

// sign counts a node's signature of a position, if the node is a voter.
func (s *signers) sign(id string, at apply.Position) {
	s.mu.Lock()
	defer s.mu.Unlock()
	close(s.changed)
	s.changed, s.last[id] = make(chan struct{}), at.Head
	voters := s.group.Voters
	if s.attested[at.Head] || !slices.Contains(voters, id) || slices.Contains(s.seen[at.Head], id) {
		return
	}
	s.seen[at.Head] = append(s.seen[at.Head], id)
	if faulty := (len(voters) - 1) / 3; 2*len(s.seen[at.Head]) <= len(voters)+faulty {
		return
	}
	delete(s.seen, at.Head)
	s.attested[at.Head], s.size = true, max(s.size, at.Head.Size)
	if at.Epoch > s.group.Epoch {
		s.group = Group{Epoch: at.Epoch, Size: at.Head.Size, Root: at.Head.Root, Voters: s.next, Holders: voters}
	}
}

// drive does for a Path that is not started yet what a node's finality service does.
func (s *signers) drive(p *Path) error {
	s.mu.Lock()
	signed, g := s.last[p.id], s.group
	s.mu.Unlock()
	if _, err := p.Replay(signed.Size, signed.Root); err != nil {
		return err
	}
	if g.Size == 0 || g.compare(p.Group()) == 0 { // nothing has to be fetched first
		if err := p.Begin(p.ctx, g); err != nil {
			return err
		}
	}
	p.tasks.Spawn(func() { s.signApplied(p) })
	p.tasks.Spawn(func() { s.followAttested(p) })
	return nil
}

func headAfter(p *Path, seq uint64) (head wire.LogHead) {
	_ = p.cfg.Store.View(func(tx machine.Tx) (err error) { // no head is signed or final then
		head, err = p.state.HeadAt(tx, seq)
		return err
	})
	return head
}

// signApplied signs every head of a node's log until its Path is closed.
func (s *signers) signApplied(p *Path) {
	for seq := max(p.state.Final(), 1); p.WaitApplied(p.ctx, seq) == nil; seq++ {
		at := p.state.At()
		if at.Seq != seq { // an entry that closes an epoch is the last until it is attested
			at = apply.Position{Head: headAfter(p, seq)}
		}
		s.sign(p.id, at)
	}
}

// followAttested finalizes a node's entries and begins its groups until its Path is closed.
func (s *signers) followAttested(p *Path) {
	var begun Group
	for p.Fatal() == nil {
		g, size, changed := s.now()
		if seq := min(size, p.state.At().Seq); seq > p.state.Final() && s.isAttested(headAfter(p, seq)) {
			p.Finalize(seq) // a ledger's log has one leaf for each entry
		}
		if g.compare(begun) > 0 {
			if err := p.Begin(p.ctx, g); err != nil && p.ctx.Err() == nil {
				p.Halt(err)
			}
			begun = g
		}
		select {
		case <-changed:
		case <-p.ctx.Done():
			return
		}
	}
}

func (s *signers) isAttested(head wire.LogHead) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.attested[head]
}

// reconcile changes the voters.
func (c *cluster) reconcile(voters ...*node) {
	c.t.Helper()
	var ids []string
	for _, x := range voters {
		ids = append(ids, x.id)
	}
	if c.signers == nil {
		for _, x := range c.running() {
			x.path.Reconcile(ids)
		}
		return
	}
	c.signers.mu.Lock()
	epoch := c.signers.group.Epoch
	c.signers.next = ids
	c.signers.mu.Unlock()
	c.leader().submit(fmt.Sprint("close epoch ", epoch))
}

// final waits until these nodes have applied the same entries, and all of them are final.
func (c *cluster) final(nodes ...*node) {
	c.t.Helper()
	c.same(nodes...)
	for _, x := range nodes {
		eventually(c.t, "all entries to be final", func() bool { return x.path.state.Final() == x.path.state.At().Seq })
	}
}
