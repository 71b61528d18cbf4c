package watch

import (
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/guard"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/submit"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// Package guard bounds timestamps from above. This file bounds them from below, so that a leader
// cannot date a round back and take away its window:
//
//   - A voter does not sign an entry that is too old when it applies it, unless f+1 voters have.
//   - A leader could get one honest signature in time, and show the entry to the others much
//     later. So a voter whose entry is not attested, while attested time is too old, has all
//     voters demand a recent timestamp. That demand has the deadline, as an action does.

// bounded reports whether a state has that version.
func (t *Timestamps) bounded(tx machine.Tx) bool {
	applier, ok := t.Applier.(interface {
		Version(machine.Tx) (uint64, error)
	})
	if !ok {
		return false
	}
	version, err := applier.Version(tx)
	return err == nil && version >= feature.BoundedTimestamps
}

// boundedNow is bounded for the applied state.
func (t *Timestamps) boundedNow() (yes bool) {
	_ = t.Store.View(func(tx machine.Tx) error { // apply reports errors
		yes = t.bounded(tx)
		return nil
	})
	return yes
}

// StampReader is what this package needs of raftpath.Applier.
type StampReader interface {
	Stamp(entry []byte) (machine.Stamp, bool)
	Head(tx machine.Tx) (seq uint64, stamp machine.Stamp, err error)
}

// Timestamps holds what this node knows of entries that are too old.
type Timestamps struct {
	ID          string
	Store       *store.Store
	Applier     StampReader
	State       *apply.State
	Watched     *List
	Calls       *submit.LeaderCalls
	Tasks       *tasks.Runner
	Cluster     Cluster
	Clock       func() machine.Stamp
	Election    time.Duration
	TickIfOlder func(time.Duration) // asks this node's own proposer, if it has one

	mu    sync.Mutex
	group wire.GroupID // of stale
	stale uint64       // the log's size after the last such entry
}

// slack is the default of T, even on a node with another patience. The leader and its voters must agree on which
// timestamps are too old: otherwise one voter could get an honest leader blamed, or a patient one endorse backdating.
func (t *Timestamps) slack() time.Duration {
	return views.PatienceFor(t.Election)
}

// tooOld reports whether a timestamp was too old so long ago.
func (t *Timestamps) tooOld(stamp machine.Stamp, ago time.Duration) bool {
	return wire.Millis(t.Clock()-stamp)-ago > wire.Millis(guard.MaxAhead)+t.slack()
}

// Judge returns what notes the stale ones among entries, once they are applied and before the
// store shows them. The time to apply one entry does not count, but that behind other entries
// does: a leader could otherwise delay an entry by work.
func (t *Timestamps) Judge(g wire.GroupID, voters int, logs []*raft.Log) func(machine.Tx, apply.Position) {
	began := time.Now()
	return func(tx machine.Tx, after apply.Position) {
		each := time.Since(began) / time.Duration(len(logs))
		stale := slices.ContainsFunc(logs, func(l *raft.Log) bool {
			stamp, ok := t.Applier.Stamp(l.Data)
			return ok && t.tooOld(stamp, each)
		})
		if stale && voters >= 4 && t.bounded(tx) {
			t.mu.Lock()
			defer t.mu.Unlock()
			t.group, t.stale = g, after.Head.Size
		}
	}
}

// finalWasRecent reports whether attested time was not too old so long ago.
func (t *Timestamps) finalWasRecent(ago time.Duration) bool {
	var stamp machine.Stamp
	err := t.Store.ViewFinal(func(tx machine.Tx) (err error) {
		_, stamp, err = t.Applier.Head(tx)
		return err
	})
	return err != nil || !t.tooOld(stamp, ago)
}

// Late reports whether an entry waits here while attested time is too old.
func (t *Timestamps) Late() bool {
	return t.State.At().Seq > t.State.Final() && slices.Contains(t.Cluster.Voters(), t.ID) && t.Cluster.Resettable() &&
		!t.finalWasRecent(0) && t.boundedNow()
}

// Demand has the voters demand a recent timestamp for as long as this node is late. It first
// gives the entry time, because attested time is old before every write to an idle cluster.
func (t *Timestamps) Demand() {
	if !t.Late() || sleep.For(t.Tasks.Ctx, t.Election/2) != nil || !t.Late() {
		return
	}
	defer t.Watched.tellVoters([]byte{wire.AskRecent}, tasks.AgainMost)()
	for sleep.For(t.Tasks.Ctx, ShareEvery) == nil && t.Late() {
	}
}

// Serve takes a voter's demand. This node passes it to the leader, and times it until an
// attested timestamp is not too old for the moment at which the demand came.
func (t *Timestamps) Serve(from string) error {
	s, came := watchSlot{kind: wire.AskRecent}, time.Now()
	if !slices.Contains(t.Cluster.Voters(), from) || !t.boundedNow() {
		return wire.ErrRequest
	}
	t.orderTick()
	if t.finalWasRecent(0) {
		return nil
	}
	if free, _ := t.Watched.reserve(s, nil); !free { // all demands are alike
		return nil
	}
	t.Watched.start(s, nil)
	t.Tasks.Spawn(func() {
		defer t.Watched.end(s)
		for t.Cluster.Resettable() && !t.finalWasRecent(time.Since(came)) &&
			sleep.For(t.Tasks.Ctx, tasks.AgainMost) == nil {
			if leader := t.Cluster.Leader(); leader != "" && leader != t.ID {
				_, _ = t.Calls.Call(leader, []byte{wire.AskRecent}) // it is repeated
			}
			t.orderTick()
		}
	})
	return nil
}

// orderTick has this node propose an entry, if it leads and its last one is older than T. The
// voters allow more, for their clocks may differ; and a Byzantine one causes no more entries.
func (t *Timestamps) orderTick() {
	t.TickIfOlder(t.slack())
}

// Stale is the log's size after the last entry of a group whose timestamp was too old; 0 if there is none.
func (t *Timestamps) Stale(epoch, generation uint64) uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.group.Compare(wire.GroupID{Epoch: epoch, Generation: generation}) != 0 {
		return 0
	}
	return t.stale
}
