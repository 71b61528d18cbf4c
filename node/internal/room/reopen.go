package room

import (
	"context"
	"slices"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
)

// The texts of the ripples that the room sends by itself. They are no changes that a person has reported.
const (
	replanning = "A change to another job has closed the plans for this one."
	replanned  = "The time, the people or their answers have changed."
)

// stranded reports whether a need is proposed, but in no plan that anybody is asked about.
// A ripple on one task of an open plan closes that plan and leaves its other tasks so.
func (s *snapshot) stranded(n *need) bool {
	return s.tasks.byID[n.NeedID].Status == lifecycle.StatusProposed && !slices.ContainsFunc(s.members, func(m *member) bool {
		return slices.ContainsFunc(s.tasks.consents[m.id], func(c lifecycle.Subject) bool { return slices.Contains(c.Tasks, n.NeedID) })
	})
}

// overtaken reports whether what was planned for a need no longer fits what people have said.
func (s *snapshot) overtaken(n *need) bool {
	t, p := s.tasks.byID[n.NeedID], n.proposal
	unfit := func(seat string) bool {
		asked := n.meantFor != seat
		if n.meantFor == "" {
			wanted := s.taker(n) != nil
			asked = !n.wantedBy(seat) && (wanted || t.Status == lifecycle.StatusProposed)
		}
		gone := s.member(seat).out() || s.waitsOutside(s.member(seat), n)
		return n.withdrawn || s.moved > p.basis || gone || n.wishes[seat] == wishRefuse || n.requested > p.basis && asked
	}
	switch {
	case s.stranded(n):
		return true
	case p == nil:
	case t.Status == lifecycle.StatusProposed:
		changed := max(s.reseated, s.refused, s.answered[keyHours], s.answered[keyPrefer]) > p.basis
		return changed || slices.ContainsFunc(p.Plans, func(plan coalition.Plan) bool {
			seat := allocation{}.with(plan)[n.NeedID]
			return seat != "" && unfit(seat)
		})
	case t.Status == lifecycle.StatusDecided || t.Status == lifecycle.StatusCommitted:
		return t.Assignee != "" && unfit(t.Assignee)
	}
	return false
}

// reopen sends overtaken needs back to planning. Only a member can, and the protocol limits
// how often each does, so the seats take turns.
func (a *agenda) reopen(ctx context.Context) {
	for _, n := range a.needs {
		if !a.overtaken(n) && !a.holderStaysAway(ctx, n) {
			continue
		}
		senders := slices.DeleteFunc(slices.Clone(a.members), func(m *member) bool {
			return m.left || m.latecomer || m.kind != kindPerson && m.kind != kindHelper && m.kind != kindHost || !m.sees(n.event)
		})
		if len(senders) == 0 {
			continue
		}
		slices.SortStableFunc(senders, func(x, y *member) int { return n.rippled[x.id] - n.rippled[y.id] })
		ripple := coalition.Ripple{Change: replanned, Invalidates: []string{n.NeedID}}
		if a.stranded(n) {
			ripple.Change = replanning
		}
		a.seatStep(a.idOf("stranded", n.NeedID, a.tasks.byID[n.NeedID].Revision), func(ctx context.Context, id string) error {
			return a.sendAny(ctx, senders, id, n.scope, ripple)
		})
	}
}

// holderStaysAway reports whether the owner has since chosen a time that a need's holder cannot make,
// or the holder can no longer come. One who has taken the job keeps it, but must confirm it again.
func (a *agenda) holderStaysAway(ctx context.Context, n *need) bool {
	m := a.member(a.holder(n))
	if m == nil || n.proposal == nil || n.finished || !a.atEvent(n.job) {
		return false
	}
	cancelled := m.away && m.stated > n.proposal.basis && !n.wantedBy(m.id)
	return m.kind == kindPerson && (cancelled || a.picked > n.proposal.basis) && a.absent(m, a.stored(ctx, m))
}
