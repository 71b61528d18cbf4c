package room

import (
	"slices"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/internal/service/roomview"
)

// How a room allows for the agents that people bring.

const agentTime = 45 * time.Second

// awaitsAgents waits a bounded time for each of them to offer on every need, or to say a line.
// A greeting before the wait does not end it.
func (a *agenda) awaitsAgents() bool {
	since, seq := a.briefCloses(), uint64(0)
	if n := len(a.changes); n > 0 {
		since, seq = a.changes[n-1].at, a.changes[n-1].seq
	}
	return slices.ContainsFunc(a.people(), func(m *member) bool {
		some := slices.ContainsFunc(a.unplanned(), func(n *need) bool { return a.offerOf(m.id, n.NeedID) != nil })
		all := !slices.ContainsFunc(a.unplanned(), func(n *need) bool { return m.sees(n.event) && a.offerOf(m.id, n.NeedID) == nil })
		spoke := slices.ContainsFunc(a.events, func(e *event) bool {
			_, is := e.body.(coalition.Say)
			return is && e.from == m.id && e.seq > seq && (some || !e.at.Before(since))
		})
		spoke = spoke || m.complete > seq
		return m.kind == kindAgent && a.may(m, pack.MayOffer) && !spoke && !(all && m.acted > seq)
	}) && a.until(since.Add(agentTime))
}

// hearsAgents reports whether the log shows that every voter reads the answers of agents with their own keys.
func (s *snapshot) hearsAgents() bool { return s.settings.Upgraded || s.rsvp }

// agentStated applies the answer of an agent with its own keys. It speaks only for itself.
func (s *snapshot) agentStated(m *member, e *event, d *document) {
	switch {
	case d.Job == 1 && slices.Contains([]string{wishTake, wishAny, wishRefuse}, d.Want):
		s.noteWish(m, e, d)
	case d.Brings == 1 && e.public() && s.settings.Choices:
		s.noteCompanions(m, d.Heads)
	case d.RSVP == 1 && e.public():
		m.complete = e.seq
		s.noteRSVP(m, e)
	default:
		return
	}
	s.noteInput()
}

// offeredOnlyIfComing reports whether a seat with its own keys has offered "if needed", and cannot come.
// The room withdraws such an offer only for a hosted seat.
func (s *snapshot) offeredOnlyIfComing(m *member, n *need) bool {
	return m.ownKeys && n.wishes[m.id] == wishAny && s.atEvent(n.job) && s.sharedBallot(m)[s.when] == roomview.No
}

// shortestOffer is how long an offer must still be valid to shorten a decision.
const shortestOffer = 10 * time.Minute

// timeToDecide ends before the offers do, since the planner leaves out one that expires during the decision.
func (r *room) timeToDecide() time.Duration {
	wait := instant(r.charter.Deadline).Sub(r.now) / 10 * 9
	for _, n := range r.unplanned() {
		for _, o := range r.tasks.offers[n.NeedID] {
			if m := r.member(o.By); m != nil && (m.latecomer && !r.tasks.enrolled[m.id] || m.out()) {
				continue
			}
			if left := instant(o.Offer.ValidUntil).Sub(r.now); left >= shortestOffer {
				wait = min(wait, left-time.Minute)
			}
		}
	}
	return wait
}
