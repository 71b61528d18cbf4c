package watch

import (
	"bytes"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/internal/sys/waitlock"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/pbft/quorum"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/peerset"
	"github.com/deliberd/deliberd/raftpath/internal/propose"
	"github.com/deliberd/deliberd/raftpath/internal/submit"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// One voter's complaint replaces no leader. So a node passes an action that has waited for a
// tenth of an election timeout to all voters. Each admits it, offers it to the leader and times
// it, until its response is attested. A voter times one action of each voter, and one of all
// observers, so the leader's work to meet the deadline is bounded whatever the load.

// ShareEvery is how often a node looks for something to pass to the voters.
const ShareEvery = 100 * time.Millisecond

// Cluster is what this node knows of its group at the moment.
type Cluster interface {
	Voters() []string
	Leader() string   // empty if none is known
	Resettable() bool // whether a reset can replace the leader
	RaftRuns() bool
}

// List holds what this node waits for from the leader, each with the time at which it came.
type List struct {
	ID            string
	Host          *p2p.Host
	State         *apply.State
	Submitter     *submit.Submitter
	Reads         *submit.Reads
	Tasks         *tasks.Runner
	Cluster       Cluster
	Check         propose.Check
	Election, RPC time.Duration

	mu    sync.Mutex
	items map[watchSlot]item
	// observers is held while an observer's action is timed. The others wait in the order of
	// their arrival, because one operator can add any number of observers.
	observers waitlock.Mutex
	// checking is held likewise while an observer's action is checked, and for the rest after that.
	checking waitlock.Mutex
}

// watchSlot is the place of one item.
type watchSlot struct {
	kind   byte   // the request of the forward protocol that brings or serves it
	origin string // the node that an action comes from
}

type item struct {
	action []byte
	since  time.Time // zero while it is checked, or waits for its turn
}

var errSlotTaken = machine.Refuse(wire.CodeBusy, "send it again", "an action of that node is still checked or watched here")

// reserve fills a slot, and reports whether that was free. It refuses unless the slot is free or
// times this item already.
func (l *List) reserve(s watchSlot, action []byte) (free bool, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	have, taken := l.items[s]
	switch {
	case taken && (have.since.IsZero() || !bytes.Equal(have.action, action)):
		return false, errSlotTaken
	case taken:
		return false, nil
	}
	l.put(s, item{action: action})
	return true, nil
}

// start begins to time an item, in a slot that the caller has reserved or alone uses.
func (l *List) start(s watchSlot, action []byte) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.put(s, item{action, time.Now()})
}

// put fills a slot. The caller holds mu.
func (l *List) put(s watchSlot, it item) {
	if l.items == nil {
		l.items = map[watchSlot]item{}
	}
	l.items[s] = it
}

func (l *List) end(s watchSlot) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.items, s)
}

// Oldest is the age of the item that has waited longest.
func (l *List) Oldest() (age time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, it := range l.items {
		if !it.since.IsZero() {
			age = max(age, time.Since(it.since))
		}
	}
	return age
}

// Share watches one of this node's actions and has the voters watch it, until it has ended.
func (l *List) Share() {
	if !l.mayShare() {
		return
	}
	action := l.Submitter.Waits.ToShare(l.State.Final(), l.Election/10)
	if action == nil {
		return
	}
	defer l.Submitter.Waits.Requeue(action)
	if _, _, err := l.Check(action, nil); err != nil { // the voters would refuse it too, for now
		return
	}
	own := watchSlot{wire.AskWitness, l.ID}
	l.start(own, action)
	defer l.end(own)
	defer l.tellVoters(append([]byte{wire.AskWitness}, action...), l.Election)()
	l.pursue(action)
}

// mayShare reports whether there is a leader to judge, or a quorum of voters is connected that
// could bring one. Otherwise an action stays here, so that its client can be told that it was not ordered.
func (l *List) mayShare() bool {
	reached := 0
	if !l.Cluster.Resettable() {
		return false
	}
	if l.Cluster.Leader() != "" {
		return true
	}
	voters, connected := l.Cluster.Voters(), l.Host.Connected()
	for _, id := range voters {
		if id == l.ID || slices.Contains(connected, id) {
			reached++
		}
	}
	return reached >= quorum.Q(len(voters))
}

