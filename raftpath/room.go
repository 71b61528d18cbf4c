package raftpath

import (
	"context"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/raftpath/internal/reserve"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// A full disk takes a node out of the cluster's way before it breaks anything.
// With little room left a leader has another voter lead, and any leader orders only
// remedies unless a quorum has room. With less, a follower takes only those and
// what they wait behind: to the others it is slow, and what it has taken it can still apply. What raft
// must write all the same, terms and votes, has a reserve (package store).

// keepRoom watches the disk until the Path is closed.
func (p *Path) keepRoom() {
	tick, stop := p.cfg.Ticker(tasks.RoomEvery)
	defer stop()
	before := store.Enough
	for {
		room := p.cfg.Store.Room()
		if room != before {
			p.tellRoom(room)
			before = room
		}
		p.surveyDisks()
		if room == store.Enough && !p.reserve.Short() {
			p.reserve.Refill()
		}
		if err := p.cfg.Store.KeepReserve(); err != nil {
			p.log.Error("keeping a reserve on the disk", "err", err)
		}
		p.cramped.Store(room != store.Enough && !p.yield())
		select {
		case <-tick:
		case <-p.ctx.Done():
			return
		}
	}
}

// surveyDisks asks the voters for their space. Followers ask too, so that they need not trust a leader's refusal.
func (p *Path) surveyDisks() {
	x := p.running()
	if x == nil || p.cfg.Remedy == nil || len(x.group.Voters) == 1 {
		return
	}
	p.disks.Note(p.id, reserve.Disk{Free: p.cfg.Store.Free(), Drawn: p.cfg.Store.Drawn()})
	for _, id := range x.otherVoters() {
		if !p.disks.Ask(id, time.Now()) {
			continue
		}
		p.tasks.Spawn(func() {
			s, err := p.standingOf(id, withDrawn)
			if err == nil {
				p.disks.Note(id, reserve.Disk{Free: s.Free, Drawn: s.Drawn})
			}
		})
	}
}

// quorumOfDisks is [reserve.Reserve.Quorum]. A node that makes no survey knows of no shortage.
func (p *Path) quorumOfDisks(passes func(reserve.Disk) bool) bool {
	x := p.running()
	return x == nil || len(x.group.Voters) == 1 || p.disks.Quorum(x.group.Voters, passes)
}

// roomToLead is this node's room, but no more than a quorum has.
func (x *run) roomToLead() store.Room {
	if x.reserve.Short() {
		return max(x.cfg.Store.Room(), store.Scarce)
	}
	return x.cfg.Store.Room()
}

// rations reports whether only remedies are ordered, and another leader would not change that.
func (p *Path) rations() bool { return p.cramped.Load() || p.reserve.Short() }

// makeRoom refuses entries for which this follower's disk has no room.
func (x *run) makeRoom(entries []*raft.Log) error {
	free := x.cfg.Store.Free()
	fits := store.RoomOf(free) != store.Full || x.drawFor(entries)
	x.starved.Store(!fits)
	if !fits {
		return store.DiskFull(free)
	}
	return nil
}

// drawFor makes room for entries on a full disk, if the reserve pays for them.
func (x *run) drawFor(entries []*raft.Log) bool {
	bytes := 0
	for _, e := range entries {
		bytes += len(e.Data)
	}
	if x.onlyRemedies(entries) {
		return x.reserve.ForEntries(bytes)
	}
	return x.reserve.ForBacklog(bytes)
}

// onlyRemedies also holds for entries without actions: a remedy may wait behind them, and they do the archiving.
func (x *run) onlyRemedies(entries []*raft.Log) bool {
	if x.inspector == nil || x.cfg.Remedy == nil {
		return false
	}
	for _, e := range entries {
		for _, action := range x.inspector.Actions(e.Data) {
			if !x.reserve.Covers(action) {
				return false
			}
		}
	}
	return true
}

// followsOnReserve reports whether this node would apply a remedy although its disk is full.
func (p *Path) followsOnReserve() bool {
	x := p.running()
	return x != nil && !x.starved.Load()
}

func (p *Path) tellRoom(room store.Room) {
	free := p.cfg.Store.Free() >> 20
	switch room {
	case store.Enough:
		p.log.Info("the disk has room again", "free_mib", free)
	case store.Scarce:
		p.log.Warn("the disk is nearly full: this node does not lead any more", "free_mib", free, "folder", p.cfg.Store.Dir())
	case store.Full:
		p.log.Error("the disk is full: this node accepts only remedies until there is room", "free_mib", free, "folder", p.cfg.Store.Dir())
	}
}

// yield has a voter with room on its disk lead, if this node does. It reports
// false when there is none.
func (p *Path) yield() bool {
	x := p.running()
	if x == nil {
		return true
	}
	if _, ok := x.leads(); !ok {
		return true
	}
	for _, id := range x.otherVoters() {
		s, err := p.standingOf(id)
		if err != nil || !s.HasRoom() {
			continue
		}
		ctx, cancel := context.WithTimeout(p.ctx, max(p.cfg.Timing.Election, DefaultTiming.Election))
		defer cancel()
		if err := p.handOver(ctx, p.cfg.Store.Room() != store.Full, wire.Standing.HasRoom); err != nil {
			p.log.Warn("nobody took over from a node whose disk is full", "err", err)
			return false
		}
		return true
	}
	return false
}
