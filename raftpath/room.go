package raftpath

import (
	"context"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// A full disk takes a node out of the cluster's way before it breaks anything.
// With little room left a leader has another voter lead, and orders only
// remedies if there is none with room. With less, a follower takes nothing else: to
// the others it is slow, and what it has taken it can still apply. What raft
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
		if room == store.Enough {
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

// makeRoom refuses entries for which this follower's disk has no room.
func (x *run) makeRoom(entries []*raft.Log) error {
	free := x.cfg.Store.Free()
	fits := store.RoomOf(free) != store.Full || x.onlyRemedies(entries) && x.reserve.ForEntries()
	x.starved.Store(!fits)
	if !fits {
		return store.DiskFull(free)
	}
	return nil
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
