//go:build byzantine

package virtual

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/deliberd/deliberd/internal/rules/views"
)

// Promise is what a checker checks.
type Promise string

// The promises.
const (
	Agreement   Promise = "agreement"   // all voters attest one log, and a response names its action's entry
	Durability  Promise = "durability"  // every attested entry is on f+1 honest disks
	Timeliness  Promise = "timeliness"  // an honest agent's action is attested within the bound
	Timestamps  Promise = "timestamps"  // attested time is within its bounds of the honest clocks
	Once        Promise = "once"        // an action runs once and is charged once
	Blame       Promise = "blame"       // no honest voter is replaced, cut off or convicted without a fault
	Attestation Promise = "attestation" // the log never continues without signatures
	Reads       Promise = "reads"       // a default read is up to date, and ends within its bound
	Deadlines   Promise = "deadlines"   // what falls due is settled within the bound
	Generations Promise = "generations" // no honest voter runs ahead of the others in a reset
	Proofs      Promise = "proofs"      // a verifying client accepts only what is attested
	State       Promise = "state"       // no honest node doubts or gives up a right state
	Recovery    Promise = "recovery"    // no honest node stops, and all serve again after the faults
)

// Violation is a broken promise.
type Violation struct {
	Promise Promise
	Detail  string
}

func (v *Violation) String() string { return string(v.Promise) + ": " + v.Detail }

// The terms of the bounds, as docs/internals/finality.md derives them.
const (
	patience    = views.DefaultPatience  // T
	sharing     = 500 * time.Millisecond // s: until all voters watch an action
	resetTime   = 2 * time.Second        // R
	relayTime   = 6 * time.Second        // L: until a pair has left a faulty relay for the first time
	maxSkew     = 5 * time.Second
	maxDeadline = 64 * time.Second
)

// checks are the checkers, and what they remember.
type checks struct {
	*run
	result   Result
	deadline time.Duration // D: the longest that honest faults can explain
	timely   time.Time     // since when at most f voters have been faulty

	electorate  electorate
	generations generations
	reads       reads
	due         due
	verifier    verifier
	growth      growth
	ledger      ledger
	disks       durability
	waits       waits
	stamps      stamps
	once        once
	blame       blame
	served      map[*voter]uint64 // the last entry that each voter's response has named
}

func newChecks(r *run) *checks {
	return &checks{run: r, result: Result{Peaks: map[string]int{}}, deadline: patience, served: map[*voter]uint64{}}
}

// bound is B, for a node's oldest action.
func (c *checks) bound() time.Duration {
	each := c.deadline*3/2 + resetTime
	if len(c.plan.Unlinked) > 0 {
		each += relayTime
	}
	return sharing + c.deadline + time.Duration(c.electorate.mostF)*each
}

// fetching is how much longer a node may need to get what the leader keeps from it.
func (c *checks) fetching() time.Duration {
	return time.Duration(4+2*c.electorate.mostF-1) * time.Second
}

// behind reports whether something is so late that a bound may be broken next.
func (c *checks) behind() bool {
	return c.waits.longest() > time.Second || c.stamps.lastAge > maxSkew || c.reads.longest > patience+time.Second || c.due.overdue > 0
}

// all runs every checker. All goroutines must be blocked.
func (c *checks) all() {
	c.health.review(c.isBack)
	c.timely = c.health.timelySince()
	c.stamps.readClocks(c)
	for _, v := range c.voters {
		if p := v.running.Load(); p != nil {
			c.must(c.voter(v, p))
		}
	}
	c.blame.leader = cmp.Or(c.leader(), c.blame.leader)
	for _, s := range c.statuses.take() {
		c.generations.check(c, s)
	}
	c.waits.check(c)
	c.reads.check(c)
	c.due.check(c)
	c.verifier.check(c)
	if c.first.Load() == nil {
		c.must(c.disks.check(c))
	}
}

// voter checks what one voter shows. A Byzantine one runs the honest code on its own state, so
// what it has attested is attested: its operator could show the proof.
func (c *checks) voter(v *voter, p *process) error {
	parts := p.Parts()
	c.electorate.enter(c, parts.Finality.Voters())
	if !v.byzantine && !v.removed.Load() {
		if (parts.Repairing || parts.Store.Damage() != nil) && v.lost.Load() == 0 {
			c.violated(State, "%v doubts its state: %v", v, p.Trouble())
			return nil
		}
		if err := errors.Join(stopped(p), parts.Path.Fatal()); err != nil {
			c.violated(Recovery, "%v has stopped: %v", v, err)
			return nil
		}
		if parts.Finality.Unsigned() {
			c.violated(Attestation, "%v continues without signatures, and no quorum of operators has asked for that", v)
			return nil
		}
		c.growth.begun(parts.Path.Group(), c.health)
		c.blame.check(c, v, p)
		c.deadline = c.growth.deadline(c.electorate.f)
		c.stamps.noteArrivals(parts)
	}
	if parts.Path.Fatal() != nil || parts.Store.Damage() != nil {
		return nil
	}
	return c.ledger.read(c, v, parts)
}

// stopped is why a node has stopped by itself, or nil.
func stopped(p *process) error {
	ended, end := context.WithCancel(context.Background())
	end()
	return p.Wait(ended) // it may choose the context, but not at every step
}
