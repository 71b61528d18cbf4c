package views

import "time"

// Ground explains why a voter asks for a reset. Whatever the ground, it asks at the latest when
// something has waited for the deadline.
type Ground uint8

// The grounds.
const (
	NoGround   Ground = iota
	Stall             // something waits, and nothing new is attested
	Fork              // the same, and voters have signed different logs
	Censorship        // attestation goes on, but an action or a deadline gets no entry
	WrongClock        // the leader's timestamps are far from this node's clock
	SlowLeader        // ordering or attestation takes far longer than the network and the disks explain
	Silent            // no heartbeat of the fixed leader arrives
	Flooding          // the leader has exceeded its budget
	Resigned          // the leader has asked to be replaced
	Elections         // Raft elects the leader of a view that could have a fixed one
	groundCount
)

func (g Ground) String() string {
	return [groundCount + 1]string{"unknown", "stall", "fork", "censorship", "wrong_clock", "slow_leader", "silent", "flooding", "resigned", "elections", "unknown"}[min(g, groundCount)]
}

// Observation is what the replication path sees. All but Upgraded and Pinned are as in package raftpath.
type Observation struct {
	Leader  string        // empty: none known
	Alive   bool          // the leader was heard from just now
	Waiting time.Duration // age of the oldest watched request
	Overdue time.Duration // for how long a deadline of the state has been due without an entry that settles any
	Delay   time.Duration // typical of the actions that were just ordered, if this node is not overloaded
	Cost    time.Duration // recent local cost of an entry
	Skew    time.Duration // the last live entry's timestamp minus this node's clock; 0: none came
	Excess  bool          // the leader has exceeded its budget

	Leadership Leadership
	Unheard    time.Duration // since the fixed leader's last message, or since the group began
	Resigned   bool          // this node leads and proposes nothing more, and all that it proposed is attested
	Cramped    bool          // this node's disk is too full to lead
	Upgraded   bool          // state-machine version 3 is attested

	// Pinned is set while this node's store is ahead of its attested head, as after a
	// migration. A reset might drop what it cannot undo, so it takes part in none.
	Pinned bool
}

// ofNode is the part of an observation that is not about the Raft group.
func (o Observation) ofNode() Observation {
	return Observation{Cramped: o.Cramped, Upgraded: o.Upgraded, Pinned: o.Pinned}
}

// outdated reports whether Raft elects the leader although the next view would have a fixed one.
func (o Observation) outdated() bool { return o.Leadership == Elected && o.Upgraded }

// electing reports whether Raft may be about to elect a leader.
func (o Observation) electing() bool {
	return !o.Alive && (o.Leadership == Elected || o.Leadership == NoRaft && !o.Upgraded)
}

// grounds judges the leader of one view after the other.
type grounds struct {
	deadline deadline
	silence  time.Duration // see [Config].Silence
	haste    haste
	seen     Observation // the last one
	timers
}

// timers begin anew with each view, and when a quorum returns after a deadline or more.
type timers struct {
	ages
	signs
}

func (g *grounds) observe(o Observation) {
	if g.seen = o; o.Skew != 0 {
		g.stamped(o.Skew)
	}
}

func (g *grounds) pass(elapsed time.Duration, p progress) {
	counted := elapsed
	if g.seen.electing() {
		counted /= 2 // an election comes first, because it keeps ordered entries
	}
	g.ages.pass(counted, g.seen, p)
	age := max(g.request, g.unattested(), min(g.seen.Delay, g.clock))
	if g.seen.electing() {
		age = 0 // there is no leader to be slow
	}
	g.signs.pass(elapsed, age, g.deadline.limit, g.seen)
}

// expired is the ground of an item that has waited for the deadline, if there is one.
func (g *grounds) expired() Ground {
	limit := g.deadline.limit
	switch {
	case g.oldest() < limit:
		return NoGround
	case g.skewed: // this node has refused its entries, or has not signed them
		return WrongClock
	case g.unheard >= limit && g.seen.Leadership == Fixed:
		return Silent
	case g.request >= limit && g.stalled < limit/2:
		return Censorship
	}
	return Stall
}

// ground is the one that holds now. gone says that the leader sends no status, and hasty that
// a leader may be replaced although it meets the deadline.
func (g *grounds) ground(gone, hasty bool) Ground {
	limit := g.deadline.limit
	switch expired := g.expired(); {
	case g.flooded >= g.deadline.least/16:
		return Flooding
	case gone && g.silent >= g.deadline.scaled(g.silence):
		return Silent
	case expired != NoGround:
		return expired
	case hasty && g.wrongClock(limit):
		return WrongClock
	case hasty && g.slow >= limit:
		return SlowLeader
	case g.elected >= 2*limit:
		return Elections
	}
	return NoGround
}

// restart begins to judge the next view.
func (g *grounds) restart() { g.timers, g.seen = timers{}, g.seen.ofNode() }
