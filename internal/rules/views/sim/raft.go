package sim

import (
	"math/bits"
	"slices"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/rules/views"
)

const (
	electionTimeout = second
	shunning        = 10 * electionTimeout
	passOn          = second // after which a write that is not attested goes to all voters
)

// group stands for the Raft group of a view. It has one leader at a time, and an honest
// leader's entry is in the logs of a majority at once, unless it leaks. Two starts of one
// generation make two groups.
type group struct {
	view    attest.View
	base    *entry
	epoch   *epoch
	leader  *node
	first   *node // stands in the next election before the others
	electAt int
	reign   reign    // of a Byzantine leader
	misled  bool     // it has had one
	commits []*entry // the logs that honest leaders have committed
}

// member is a node's part in its group.
type member struct {
	running bool
	joined  int
	shunned []string
	delay   time.Duration // of the last write that was applied
	skew    time.Duration
	heardAt int    // when the fixed leader was last heard
	resigns int    // until when it proposes nothing, as a leader that wants to be replaced
	commit  uint64 // Raft's commit index
	commits views.Commits
}

// write is a client's action.
type write struct {
	at     int
	origin *node
	passed bool // to all voters
}

// submit has a client write through an honest node, and returns the write's number.
func (r *run) submit() int {
	origin := pick(r, slices.DeleteFunc(slices.Clone(r.nodes), func(p *node) bool { return !p.honest() }))
	r.writes = append(r.writes, write{at: r.Now, origin: origin})
	n := len(r.writes)
	r.Logf("a client submits write %d through %s", n, origin)
	r.at(r.Now+passOn, func() { r.writes[n-1].passed = origin.machine == nil || origin.final.writes < n })
	r.orderAll()
	return n
}

// knows reports whether a node has admitted a write.
func (r *run) knows(p *node, write int) bool {
	return write <= len(r.writes) && (r.writes[write-1].passed || r.writes[write-1].origin == p)
}

// waited is for how long a write has been offered to the leaders of a node's group.
func (r *run) waited(p *node, write int) time.Duration {
	return duration(r.Now - max(r.writes[write-1].at, p.joined))
}

// changeGroup makes the directory of a group, and keeps the entries up to its base.
func (r *run) changeGroup(p *node, view attest.View, base *entry) {
	p.kept = append(p.kept, tail{view, base})
	i := slices.IndexFunc(r.groups, func(g *group) bool { return g.view == view && g.base == base })
	if i < 0 {
		i, r.groups = len(r.groups), append(r.groups, &group{view: view, base: base, epoch: p.epoch})
	}
	p.group, p.raft = r.groups[i], base
	p.fixed = p.epoch.F() > 0 && max(base.writes, p.final.writes) >= r.upgrade
}

// join starts a voter's Raft.
func (r *run) join(p *node, g *views.Group) {
	p.member = member{running: p.epoch.seat(p) >= 0, joined: r.Now, heardAt: r.Now}
	if p.fixed {
		return
	}
	p.shunned = g.Shunned
	if g.First == p.epoch.nameOf(p) {
		p.group.first = p
	}
}

// leaderOf is the leader that a node hears; nil: none.
func (r *run) leaderOf(p *node) *node {
	if !p.running || p.group.leader == nil || !r.connected(p, p.group.leader) || !p.accepts(p.group.leader) {
		return nil
	}
	return p.group.leader
}

// observe is what a node's replication path sees.
func (r *run) observe(p *node) views.Observation {
	o := views.Observation{Delay: p.delay, Skew: p.skew, Cost: 5 * time.Millisecond}
	p.delay, p.skew = 0, 0
	if leader := r.leaderOf(p); leader != nil {
		o.Leader, o.Alive = p.epoch.nameOf(leader), !r.paused(p.group)
		o.Excess = leader.byzantine != nil && p.group.reign.conduct == floods
	}
	r.observeLeadership(p, &o)
	if next := p.tip.writes + 1; r.knows(p, next) {
		o.Waiting = r.waited(p, next)
	}
	if l := r.load; l != nil {
		o.Cost += duration(l.disk)
		if busy := l.busy>>p.index&1 == 1; busy {
			o.Delay = 0
		}
	}
	return o
}

// orderAll lets every group elect a leader and order what waits.
func (r *run) orderAll() {
	for _, g := range r.groups {
		if g.count(func(*node) bool { return true }) == 0 {
			g.leader = nil
			continue
		}
		if l := g.leader; l != nil && l.byzantine == nil && (!g.has(l) || !r.majority(g, l, func(p *node) bool { return p.accepts(l) })) {
			g.leader, g.electAt = nil, r.Now+electionTimeout
		}
		r.usurp(g)
		if g.leader == nil && (r.Now >= g.electAt || g.coordinator().fixed) {
			r.elect(g)
		}
		switch {
		case g.leader == nil:
		case g.leader.byzantine != nil:
			r.misrule(g)
		case r.faulty() && g.epoch.F() > 0 && r.Now >= g.leader.resigns && r.leaks > 0 && r.luck.Chance(r.leaks):
			r.leak(g)
		default:
			r.lead(g)
		}
	}
}

