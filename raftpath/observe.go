package raftpath

import (
	"time"

	"github.com/deliberd/deliberd/raftpath/internal/watch"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// Observation is what this node sees of the leader's work, and of its own load.
type Observation struct {
	Leader  string          // empty: none is known
	Alive   bool            // the leader was heard from just now, or this node leads
	Waiting time.Duration   // age of the oldest action or other request that this node watches
	Overdue time.Duration   // for how long a deadline of the state has passed without an entry that settles any
	Delays  []time.Duration // ordering delays of some of this node's actions that completed since the last observation
	Cost    time.Duration   // of an entry here, lately: a round trip to the voters, a log write and an apply
	Busy    bool            // this node has mostly been writing and applying, or is catching up, or its disk is full
	Skew    time.Duration   // timestamp of the last entry since the last observation, minus this node's clock
	Excess  bool            // the leader has made this node hold more than its budget allows

	Elected  bool          // Raft runs here, and elects the leader
	Fixed    bool          // Raft runs here under a fixed leader, which Leader names even if it is not heard
	Unheard  time.Duration // since the fixed leader's last message, or since Raft began
	Resigned bool          // this node waits to be replaced: see [Path.Resign]
	Cramped  bool          // this node's disk is too full to lead
}

// Observe reports what a node needs to judge its leader. Call it from one goroutine,
// several times a second.
func (p *Path) Observe() Observation {
	o := Observation{Leader: p.leaderNow()}
	p.observeLoad(&o)
	o.Alive, o.Cramped = o.Leader != "", p.cfg.Store.Room() != store.Enough
	if x := p.running(); x != nil {
		x.observeLeader(&o)
	}
	return o
}

// observeLoad fills in what waits for the leader, and this node's own load.
func (p *Path) observeLoad(o *Observation) {
	o.Waiting, o.Delays = p.watched.Oldest(), p.submitter.Waits.TakeDelays()
	var own watch.Load
	sinceSettled := p.gauges.Read(&own, p.Group().Voters)
	o.Cost, o.Busy, o.Skew = own.Cost, own.Busy, own.Skew
	if at, ok, err := p.state.NextDue(); ok && err == nil && !p.reserve.DeadlinesRest() {
		o.Overdue = min(max(wire.Millis(p.cfg.Clock()-at), 0), sinceSettled)
	}
	if x := p.running(); x != nil {
		o.Busy = o.Busy || p.state.At().Seq < x.cursor.Load().Seq
		o.Excess = x.senders.anyBlamed()
	}
	o.Busy = o.Busy || p.cfg.Store.Room() != store.Enough
}

// Stale is the size of the decision log after the last entry of a group whose timestamp was too
// old when this node applied it; 0 if there is none. A voter must not sign beyond what f+1 voters
// have signed until they have reached that size.
func (p *Path) Stale(epoch, generation uint64) uint64 {
	return p.stamps.Stale(epoch, generation)
}
