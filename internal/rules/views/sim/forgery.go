package sim

import (
	"slices"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/internal/rules/views/signing"
)

// forge sends a start or a report that is nearly valid, for a generation from some on.
func (r *run) forge(ep *epoch, l *node, generation uint64) {
	seat := ep.seat(l)
	if r.luck.Chance(200) {
		report := r.falseReport(ep, l, generation+1)
		r.tell(l, r.some(), views.Message{Report: &report})
		return
	}
	for generation == 0 || signing.Coordinator(ep.Voters, generation) != seat && r.luck.Chance(950) {
		generation++
	}
	reports, lowers := r.reportsFor(ep, generation, true), r.luck.Chance(300)
	if !lowers {
		reports = r.spoil(ep, l, reports)
	}
	s := signing.NewStart(ep.Voters, reports, ep.signer(seat))
	if lowers { // the base is not the highest report's
		s.Base, s.Certificate = views.Claim{Head: ep.opening.head}, nil
	}
	if r.luck.Chance(50) {
		s.Reports = nil
	}
	s.Signature = ep.signer(seat)(s.SignedBytes(ep.Voters))
	r.tell(l, r.some(), views.Message{Start: s})
}

// forgeCertificate sends one of any entry without real signatures. It follows a true one, which the
// receiver may not need to verify.
func (r *run) forgeCertificate(ep *epoch, l *node, view attest.View) {
	out := attest.Message{View: view}
	if n := len(ep.certified); n > 0 && ep.certified[n-1].View == view {
		last := ep.certified[n-1]
		out.Statements = ep.certificate(last, r.tallies[last]|ep.byzantine).Statements()
	}
	forged := attest.Statement{View: view, Kind: pick(r, []attest.Kind{attest.Seen, attest.Final}), Head: pick(r, r.entries).head}
	for seat := range ep.Q() {
		out.Statements = append(out.Statements, attest.Signed{Statement: forged, Voter: seat})
	}
	r.tell(l, r.some(), views.Message{Attest: &out})
}

// falseReport names any entry, with a certificate that too few voters have signed, or none.
func (r *run) falseReport(ep *epoch, l *node, generation uint64) views.Report {
	s := attest.Statement{View: attest.View{Epoch: ep.Epoch(), Generation: generation - 1}, Kind: attest.Seen, Head: pick(r, r.entries).head}
	report := signing.NewReport(ep.keyOf(l), generation, ep.certificate(s, r.tallies[s]|ep.byzantine))
	if r.luck.Chance(300) {
		report.Certificate = nil
	}
	return *report
}

// spoil leaves a start's reports too few, or fills them up with some that do not count.
func (r *run) spoil(ep *epoch, l *node, reports []views.Report) []views.Report {
	own := slices.IndexFunc(reports, func(o views.Report) bool { return o.Voter == ep.seat(l) })
	if own < 0 {
		return reports
	}
	mine := reports[own]
	switch r.luck.Below(5) {
	case 0:
		return slices.Repeat([]views.Report{mine}, ep.Q())
	case 1: // in others' names
		reports = slices.Repeat([]views.Report{mine}, ep.Q())
		for i := range reports {
			reports[i].Voter = i
		}
	case 2: // signed for the generation before
		reports = r.reportsFor(ep, mine.View.Generation-1, true)
		for i := range reports {
			reports[i].View = mine.View
		}
	case 3:
		reports[own] = r.falseReport(ep, l, mine.View.Generation)
	case 4:
		if other := (own + 1) % len(reports); len(reports) == ep.Q() && other != own {
			return slices.Delete(reports, other, other+1)
		}
	}
	return reports
}
