package room

import (
	"context"
	"maps"
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/service/roomview"
	"github.com/deliberd/deliberd/internal/service/seats"
)

// keyIfNeedBe lists those of a vault's times that its person would rather avoid.
const keyIfNeedBe = "room:if_need_be"

// ballot is a person's answers by the ids of slots.
type ballot map[string]string

func (b ballot) slots(answers ...string) []string {
	ids := []string{}
	for _, id := range slices.Sorted(maps.Keys(b)) {
		if slices.Contains(answers, b[id]) {
			ids = append(ids, id)
		}
	}
	return ids
}

// ballotOf has an answer for each present slot that a member has considered.
func (s *snapshot) ballotOf(m *member, can, reluctantly []string) ballot {
	b := ballot{}
	for _, slot := range s.slots {
		switch {
		case !slices.Contains(m.considered, slot.ID):
		case !slices.Contains(can, slot.ID):
			b[slot.ID] = roomview.No
		case slices.Contains(reluctantly, slot.ID):
			b[slot.ID] = roomview.IfNeedBe
		default:
			b[slot.ID] = roomview.Yes
		}
	}
	return b
}

func (s *snapshot) sharedBallot(m *member) ballot {
	if m.times == nil {
		return ballot{}
	}
	return s.ballotOf(m, m.times, m.maybe)
}

// ownBallot falls back on the shared one, since the holder of a reissued seat cannot read the vault's.
func (s *snapshot) ownBallot(m *member, vault seats.Values) ballot {
	can, stored := comparison{}.values(vault[keyTimes])
	if !stored {
		return s.sharedBallot(m)
	}
	reluctantly, _ := comparison{}.values(vault[keyIfNeedBe])
	return s.ballotOf(m, can, reluctantly)
}

func (s *schedule) slotIDs() (ids []string) {
	for _, slot := range s.slots {
		ids = append(ids, slot.ID)
	}
	return ids
}

// present copies the ids that still name a slot. Nil stays nil.
func (s *schedule) present(ids []string) []string {
	return slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return s.slot(id) == nil })
}

// noteAvailable applies the times that a member shows to the room. For an agent with its own keys they are its answer.
func (s *snapshot) noteAvailable(m *member, e *event, d *document) {
	times := append([]string{}, s.present(d.Slots)...)
	if m.ownKeys {
		repeated := slices.Equal(times, m.times) && slices.Equal(d.Maybe, m.maybe) && len(m.considered) == len(s.slots)
		if !s.hearsAgents() || m.kind != kindAgent || repeated {
			return
		}
		m.considered, m.stated, m.away = s.slotIDs(), e.seq, false
		if !m.late {
			s.answered[keyTimes] = e.seq
		}
	}
	m.times, m.maybe = times, d.Maybe
	if !m.out() {
		s.noteInput()
	}
}

// storeBallot puts a person's times into their vault, and shows them to the room if they want that.
func (c *caller) storeBallot(ctx context.Context, b ballot, share bool) error {
	old := c.ownBallot(c.me, c.hosted.Peek())
	if maps.Equal(b, old) && share == (c.me.times != nil) && c.me.answers[questionTimes] == statusAnswered {
		return nil
	}
	can, reluctantly := b.slots(roomview.Yes, roomview.IfNeedBe), b.slots(roomview.IfNeedBe)
	values := seats.Values{keyTimes: canon.MustMarshal(can), keyIfNeedBe: canon.MustMarshal(reluctantly)}
	if _, err := c.hosted.Store(ctx, values); err != nil {
		return err
	}
	answered := document{
		Brief: 1, Questions: []string{questionTimes}, Status: statusAnswered, Slots: slices.Sorted(maps.Keys(b)),
		Drops: b[c.when] == roomview.No && old[c.when] != roomview.No && old[c.when] != "",
	}
	_, err := c.submit(ctx, c.me.id, newID(), self, answered.observe())
	if err == nil && share {
		_, err = c.submit(ctx, c.me.id, newID(), everybody, document{Available: 1, Slots: can, Maybe: reluctantly}.observe())
	}
	return err
}

// reopensTime reports whether it puts the time in question if a member can no longer make it. Once people
// rely on it, it does not: the member is then just somebody who cannot come.
func (s *snapshot) reopensTime(m *member) bool {
	committed := slices.ContainsFunc(s.needs, func(n *need) bool { return n.committed != nil && n.committed.seq > s.moved })
	return !m.follows && !m.latecomer && (!s.rsvp || !m.late && !committed && m.reopened < maxReturns && !s.jobless())
}

// reluctance counts, for each slot, the people who could make it only if need be.
func (a *agenda) reluctance(ctx context.Context) map[string]int {
	counts := map[string]int{}
	for _, m := range a.people() {
		for _, id := range a.ownBallot(m, a.stored(ctx, m)).slots(roomview.IfNeedBe) {
			counts[id]++
		}
	}
	return counts
}

// favourite is the earliest of the common slots that the fewest would rather avoid; "" if nobody minds any.
func (r *room) favourite(common []string, reluctance map[string]int) (best string) {
	for _, slot := range r.slots {
		usable := len(reluctance) > 0 && slices.Contains(common, slot.ID) && slot.ends().After(r.now)
		if usable && (best == "" || reluctance[slot.ID] < reluctance[best]) {
			best = slot.ID
		}
	}
	return best
}
