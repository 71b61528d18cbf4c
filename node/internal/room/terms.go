package room

import (
	"cmp"
	"context"
	"reflect"
	"slices"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
)

// terms are what a person has said yes to. The protocol wants a new signature for every revision of
// the charter, every plan and every commitment, and the room gives those that the terms cover.
// Terms are in the log, addressed to their person alone.
type terms struct {
	// Standing is "count me in unless the time or my job changes".
	Standing bool   `json:"standing,omitempty"`
	Charter  uint64 `json:"charter,omitempty"` // the revision that the person has seen
	// When is a [snapshot.timeKey]. It is empty while a poll is open, since the person's times are private.
	When  string   `json:"when,omitempty"`
	Needs []string `json:"needs,omitempty"`
	// Agreed is the length of the log whose plans the person has accepted, with the commitments that follow.
	Agreed uint64 `json:"agreed,omitempty"`
}

func (t terms) has(n *need) bool { return slices.Contains(t.Needs, n.NeedID) }

// drop copies the list, which a document of the shared log also holds.
func (t *terms) drop(n *need) {
	t.Needs = slices.DeleteFunc(slices.Clone(t.Needs), func(id string) bool { return id == n.NeedID })
}

// timeKey names the event's time, or that it has none.
func (s *snapshot) timeKey() string { return cmp.Or(s.when, timeNone) }

// noteTerms applies a person's terms, or the time to which the room has bound them.
func (m *member) noteTerms(e *event, d *document) {
	if d.Terms != nil {
		m.terms, m.stated = *d.Terms, e.seq
	} else if m.stated <= d.Basis && m.terms.When == "" {
		m.terms.When = d.Choose
	}
}

// notePrice takes a job out of a person's terms if an offer for it promises more than they have told
// the room. Their model can send such an offer without asking them.
func (n *need) notePrice(m *member, o coalition.Offer) {
	if o.Cost.Money > 0 || o.Cost.Minutes > n.minutes[m.id] || len(o.Ext) > 0 {
		n.priced = append(n.priced, m.id)
		m.terms.drop(n)
	}
}

// covers reports whether a person's terms answer a consent request.
func (s *snapshot) covers(m *member, c lifecycle.Subject) bool {
	t := m.terms
	switch {
	case m.out():
		return false
	case c.Kind == coalition.SubjectCharter:
		return s.coversCharter(m)
	case c.Kind == coalition.SubjectCommitment:
		return s.coversJob(m, s.need(c.Tasks[0]))
	case c.Kind != coalition.SubjectPlan || !t.Standing || t.When != s.timeKey():
		return false
	}
	first := s.need(c.Tasks[0]).proposal.Plans[0] // the one that the overview shows
	return first.PlanID == c.ID && s.coversCharter(m) && !s.jobsChanged(m)
}

func (s *snapshot) coversCharter(m *member) bool { return m.terms.Standing && s.knowsCharter(m) }

// knowsCharter holds if only the deciders and the deadline differ from the charter that the person has seen.
func (s *snapshot) knowsCharter(m *member) bool {
	seen, known := s.charters[max(m.terms.Charter, m.signed)]
	seen.Revision, seen.Deciders, seen.Deadline = s.charter.Revision, s.charter.Deciders, s.charter.Deadline
	return known && reflect.DeepEqual(seen, s.charter)
}

func (s *snapshot) coversJob(m *member, n *need) bool {
	t := m.terms
	agreed := n.proposal != nil && n.proposal.seq <= t.Agreed
	return t.When == s.timeKey() && t.has(n) && (t.Standing || agreed) && s.knowsCharter(m)
}

// jobsChanged reports whether an open plan gives a person a job outside their terms, or theirs to somebody else.
func (s *snapshot) jobsChanged(m *member) bool {
	return slices.ContainsFunc(s.needsIn(lifecycle.StatusProposed), func(n *need) bool {
		return (n.planned == m.id) != m.terms.has(n)
	})
}

// bindTerms fixes the time of those who were counted in while the poll was open, if they can make it.
// From then on another time is a change, even one that they could make too.
func (a *agenda) bindTerms(ctx context.Context) {
	if a.timeState(a.now) != timeSet {
		return
	}
	for _, m := range a.party() {
		if !m.terms.Standing || m.terms.When != "" {
			continue
		}
		if times, told := a.timesOf(m, a.stored(ctx, m)[keyTimes]); told && slices.Contains(times, a.when) {
			bind := document{Counted: 1, Choose: a.when, Basis: m.stated}
			a.seatStep(a.idOf("bind", m.id, m.stated), func(ctx context.Context, id string) error {
				return a.send(ctx, m.id, id, self, bind.observe())
			})
		}
	}
}

// signCovered answers the requests of some kinds that people's terms cover.
func (a *agenda) signCovered(kinds ...coalition.SubjectKind) {
	for _, m := range a.party() {
		for _, c := range a.requests(m) {
			if slices.Contains(kinds, c.Kind) && a.covers(m, c) {
				a.seatStep(a.consentID(m, c), func(ctx context.Context, _ string) error { return a.sign(ctx, m, c) })
			}
		}
	}
}

// requests are a member's open consent requests, without those that no longer matter.
func (s *snapshot) requests(m *member) []lifecycle.Subject {
	return slices.DeleteFunc(slices.Clone(s.tasks.consents[m.id]), func(c lifecycle.Subject) bool {
		if c.Kind == coalition.SubjectCharter {
			return !s.maySign(m) || s.excused(m)
		}
		return slices.ContainsFunc(c.Tasks, func(id string) bool { return s.overtaken(s.need(id)) })
	})
}

// unsigned are the requests that a member must answer in person.
func (s *snapshot) unsigned(m *member) []lifecycle.Subject {
	return slices.DeleteFunc(s.requests(m), func(c lifecycle.Subject) bool { return s.covers(m, c) })
}

func (r *room) consentID(m *member, c lifecycle.Subject) string {
	return r.idOf("consent", m.id, c.Kind, c.ID, c.Revision)
}

// sign gives a person's yes to a request, in the scope of what it is about.
func (r *room) sign(ctx context.Context, m *member, c lifecycle.Subject) error {
	scope := everybody
	switch c.Kind {
	case coalition.SubjectPlan:
		scope = r.need(c.Tasks[0]).proposal.scope
	case coalition.SubjectCommitment:
		scope = r.need(c.Tasks[0]).scope
	}
	return r.consent(ctx, m.id, r.consentID(m, c), scope, c.Subject)
}
