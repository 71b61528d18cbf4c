package views

import (
	"math"
	"slices"
	"time"
)

// Ground is why a voter asks for a reset.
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
	Leader  string          // empty: none known
	Alive   bool            // the leader was heard from just now
	Waiting time.Duration   // age of the oldest admitted action that is in no entry
	Overdue time.Duration   // for how long a deadline has been due without an entry
	Delays  []time.Duration // ordering delays of the actions that completed since the last one
	Cost    time.Duration   // recent local cost of an entry
	Busy    bool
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
	return Observation{Busy: o.Busy, Cramped: o.Cramped, Upgraded: o.Upgraded, Pinned: o.Pinned}
}

const (
	maxSkew    = 5 * time.Second
	maxTimeout = time.Minute // of stalls and of the steps of a reset
	maxBackoff = time.Hour   // of the grounds under which attestation goes on
	slowdown   = 8           // of timers under load
	// forgiveAfter is after how many times the patience without a complaint a backoff ends.
	forgiveAfter = 15
)

// doubled is d doubled so many times, up to a limit.
func doubled(d time.Duration, times int, limit time.Duration) time.Duration {
	for ; times > 0 && d < limit; times-- {
		d = min(2*d, limit)
	}
	return d
}

// symptom is a fault that shows only in samples, which come at any rate. It builds up
// while it covers more than two thirds of the time, however many good samples come between.
type symptom struct {
	present bool          // the last sample was bad
	since   time.Duration // counted time since the last sample
	age     time.Duration // of the last bad sample
	held    time.Duration
}

// pass lets time pass, of which counted is held against the leader. Without bad samples
// the symptom expires.
func (s *symptom) pass(elapsed, counted, patience time.Duration) {
	s.since += counted
	if s.age += elapsed; s.age > patience {
		s.present, s.held = false, 0
	}
}

// sample takes one that tells about so much of the time before it.
func (s *symptom) sample(bad bool, covers time.Duration) {
	switch {
	case !bad:
		s.held = max(0, s.held-2*s.since)
	case s.present:
		s.held, s.age = s.held+s.since, 0
	default:
		s.held, s.age = s.held+min(s.since, covers), 0
	}
	s.present, s.since = bad, 0
}

// lasts ends before an idle cluster's other voters would join the stop.
func (s *symptom) lasts(timeout, patience time.Duration) bool {
	return s.held >= timeout && s.age < patience*3/4
}

// persists is lasts for a symptom whose last sample counts until the next one. It ends as
// early, so that one bad sample at one voter has no lasting effect.
func (s *symptom) persists(timeout, patience time.Duration) bool {
	held := s.held + s.since
	return s.present && held >= timeout && min(s.age, held-timeout) < patience*3/4
}

// grounds judges the leader of one view after the other.
type grounds struct {
	patience time.Duration
	silence  time.Duration
	seen     Observation // the last one
	timers

	fruitless int              // generations tried since the log last made progress
	streak    [groundCount]int // resets on each ground since it was last absent for long
	quiet     [groundCount]time.Duration
	delay     time.Duration // the last one that was too slow
	tolerated time.Duration // a delay that replacing the leader did not improve
}

// timers hold for how long each fault has lasted, in counted time.
type timers struct {
	stalled, ignored    time.Duration
	leaderless, healthy time.Duration
	unheard             time.Duration // the fixed leader, by Raft
	silent              time.Duration // the same in real time, which counts once its statuses have ended too
	flooded, elected    time.Duration
	clock               symptom
	slow, late          symptom // of ordering, and of attestation
}

// observe takes samples. Those of a busy node say nothing about the leader.
func (g *grounds) observe(o Observation) {
	if o.Leadership == Fixed { // no election will come, and pauses between heartbeats excuse nothing
		o.Alive = true
	}
	if o.Leader != g.seen.Leader || !o.Alive || o.Busy {
		g.slow, g.late = symptom{}, symptom{}
	}
	if g.seen = o; o.Busy {
		return
	}
	if o.Skew != 0 {
		g.clock.sample(o.Skew.Abs() > maxSkew, 0)
	}
	if len(o.Delays) > 0 {
		g.judge(&g.slow, slices.Sorted(slices.Values(o.Delays))[len(o.Delays)/2])
	}
}

// judge compares a delay with what the network and the disks explain.
func (g *grounds) judge(s *symptom, delay time.Duration) {
	limit := max(g.patience/8, 20*g.seen.Cost)
	if delay > limit {
		g.delay, g.quiet[SlowLeader] = delay, 0
	}
	s.sample(delay > max(limit, g.tolerated), min(delay, g.patience/2)) // a single pause stops no leader
}