func (g *group) has(p *node) bool { return p.running && p.group == g }

// count is how many running members agree to something.
func (g *group) count(agrees func(*node) bool) (n int) {
	for _, p := range g.epoch.members {
		if g.has(p) && agrees(p) {
			n++
		}
	}
	return n
}

// majority reports whether enough voters that a node reaches agree. Byzantine voters
// support each other, and while there are faults also honest nodes, whatever their logs.
func (r *run) majority(g *group, p *node, agrees func(*node) bool) bool {
	n := g.count(func(o *node) bool { return r.connected(p, o) && agrees(o) })
	if p.byzantine != nil || r.faulty() && r.load == nil {
		n += bits.OnesCount64(g.epoch.byzantine)
	}
	return 2*n > len(g.epoch.members)
}

// wins reports whether a candidate gets a majority's votes. A Byzantine one lies about its log.
func (r *run) wins(g *group, c *node) bool {
	return r.majority(g, c, func(voter *node) bool {
		if r.Now < voter.joined+shunning && slices.Contains(voter.shunned, g.epoch.nameOf(c)) {
			return false
		}
		if !voter.accepts(c) {
			return false
		}
		return c.byzantine != nil || c.raft.head.Size >= voter.raft.head.Size
	})
}

// elect looks for an honest leader.
func (r *run) elect(g *group) {
	members := g.epoch.members
	from := g.epoch.seat(g.first)
	if from < 0 {
		from = r.luck.Below(len(members))
	}
	for i := range members {
		if c := members[(from+i)%len(members)]; g.has(c) && c.accepts(c) && (c.fixed || r.Now >= g.electAt) && r.wins(g, c) {
			r.Logf("%s leads view %s", c, viewText(g.view))
			g.leader, g.first = c, nil
			return
		}
	}
}

// lead has an honest leader order the writes that wait, and replicate its log.
func (r *run) lead(g *group) {
	tip, lag := g.leader.raft, 0
	if !r.majority(g, g.leader, func(p *node) bool { return p.accepts(g.leader) && tip.agrees(p.tip) }) {
		return
	}
	if r.load != nil {
		lag = r.load.lag
	}
	if r.Now >= g.leader.resigns {
		tip = r.order(g, tip, lag)
	}
	g.noteCommit(tip)
	for _, p := range g.epoch.members {
		r.replicate(g, p, tip, tip.head.Size)
	}
}

// order appends the writes that have waited for a time to a log.
func (r *run) order(g *group, tip *entry, lag int) *entry {
	for g.open(tip) && tip.writes < len(r.writes) && r.writes[tip.writes].at+lag <= r.Now {
		tip = r.grow(tip, int(g.view.Epoch), tip.writes+1)
	}
	return tip
}

// open reports whether a log has not reached the end of the group's epoch.
func (g *group) open(tip *entry) bool {
	return tip.epoch < int(g.view.Epoch) || tip.epoch == int(g.view.Epoch) && !tip.last
}

// replicate puts the leader's log into a member's. The guard refuses what would overwrite
// an applied or committed entry, and under a fixed leader any entry.
func (r *run) replicate(g *group, p *node, tip *entry, commit uint64) {
	if !g.has(p) || !r.connected(g.leader, p) || !p.accepts(g.leader) || !tip.agrees(p.tip) || p.fixed && !tip.agrees(p.raft) {
		return
	}
	if !p.raft.extends(tip) {
		if p.commit > 0 && !tip.agrees(p.raft.at(p.commit)) {
			return
		}
		p.raft = tip // whatever the crash: the leader has counted this member
		if !r.persist(p, "its Raft log", func(bool) {}) {
			return
		}
	}
	tip = r.raiseCommit(g, p, tip, commit)
	if delay := r.delay(); !p.tip.extends(tip) {
		if r.load != nil {
			delay += r.load.disk
		}
		r.later(delay, applies, p, tip)
	}
}

// commit has a member apply entries of its Raft log.
func (r *run) commit(p *node, e *entry) {
	if !p.running || !p.raft.extends(e) || p.tip.extends(e) {
		return
	}
	if p.skew = time.Millisecond; p.group.leader != nil && p.group.leader.byzantine != nil && p.group.reign.conduct == skews {
		p.skew = time.Minute
	}
	r.Logf("%s applies %s", p, e)
	r.apply(p, e, true)
}
