package sim

import (
	"slices"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/rules/views"
)

// apply brings a node's log to an entry that extends it. With live set the driver acts
// after each entry, and the node may crash or leave its group meanwhile.
func (r *run) apply(p *node, to *entry, live bool) {
	for g := p.group; p.machine != nil && (!live || g.has(p)) && to != p.tip && to.extends(p.tip); {
		e := to.at(p.tip.head.Size + 1)
		if live && !p.raft.extends(e) {
			r.Violate("ordered", "%s applies %s before it has synced it", p, e)
		}
		if live && e.writes > p.tip.writes && r.knows(p, e.writes) {
			p.delay = r.waited(p, e.writes)
		}
		p.tip, p.stirred = e, r.Now
		r.recorder.log("apply", p)
		p.machine.Applied(attest.Entry{Seq: e.head.Size - 1, Head: e.head, Last: e.last})
		if live {
			r.drive(p)
		}
	}
}

// replay applies a restarted node's own Raft log up to a head, if it has that.
func (r *run) replay(p *node, head attest.Head) {
	if e := r.entryAt(head); p.raft.extends(e) && e.extends(p.tip) {
		p.tip = e
	}
}

// revoke drops a node's overlay.
func (r *run) revoke(p *node) {
	if p.tip != p.final {
		r.Logf("%s drops %s down to %s", p, p.tip, p.final)
		r.recorder.plain("revoke", p)
		p.machine.Revoked()
		p.keepTail()
		p.tip = p.final
	}
}

// keepTail keeps what a node has applied in its group: a later start may name it as its base.
func (p *node) keepTail() {
	if p.group != nil {
		p.kept = append(p.kept, tail{p.group.view, p.tip})
	}
}

// finalize makes a node's log final up to a checkpoint.
func (r *run) finalize(p *node, c *attest.Certificate) {
	e := r.entryAt(c.Head)
	r.recorder.statement("finalize", p, c.Statement)
	r.checkFinal(p, c, e)
	if e.extends(p.final) && (p.checkpoint == nil || e != p.final || earlier(p.checkpoint.View, c.View)) {
		r.Logf("%s holds the checkpoint %s", p, statementText(c.Statement))
		p.final, p.checkpoint = e, c
	}
	r.checkRead(p)
}

// abandon takes a node out of its group.
func (r *run) abandon(p *node, c *attest.Certificate) {
	r.Logf("%s is contradicted by %s", p, statementText(c.Statement))
	if c.Kind == attest.Final && !r.entryAt(c.Head).agrees(p.final) {
		r.Violate("halted", "%s must stop: %s contradicts its final %s", p, statementText(c.Statement), p.final)
	}
	r.recorder.statement("leave", p, c.Statement)
	p.beginning, p.running = nil, false
	r.revoke(p)
}

// beginGroup stops the node's group. It begins none whose base its final log has passed by.
func (r *run) beginGroup(p *node, g *views.Group) {
	p.beginning, p.running = g, false
	p.keepTail()
	if base := r.entryAt(g.Base); g.Base.Size <= p.final.head.Size && !p.final.extends(base) {
		p.beginning = nil
		r.recorder.statement("leave", p, p.checkpoint.Statement)
		r.revoke(p)
		p.machine.Begun(g.View)
	} else if p.rejoins(g) || r.luck.Chance(700) {
		r.finishBegin(p)
	}
}

// rejoins reports whether the node has the directory of a group already.
func (p *node) rejoins(g *views.Group) bool {
	return p.group != nil && p.group.view == g.View && p.group.base.head == g.Base
}

// finishBegin brings the log to the base, if somebody has its entries, and starts the group.
func (r *run) finishBegin(p *node) {
	g := p.beginning
	if g == nil {
		return
	}
	base := r.entryAt(g.Base)
	if !base.agrees(p.final) {
		if base.head.Size <= p.final.head.Size {
			r.Violate("halted", "%s goes on fetching the base %s of view %s, which contradicts its final %s", p, base, viewText(g.View), p.final)
		}
		return
	}
	if !p.holds(base) && (r.faulty() && r.luck.Chance(700) || !slices.ContainsFunc(r.nodes, func(o *node) bool { return r.serves(o, p, base) })) {
		return
	}
	if !p.rejoins(g) {
		if !r.persist(p, "a Raft directory", func(bool) { r.changeGroup(p, g.View, base) }) {
			return
		}
		if !base.extends(p.tip) {
			r.revoke(p)
		}
	}
	r.apply(p, base, false)
	r.Logf("%s begins view %s at %s", p, viewText(g.View), base)
	p.beginning, p.stirred = nil, r.Now
	r.join(p, g)
	r.recorder.begun(p, g)
	p.machine.Begun(g.View)
}

// holds reports whether a node has the entries up to one.
func (p *node) holds(e *entry) bool {
	return p.tip.extends(e) || slices.ContainsFunc(p.kept, func(t tail) bool { return t.tip.extends(e) })
}

// serves reports whether a node sends another the entries of its base now: as one of the
// holders, or because they are final. Byzantine voters never do.
func (r *run) serves(from, to *node, base *entry) bool {
	if from.machine == nil || !from.holds(base) || r.lost(from, to) {
		return false
	}
	return from.final.extends(base) || slices.Contains(to.beginning.Holders, to.epoch.nameOf(from))
}

// sync fetches attested entries from some peer, if the node has a reason to.
func (r *run) sync(p *node) {
	size, have := p.machine.Known()
	if size <= have && r.leaderOf(p) != nil {
		return
	}
	o := pick(r, r.nodes)
	if o.checkpoint == nil || !o.final.extends(p.final) || r.lost(o, p) {
		return
	}
	if o.final == p.final && p.checkpoint != nil && !earlier(p.checkpoint.View, o.checkpoint.View) {
		return
	}
	final, checkpoint, closings := o.final, o.checkpoint, o.closings
	if int(checkpoint.View.Epoch) > len(closings) {
		return // it cannot show yet how the voters changed
	}
	r.Logf("%s fetches %s from %s", p, final, o)
	if !p.tip.agrees(final) {
		r.recorder.statement("outdone", p, checkpoint.Statement)
		r.revoke(p)
	}
	r.apply(p, final, false)
	r.finalize(p, checkpoint)
	if r.luck.Chance(300) { // the driver acts before it hears of the checkpoint
		if r.drive(p); p.machine == nil {
			return
		}
	}
	if len(closings) > len(p.closings) && !r.persist(p, "closing checkpoints", func(bool) { p.store(); p.closings = slices.Clone(closings) }) {
		return
	}
	if c := p.Closing(p.epoch.Epoch()); c != nil {
		p.machine.Proven(c)
	}
	p.machine.Proven(checkpoint)
	r.noteShown(p, checkpoint.Statements())
	r.drive(p)
}
