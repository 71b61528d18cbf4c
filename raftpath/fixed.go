package raftpath

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/raftpath/guard"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/transport"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// In a group with a fixed leader only that voter stands for election, and the others take
// Raft messages from nobody else. Its log is never behind theirs, because Raft syncs an
// entry before sending it, so it wins whenever it reaches a majority.

// leadership is how a run of Raft gets its leader, and when that was last heard.
type leadership struct {
	mu       sync.Mutex
	fixed    string    // empty: Raft elects
	heard    time.Time // when its last message that counts was answered, or the run began
	greeted  bool      // it has sent one
	term     uint64    // of the last one that Raft has taken
	settles  time.Time // from when on those of that term count as heard
	pending  int       // its messages that wait for this node
	waiting  time.Time // since when none of those has been answered
	ahead    bool      // one was refused for its timestamp since the last observation
	resigned bool      // this node leads, and waits to be replaced
}

// fixedLeader is empty where Raft elects.
func (x *run) fixedLeader() string {
	x.led.mu.Lock()
	defer x.led.mu.Unlock()
	return x.led.fixed
}

// AllowElections lets Raft elect the leader of the present group, until this node restarts.
// It is for voters that have lost their fixed leader and are too few for a reset.
func (p *Path) AllowElections() {
	x := p.running()
	if x == nil {
		return
	}
	x.led.mu.Lock()
	leader := x.led.fixed
	x.led.fixed = ""
	x.led.mu.Unlock()
	if leader != "" {
		p.log.Warn("the fixed leader was lost while too few voters ran for a reset: Raft elects the leader until the next one", "leader", leader)
	}
}

// hearing notes a message of the leader from its arrival until it is answered: the leader's
// next heartbeat waits for that answer, and so for this node's disk.
func (x *run) hearing(term uint64, answer func() []byte) func() []byte {
	l := &x.led
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.pending++; l.pending == 1 {
		l.waiting = time.Now()
	}
	return func() []byte {
		reply := answer()
		l.mu.Lock()
		defer l.mu.Unlock()
		l.pending, l.waiting = l.pending-1, time.Now()
		// A leader whose messages are refused, here or by Raft for their term, is as good as silent.
		if _, err := wire.ParseReply(reply); err == nil && term == x.r.CurrentTerm() {
			l.hear(term, x.cfg.Timing.Heartbeat/4)
		} else if wire.CodeOf(err) == guard.CodeClock {
			l.ahead = true
		} else if term < x.r.CurrentTerm() || wire.CodeOf(err) == guard.CodeNotLed {
			x.out.mark(&x.out.refused)
		}
		return reply
	}
}

// hear notes a message that Raft has taken. A later term than the first counts only once it has
// lasted for a while: each new one leaves Raft without a leader, and so actions without a taker.
// The caller holds mu.
func (l *leadership) hear(term uint64, lasted time.Duration) {
	now := time.Now()
	if l.greeted && term != l.term {
		l.settles = now.Add(lasted)
	}
	if l.term = term; !now.Before(l.settles) {
		l.heard, l.greeted = now, true
	}
}

// observeLeader fills in what this node sees of its group's leader.
func (x *run) observeLeader(o *Observation) {
	_, leads := x.leads()
	recent := x.cfg.Timing.Heartbeat / 2
	l := &x.led
	l.mu.Lock()
	defer l.mu.Unlock()
	o.Resigned = l.resigned
	if l.fixed == "" {
		o.Elected, o.Alive = true, leads || o.Alive && time.Since(x.r.LastContact()) < recent
		return
	}
	if leads && !x.t.Stopped() {
		l.heard, l.greeted = time.Now(), true
	}
	if o.Unheard = time.Since(l.heard); l.pending > 0 {
		o.Unheard = max(l.waiting.Sub(l.heard), 0)
	}
	if l.ahead {
		o.Skew, l.ahead = 2*wire.Millis(guard.MaxAhead), false
	}
	o.Fixed, o.Leader, o.Alive = true, l.fixed, l.greeted && o.Unheard < recent
}

// keepStanding has a fixed leader or a sole voter stand for election whenever it is a follower: at the
// start, and after it has lost its majority or failed to write.
func (x *run) keepStanding() {
	changed := make(chan raft.Observation, 1)
	observer := raft.NewObserver(changed, false, func(o *raft.Observation) bool { return o.Data == raft.Follower })
	x.r.RegisterObserver(observer)
	defer x.r.DeregisterObserver(observer)
	for x.fixedLeader() == x.id || len(x.group.Voters) == 1 {
		var again <-chan time.Time
		wake := changed
		if x.r.State() == raft.Follower {
			_ = x.standNow(x.id) // fails while this node is silent, and is tried again
			wake, again = nil, time.After(tasks.AgainMost)
		}
		select {
		case <-wake:
		case <-again:
		case <-x.quit:
			return
		}
	}
}

// askAgainAfter is the pause before a fixed leader repeats a request for a vote.
const askAgainAfter = 20 * time.Millisecond

// canvass sends a request for a vote. A follower of a fixed leader sends none, so its term
// never rises by itself. The leader repeats one that fails, as to a voter that has not begun
// the group yet: Raft would wait for an election timeout.
func (x *run) canvass(ask func() error) error {
	for began := time.Now(); ; {
		leader := x.fixedLeader()
		if leader != "" && leader != x.id {
			return transport.ErrNoCandidate
		}
		err := ask()
		if r := x.raft(); err == nil || leader == "" || r == nil || r.State() != raft.Candidate ||
			time.Since(began) > x.cfg.Timing.Election {
			return err
		}
		select {
		case <-time.After(askAgainAfter):
		case <-x.t.Ctx.Done():
			return err
		}
	}
}
