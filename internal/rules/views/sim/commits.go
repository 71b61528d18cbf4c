package sim

import "slices"

// leak has an honest leader append entries that reach only some members, and are not committed.
func (r *run) leak(g *group) {
	leader := g.leader
	tip, commit := r.order(g, leader.raft, 0), leader.commits.True(leader.commit)
	r.replicate(g, leader, tip, commit)
	for _, p := range g.epoch.members {
		if g.has(leader) && leader.raft == tip && r.luck.Chance(400) {
			r.replicate(g, p, tip, commit)
		}
	}
}

// raiseCommit gives a member's Raft the commit index of an append that it has synced, and
// returns the last entry that Raft delivers. An entry's index is the size of its head.
func (r *run) raiseCommit(g *group, p *node, tip *entry, commit uint64) *entry {
	last := tip.head.Size
	given := p.commits.Assume(p.fixed && p != g.leader, last, commit)
	p.commits.Told(last, commit)
	p.commit = max(p.commit, min(given, last))
	delivered := tip.at(min(max(given, g.base.head.Size), last))
	if !p.fixed && !g.committed(delivered) {
		r.Violate("ordered", "%s applies %s before its elected leader has committed it", p, delivered)
	}
	if shown := tip.at(min(max(p.commits.True(p.commit), g.base.head.Size), last)); !g.committed(shown) {
		r.Violate("ordered", "%s shows %s as ordered before a majority has it", p, shown)
	}
	return delivered
}

// committed reports whether a majority has had an entry. A Byzantine leader may claim that of any.
func (g *group) committed(e *entry) bool {
	return g.misled || g.base.extends(e) || slices.ContainsFunc(g.commits, func(tip *entry) bool { return tip.extends(e) })
}

// noteCommit records that a majority has a log.
func (g *group) noteCommit(tip *entry) {
	g.commits = append(slices.DeleteFunc(g.commits, tip.extends), tip)
}
