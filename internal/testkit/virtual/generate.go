//go:build byzantine

package virtual

import (
	"cmp"
	"reflect"
	"slices"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/pbft/quorum"
)

const (
	ms     = time.Millisecond
	second = time.Second
)

// generator draws a plan.
type generator struct {
	*dice
	voters  int
	honest  []int
	removal bool // one has been drawn
}

// Generate makes the plan of a seed.
func Generate(seed uint64) Plan {
	g := &generator{dice: newDice(seed, "plan")}
	g.voters = pick(g.dice, 4, 4, 4, 4, 4, 5, 5, 7)
	p := Plan{Seed: seed, Voters: g.voters, Latency: pick(g.dice, 2*ms, 10*ms, 40*ms), Sync: pick(g.dice, 1*ms, 4*ms, 15*ms), ShortLog: g.chance(20)}
	traitors, gap := quorum.F(g.voters), pick(g.dice, 1, 1, 2)
	if g.chance(10) {
		traitors-- // so that an honest voter can fail while the bounds hold
	}
	for i := range g.voters {
		if len(p.Byzantine) < traitors && i%gap == 0 {
			p.Byzantine = append(p.Byzantine, i)
		} else {
			g.honest = append(g.honest, i)
		}
	}
	for range 2 {
		p.Episodes = append(p.Episodes, g.episode(traitors > 0))
	}
	return p
}

func (g *generator) episode(attacked bool) Episode {
	e := Episode{Lead: attacked && g.chance(80), Pause: pick(g.dice, 1*second, 2*second, 4*second)}
	if attacked {
		e.Moves = g.choose(g.moves())
	}
	stamps := slices.ContainsFunc(e.Moves, func(m Move) bool { _, is := m.(Stamp); return is })
	if g.chance(10) || stamps && g.chance(50) { // no timestamp counts as earlier than the last one
		e.Lull = 10*second + g.upTo(25*second)
	}
	faults := pick(g.dice, 0, 0, 0, 1, 1, 2)
	if !attacked {
		faults++
	}
	for range faults {
		e.Faults = append(e.Faults, Timed{g.upTo(6 * second), g.fault()})
	}
	if g.voters == 5 && !g.removal && g.chance(50) { // four voters still tolerate one Byzantine
		g.removal, e.Length = true, 20*second
		e.Faults = append(e.Faults, Timed{g.upTo(2 * second), Removal{Whom: g.one(), Down: pick(g.dice, 0, 5*second, 18*second)}})
	}
	slices.SortFunc(e.Faults, func(a, b Timed) int { return cmp.Compare(a.At, b.At) })
	return e
}

// choose takes one move that could break a promise, and each of the others by chance. That chance
// differs between episodes: with few moves a leader stays, and many interact. Lies cost it nothing.
func (g *generator) choose(moves []Move) []Move {
	aim := pick[Move](g.dice, Refuse{}, Refuse{}, Refuse{}, Stamp{}, Stamp{}, Withhold{}, Delay{}, Bundle{}, Offer{}, Flood{})
	share := pick(g.dice, 10, 20, 40)
	return slices.DeleteFunc(moves, func(m Move) bool {
		_, lie := m.(Lie)
		return reflect.TypeOf(m) != reflect.TypeOf(aim) && !g.chance(share) && (!lie || g.chance(50))
	})
}

func (g *generator) one() int { return pick(g.dice, g.honest...) }

// some are one honest voter, all of them, or any others.
func (g *generator) some() []int {
	switch first := g.one(); g.below(3) {
	case 0:
		return []int{first}
	case 1:
		return g.honest
	default:
		return slices.DeleteFunc(slices.Clone(g.honest), func(i int) bool { return i != first && g.chance(50) })
	}
}

// delay is around one of the protocol's timeouts, or short.
func (g *generator) delay() time.Duration {
	return pick(g.dice, 100*ms, 400*ms, 900*ms, 1800*ms, 3500*ms) + g.upTo(100*ms)
}

func (g *generator) load() Load {
	return pick(g.dice, Cheap, Expensive, Future, Soon, Delegated, Unsigned, Repeated)
}

