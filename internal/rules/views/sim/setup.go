package sim

import (
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/pbft/quorum"
	"github.com/deliberd/deliberd/pbft/sim"
)

// setup is what a plan leaves open. A seed draws it, or a test chooses it.
type setup struct {
	settle    int // when faults end, but for those of Byzantine voters
	handovers []handover
	crashes   []sim.Crash // Frame counts the node's writes to its disk
	fragility int         // of 1,000 other writes, at how many a node crashes
	alarms    int         // until there were so many resets, timers fire without a reason
	usurps    int         // of 1,000 ticks, in how many a Byzantine voter tries to become the leader
	leaks     int         // of 1,000 turns of an honest leader, in how many its entries are not committed
	conduct   conduct     // of Byzantine leaders; anyConduct: drawn for each
	secretive bool        // Byzantine voters show their signature of a head only to those who have signed it
	resigning bool        // false accusers also give the grounds of planned resets
	load      *load       // nil: none
	upgrade   int         // the write that brings state-machine version 3; 0: the genesis has it
	doomed    bool        // too many voters are gone for anything more to be attested
}

// load is trouble for which no leader is to blame.
type load struct {
	lag    int    // how long an action waits in the leader's queue
	disk   int    // how long each write to a disk takes
	busy   uint64 // nodes that notice, a bit each
	resets int    // how many are tolerated
}

// handover is a change of voters.
type handover struct {
	write   int // whose entry closes the epoch
	members []*node
}

func (h handover) String() string { return fmt.Sprintf("at write %d to %v", h.write, h.members) }

// draw arranges the schedule of a seed.
func (r *run) draw() {
	r.upgrade = pick(r, []int{0, 0, 0, 1, 2, never, never, never})
	r.resigning = r.luck.Chance(250)
	if r.luck.Chance(8) && len(r.plan.Liars) <= quorum.F(r.plan.Nodes) {
		r.drawLoad()
		return
	}
	r.settle = r.plan.Settle * tick / 7
	r.alarms, r.usurps = pick(r, []int{0, 1, 1, 2, 2, 2, 3, 5}), pick(r, []int{0, 100, 500, 1000})
	r.secretive, r.leaks = r.luck.Chance(300), pick(r, []int{0, 0, 300, 800})
	writes := 1 + r.luck.Below(6)
	for range writes {
		r.at(r.luck.Below(r.settle+1), func() { r.submit() })
	}
	for write := 0; write < writes && len(r.handovers) < 2 && r.luck.Chance(250); {
		write += 1 + r.luck.Below(writes-write)
		r.handOver(write, r.drawMembers())
	}
	if r.plan.Observer {
		r.addNode()
	}
	for range pick(r, []int{0, 0, 1, 3}) {
		r.at(r.luck.Below(r.settle+1), func() { r.restart(pick(r, r.nodes), r.luck.Below(4*second)) })
	}
	r.drawFaults()
}

// drawFaults plans crashes, restored journals and a recovery.
func (r *run) drawFaults() {
	for _, c := range r.plan.Crashes {
		c.Frame = c.Frame*(1+int(r.plan.Seed&3)) + r.luck.Below(2)
		r.crashes = append(r.crashes, c)
	}
	r.fragility = pick(r, []int{0, 0, 20, 100})
	if r.luck.Chance(60) {
		r.at(r.luck.Below(r.settle+1), r.crashAll)
	}
	if r.luck.Chance(30) {
		r.loseQuorum()
	}
	for _, p := range r.nodes {
		if p.restorable {
			var image disk
			taken := r.luck.Below(r.settle + 1)
			r.at(taken, func() { image = p.image() })
			r.at(taken+r.luck.Below(r.settle-taken+1), func() { r.restore(p, image, r.luck.Chance(500)) })
		}
	}
	if r.luck.Chance(50) {
		r.doomed = true
		for _, p := range r.nodes {
			if p.honest() && r.luck.Chance(800) {
				r.at(r.settle-r.luck.Below(r.settle/2+1), func() { r.closeEpoch(p) })
			}
		}
	}
}

// loseQuorum has the first leader fail with so many voters that only Raft's majority remains, for
// long enough that it elects.
func (r *run) loseQuorum() {
	ep := r.epochs[0]
	if 2*(ep.Q()-1) <= ep.N() {
		return
	}
	when := r.luck.Below(r.settle + 1)
	r.settle = max(r.settle, when+2*patience)
	r.at(when, func() {
		r.submit()
		for _, p := range ep.members[:ep.N()-ep.Q()+1] {
			if p.machine != nil {
				r.crash(p, r.settle)
			}
		}
	})
	r.at(when+patience, func() { r.submit() })
}

// handOver plans the next epoch.
func (r *run) handOver(write int, members []*node) {
	r.handovers = append(r.handovers, handover{write, members})
	r.addEpoch(members)
}

// drawMembers changes the last voters in a way that leaves at most f of them faulty. A
// joining node may die for good.
func (r *run) drawMembers() []*node {
	before := r.epochs[len(r.epochs)-1].members
	next := slices.Clone(before)
	spare := func() int {
		return quorum.F(len(next)) - len(slices.DeleteFunc(slices.Clone(next), func(p *node) bool { return p.honest() && !p.dies }))
	}
	switch seat := r.luck.Below(len(next)); r.luck.Below(4) {
	case 0:
		if next = slices.Delete(next, seat, seat+1); len(next) == 0 || spare() < 0 {
			return before
		}
		return next
	case 1:
		next = slices.Insert(next, seat, r.addNode())
	default:
		next[seat] = r.addNode()
	}
	r.nodes[len(r.nodes)-1].dies = spare() > 0 && r.luck.Chance(500)
	return next
}

// drawLoad arranges overload, slow disks or an idle cluster under honest leaders. Byzantine
// voters ask for resets all the time. A delay that exceeds the deadline takes f+1 resets
// to double it, and f slow leaders are replaced in a minute.
//
// Voters wait a quarter of the deadline for the start of a view whose coordinator has led, and
// that takes two writes. With slower disks, a reset that had a reason can be followed by others.
func (r *run) drawLoad() {
	untilDoubled := 3*quorum.F(r.plan.Nodes) + 3
	switch busy := r.luck.Next(); r.luck.Below(4) {
	case 0:
		r.underLoad(load{lag: r.luck.Below(2 * patience), busy: busy, resets: untilDoubled}, 60*second, 2*second)
	case 1:
		slow := load{disk: r.luck.Below(second), busy: busy, resets: 1}
		if 2*slow.disk > patience/4 {
			slow.resets = untilDoubled
		}
		r.underLoad(slow, 30*second, 2*second)
	default:
		r.underLoad(load{}, 4*patience, 2*patience)
	}
}

// underLoad has clients write at a pace for a time, without faults of the network.
func (r *run) underLoad(l load, span, pace int) {
	r.load, r.settle = &l, span
	r.plan.Net, r.plan.Partitions = sim.Net{Delay: 1}, nil
	for _, p := range r.nodes {
		if p.byzantine != nil {
			p.byzantine.kinds = append(slices.Clip(p.byzantine.kinds), sim.Lying)
		}
	}
	for when := tick; when < span; when += pace {
		r.at(when, func() { r.submit() })
	}
}
