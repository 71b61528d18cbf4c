package room

import (
	"context"
	"slices"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/service/coalitionstart"
	"github.com/deliberd/deliberd/internal/service/roomview"
	"github.com/deliberd/deliberd/machine"
)

// guestList decides who can come if the head count is a limit. Places go out in the log's order, so two answers
// cannot both get the last one. A guest and their companions come together or wait together. No guest can take
// another's place away.
type guestList struct {
	limit    int       // of heads; 0: none
	admitted []*member // in the order in which they got their places
	waiting  []*member // in the order of their answers
}

func (m *member) heads() int { return 1 + m.brings }

func headsOf(members []*member) (heads int) {
	for _, m := range members {
		heads += m.heads()
	}
	return heads
}

// free is 0 without a limit.
func (l *guestList) free() int { return max(0, l.limit-headsOf(l.admitted)) }

func (l *guestList) hasRoomFor(heads int) bool {
	return l.limit == 0 || headsOf(l.admitted)+heads <= l.limit
}

func (l *guestList) has(m *member) bool {
	return slices.Contains(l.admitted, m) || slices.Contains(l.waiting, m)
}

// mayBring is false if a guest who has a place asks for more than are free.
func (l *guestList) mayBring(m *member, companions int) bool {
	return !slices.Contains(l.admitted, m) || l.hasRoomFor(companions-m.brings)
}

// noteCompanions sends a guest's party that grows to the end of the line, behind those who have asked earlier.
func (s *snapshot) noteCompanions(m *member, companions int) {
	l := &s.guests
	if roomview.CheckCompanions(companions) != nil || !l.mayBring(m, companions) {
		return
	}
	if i := slices.Index(l.waiting, m); i >= 0 && companions > m.brings && m.id != s.owner() {
		l.waiting = append(slices.Delete(l.waiting, i, i+1), m)
	}
	m.brings = companions
}

// seatedCompanions are those who count towards a full room, which then begins by itself. One guest's companions must
// not end a poll, in which nobody has a place yet, or close a room that takes no latecomers.
func (s *snapshot) seatedCompanions() int {
	if !s.record.LateGuests {
		return 0
	}
	return headsOf(s.guests.admitted) - len(s.guests.admitted)
}

// keep removes those who no longer want a place.
func (l *guestList) keep(wantsPlace func(*member) bool) {
	gone := func(m *member) bool { return !wantsPlace(m) }
	l.admitted, l.waiting = slices.DeleteFunc(l.admitted, gone), slices.DeleteFunc(l.waiting, gone)
}

// admit fills the free places. It passes over a party that is too large, which could otherwise keep everybody out.
func (l *guestList) admit() {
	for !l.hasRoomFor(0) {
		last := len(l.admitted) - 1
		l.waiting = slices.Insert(l.waiting, 0, l.admitted[last])
		l.admitted = l.admitted[:last]
	}
	line := l.waiting
	l.waiting = nil
	for _, m := range line {
		if l.hasRoomFor(m.heads()) {
			l.admitted = append(l.admitted, m)
		} else {
			l.waiting = append(l.waiting, m)
		}
	}
}

// mayCome holds for a guest until the whole room knows that they are not coming, or goes on without their answer.
func (s *snapshot) mayCome(m *member) bool {
	saidNo := m.times != nil && slices.Contains(m.considered, s.when) && !slices.Contains(m.times, s.when)
	passedOver := m.out() && m.silent() && m.id != s.owner()
	return (m.kind == kindPerson || m.kind == kindAgent) && !m.left && !m.refused && !m.away && !saidNo && !passedOver
}

// updateGuestList follows an event. The owner has a place before answering, and nobody waits during a poll.
func (s *snapshot) updateGuestList(e *event) {
	switch e.body.(type) {
	case coalition.Offer, coalition.Commit, coalition.Need: // a log has many of these, and none says who comes
		return
	}
	s.guests.keep(s.mayCome)
	for _, m := range s.members {
		if m.waiting > 0 {
			s.yieldJobs(m)
		}
	}
	for _, m := range s.members {
		m.waiting = 0
		if !s.guests.has(m) && s.mayCome(m) && (!m.silent() || m.id == s.owner()) {
			s.guests.waiting = append(s.guests.waiting, m)
		}
	}
	if s.when == "" && len(s.slots) > 0 {
		s.guests.admitted, s.guests.waiting = nil, append(s.guests.admitted, s.guests.waiting...)
		return
	}
	s.guests.admit()
	for i, m := range s.guests.waiting {
		m.waiting = i + 1
		if s.canDecideWithout(m) {
			m.late, m.follows = true, true
		}
	}
}

// yieldJobs forgets what a waiting guest has ticked once a guest with a place has taken it: it was shown as free.
func (s *snapshot) yieldJobs(m *member) {
	for _, n := range s.needs {
		if n.wantedBy(m.id) && s.waitsOutside(m, n) && slices.Contains(s.guests.admitted, s.taker(n)) {
			delete(n.wishes, m.id)
			m.terms.drop(n)
		}
	}
}

// waitsOutside reports whether a need is at an event at which a member has no place yet.
func (s *snapshot) waitsOutside(m *member, n *need) bool { return m.waiting > 0 && s.atEvent(n.job) }

func (c *caller) checkCompanions(companions int) error {
	if err := roomview.CheckCompanions(companions); err != nil || c.guests.mayBring(c.me, companions) {
		return err
	}
	return notOpen("bring fewer people, or ask the organizer to raise the limit",
		"there is room for %d besides you", c.guests.free()+c.me.brings)
}

func (c *caller) answerCompanions(ctx context.Context, in roomview.Answer) error {
	if in.Brings == nil || *in.Brings == c.me.brings {
		return nil
	}
	_, err := c.submit(ctx, c.me.id, newID(), everybody, document{Brings: 1, Heads: *in.Brings}.observe())
	return err
}

// LimitRequest is the body of POST /v1/room/limit (the owner). The response is [Sent].
type LimitRequest struct {
	Limit *int `json:"limit"` // 0 removes it
}

func (c *caller) setLimit(ctx context.Context, in LimitRequest) (any, error) {
	switch err := c.checkOwner(); {
	case err != nil:
		return nil, err
	case in.Limit == nil:
		return nil, machine.Refuse(machine.CodeMalformed, "send a number, or 0 for no limit", "the body has no limit")
	}
	if err := coalitionstart.CheckLimit(*in.Limit); err != nil {
		return nil, err
	}
	return c.state(ctx, everybody, document{Limit: 1, Heads: *in.Limit})
}
