package room

import (
	"cmp"
	"slices"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/rules/pack"
)

// The bounds of a wait for people.
const (
	shortestWait = 3 * time.Minute
	longestWait  = 72 * time.Hour
)

// waitEnds is when a wait for people ends: after a quarter of the time until the event could begin.
func (s *snapshot) waitEnds(since time.Time) time.Time {
	event := cmp.Or(s.settings.Ends, instant(s.deadline()))
	for _, slot := range s.slots {
		for _, at := range []time.Time{instant(slot.Start), slot.ends()} {
			if !s.suggested && at.After(since) && at.Before(event) {
				event = at
			}
		}
	}
	return since.Add(min(max(event.Sub(since)/4, shortestWait), longestWait))
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// replied reports whether a person has answered or skipped anything since they were last asked. Others are not asked.
func (m *member) replied() bool { return m.kind != kindPerson || !m.repliedAt.IsZero() }

// briefCloses is the time of the last answer once all are in, and until then the end of the wait.
// The wait begins with the first answer: before that, there is nobody to go on with.
func (s *snapshot) briefCloses() time.Time {
	people := s.people()
	first, closes := instant(s.deadline()), s.briefed
	for _, m := range people {
		if m.replied() && m.repliedAt.Before(first) {
			first = m.repliedAt
		}
	}
	for _, m := range people {
		if !s.isAsked(m) {
			continue
		}
		due := s.waitEnds(later(later(s.briefed, first), m.askedAt))
		if len(s.unanswered(m)) == 0 && m.answeredAt.Before(due) {
			due = m.answeredAt
		}
		closes = later(closes, due)
	}
	return closes
}

// gatherCloses is when a full room begins without those who have joined and stayed silent. It is zero
// until a decider has answered, and while a seat is open: only the owner knows whether somebody is still coming.
func (s *snapshot) gatherCloses() time.Time {
	var joined, first time.Time
	guestReplied := slices.ContainsFunc(s.people(), func(m *member) bool { return m.id != s.owner() && !m.silent() })
	for _, m := range s.people() {
		joined = later(joined, m.askedAt)
		if m.accepted && s.may(m, pack.MayDecide) && !m.repliedAt.IsZero() && (first.IsZero() || m.repliedAt.Before(first)) {
			first = m.repliedAt
		}
	}
	if s.begun || s.openSeats() > 0 || first.IsZero() || s.settings.OpenEnded && !guestReplied {
		return time.Time{}
	}
	return s.waitEnds(later(joined, first))
}

// statusWaited marks a beginning at [snapshot.gatherCloses].
const statusWaited = "waited"

// nextDeciders are whom the charter should name now: the seated people, without those who have
// let a wait pass in silence. Somebody who has answered is left out only by the owner, if the room has one.
func (a *agenda) nextDeciders() []string {
	all := a.deciders()
	if !a.namesDeciders() {
		return all
	}
	return slices.DeleteFunc(all, func(id string) bool {
		m := a.member(id)
		if !a.briefed.IsZero() && !m.replied() {
			return !a.until(a.briefCloses())
		}
		unheard := a.briefed.IsZero() && m.repliedAt.IsZero()
		return !m.accepted && (unheard || a.record.Standing) && !a.until(a.waitEnds(a.asked))
	})
}

// awaited lists the people whom the room waits for, each with the first thing that they must do.
func (s *snapshot) awaited(now time.Time) []Awaited {
	all := []Awaited{}
	if s.head.Ended {
		return all
	}
	state, briefing := s.timeState(now), s.briefed.IsZero() || s.briefCloses().After(now)
	open := s.openProposals()
	if !s.timed(now) { // nobody is asked to agree to a time that is in doubt
		open = nil
	}
	people, picking := s.party(), !s.suggested && (state == timeClash || state == timeChoose)
	if owner := s.member(s.owner()); picking && owner.out() && !owner.left {
		all = append(all, Awaited{owner.id, "time"})
	}
	for _, m := range people {
		what := ""
		switch {
		case s.isAsked(m) && !m.late && briefing && len(s.unanswered(m)) > 0:
			what = "answer"
		case !m.accepted && s.maySign(m) && !s.coversCharter(m) && (!m.late || s.hasJob(m) && !m.declined):
			what = "charter"
		case m.id == s.owner() && picking:
			what = "time"
		case slices.ContainsFunc(open, func(p *proposal) bool { return p.public() && s.undecided(m, p) }):
			what = "plan"
		case slices.ContainsFunc(s.needsIn(lifecycle.StatusDecided), func(n *need) bool {
			return s.shownHolder(anybody, n) == m.id && !s.coversJob(m, n)
		}):
			what = "job"
		default:
			continue
		}
		all = append(all, Awaited{m.id, what})
	}
	return all
}

// undecided reports whether a proposal waits for a member: they have accepted none of its plans,
// or everybody has accepted one and they differ.
func (s *snapshot) undecided(m *member, p *proposal) bool {
	if len(p.Plans) == 1 {
		return slices.ContainsFunc(s.tasks.consents[m.id], func(c lifecycle.Subject) bool {
			return c.ID == p.Plans[0].PlanID && !s.covers(m, c)
		})
	}
	chose := func(id string) bool {
		return slices.ContainsFunc(p.Plans, func(plan coalition.Plan) bool { return !s.isAskedAbout(id, plan.PlanID) })
	}
	split := !slices.ContainsFunc(s.charter.Deciders, func(id string) bool { return !chose(id) })
	return !chose(m.id) || split && slices.ContainsFunc(p.Plans, func(plan coalition.Plan) bool { return s.isAskedAbout(m.id, plan.PlanID) })
}

// complete ends a room whose jobs are all done once its event has passed.
func (a *agenda) complete() {
	end := instant(a.charter.Deadline).Add(-time.Minute)
	if slot := a.slot(a.when); slot != nil && a.timeState(a.now) == timeSet && slot.ends().Add(afterEvent).Before(end) {
		end = slot.ends().Add(afterEvent)
	}
	unfinished := slices.ContainsFunc(a.needs, func(n *need) bool {
		return a.tasks.byID[n.NeedID].Status != lifecycle.StatusDone && !n.withdrawn
	})
	if (len(a.needs) > 0 || a.jobless()) && !unfinished && !a.until(end) {
		a.hostStep("dissolve", coalition.TypeDissolve, everybody, map[string]string{"reason": "completed"})
	}
}
