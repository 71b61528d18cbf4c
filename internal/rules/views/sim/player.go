package sim

import (
	"fmt"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/base/simrand"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/pbft/sim"
)

// Time is counted in units. A tick is the interval between two statuses.
const (
	tick     = sim.PerTick
	second   = 2 * tick
	unit     = time.Second / second
	patience = int(views.DefaultPatience / unit)
)

func duration(units int) time.Duration { return time.Duration(units) * unit }

// What an event is.
const (
	arrives = iota // a message at a node
	ticks          // a node's clock
	applies        // Raft delivers entries to a node
	synced         // a node's journal write is durable
	passes         // the clock of the network, the Raft groups and the adversary
	happens        // something that the setup has planned
)

type event struct {
	what    uint8
	life    int // of the node: a crash ends what it had under way
	node    *node
	from    *node
	message views.Message
	entry   *entry
	do      func()
}

// run is one schedule being played.
type run struct {
	*Player
	sim.Simulation[event]
	setup
	plan     sim.Plan
	luck     simrand.Source
	nodes    []*node
	epochs   []*epoch
	entries  []*entry
	groups   []*group
	writes   []write
	probe    int    // the write that must be attested; 0: not submitted yet
	deadline int    // for that
	sides    string // of the partition, a letter a node; empty: none
	alarmed  bool   // timers fire without a reason
	recorder *recorder
	record
}

// Player plays plans, one after the other. It is not safe for concurrent use.
type Player struct {
	keys    map[[2]int]keys
	queue   [][]event                   // emptied, for the next run
	tallies map[attest.Statement]uint64 // the seats that have journaled a statement, a bit each
}

// NewPlayer makes a player for any number of voters.
func NewPlayer() *Player {
	return &Player{keys: map[[2]int]keys{}, tallies: map[attest.Statement]uint64{}}
}

// Sizes are the numbers of voters that campaigns play by default, in their proportions.
func Sizes() []int { return []int{4, 4, 3, 4, 4, 4, 4, 5, 4, 4, 4, 4, 6, 4, 4, 4, 4, 7, 4, 4} }

// Play plays a plan of [sim.NewPlan]. With transcript it also says what happened, a line
// each. Views of the result counts the resets and handovers.
func (pl *Player) Play(p sim.Plan, transcript bool) sim.Result {
	return pl.newRun(p).play(transcript, (*run).draw)
}

// Shrink makes a plan that violates something smaller, as [sim.Shrink] does.
func (pl *Player) Shrink(p sim.Plan) sim.Plan {
	return sim.Shrink(p, func(p sim.Plan) sim.Result { return pl.Play(p, false) })
}

func (pl *Player) newRun(p sim.Plan) *run {
	if len(pl.tallies) > 1024 { // emptying it takes as long as it has been
		pl.tallies = map[attest.Statement]uint64{}
	}
	clear(pl.tallies)
	return &run{Player: pl, plan: p, luck: simrand.Source(p.Seed)}
}

// play has the schedule arranged, and lets time pass until the last write is attested.
func (r *run) play(transcript bool, arrange func(*run)) sim.Result {
	return r.Run(&r.queue, transcript, func() {
		r.populate()
		arrange(r)
		r.begin()
		for ; r.Result.Violation == nil && (r.Now%tick != 0 || !r.done()); r.Now++ {
			r.Step(r.happen)
		}
		r.Result.Ticks = r.Now / tick
		r.Result.Fingerprint ^= r.luck.Next()
	})
}

// populate makes the voters of the first epoch.
func (r *run) populate() {
	for range r.plan.Nodes {
		r.addNode()
	}
	for _, l := range r.plan.Liars {
		if p := r.nodes[l.Seat]; len(l.Kinds) > 0 && l.Kinds[0] == sim.Twins {
			p.restorable = true
		} else {
			p.byzantine = &adversary{kinds: l.Kinds}
		}
	}
	r.addEpoch(r.nodes[:len(r.nodes):len(r.nodes)])
}

func (r *run) addNode() *node {
	p := &node{index: len(r.nodes), name: fmt.Sprint("n", len(r.nodes))}
	r.nodes = append(r.nodes, p)
	return p
}

// begin starts everybody at the genesis.
func (r *run) begin() {
	genesis := r.grow(nil, 0, 0)
	r.epochs[0].opening, r.attested, r.served = genesis, genesis, genesis
	r.Logf("%d voters, Byzantine or restored: %v; handovers: %v; faults end at tick %d", r.plan.Nodes, r.plan.Liars, r.handovers, r.settle/tick)
	r.Push(0, event{what: passes})
	for _, p := range r.nodes {
		p.stored, p.tip = genesis, genesis
	}
	for _, p := range r.nodes {
		if p.byzantine == nil {
			r.start(p)
		}
	}
	r.at(r.settle+r.luck.Below(tick), func() { r.probe, r.deadline = r.submit(), r.Now+r.allowance() })
}

// at plans something for a time.
func (r *run) at(when int, do func()) { r.Push(max(0, when-r.Now), event{what: happens, do: do}) }

// later plans a node's event, which a crash cancels.
func (r *run) later(delay int, what uint8, p *node, e *entry) {
	r.Push(delay, event{what: what, life: p.life, node: p, entry: e})
}

func (r *run) happen(e event) {
	r.Result.Fingerprint = (r.Result.Fingerprint ^ uint64(r.Now)<<8 ^ uint64(e.what)) * 0xbf58476d1ce4e5b9
	switch p := e.node; {
	case e.what == happens:
		e.do()
	case e.what == passes:
		r.Push(tick, e)
		r.weather()
		r.orderAll()
		r.attack()
	case e.what == arrives:
		r.deliver(e.from, p, e.message)
	case e.life != p.life:
	case e.what == ticks:
		r.tick(p)
	case e.what == applies:
		r.commit(p, e.entry)
	case e.what == synced:
		r.finishWrite(p)
		r.drive(p)
	}
}

// faulty reports whether the network, the disks and the clocks still fail.
func (r *run) faulty() bool { return r.Now < r.settle }

// pick is any of some things.
func pick[T any](r *run, from []T) T { return from[r.luck.Below(len(from))] }
