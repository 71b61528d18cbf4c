package raftpath

import (
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/guard"
)

// Package guard bounds timestamps from above. This file bounds them from below, so that a leader
// cannot date a round back and take away its window:
//
//   - A voter does not sign an entry that is too old when it applies it, unless f+1 voters have.
//   - A leader could get one honest signature in time, and show the entry to the others much
//     later. So a voter whose entry is not attested, while attested time is too old, has all
//     voters demand a recent timestamp. That demand has the deadline, as an action does.

// boundedSince is the first state-machine version whose nodes all enforce that, and know the
// request askRecent.
const boundedSince = 4

// bounded reports whether a state has that version.
func (p *Path) bounded(tx machine.Tx) bool {
	applier, ok := p.cfg.Applier.(interface {
		Version(machine.Tx) (uint64, error)
	})
	if !ok {
		return false
	}
	version, err := applier.Version(tx)
	return err == nil && version >= boundedSince
}

// boundedNow is bounded for the applied state.
func (p *Path) boundedNow() (yes bool) {
	_ = p.cfg.Store.View(func(tx machine.Tx) error { // apply reports errors
		yes = p.bounded(tx)
		return nil
	})
	return yes
}

// timestamps holds what this node knows of entries that are too old.
type timestamps struct {
	p *Path

	mu    sync.Mutex
	group Group  // of stale; epoch and generation only
	stale uint64 // the log's size after the last such entry

}

// patience is T for these timings.
func (t *timestamps) patience() time.Duration {
	return views.PatienceFor(t.p.cfg.Timing.Election)
}

// tooOld reports whether a timestamp was too old so long ago.
func (t *timestamps) tooOld(stamp machine.Stamp, ago time.Duration) bool {
	return millis(t.p.cfg.Clock()-stamp)-ago > millis(guard.MaxAhead)+t.patience()
}

// judge returns what notes the stale ones among entries, once they are applied and before the
// store shows them. The time to apply one entry does not count, but that behind other entries
// does: a leader could otherwise delay an entry by work.
func (t *timestamps) judge(g Group, logs []*raft.Log) func(machine.Tx, position) {
	p, began := t.p, time.Now()
	return func(tx machine.Tx, after position) {
		each := time.Since(began) / time.Duration(len(logs))
		stale := slices.ContainsFunc(logs, func(l *raft.Log) bool {
			stamp, ok := p.cfg.Applier.Stamp(l.Data)
			return ok && t.tooOld(stamp, each)
		})
		if stale && len(g.Voters) >= 4 && p.bounded(tx) {
			t.mu.Lock()
			defer t.mu.Unlock()
			t.group, t.stale = Group{Epoch: g.Epoch, Generation: g.Generation}, after.head.size
		}
	}
}

// Stale is the size of the decision log after the last entry of a group whose timestamp was too
// old when this node applied it; 0 if there is none. A voter must not sign beyond what f+1 voters
// have signed until they have reached that size.
func (p *Path) Stale(epoch, generation uint64) uint64 {
	t := &p.stamps
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.group.compare(Group{Epoch: epoch, Generation: generation}) != 0 {
		return 0
	}
	return t.stale
}

// finalWasRecent reports whether attested time was not too old so long ago.
func (t *timestamps) finalWasRecent(ago time.Duration) bool {
	var stamp machine.Stamp
	err := t.p.cfg.Store.ViewFinal(func(tx machine.Tx) (err error) {
		_, stamp, err = t.p.cfg.Applier.Head(tx)
		return err
	})
	return err != nil || !t.tooOld(stamp, ago)
}

// late reports whether an entry waits here while attested time is too old.
func (t *timestamps) late() bool {
	p := t.p
	return p.pos.get().seq > p.pos.getFinal() && p.votes() && p.resettable() && !t.finalWasRecent(0) && p.boundedNow()
}

// demand has the voters demand a recent timestamp for as long as this node is late. It first
// gives the entry time, because attested time is old before every write to an idle cluster.
func (t *timestamps) demand() {
	p := t.p
	if !t.late() || sleep.For(p.ctx, p.cfg.Timing.Election/2) != nil || !t.late() {
		return
	}
	defer p.watched.tellVoters([]byte{askRecent}, againMost)()
	for sleep.For(p.ctx, shareEvery) == nil && t.late() {
	}
}

// serve takes a voter's demand. This node passes it to the leader, and times it until an
// attested timestamp is not too old for the moment at which the demand came.
func (t *timestamps) serve(from string) error {
	p, s, came := t.p, watchSlot{kind: askRecent}, time.Now()
	if !p.isVoter(from) || !p.boundedNow() {
		return errRequest
	}
	t.orderTick()
	if t.finalWasRecent(0) {
		return nil
	}
	if free, _ := p.watched.reserve(s, nil); !free { // all demands are alike
		return nil
	}
	p.watched.start(s, nil)
	p.spawn(func() {
		defer p.watched.end(s)
		for p.resettable() && !t.finalWasRecent(time.Since(came)) && sleep.For(p.ctx, againMost) == nil {
			if leader := p.leaderNow(); leader != "" && leader != p.id {
				_, _ = p.callLeader(leader, []byte{askRecent}) // it is repeated
			}
			t.orderTick()
		}
	})
	return nil
}

// orderTick has this node propose an entry, if it leads and its last one is older than T. The
// voters allow more, for their clocks may differ; and a Byzantine one causes no more entries.
func (t *timestamps) orderTick() {
	if x := t.p.running(); x != nil {
		x.lead.tickIfOlder(t.patience())
	}
}