// moves returns one move of each kind. Those that see actions come in the order in which they do.
func (g *generator) moves() []Move {
	kinds := pick(g.dice, []attest.Kind{attest.Seen}, []attest.Kind{attest.Final}, []attest.Kind{attest.Seen, attest.Final})
	code := pick(g.dice, "", api.CodeUnknown, api.CodeNotLeader, api.CodeBusy, api.CodeManyWaits, api.CodeDiskFull,
		machine.CodeOverQuota, machine.CodeIDFromFuture, machine.CodeIDTooOld, machine.CodeNotAuthorized)
	return []Move{
		Withhold{Kinds: kinds, From: g.some(), For: pick(g.dice, g.delay(), g.delay(), Forever)},
		HoldReset{From: g.some(), For: pick(g.dice, g.delay(), Forever)},
		g.lie(),
		Lag{Protocol: p2p.Sync, To: g.some(), By: g.delay()},
		Lag{Protocol: pick(g.dice, p2p.Raft, p2p.Raft, p2p.Forward, p2p.BFT, p2p.Notice), To: g.some(), By: g.delay()},
		Starve{Protocol: pick(g.dice, p2p.Raft, p2p.Raft, p2p.Sync, p2p.Forward, p2p.BFT), Whom: []int{g.one()}},
		Vanish{After: 2*second + g.upTo(8*second), AtEpochEnd: g.chance(70)},
		Witness{At: g.some(), Load: g.load(), Every: pick(g.dice, 1*second, 3*second)},
		Flood{Via: g.below(g.voters), Load: g.load(), Every: pick(g.dice, 5*ms, 200*ms, 1*second), Count: 12},
		g.bundle(),
		Refuse{Whose: g.some(), Code: code},
		Delay{By: g.delay()},
		Pad{Every: pick(g.dice, 200*ms, 500*ms, 2*second), Repeat: g.chance(30)},
		Stamp{
			Offset: pick(g.dice, -time.Hour, -30*second, -12*second, -8*second, -4*second, 0, 4*second, 7*second, time.Minute),
			Frozen: g.chance(25), Period: pick(g.dice, 0, 1*second, 3*second),
		},
		Offer{To: g.some(), Ahead: pick[uint64](g.dice, 1, 1, 2, 5), Pause: pick(g.dice, 50*ms, 1*second)},
		ShutOut{Whom: g.one()},
	}
}

func (g *generator) lie() Lie {
	l := Lie{To: pick(g.dice, g.honest, g.some()), Busy: g.chance(60), Cramped: g.chance(15),
		Content: g.chance(50), Attested: pick(g.dice, 0, 0, -1000, 3, 1000)}
	if !l.Content && g.chance(60) {
		l.Accuse = pick(g.dice, views.Stall, views.Fork, views.Censorship, views.WrongClock, views.Silent, views.Resigned)
	}
	return l
}

func (g *generator) bundle() Bundle {
	b := Bundle{Whose: g.some(), Rider: pick(g.dice, Expensive, g.load()), Riders: 1, Copies: pick(g.dice, 1, 2, 20), Entries: pick(g.dice, 1, 1, 2)}
	if b.Rider == Expensive {
		b.Riders, b.Entries = 6, 1 // all the work of an entry
	}
	return b
}

func (g *generator) fault() Fault {
	lasts := pick(g.dice, 200*ms, 2*second, 6*second, 12*second)
	switch g.below(7) {
	case 0, 1:
		return PowerCut{Whom: g.some(), When: pick(g.dice, Now, Syncing, Attesting, Resetting), For: lasts}
	case 2:
		return Restart{Whom: g.one(), For: lasts}
	case 3, 4:
		return Break{From: g.some(), To: g.some(), OneWay: g.chance(50), For: lasts}
	case 5:
		return Slow{Whom: g.one(), Disk: pick(g.dice, 0, g.delay()), Link: pick(g.dice, 50*ms, g.delay()), For: lasts}
	}
	return ClockStep{Whom: g.one(), By: pick(g.dice, -time.Minute, -7*second, -rightClock, rightClock, 7*second, time.Minute), For: lasts}
}
