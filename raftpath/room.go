package raftpath

import (
	"context"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

// A full disk takes a node out of the cluster's way before it breaks anything.
// With little room left a leader has another voter lead, and orders nothing
// more if there is none with room. With less, a follower takes no entries: to
// the others it is slow, and what it has taken it can still apply. What raft
// must write all the same, terms and votes, has a reserve (package store).

// roomEvery is how often a node looks at its disk.
const roomEvery = 500 * time.Millisecond

func noRoom() error {
	return machine.Refuse(CodeDiskFull, "the operators free space on the disks of the data directories; the nodes continue by themselves", "no voter that could order this has room on its disk")
}

// keepRoom watches the disk until the Path is closed.
func (p *Path) keepRoom() {
	tick, stop := p.cfg.Ticker(roomEvery)
	defer stop()
	before := store.Enough
	for {
		room := p.cfg.Store.Room()
		if room != before {
			p.tellRoom(room)
			before = room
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

func (p *Path) tellRoom(room store.Room) {
	free := p.cfg.Store.Free() >> 20
	switch room {
	case store.Enough:
		p.log.Info("the disk has room again", "free_mib", free)
	case store.Scarce:
		p.log.Warn("the disk is nearly full: this node does not lead any more", "free_mib", free, "folder", p.cfg.Store.Dir())
	case store.Full:
		p.log.Error("the disk is full: this node follows no further until there is room", "free_mib", free, "folder", p.cfg.Store.Dir())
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
		if err != nil || !s.hasRoom() {
			continue
		}
		ctx, cancel := context.WithTimeout(p.ctx, max(p.cfg.Timing.Election, DefaultTiming.Election))
		defer cancel()
		if err := p.handOver(ctx, p.cfg.Store.Room() != store.Full, standing.hasRoom); err != nil {
			p.log.Warn("nobody took over from a node whose disk is full", "err", err)
			return false
		}
		return true
	}
	return false
}

func (s standing) hasRoom() bool { return s.raft && store.RoomOf(s.free) == store.Enough }

// awaitRoom holds an observer up while its disk is full.
func (p *Path) awaitRoom(ctx context.Context) error {
	for p.cfg.Store.Room() == store.Full {
		select {
		case <-time.After(roomEvery):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// vital makes the writes without which raft ends the process: they wait for
// room on a full disk. Once silent ends nobody hears this run of raft any more,
// so that what it could not note binds nobody.
type vital struct {
	store  *store.Store
	silent context.Context // nil: errors are returned
}

func (v *vital) write(f func() error) error {
	if v.silent == nil {
		return f()
	}
	err := v.store.Insist(v.silent, f)
	if err != nil && v.silent.Err() != nil {
		return nil
	}
	return err
}
