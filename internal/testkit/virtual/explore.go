//go:build byzantine

package virtual

import (
	"cmp"
	"slices"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/store"
)

// explorer draws from all moves and faults, for a search. [Generate] keeps to those of a cluster with
// fixed founders, so that its seeds keep their plans.
type explorer struct {
	*generator
	plan Plan
}

func newExplorer(p Plan, seed uint64) *explorer {
	g := &generator{dice: newDice(seed, "explore"), voters: p.Voters}
	for i := range p.Voters {
		if !slices.Contains(p.Byzantine, i) {
			g.honest = append(g.honest, i)
		}
	}
	return &explorer{g, p}
}

// Explore makes a random plan from which a search can start.
func Explore(seed uint64) Plan {
	x := newExplorer(Generate(seed), seed)
	x.plan.Spares, x.plan.Episodes = 1, nil
	x.plan.Grown, x.plan.ShortLog, x.plan.Outdated = x.chance(30), x.chance(50), x.chance(30)
	if x.voters == 4 && len(x.plan.Byzantine) > 0 && x.chance(50) {
		for range smallEpisodes {
			x.plan.Episodes = append(x.plan.Episodes, x.smallEpisode())
		}
		return x.plan
	}
	if x.chance(20) {
		x.relink()
	}
	for range 1 + x.below(2) {
		x.plan.Episodes = append(x.plan.Episodes, x.episode())
	}
	return x.plan
}

// Vary returns a plan with a few random changes.
func Vary(p Plan, seed uint64) Plan {
	p.Seed, p.Episodes = seed, slices.Clone(p.Episodes)
	x := newExplorer(p, seed)
	for range len(p.Episodes) + x.below(3) {
		e := &x.plan.Episodes[x.below(len(p.Episodes))]
		e.Moves, e.Faults = slices.Clone(e.Moves), slices.Clone(e.Faults)
		x.vary(e)
	}
	return x.plan
}

func (x *explorer) vary(e *Episode) {
	switch x.below(10) {
	case 0, 1, 2:
		e.Moves = append(e.Moves, x.move())
	case 3, 4:
		x.addFault(e)
	case 5:
		e.Moves = withoutOne(x.dice, e.Moves)
	case 6:
		e.Faults = withoutOne(x.dice, e.Faults)
	case 7, 8:
		x.redraw(e.Moves)
	default:
		e.Lead, e.Pause = x.leads(), x.pause()
	}
}

func withoutOne[T any](d *dice, list []T) []T {
	if len(list) == 0 {
		return nil
	}
	at := d.below(len(list))
	return slices.Delete(list, at, at+1)
}

// redraw gives one move other values.
func (x *explorer) redraw(moves Moves) {
	if len(moves) == 0 {
		return
	}
	at := x.below(len(moves))
	moves[at] = x.like(moves[at])
}

// like draws a move of the same kind.
func (x *explorer) like(m Move) Move {
	for {
		if other := x.move(); kindOf(other) == kindOf(m) {
			return other
		}
	}
}

func (x *explorer) relink() {
	at := x.below(len(x.honest))
	x.plan.Unlinked = []int{x.honest[at], x.honest[(at+1)%len(x.honest)]}
}

func (x *explorer) leads() bool { return len(x.plan.Byzantine) > 0 && x.chance(80) }

// epoch is one that may have ended.
func (x *explorer) epoch() uint64 {
	if x.plan.Grown && x.chance(60) {
		return uint64(2 + x.below(2))
	}
	return 1
}

func (x *explorer) pause() time.Duration { return pick(x.dice, 0, 1*second, 4*second) }

func (x *explorer) episode() Episode {
	e := Episode{Lead: x.leads(), Pause: x.pause(), Length: 14 * second}
	for range 1 + x.below(5) {
		e.Moves = append(e.Moves, x.move())
	}
	if x.chance(50) { // so that a deadline is pending when the moves begin
		e.Faults = append(e.Faults, Timed{-second, x.round()})
	}
	if x.voters > 4 && x.chance(50) {
		e.Faults = append(e.Faults, Timed{x.upTo(8 * second), x.removal()})
	}
	for range x.below(4) {
		x.addFault(&e)
	}
	return e
}

// smallEpisodes is how many of them share one start of a cluster.
const smallEpisodes = 8

// smallEpisode has one or two moves, a pending deadline, little load and no fault. It is cheap, and nothing hides
// a move's effect: with more of them, one usually gets the leader replaced, or a fault excuses the wait.
func (x *explorer) smallEpisode() Episode {
	e := Episode{Lead: true, Pause: pick(x.dice, 0, 0, 4*second), Faults: []Timed{{-second, Round{Window: 2 * second}}}}
	for range 1 + x.below(2) {
		e.Moves = append(e.Moves, x.plainMove())
	}
	return e
}

// move is any move, sometimes under a condition.
func (x *explorer) move() Move {
	m := x.plainMove()
	if x.chance(75) {
		return m
	}
	return When{
		Cue: pick(x.dice, Stops, Stops, Promises, Trails, Follows), AtLeast: 1 + x.below(len(x.honest)-1), Unless: x.chance(60),
		Every: pick(x.dice, 50*ms, 500*ms, 2*second), Then: Moves{m},
	}
}

func (x *explorer) plainMove() Move {
	if x.chance(50) {
		return pick(x.dice, x.moves()...)
	}
	kinds := pick(x.dice, []attest.Kind{attest.Dump}, []attest.Kind{attest.Seen, attest.Final}, []attest.Kind{attest.Final, attest.Dump})
	return pick[Move](x.dice,
		Falsify{Kinds: kinds, To: x.some()},
		Fork{To: x.some(), Every: x.delay(), Generation: uint64(x.below(2)), Noop: x.chance(50)},
		Stutter{To: x.some(), For: x.delay(), Between: x.delay()},
		Starve{Protocol: pick(x.dice, p2p.Raft, p2p.Sync, p2p.Forward, p2p.BFT), Whom: x.some()},
		Rebuff{Whom: x.some(), Code: pick(x.dice, machine.CodeMalformed, api.CodeBusy, api.CodeDiskFull, p2p.CodeRemoved)},
		Echo{To: x.some(), Promised: x.chance(30)},
		Lie{To: x.some(), Mute: true},
		Twin{Epoch: x.epoch()},
		Backdate{Epoch: x.epoch(), To: x.some()},
	)
}

func (x *explorer) addFault(e *Episode) {
	role := membership.RoleObserver
	if x.voters < 6 && x.chance(50) { // f stays the same
		role = membership.RoleVoter
	}
	fault := pick[Fault](x.dice, x.fault(), x.fault(),
		x.removal(),
		Replacement(x.removal()),
		Join{role},
		Upgrade{},
		FullDisk{Whom: x.one(), Free: pick[uint64](x.dice, 0, store.Reserve*3/2), For: pick(x.dice, 2*second, 8*second)},
		LostState{x.one()},
		x.round(),
	)
	e.Faults = append(e.Faults, Timed{x.upTo(10*second) - 2*second, fault})
	slices.SortStableFunc(e.Faults, func(a, b Timed) int { return cmp.Compare(a.At, b.At) })
}

func (x *explorer) removal() Removal {
	suspect := x.below(x.voters)
	if len(x.plan.Byzantine) > 0 && x.chance(50) {
		suspect = pick(x.dice, x.plan.Byzantine...)
	}
	return Removal{Whom: suspect, Down: pick(x.dice, 0, 5*second)}
}

func (x *explorer) round() Round {
	return Round{Window: pick(x.dice, 2*second, 5*second), Contested: x.chance(50)}
}
