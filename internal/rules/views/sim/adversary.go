package sim

import (
	"slices"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/internal/rules/views/signing"
	"github.com/deliberd/deliberd/pbft/sim"
)

// adversary is the mind of a Byzantine voter. All of them share their keys, and know
// whatever any voter has journaled.
type adversary struct {
	kinds   []sim.Kind
	started []attest.View
}

func (a *adversary) is(kinds ...sim.Kind) bool {
	return slices.ContainsFunc(kinds, func(k sim.Kind) bool { return slices.Contains(a.kinds, k) })
}

// silent reports whether it says nothing at all.
func (a *adversary) silent() bool { return len(a.kinds) == 1 && a.kinds[0] == sim.Silent }

// tell sends a Byzantine voter's message to some nodes, a bit each, if it can be encoded.
func (r *run) tell(l *node, to uint64, out views.Message) {
	m, err := views.Decode(out.Encode())
	if err != nil {
		return
	}
	r.Result.Faults++
	late := 2
	if m.Status == nil && l.byzantine.is(sim.Delaying, sim.Withholding) && r.luck.Chance(500) {
		late = 8 * tick
	}
	for _, p := range r.nodes {
		if to>>p.index&1 == 1 && p.byzantine == nil {
			r.Push(r.luck.Below(late), event{what: arrives, node: p, from: l, message: m})
		}
	}
}

// some chooses nodes: all, one or about half.
func (r *run) some() uint64 {
	return pick(r, []uint64{^uint64(0), 1 << r.luck.Below(len(r.nodes)), r.luck.Next()})
}

// overhear has a Byzantine voter answer a question, with nothing.
func (r *run) overhear(l, from *node, m views.Message) {
	if a := m.Attest; a != nil && a.Ask && !l.byzantine.silent() {
		r.tell(l, 1<<from.index, views.Message{Attest: &attest.Message{View: a.View, Question: a.Question, Told: true}})
	}
}

// eachByzantine calls for the Byzantine voters of an epoch that say anything.
func (ep *epoch) eachByzantine(do func(l *node)) {
	for _, l := range ep.members {
		if l.byzantine != nil && !l.byzantine.silent() {
			do(l)
		}
	}
}

// signToo has Byzantine voters sign a head that a voter has seen, whatever log it is of.
func (r *run) signToo(ep *epoch, p *node, s attest.Statement) {
	ep.eachByzantine(func(l *node) {
		if !l.byzantine.is(sim.Equivocating, sim.DoubleVoter, sim.Delaying, sim.Withholding) {
			return
		}
		out := attest.Message{View: s.View}
		for _, s.Kind = range []attest.Kind{attest.Seen, attest.Final} {
			if r.luck.Chance(800) {
				out.Statements = append(out.Statements, ep.sign(s, ep.seat(l)))
			}
		}
		to := uint64(1) << p.index
		if !r.secretive {
			to |= r.some()
		}
		r.tell(l, to, views.Message{Attest: &out})
	})
}

// attack is the adversary's clock. It acts in the epoch of one node or another.
func (r *run) attack() {
	target := pick(r, r.nodes)
	for _, p := range r.nodes {
		if target.machine == nil {
			target = p
		}
	}
	if target.machine == nil {
		return
	}
	ep, view, promised := target.epoch, target.machine.View(), min(target.machine.Promised(), signing.Closed-8)
	ep.eachByzantine(func(l *node) {
		a := l.byzantine
		r.claimStatus(l, target)
		r.coordinate(ep, l, promised)
		if a.is(sim.Replayer, sim.Withholding, sim.DoubleVoter) && r.luck.Chance(400) {
			r.reveal(ep, l)
		}
		if a.is(sim.Forger, sim.Garbage, sim.Mutating) && r.luck.Chance(400) {
			r.forge(ep, l, view.Generation+uint64(r.luck.Below(2)))
			r.forgeCertificate(ep, l, view)
		}
	})
}

// claimStatus sends a status. That of a false accuser asks for a reset, and may say anything else.
func (r *run) claimStatus(l, like *node) {
	promised := like.machine.Promised()
	s := &views.Status{View: like.machine.View(), Promised: promised, Attested: like.final.head.Size}
	to := ^uint64(0)
	if l.byzantine.is(sim.Lying, sim.Spammer) || r.alarmed {
		s.Stop, s.Ground = promised+pick(r, []uint64{1, 1, 2, 1000}), views.Ground(r.luck.Below(int(views.Resigned)))
		if r.resigning { // a leader that does so is replaced at once
			s.Ground = pick(r, []views.Ground{s.Ground, views.Resigned, views.Elections})
		}
	}
	if l.byzantine.is(sim.Spammer) {
		s.Promised, s.Attested, s.Busy, to = pick(r, []uint64{0, s.Stop, signing.Closed}), r.luck.Next()>>r.luck.Below(65), r.luck.Chance(500), r.some()
		s.Cramped, s.Elects = r.luck.Chance(500), r.luck.Chance(500)
		s.Leader = uint16(r.luck.Below(2 * len(r.nodes)))
	}
	if r.faulty() || s.Stop > 0 {
		r.tell(l, to, views.Message{Status: s})
	}
}

