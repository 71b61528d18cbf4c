package sim

import (
	"fmt"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/base/simrand"
	"github.com/deliberd/deliberd/pbft/sim"
)

const perTick = sim.PerTick

// message is what travels: it has been encoded, decoded and verified.
type message struct {
	attest.Message
	text     []byte
	verified []attest.Verified
	from     int    // seat
	owed     uint64 // in an answer: the largest size that its sender has from the asker
}

// What an event is.
const (
	arrives = iota // a message at a node
	ticks          // a node's clock
	applies        // entries at a node
	stored         // a message at a node's disk
	starts         // a node that crashed, or the copy of one
	lies           // the adversary's clock
)

type event struct {
	what    uint8
	at      int // node
	message *message
}

// run is one schedule being played.
type run struct {
	*world
	sim.Simulation[event]
	plan     sim.Plan
	luck     simrand.Source
	settle   int      // units
	total    uint64   // entries
	closing  []uint64 // the last entry of each epoch but the last
	pace     int      // units between a node's entries at most
	burst    int      // entries at a time at most
	resend   int      // ticks
	stride   int      // statements between planned crashes
	ways     []*history
	nodes    []*node
	seats    [][]*node // by seat; most liars have none
	liars    []*liar
	liar     uint64 // seats, a bit each
	pool     []attest.Signed
	verified map[attest.Signed]attest.Verified // each once
	tallies  map[attest.Statement]uint64       // by which honest seats signed them, a bit each
	signed   int                               // statements of honest voters
	provable proven                            // the largest head
	guilty   uint64                            // seats proven guilty
}

// Player plays plans among voters of one number, one after the other. It is not
// safe for concurrent use.
type Player struct {
	world    *world
	queue    [][]event // emptied, for the next run
	tallies  map[attest.Statement]uint64
	verified map[attest.Signed]attest.Verified
}

// NewPlayer is a player for n voters.
func NewPlayer(n int) *Player {
	return &Player{world: newWorld(n), tallies: map[attest.Statement]uint64{}, verified: map[attest.Signed]attest.Verified{}}
}

// Play plays a plan of [sim.NewPlan] whose size is the player's. With
// transcript it also says what happened, a line each. Views of the result are
// epochs, counted from 0.
func (pl *Player) Play(p sim.Plan, transcript bool) sim.Result {
	if len(pl.verified) > 4096 { // emptying them takes as long as they have been
		pl.tallies, pl.verified = map[attest.Statement]uint64{}, map[attest.Signed]attest.Verified{}
	}
	clear(pl.tallies)
	clear(pl.verified)
	r := &run{world: pl.world, plan: p, luck: simrand.Source(p.Seed), settle: p.Settle * perTick, seats: make([][]*node, p.Nodes), tallies: pl.tallies, verified: pl.verified}
	return r.Run(&pl.queue, transcript, func() {
		r.begin()
		r.play()
	})
}

// Shrink makes a plan that violates something smaller, as [sim.Shrink] does.
func (pl *Player) Shrink(p sim.Plan) sim.Plan {
	return sim.Shrink(p, func(p sim.Plan) sim.Result { return pl.Play(p, false) })
}

// Sizes are the numbers of voters that campaigns play by default.
func Sizes() []int { return []int{1, 2, 3, 4, 5, 6, 7, 10} }

// begin draws what the plan leaves open, and starts everybody.
func (r *run) begin() {
	r.total, r.burst, r.stride = uint64(1+r.luck.Below(24)), 1+r.luck.Below(6), 1+r.luck.Below(4)
	r.resend = 2 * r.plan.Resend
	r.plan.Batched = r.plan.Batched || r.luck.Chance(400)
	if r.luck.Chance(10) {
		r.total += 250 // so that old statements are forgotten
	}
	for last := uint64(0); last < r.total && len(r.closing) < epochs-1 && r.luck.Chance(950-300*len(r.closing)); {
		last += 1 + r.luck.Next()%(r.total-last)
		r.closing = append(r.closing, last)
	}
	r.pace = max(1, r.settle*(1+r.burst)/int(r.total+1))
	for _, l := range r.plan.Liars {
		r.liar |= 1 << l.Seat
		r.liars = append(r.liars, &liar{seat: l.Seat, kinds: l.Kinds})
	}
	r.ways = append(r.ways, r.history(trunk, r.total))
	if r.plan.Has(sim.Equivocating) || r.plan.Has(sim.DoubleVoter) { // a leader lies
		for range 1 + r.luck.Below(2) {
			r.ways = append(r.ways, r.history(r.luck.Next()%r.total, r.total))
		}
	}
	for seat := range r.plan.Nodes {
		r.seat(seat)
	}
	r.Logf("%d voters, f=%d, q=%d; %d entries, epochs end with %v; liars %s", r.n, r.voters[0].F(), r.voters[0].Q(), r.total, r.closing, liarsText(r.plan.Liars))
	if len(r.liars) > 0 {
		r.Push(0, event{what: lies})
	}
	for _, p := range r.nodes {
		if len(r.seats[p.seat]) > 1 && r.seats[p.seat][0] != p {
			r.Push(r.luck.Below(r.settle+1), event{what: starts, at: p.idx})
			continue
		}
		p.up = true
		r.open(p)
		r.wake(p)
	}
}