// pass lets time pass, of which counted is held against the leader. unattested says
// that the log waits for signatures.
func (g *grounds) pass(elapsed, counted time.Duration, unattested bool) {
	o := g.seen
	if o.Alive {
		g.leaderless = 0
	} else {
		counted /= 2 // a crash is left to Raft's election, which keeps ordered entries
		g.leaderless += counted
	}
	g.passLeadership(elapsed, counted)
	waited := max(o.Waiting, o.Overdue)
	g.ignored = min(g.ignored+counted, waited)
	if unattested || waited > 0 || !o.Alive {
		g.stalled, g.healthy = g.stalled+counted, 0
	} else {
		g.stalled, g.healthy = 0, g.healthy+elapsed
	}
	if g.silent > g.silence/2 {
		g.healthy = 0
	}
	if g.healthy >= g.patience {
		g.fruitless = 0
	}
	g.clock.pass(elapsed, counted, math.MaxInt64) // entries may be rare
	g.slow.pass(elapsed, counted, g.patience)
	g.late.pass(elapsed, counted, g.patience)
	g.forgive(Censorship, elapsed, g.ignored > g.patience/2)
	g.forgive(WrongClock, elapsed, g.clock.present)
	g.forgive(Flooding, elapsed, o.Excess)
	if g.forgive(SlowLeader, elapsed, false); g.streak[SlowLeader] == 0 {
		g.tolerated = 0
	}
}

// passLeadership runs the timers of the grounds after [SlowLeader].
func (g *grounds) passLeadership(elapsed, counted time.Duration) {
	g.silent, g.unheard = min(g.silent+elapsed, g.seen.Unheard), min(g.unheard+counted, g.seen.Unheard)
	if g.flooded += elapsed; !g.seen.Excess {
		g.flooded = 0
	}
	if g.elected += counted; !g.outdated() {
		g.elected = 0
	}
}

// outdated reports whether Raft elects the leader although the next view would have a fixed one.
func (g *grounds) outdated() bool { return g.seen.Leadership == Elected && g.seen.Upgraded }

// forgive ends the backoff of a ground that has been absent for long.
func (g *grounds) forgive(ground Ground, elapsed time.Duration, present bool) {
	if g.quiet[ground] += elapsed; present {
		g.quiet[ground] = 0
	}
	if g.quiet[ground] >= forgiveAfter*g.patience {
		g.streak[ground] = 0
	}
}

// timeout doubles once more generations have failed than f Byzantine voters can spoil.
func (g *grounds) timeout(base time.Duration, f int) time.Duration {
	return doubled(base, g.fruitless-f, maxTimeout)
}

// ground is the one that holds now, among voters of whom f may be Byzantine. gone says that
// the leader sends no status. One that does may be overloaded or still beginning its group, and
// gets the time that it could also get by stalling.
func (g *grounds) ground(f int, gone bool) Ground {
	backoff := func(ground Ground) time.Duration { return doubled(g.patience, 2*(g.streak[ground]-f), maxBackoff) }
	timeout := g.timeout(g.patience, f)
	ignore := max(timeout, backoff(Censorship))
	// Until f leaders have been stopped, the next may be Byzantine too. One that fails as the last did gets less time.
	if g.fruitless > 0 && g.fruitless < f {
		timeout /= 2
	}
	if g.streak[Censorship] > 0 && g.streak[Censorship] < f {
		ignore /= 2
	}
	censored := g.ignored >= ignore
	silent := g.unheard >= timeout || gone && g.silent >= g.timeout(g.silence, f)
	switch {
	case g.flooded >= backoff(Flooding)/16:
		return Flooding
	case silent && g.clock.present: // this node has refused its entries
		return WrongClock
	case silent:
		return Silent
	case max(g.stalled, g.leaderless) >= timeout || censored && g.stalled >= timeout/2:
		return Stall
	case censored:
		return Censorship
	case g.clock.persists(backoff(WrongClock), g.patience):
		return WrongClock
	case g.slow.lasts(backoff(SlowLeader), g.patience) || g.late.lasts(backoff(SlowLeader), g.patience):
		return SlowLeader
	case g.elected >= 2*g.patience:
		return Elections
	}
	return NoGround
}

// reset begins to judge the next view. After f slow leaders the next is honest: if it
// is no faster, the delay is not a leader's fault.
func (g *grounds) reset(ground Ground, f int) {
	if ground == Stall && g.stalled < g.ignored*3/4 {
		ground = Censorship // attestation went on, so nothing else would back off
	}
	g.timers, g.seen = timers{}, g.seen.ofNode()
	g.streak[ground]++
	g.quiet[ground] = 0
	if ground == SlowLeader && g.streak[ground] >= f {
		g.tolerated = 2 * g.delay
	}
}
