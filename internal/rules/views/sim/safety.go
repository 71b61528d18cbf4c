package sim

import (
	"cmp"
	"math/bits"
	"slices"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/internal/rules/views/signing"
)

// record is what the oracles remember of a whole schedule.
type record struct {
	attested *entry // the largest head for which a checkpoint can be made
	served   *entry // the largest that is final at an honest node
	resets   int
	unseated int            // resets that were not planned, and not of a fixed leader that is Byzantine
	tried    []attest.View  // for which somebody has reported
	grounds  []views.Ground // of the resets
}

// signed is everything that a node's keys have journaled.
type signed struct {
	statements []attest.Statement
	reports    []*views.Report
	starts     []*views.Start // as coordinator
}

// expose notes what a node has journaled: from now on anybody may get to see it.
func (r *run) expose(p *node, j views.Journal) {
	for _, s := range []*attest.Signed{j.Final, j.Seen} {
		if s != nil {
			r.exposeStatement(p, s)
		}
	}
	if j.Report != nil {
		r.exposeReport(p, j.Report)
	}
	if j.Start != nil {
		r.exposeStart(p, j.Start)
	}
	if j.Muted {
		r.Logf("%s disables its key", p)
		if p.honest() {
			r.Violate("restored", "%s disables its key, and its journal is whole", p)
		}
	}
}

func (r *run) exposeStatement(p *node, signed *attest.Signed) {
	s, ep := signed.Statement, r.epochs[signed.View.Epoch]
	if r.Trace != nil {
		r.Logf("%s journals %s", p, statementText(s))
	}
	if p.honest() {
		r.checkStatement(p, ep, s)
	}
	p.statements = append(p.statements, s)
	had := r.tallies[s]
	has := had | 1<<signed.Voter
	r.tallies[s] = has
	if s.Kind == attest.Seen && (had == 0 || r.secretive || r.luck.Chance(300)) {
		r.signToo(ep, p, s)
	}
	if ep.quorum(has|ep.byzantine) && (had == 0 || !ep.quorum(had|ep.byzantine)) {
		ep.certified = append(ep.certified, s)
	}
	if s.Kind == attest.Final && p.honest() && r.possible(s) && !slices.Contains(ep.provable, s) {
		ep.provable = append(ep.provable, s)
		r.checkAttested(ep, s)
	}
}

// possible reports whether a quorum can be shown to have signed a statement: the honest
// voters that did, and all faulty ones.
func (r *run) possible(s attest.Statement) bool {
	ep := r.epochs[s.View.Epoch]
	return ep.quorum(r.tallies[s] | ep.faulty)
}

// checkStatement checks what an honest voter signs against all that it signed before.
func (r *run) checkStatement(p *node, ep *epoch, s attest.Statement) {
	e, first := r.entryAt(s.Head), true
	for _, o := range slices.Backward(p.statements) {
		if o.View == s.View && o.Kind == attest.Seen {
			if first = false; !e.agrees(r.entryAt(o.Head)) {
				r.Violate("equivocation", "%s signs %s and %s", p, statementText(o), statementText(s))
			}
			break
		}
	}
	for _, report := range p.reports {
		r.checkPromise(p, report, s)
	}
	seen := s
	seen.Kind = attest.Seen
	switch {
	case e.epoch > int(s.View.Epoch):
		r.Violate("closing", "%s signs %s, beyond the end of the epoch", p, statementText(s))
	case s.Kind == attest.Final && !r.possible(seen):
		r.Violate("certificate", "%s signs %s, which no quorum has seen", p, statementText(s))
	case s.Kind == attest.Seen && first && s.Head != p.baseOf(ep, s.View):
		r.Violate("base", "%s signs %s before the base of that view", p, statementText(s))
	}
}

// baseOf is the base of a view by the node's journal, or by the group that it was in.
func (p *node) baseOf(ep *epoch, view attest.View) attest.Head {
	if p.group != nil && p.group.view == view {
		return p.group.base.head
	}
	return ep.opening.head
}

// checkPromise looks for the proof of equivocation that a report and a final are.
func (r *run) checkPromise(p *node, report *views.Report, s attest.Statement) {
	if s.Kind == attest.Final && s.View.Epoch == report.View.Epoch && earlier(s.View, report.View) && compareClaims(claimOf(s), report.Highest) > 0 {
		r.Violate("equivocation", "%s signs %s and reports %s for view %s", p, statementText(s), claimText(report.Highest), viewText(report.View))
	}
}

func claimOf(s attest.Statement) views.Claim {
	return views.Claim{Rank: s.View.Generation + 1, Head: s.Head}
}

// compareClaims is the protocol's order of certificates. The oracles do not trust that of package views.
func compareClaims(a, b views.Claim) int {
	return cmp.Or(cmp.Compare(a.Rank, b.Rank), cmp.Compare(a.Head.Size, b.Head.Size))
}

// checkAttested demands that one log has all heads that can be shown to be attested, and
// that no start, epoch or recovery can do without this one.
func (r *run) checkAttested(ep *epoch, s attest.Statement) {
	e := r.entryAt(s.Head)
	if !e.agrees(r.attested) {
		r.Violate("agreement", "%s and %s can both be shown to be attested", r.attested, e)
	}
	if e.extends(r.attested) {
		r.attested = e
	}
	for _, start := range ep.starts {
		r.checkBase(s, start.View, start.Base)
	}
	for _, report := range ep.reports {
		if earlier(s.View, report.View) {
			r.checkLowestBase(ep, report.View, s)
		}
	}
}