// seat gives a voter its nodes: an honest one has one, twins several, and other
// liars have none.
func (r *run) seat(seat int) {
	count := 1
	if r.liar>>seat&1 == 1 {
		if count = 0; r.liarAt(seat).is(sim.Twins) {
			count = max(r.plan.Copies, 1)
		}
	}
	for i := range count {
		p := &node{idx: len(r.nodes), seat: seat, name: fmt.Sprint(seat), honest: r.liar>>seat&1 == 0, log: r.ways[r.luck.Below(len(r.ways))]}
		if !p.honest {
			p.name += string(rune('a' + i))
		}
		r.nodes, r.seats[seat] = append(r.nodes, p), append(r.seats[seat], p)
	}
}

// wake starts a node's clock and its entries.
func (r *run) wake(p *node) {
	r.Push(1+r.luck.Below(perTick), event{what: ticks, at: p.idx})
	r.Push(1+r.luck.Below(r.pace), event{what: applies, at: p.idx})
}

// play lets time pass until the network has settled and all is attested and
// proven that has to be, or until it is too late.
func (r *run) play() {
	for ; r.Result.Violation == nil; r.Now++ {
		if r.Now >= r.settle && r.Now%perTick == 0 && r.done() {
			break
		}
		r.Step(r.happen)
	}
	r.Result.Ticks = r.Now / perTick
	r.judge()
	r.Result.Fingerprint ^= r.luck.Next()
}

func (r *run) happen(e event) {
	r.Result.Fingerprint = (r.Result.Fingerprint ^ uint64(r.Now)<<24 ^ uint64(e.what)<<16 ^ uint64(e.at)) * 0xbf58476d1ce4e5b9
	if e.what == lies {
		r.lie()
		return
	}
	p := r.nodes[e.at]
	switch e.what {
	case arrives:
		r.deliver(p, e.message)
	case ticks:
		r.tick(p)
	case applies:
		if p.up && p.applied < r.total {
			r.apply(p, 1+r.luck.Below(r.burst))
			r.Push(1+r.luck.Below(r.gap()), event{what: applies, at: p.idx})
		}
	case stored:
		r.keep(p, e.message)
	case starts:
		if len(p.voices) == 0 {
			r.copy(r.seats[p.seat][0], p)
		}
		r.restart(p)
		r.wake(p)
	}
}

// gap is how long a node waits for entries at most.
func (r *run) gap() int {
	if r.Now < r.settle {
		return r.pace
	}
	return perTick
}

// copy gives a node the disk of another.
func (r *run) copy(from, to *node) {
	r.Logf("%s gets a copy of what %s has stored", to.name, from.name)
	to.log, to.applied = from.log, from.applied
	for _, v := range from.voices {
		to.voices = append(to.voices, &voice{node: to, epoch: v.epoch, journal: v.journal, earlier: v.earlier})
	}
}

// tick is a node's clock. Drivers let an idle engine sleep.
func (r *run) tick(p *node) {
	if !p.up {
		return
	}
	r.Push(perTick, event{what: ticks, at: p.idx})
	if r.Now < r.settle && r.luck.Chance(r.plan.Net.LostTicks) {
		return
	}
	for _, v := range p.voices {
		if p.up && !(r.plan.Filter && v.Idle()) {
			v.Tick()
		}
		r.settleVoice(v)
	}
}
