package room

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/internal/service/roomview"
	"github.com/deliberd/deliberd/internal/service/seats"
)

// Every change of the deciders needs a new signature from all of them. Latecomers, and people who
// cannot come, are therefore followers: they answer and may take jobs, but no plan waits for them.

// party is the people and the followers.
func (s *snapshot) party() []*member {
	return slices.DeleteFunc(slices.Clone(s.members), func(m *member) bool {
		return m.kind != kindPerson && m.kind != kindAgent || m.out()
	})
}

// fixed reports whether the event's time no longer depends on people's answers.
func (s *snapshot) fixed() bool {
	return s.when != "" && (s.picked > 0 || s.rsvp && len(s.slots) == 1)
}

// pin keeps a time that has suited everybody, so that one later answer cannot move it.
func (s *snapshot) pin() {
	if common := s.common[""]; s.rsvp && s.picked == 0 && common != nil && slices.Contains(common.Slots, s.when) {
		s.picked = max(s.moved, 1)
	}
}

// noteRSVP completes a person's answer, and takes them in if the room has gone on without them.
func (s *snapshot) noteRSVP(m *member, e *event) {
	if m.kind != kindPerson && m.kind != kindAgent {
		return
	}
	s.rsvp = true
	if !m.ownKeys {
		m.kind = kindPerson
	}
	s.pin()
	open := slices.DeleteFunc(s.unanswered(m), func(id string) bool { return id == questionTimes })
	s.noteAnswers(m, e, &document{Questions: open})
	if !m.late && !m.refused || s.excused(m) {
		return
	}
	s.readmit(m, e, !s.planned() || m.declined) // who has refused this charter needs another revision anyway
}

// planned reports whether the room has had a plan, or a poll its result.
func (s *snapshot) planned() bool {
	return len(s.proposals) > 0 || s.jobless() && s.fixed() && !s.briefed.IsZero()
}

// maxReturns keeps one guest from using up the others' space with the signatures that the room gives for them.
const maxReturns = 3

// maxGivenBack does the same for a latecomer who takes jobs and gives them back.
const maxGivenBack = 5

func (m *member) unreliable() bool { return m.latecomer && m.givenBack >= maxGivenBack }

var errUnreliable = notOpen("offer your help in the chat", "you have given jobs back too often, so the room gives you no more")

// readmit takes a member in again, as a follower unless they want to decide and may.
func (s *snapshot) readmit(m *member, e *event, decides bool) {
	m.follows = !decides || m.latecomer || m.returns >= maxReturns
	m.late, m.refused, m.askedAt = m.follows, false, e.at
	if s.rsvp && !m.follows {
		m.returns++
	}
}

// mayReopen holds for a latecomer only if all the needs are theirs.
func (s *snapshot) mayReopen(m *member, ids []string) bool {
	return !m.latecomer || !slices.ContainsFunc(ids, func(id string) bool {
		return s.need(id) == nil || s.need(id).committer != m.id
	})
}

var errLatecomer = notOpen("take an open place, or ask in the chat", "you joined after the plan was made, so you cannot change it for others")

// recall makes the followers deciders again, because the time is in question.
func (s *snapshot) recall() {
	for _, m := range s.members {
		if m.follows && !m.latecomer {
			m.late, m.follows = false, false
		}
		m.away = false
	}
}

func (s *snapshot) excused(m *member) bool { return m.follows && m.away && !s.hasJob(m) }

func (s *snapshot) hasJob(m *member) bool {
	return slices.ContainsFunc(s.needs, func(n *need) bool {
		return n.current() && !n.finished && (n.wantedBy(m.id) || !s.atEvent(n.job) && n.wishes[m.id] == wishAny)
	})
}

// dispensable reports whether the room can decide without somebody who is not coming.
func (s *snapshot) dispensable(m *member) bool {
	return s.canDecideWithout(m) && !s.hasJob(m)
}

// canDecideWithout holds for a decider who is neither the owner nor the last one.
func (s *snapshot) canDecideWithout(m *member) bool {
	return !m.late && m.id != s.owner() && (!s.may(m, pack.MayDecide) || len(s.deciders()) != 1)
}

// excuse tells the room who is not coming. With a limit it does so at once, since somebody may wait for the place.
func (a *agenda) excuse(ctx context.Context) {
	if !a.rsvp || !a.begun && a.guests.limit == 0 {
		return
	}
	for _, m := range a.party() {
		if m.away && !a.dispensable(m) || !a.staysAway(m, a.stored(ctx, m)) {
			continue
		}
		from := m.id
		if m.ownKeys { // it has published its times
			from = a.owner()
		}
		away := document{Away: 1, To: m.id, Choose: a.when, Basis: uint64(len(a.events))}
		id := a.idOf("away", m.id, m.stated, m.away, a.moved, a.rescheduled, a.picked, m.returns)
		a.seatStep(id, func(ctx context.Context, id string) error { return a.send(ctx, from, id, everybody, away.observe()) })
	}
}

// staysAway reports whether a member cannot make the time that is fixed, or else any of those on offer.
func (s *snapshot) staysAway(m *member, vault seats.Values) bool {
	if s.fixed() {
		return s.absent(m, vault)
	}
	return len(s.slots) > 0 && len(s.ownBallot(m, vault).slots(roomview.No)) == len(s.slots)
}

// noteAway ignores a notice that a later answer or another time has made wrong.
func (s *snapshot) noteAway(m *member, d *document) {
	if max(m.stated, s.rescheduled) > d.Basis || d.Choose != s.when || m.out() {
		return
	}
	m.away = true
	if s.dispensable(m) {
		m.late, m.follows = true, true
	}
}

// noteProceed ends the wait for answers. Those who have given none can still send one.
func (s *snapshot) noteProceed(e *event) {
	if !s.begun {
		s.begun, s.asked = true, e.at
	}
	for _, m := range s.people() {
		if m.late = m.silent(); m.late {
			continue
		}
		for _, id := range s.unanswered(m) {
			m.answers[id], m.answeredAt = statusClosed, e.at
		}
	}
}

// silent reports whether a person has answered nothing, or an agent has accepted no charter.
func (m *member) silent() bool { return !m.replied() || m.kind == kindAgent && m.signed == 0 }

func (c *caller) proceed(ctx context.Context, helpers bool) (any, error) {
	switch {
	case c.me.silent():
		return nil, notOpen("send your own answer first", "you have not answered")
	case !slices.ContainsFunc(c.deciders(), func(id string) bool { return !c.member(id).silent() }):
		return nil, notOpen("wait for an answer", "nobody who may decide has answered")
	}
	if helpers && !c.begun {
		if _, err := c.begin(ctx, BeginRequest{Helpers: true}); err != nil {
			return nil, err
		}
	}
	_, err := c.state(ctx, everybody, document{Proceed: 1})
	if err == nil {
		err = c.refresh(ctx)
	}
	return Begun{c.phase(c.now)}, err
}

// openEnd is how long an event without a stated end is taken to last.
const openEnd = 6 * time.Hour

// over reports whether the event, or every time on offer, and all jobs with their own time have passed.
func (s *snapshot) over(now time.Time) bool {
	times := slices.Clone(s.slots)
	if s.timeState(now) == timeSet {
		times = []Slot{*cmp.Or(s.slot(s.when), &s.slots[0])}
	}
	times = append(times, s.jobTimes()...)
	return len(s.slots) > 0 && !s.suggested && !slices.ContainsFunc(times, func(slot Slot) bool {
		end := slot.ends()
		if !slot.AllDay && slot.End == slot.Start {
			end = end.Add(openEnd)
		}
		return end.After(now)
	})
}