// checkBase demands that the base of a later view contains an attested head.
func (r *run) checkBase(attested attest.Statement, view attest.View, base views.Claim) {
	if earlier(attested.View, view) && !r.entryAt(base.Head).extends(r.entryAt(attested.Head)) {
		r.Violate("undone", "view %s can begin at %s, without %s", viewText(view), claimText(base), statementText(attested))
	}
}

// checkLowestBase checks the lowest base that the reports for a view allow: of a start, with
// q reports of which the faulty voters' say nothing; of a recovery, with n−q+1 honest ones.
func (r *run) checkLowestBase(ep *epoch, view attest.View, attested ...attest.Statement) {
	need := ep.Q() - bits.OnesCount64(ep.faulty)
	if view.Generation == signing.Closed {
		need = ep.N() - ep.Q() + 1
	}
	var claims []views.Claim
	for _, report := range ep.reports {
		if report.View == view && ep.faulty>>report.Voter&1 == 0 {
			claims = append(claims, report.Highest)
		}
	}
	slices.SortStableFunc(claims, compareClaims)
	if need > 0 && len(claims) >= need {
		for _, s := range attested {
			r.checkBase(s, view, claims[need-1])
		}
	}
}

func (r *run) exposeReport(p *node, report *views.Report) {
	ep := r.epochs[report.View.Epoch]
	r.Logf("%s journals a report of %s for view %s", p, claimText(report.Highest), viewText(report.View))
	if p.honest() {
		if slices.ContainsFunc(p.reports, func(o *views.Report) bool { return o.View == report.View && o.Highest != report.Highest }) {
			r.Violate("equivocation", "%s signs two reports for view %s", p, viewText(report.View))
		}
		if err := report.Check(ep.Voters, ep.opening.head); err != nil {
			r.Violate("refused", "%s signs an invalid report for view %s: %v", p, viewText(report.View), err)
		}
		for _, s := range p.statements {
			r.checkPromise(p, report, s)
		}
	}
	if !slices.Contains(r.tried, report.View) {
		r.tried = append(r.tried, report.View)
	}
	p.reports, ep.reports = append(p.reports, report), append(ep.reports, report)
	r.checkLowestBase(ep, report.View, ep.provable...)
	r.reportToo(ep, report.View.Generation)
}

func (r *run) exposeStart(p *node, s *views.Start) {
	ep := r.epochs[s.View.Epoch]
	r.Logf("%s journals the start of view %s at %s", p, viewText(s.View), claimText(s.Base))
	if signing.Coordinator(ep.Voters, s.View.Generation) == ep.seat(p) {
		if p.honest() && slices.ContainsFunc(p.starts, func(o *views.Start) bool { return o.View == s.View && o.Signature != s.Signature }) {
			r.Violate("equivocation", "%s signs two starts for view %s", p, viewText(s.View))
		}
		p.starts = append(p.starts, s)
	}
	if slices.ContainsFunc(ep.starts, func(o *views.Start) bool { return o.Signature == s.Signature }) {
		return
	}
	if !slices.ContainsFunc(ep.starts, func(o *views.Start) bool { return o.View == s.View }) {
		r.resets++
		if r.unseats(p) {
			r.unseated++
		}
		r.Result.Views++
	}
	ep.starts = append(ep.starts, s)
	for _, attested := range ep.provable {
		r.checkBase(attested, s.View, s.Base)
	}
	r.checkStart(p, ep, s)
}

// checkStart demands that an adopted start rests on a quorum's promises and a certificate.
func (r *run) checkStart(p *node, ep *epoch, s *views.Start) {
	promised := ep.faulty
	for _, report := range ep.reports {
		if report.View == s.View && compareClaims(report.Highest, s.Base) <= 0 {
			promised |= 1 << report.Voter
		}
	}
	seen := attest.Statement{View: attest.View{Epoch: ep.Epoch(), Generation: s.Base.Rank - 1}, Kind: attest.Seen, Head: s.Base.Head}
	if !ep.quorum(promised) || s.Base != (views.Claim{Head: ep.opening.head}) && !r.possible(seen) {
		r.Violate("start", "%s adopts view %s at %s without a quorum's reports, or without a certificate", p, viewText(s.View), claimText(s.Base))
	}
}

// checkOpening demands that an epoch opens with the attested entry that closes the one before.
func (r *run) checkOpening(p *node, closing *entry) {
	ep := p.epoch
	if ep.Epoch() == 0 {
		return
	}
	if ep.opening == nil {
		ep.opening = closing
		r.Result.Views++
	}
	r.Logf("%s enters epoch %d", p, ep.Epoch())
	if closing != ep.opening || !closing.last || closing.epoch != int(ep.Epoch())-1 || !r.attested.extends(closing) {
		r.Violate("undone", "%s opens epoch %d at %s, which is no attested closing entry", p, ep.Epoch(), closing)
	}
}

// checkFinal demands that only attested heads of a node's own log reach its store, and stay.
func (r *run) checkFinal(p *node, c *attest.Certificate, e *entry) {
	switch {
	case c.Kind != attest.Final || len(c.Votes) != r.epochs[c.View.Epoch].Q() || !r.possible(c.Statement):
		r.Violate("store", "%s takes %s for attested", p, statementText(c.Statement))
	case !p.tip.extends(e):
		r.Violate("store", "%s makes %s final, which its log %s does not have", p, e, p.tip)
	case !e.agrees(r.served):
		r.Violate("agreement", "%s is final at %s, and %s at another node", e, p, r.served)
	case p.honest() && e.extends(r.served):
		r.served = e
	}
}