// reveal shows some nodes a certificate, a start or a report, however old.
func (r *run) reveal(ep *epoch, l *node) {
	switch what := r.luck.Below(4); {
	case what == 0 && len(ep.starts) > 0:
		r.tell(l, r.some(), views.Message{Start: pick(r, ep.starts)})
	case what == 1 && len(ep.reports) > 0:
		r.tell(l, r.some(), views.Message{Report: pick(r, ep.reports)})
	case len(ep.certified) > 0:
		s := pick(r, ep.certified[max(0, len(ep.certified)-6):])
		r.tell(l, r.some(), views.Message{Attest: &attest.Message{View: s.View, Statements: ep.certificate(s, r.tallies[s]|ep.byzantine).Statements()}})
	}
}

// reportOf is a Byzantine voter's valid report: of the opening head, or of any certificate.
func (r *run) reportOf(ep *epoch, l *node, generation uint64, low bool) *views.Report {
	var c *attest.Certificate
	for _, s := range ep.certified {
		if !low && s.Kind == attest.Seen && s.View.Generation < generation && (c == nil || r.luck.Chance(800)) {
			c = &attest.Certificate{Statement: s}
		}
	}
	if c != nil {
		c = ep.certificate(c.Statement, r.tallies[c.Statement]|ep.byzantine)
	}
	return signing.NewReport(ep.keyOf(l), generation, c)
}

// reportToo has Byzantine voters join a reset with reports of their choice.
func (r *run) reportToo(ep *epoch, generation uint64) {
	coordinator := ep.members[signing.Coordinator(ep.Voters, generation)]
	ep.eachByzantine(func(l *node) {
		if l == coordinator && l.byzantine.is(sim.Forger, sim.Garbage, sim.Mutating) {
			r.forge(ep, l, generation)
		} else if l == coordinator && r.luck.Chance(500) {
			r.coordinate(ep, l, generation)
		} else if r.luck.Chance(400) {
			r.tell(l, 1<<coordinator.index, views.Message{Report: r.reportOf(ep, l, generation, r.luck.Chance(700))})
		}
	})
}

// reportsFor is up to q valid reports, ascending by voter: the Byzantine voters' and any others.
func (r *run) reportsFor(ep *epoch, generation uint64, low bool) (out []views.Report) {
	var others []views.Report
	for _, report := range ep.reports {
		if report.View.Generation == generation && !slices.ContainsFunc(others, func(o views.Report) bool { return o.Voter == report.Voter }) {
			others = slices.Insert(others, r.luck.Below(len(others)+1), *report)
		}
	}
	for _, l := range ep.members {
		if l.byzantine != nil {
			out = append(out, *r.reportOf(ep, l, generation, low))
		}
	}
	out = append(out, others...)
	out = out[:min(len(out), ep.Q())]
	slices.SortFunc(out, func(a, b views.Report) int { return a.Voter - b.Voter })
	return out
}

// coordinate has a Byzantine coordinator send a valid start to some nodes, and another one
// to the rest if it equivocates.
func (r *run) coordinate(ep *epoch, l *node, generation uint64) {
	a, view, seat := l.byzantine, attest.View{Epoch: ep.Epoch(), Generation: generation}, ep.seat(l)
	if generation == 0 || signing.Coordinator(ep.Voters, generation) != seat || slices.Contains(a.started, view) || a.is(sim.Silent) {
		return
	}
	reports := r.reportsFor(ep, generation, true)
	if len(reports) < ep.Q() {
		return
	}
	a.started = append(a.started, view)
	to := r.some()
	r.tell(l, to, views.Message{Start: signing.NewStart(ep.Voters, reports, ep.signer(seat))})
	if a.is(sim.Equivocating, sim.DoubleVoter, sim.Lying, sim.Withholding) {
		r.Logf("%s signs two starts for view %s", l, viewText(view))
		r.tell(l, ^to, views.Message{Start: signing.NewStart(ep.Voters, r.reportsFor(ep, generation, false), ep.signer(seat))})
	}
}
