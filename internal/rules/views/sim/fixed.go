package sim

import (
	"math"
	"slices"

	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/internal/rules/views/signing"
)

// never is the upgrade of a cluster that stays at state-machine version 2.
const never = math.MaxInt

// upgraded reports whether any log has version 3.
func (r *run) upgraded() bool {
	return slices.ContainsFunc(r.entries, func(e *entry) bool { return e.writes >= r.upgrade })
}

// coordinator is the voter that leads a group with a fixed leader.
func (g *group) coordinator() *node {
	return g.epoch.members[signing.Coordinator(g.epoch.Voters, g.view.Generation)]
}

// accepts reports whether a member takes Raft messages from a voter.
func (p *node) accepts(leader *node) bool { return !p.fixed || leader == p.group.coordinator() }

// observeLeadership adds what a member knows of the way its group is led.
func (r *run) observeLeadership(p *node, o *views.Observation) {
	o.Upgraded = p.final.writes >= r.upgrade
	if !p.running {
		return
	}
	o.Leadership, o.Resigned = views.Elected, r.Now < p.resigns && p.final == p.raft
	if o.Alive {
		p.heardAt = r.Now
	}
	if p.fixed {
		o.Leadership, o.Leader, o.Unheard = views.Fixed, p.epoch.nameOf(p.group.coordinator()), duration(r.Now-p.heardAt)
	}
}

// tendLeadership does what a machine asks for after an observation.
func (r *run) tendLeadership(p *node) {
	if p.machine.NeedsElections() {
		r.Logf("%s lets Raft elect", p)
		if p.fixed = false; r.load != nil {
			r.Violate("elections", "%s lets Raft elect, although all honest voters run", p)
		}
	}
	if p.machine.MustResign() && r.Now >= p.resigns+patience {
		r.Logf("%s resigns", p)
		p.resigns = r.Now + patience
	}
}

// restart stops a node in order, and starts it again later. A fixed leader resigns, and stays
// until it has left its group, for two seconds at most.
func (r *run) restart(p *node, down int) {
	if p.machine == nil {
		return
	}
	life, g := p.life, p.group
	if p.running && p.fixed && g.leader == p {
		r.Logf("%s resigns", p)
		p.resigns = r.Now + 2*second
	}
	var leave func()
	leave = func() {
		switch {
		case p.life != life || !r.faulty():
		case p.running && p.group == g && r.Now < p.resigns:
			r.at(r.Now+1, leave)
		default:
			r.Logf("%s stops", p)
			r.crash(p, down)
		}
	}
	leave()
}

// unseats reports whether a reset that a node adopts is a mistake if no honest node has failed.
func (r *run) unseats(p *node) bool {
	if p.group == nil { // it has not begun the first view yet
		return r.upgrade > 0 || p.epoch.members[signing.Coordinator(p.epoch.Voters, 0)].byzantine == nil
	}
	if p.fixed {
		return p.group.coordinator().byzantine == nil
	}
	return p.final.writes < r.upgrade
}