// tellVoters sends a request to every other voter until stop is called: soon again after a
// failure, and after a pause otherwise, because the voter may have restarted.
func (l *List) tellVoters(request []byte, pause time.Duration) (stop func()) {
	ctx, cancel := context.WithCancel(l.Tasks.Ctx)
	tell := func(id string) {
		for wait := time.Duration(0); sleep.For(ctx, wait) == nil; {
			wait = pause
			if _, err := l.Host.Call(ctx, id, p2p.Forward, request); err != nil {
				wait = min(pause, tasks.AgainMost)
			}
		}
	}
	l.Tasks.Spawn(func() {
		told := []string{l.ID}
		for wait := time.Duration(0); sleep.For(ctx, wait) == nil; wait = tasks.AgainMost { // the voters may change
			for _, id := range l.Cluster.Voters() {
				if !slices.Contains(told, id) {
					told = append(told, id)
					l.Tasks.Spawn(func() { tell(id) })
				}
			}
		}
	})
	return cancel
}

// Serve watches an action that has waited at a peer, if this node admits it.
func (l *List) Serve(from string, action []byte) error {
	s := watchSlot{wire.AskWitness, from}
	if l.Check == nil || len(action) > wire.MaxActionBytes {
		return wire.ErrRequest
	}
	if free, err := l.reserve(s, action); !free {
		return err
	}
	voter := slices.Contains(l.Cluster.Voters(), from)
	if err := l.check(action, voter); err != nil { // this node may be behind, so the peer repeats it
		l.end(s)
		return err
	}
	l.Tasks.Spawn(func() {
		defer l.end(s)
		if !voter {
			l.observers.Lock()
			defer l.observers.Unlock()
		}
		l.start(s, action)
		l.pursue(action)
	})
	return nil
}

// check refuses an action that this node does not admit. No quota pays for finding that, so it
// rests first. The rest is short, because an honest node's next action waits for it.
func (l *List) check(action []byte, ofVoter bool) error {
	if !ofVoter {
		l.checking.Lock()
		defer l.checking.Unlock()
	}
	began := time.Now()
	_, _, err := l.Check(action, nil)
	if err != nil {
		_ = sleep.For(l.Tasks.Ctx, min(peerset.RestFactor*time.Since(began), tasks.AgainMost))
	}
	return err
}

// pursue submits an action until this node's final state has its response, or refuses it.
func (l *List) pursue(action []byte) {
	for wait := time.Duration(0); sleep.For(l.Tasks.Ctx, wait) == nil && l.Tasks.Fatal() == nil; wait = tasks.AgainMost {
		revocations := l.State.Revocations()
		r := l.Submitter.SubmitFor(action, true, l.RPC)
		if r.Err != nil {
			r.Seq = l.State.At().Seq // the state that refuses
		}
		if wire.CodeOf(r.Err) == store.CodeDiskFull || (r.Err == nil || r.Own) && l.becomesFinal(r.Seq, revocations) {
			return
		}
	}
}

// becomesFinal waits until an entry is final, and reports false if any is revoked before that.
func (l *List) becomesFinal(seq, revocations uint64) bool {
	for l.Tasks.Ctx.Err() == nil && l.State.Revocations() == revocations {
		ctx, cancel := context.WithTimeout(l.Tasks.Ctx, tasks.AgainMost)
		err := l.State.Wait(ctx, 0, seq)
		if cancel(); err == nil {
			return l.State.Revocations() == revocations
		}
	}
	return false
}

// Probe times a linearizable read, so that a leader which orders writes and serves no reads
// misses the deadline too.
func (l *List) Probe() {
	s := watchSlot{kind: wire.AskRead}
	if len(l.Cluster.Voters()) < 4 || !l.Cluster.RaftRuns() || l.Cluster.Leader() == "" {
		return
	}
	l.start(s, nil)
	defer l.end(s)
	for wait := time.Duration(0); sleep.For(l.Tasks.Ctx, wait) == nil && l.Tasks.Fatal() == nil; wait = tasks.AgainMost {
		ctx, cancel := context.WithTimeout(l.Tasks.Ctx, l.RPC)
		err := l.Reads.ReadIndex(ctx)
		if cancel(); err == nil || !l.Cluster.RaftRuns() {
			return
		}
	}
}
