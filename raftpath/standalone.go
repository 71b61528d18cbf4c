package raftpath

import (
	"bytes"
	"fmt"
	"slices"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/peerset"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// Without [Config].Provisional nobody calls [Path.Begin], and a Path changes its groups
// itself: the leader commits a closing entry that names the next voters, and whoever
// misses it trusts a peer's sync stream.

// closingPrefix begins that entry. It has no number and does not reach the Applier.
var closingPrefix = []byte("\x00raftpath/next voters\x00")

// groupKey is where the store's local space has the group of such a Path.
var groupKey = []byte("raft group")

// wire.PlainGroup is the present group as peers are told; zero with Config.Provisional.
func (p *Path) plainGroup() wire.PlainGroup {
	if g := p.Group(); !p.cfg.Provisional {
		return wire.PlainGroup{Epoch: g.Epoch, Base: p.base.Load(), Voters: g.Voters}
	}
	return wire.PlainGroup{}
}

func saveGroup(s *store.Store, g Group, base uint64) error {
	return s.UpdateLocal(func(tx machine.Tx) error {
		return tx.Put(groupKey, wire.PlainGroup{Epoch: g.Epoch, Base: base, Voters: g.Voters}.Append(nil))
	})
}

func savedGroup(s *store.Store) (g wire.PlainGroup, err error) {
	err = s.Local(func(tx machine.Tx) error {
		b, err := tx.Get(groupKey)
		if err != nil || b == nil {
			return err
		}
		r := wire.NewReader(b)
		g = r.PlainGroup()
		return r.End()
	})
	return g, err
}

// Bootstrap makes the first group: the genesis's voters, this node among them. It
// refuses with [CodeBootstrap] where Raft has run already; every founding voter
// bootstraps with the same voters. It is not for a Path with [Config].Provisional.
func (p *Path) Bootstrap(founders []string) error {
	p.life.Lock()
	defer p.life.Unlock()
	if !slices.Contains(founders, p.id) {
		return fmt.Errorf("raftpath: this node %s is not among the founding voters", p.id)
	}
	if p.homes.Latest().Dir != "" {
		return machine.Refuse(CodeBootstrap, "start without bootstrapping", "the directory %s holds Raft state already",
			p.homes.Latest().Dir)
	}
	g := Group{Epoch: 1, Voters: peerset.Distinct(founders)}
	if err := saveGroup(p.cfg.Store, g, 0); err != nil {
		return err
	}
	return p.makeHome(g, 0)
}

// resumePlain starts in the saved group. The caller holds life.
func (p *Path) resumePlain() error {
	saved, err := savedGroup(p.cfg.Store)
	if err != nil {
		return err
	}
	if saved.Epoch == 0 && p.homes.Latest().Group.Epoch == 1 { // the state is lost
		saved = wire.PlainGroup{Epoch: 1, Voters: peerset.Distinct(p.cfg.Founders)}
	}
	if saved.Epoch == 0 {
		return nil
	}
	g := Group{Epoch: saved.Epoch, Voters: saved.Voters}
	if p.base.Store(saved.Base); g.id().Compare(p.homes.Latest().Group) <= 0 {
		return p.resume(g)
	}
	p.setGroup(g)
	return p.enter(g, saved.Base)
}

// enterPlain moves on to a later group once the state has reached its base.
func (p *Path) enterPlain(next wire.PlainGroup) {
	p.life.Lock()
	defer p.life.Unlock()
	before := p.Group()
	if p.ctx.Err() != nil || next.Epoch < before.Epoch || next.Epoch == before.Epoch && p.begun ||
		p.state.At().Seq < next.Base {
		return
	}
	g := Group{Epoch: next.Epoch, Voters: peerset.Distinct(next.Voters), First: p.leaderNow()}
	err := p.leaveRaft()
	if err == nil {
		err = p.cfg.Store.Flush(p.ctx)
	}
	if err == nil {
		err = saveGroup(p.cfg.Store, g, next.Base)
	}
	if err == nil {
		p.setGroup(g)
		err = p.resumePlain()
	}
	if err != nil && p.ctx.Err() == nil {
		p.Halt(err)
	}
	if slices.Contains(before.Voters, p.id) && !p.votes() {
		p.leave("its log says so")
	}
}

// closing reads the next voters from a closing entry.
func (p *Path) closing(entry []byte) (next wire.PlainGroup, ok bool) {
	body, ok := bytes.CutPrefix(entry, closingPrefix)
	if !ok || p.cfg.Provisional {
		return next, false
	}
	r := wire.NewReader(body)
	next = r.PlainGroup()
	return next, r.End() == nil
}

// Reconcile sets the voters that should order the log. Whoever leads hands over to them
// once each new one has caught up. Call it on every node whenever membership changes.
// With [Config].Provisional it does nothing: see [Path.Begin].
func (p *Path) Reconcile(voters []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.target = peerset.Distinct(voters)
}

// reconcileEvery is how often a leader compares its group with the wanted voters.
const reconcileEvery = 100 * time.Millisecond

// maxLag is how many entries a node may lack when it is made a voter.
const maxLag = 1024

func (p *Path) reconcile() {
	p.mu.Lock()
	x, target := p.run, p.target
	p.mu.Unlock()
	if x == nil || len(target) == 0 || slices.Equal(target, x.group.Voters) || x.closed.Load() {
		return
	}
	if _, ok := x.settled(); !ok {
		return
	}
	for _, id := range target {
		if slices.Contains(x.group.Voters, id) {
			continue
		}
		if s, err := p.standingOf(id); err != nil || s.Applied+maxLag < p.state.At().Seq || s.Leader == "" {
			return
		}
	}
	x.r.Apply(wire.PlainGroup{Voters: target}.Append(bytes.Clone(closingPrefix)), p.cfg.Timing.Heartbeat)
}
