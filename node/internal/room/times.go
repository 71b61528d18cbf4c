package room

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/service/coalitionstart"
	"github.com/deliberd/deliberd/internal/service/seats"
	"github.com/deliberd/deliberd/machine"
)

const (
	questionTimes = "times"
	// afterEvent is how long a room stays open after its event.
	afterEvent = 24 * time.Hour
)

// The states of [When].
const (
	timeNone   = "none"
	timeOpen   = "open"
	timeSet    = "set"
	timeClash  = "clash"
	timeChoose = "choose"
)

// schedule is what the log says of the event's time.
type schedule struct {
	slots       []Slot
	numbered    int    // slot ids so far; none is used for two times
	suggested   bool   // rules made the slots, so planning does not wait for one
	retimed     bool   // the owner has replaced the first slots
	when        string // id of the event's slot; "": not known
	picked      uint64 // seq of the owner's choice, which overrides the comparison; 0: none
	rescheduled uint64 // seq of the owner's latest list of times
	moved       uint64 // seq at which when last changed
}

func (s *schedule) slot(id string) *Slot {
	if i := slices.IndexFunc(s.slots, func(slot Slot) bool { return slot.ID == id }); i >= 0 {
		return &s.slots[i]
	}
	return nil
}

func (s *snapshot) move(to string, e *event) {
	if s.when != to {
		s.recall()
		first := s.when == "" && s.moved == 0
		s.when, s.moved = to, e.seq
		if first {
			for _, j := range s.jobs {
				s.attach(j)
			}
		}
	}
}

// ends is when a slot has passed.
func (slot Slot) ends() time.Time {
	if slot.AllDay && slot.End == slot.Start {
		return instant(slot.Start).Add(24*time.Hour - time.Second)
	}
	return instant(slot.End)
}

// slotAt has no id yet.
func slotAt(t coalitionstart.Time) Slot {
	return Slot{Label: labelOf(t), Start: t.Start, End: cmp.Or(t.End, t.Start), AllDay: t.AllDay, Zone: t.Zone}
}

// slotsFor numbers times. A time that has a slot keeps its id, and so people's answers.
func (s *schedule) slotsFor(times []coalitionstart.Time) []Slot {
	all := []Slot{}
	for _, t := range times {
		slot := slotAt(t)
		same := func(old Slot) bool {
			return old.AllDay == slot.AllDay && instant(old.Start).Equal(instant(slot.Start)) && old.ends().Equal(slot.ends())
		}
		if i := slices.IndexFunc(s.slots, same); i >= 0 {
			slot.ID = s.slots[i].ID
		} else {
			s.numbered++
			slot.ID = fmt.Sprint("s", s.numbered)
		}
		all = append(all, slot)
	}
	return all
}

// labelOf is a time in its author's zone, for clients that do not format times.
func labelOf(t coalitionstart.Time) string {
	layout := "Mon 2 Jan, 15:04 (UTC-07:00)"
	if t.AllDay {
		layout = "Mon 2 Jan"
	}
	start, _ := time.Parse(time.RFC3339, t.Start) // CheckTimes has read it
	if end, err := time.Parse(time.RFC3339, t.End); err == nil {
		return start.Format(layout) + " to " + end.Format(layout)
	}
	return start.Format(layout)
}

func (set settings) schedule() schedule {
	s := schedule{slots: append([]Slot{}, set.Slots...), numbered: max(len(set.Slots), maxSlots), suggested: !set.Stated}
	if len(s.slots) == 1 {
		s.when = s.slots[0].ID
	}
	return s
}

// noteTimes applies the owner's choice of a slot, or their new list of times.
func (s *snapshot) noteTimes(e *event, d *document) {
	if d.Choose != "" {
		if s.slot(d.Choose) != nil {
			s.picked = e.seq
			s.move(d.Choose, e)
			s.closeTimes([]string{d.Choose})
		}
		return
	}
	before := s.numbered
	s.rescheduled = e.seq
	s.slots, s.suggested, s.retimed = s.slotsFor(d.Times), false, true
	added := s.numbered > before
	if added || !d.Keeps || s.slot(s.when) == nil {
		s.picked = 0
		s.recall()
	}
	s.answered[keyTimes] = e.seq
	delete(s.common, "")
	if len(s.slots) == 1 {
		s.move(s.slots[0].ID, e)
	} else if s.slot(s.when) == nil {
		s.move("", e)
	}
	for _, m := range s.members {
		m.considered, m.times = s.present(m.considered), s.present(m.times)
		if added {
			m.askAgain(e, d.Keeps)
		} else if len(s.slots) == 0 && (len(m.answers) > 0 || len(s.questions(m)) == 0) {
			m.repliedAt = cmp.Or(m.repliedAt, e.at)
		}
	}
	s.closeTimes(s.slotIDs())
}

// askAgain opens the question about times. With keep, the answers about the times that are left stay.
func (m *member) askAgain(e *event, keep bool) {
	delete(m.answers, questionTimes)
	m.askedAt = e.at
	if !keep || len(m.considered) == 0 {
		m.repliedAt, m.times, m.considered = time.Time{}, nil, nil
	}
}

// closeTimes stops waiting for those who have answered about all the slots that still matter.
func (s *snapshot) closeTimes(ids []string) {
	for _, m := range s.members {
		if len(ids) > 0 && !slices.ContainsFunc(ids, func(id string) bool { return !slices.Contains(m.considered, id) }) {
			m.answers[questionTimes] = statusAnswered
		}
	}
}

// told reports whether a member's times count.
func (m *member) told() bool {
	return len(m.considered) > 0 || m.answers[questionTimes] == statusAnswered
}

// noteCommon keeps the event's time while everybody can make it, and otherwise takes their favourite
// or the earliest that they can.
func (s *snapshot) noteCommon(e *event, d *document) {
	s.common[d.Set] = d
	defer s.pin()
	if d.Set != "" || s.picked > 0 || slices.Contains(d.Slots, s.when) {
		return
	}
	for _, slot := range s.commonSlots() {
		if slot.ends().After(e.at) && cmp.Or(d.Choose, slot.ID) == slot.ID {
			s.move(slot.ID, e)
			return
		}
	}
}

func (s *snapshot) commonSlots() (slots []Slot) {
	for _, slot := range s.slots {
		if d := s.common[""]; d != nil && slices.Contains(d.Slots, slot.ID) {
			slots = append(slots, slot)
		}
	}
	return slots
}

// timesOf reads a member's stored times, without slots that are gone; ok is false if they have given none.
func (s *snapshot) timesOf(m *member, stored json.RawMessage) (ids []string, ok bool) {
	ids, ok = comparison{}.values(stored)
	ids = slices.DeleteFunc(ids, func(id string) bool { return s.slot(id) == nil })
	switch {
	case m.ownKeys:
		return slices.Clone(m.times), m.times != nil
	case !s.retimed:
		return ids, ok
	case m.kind == kindPerson:
		return ids, ok && m.told()
	}
	return ids, len(ids) > 0
}

func (s *snapshot) timeState(now time.Time) string {
	common := s.common[""]
	told := slices.DeleteFunc(s.people(), func(m *member) bool { return !m.told() })
	switch {
	case len(s.slots) == 0:
		return timeNone
	case !s.lapses().IsZero() && now.After(s.lapses()):
		return timeChoose
	case s.picked > 0:
		return timeSet
	case s.briefed.IsZero() || s.briefCloses().After(now):
		return timeOpen
	case s.fixed():
		return timeSet
	case common != nil && !slices.Contains(common.Slots, s.when):
		return timeClash
	case common != nil || len(s.slots) == 1:
		return timeSet
	case len(told) < 2:
		return timeChoose
	}
	return timeOpen
}

// lapses is when the event's time passes with no job agreed, while a later one is on offer; otherwise zero.
func (s *snapshot) lapses() time.Time {
	slot := s.slot(s.when)
	agreed := slices.ContainsFunc(s.needs, func(n *need) bool { return s.tasks.byID[n.NeedID].Assignee != "" })
	if slot == nil || agreed || s.jobless() || slot.ID == s.slots[len(s.slots)-1].ID {
		return time.Time{}
	}
	return slot.ends()
}

// absent reports whether a member has said that they cannot make the event's time.
func (s *snapshot) absent(m *member, vault seats.Values) bool {
	times, told := s.timesOf(m, vault[keyTimes])
	unknown := m.considered != nil && !slices.Contains(m.considered, s.when)
	return told && !unknown && s.when != "" && !slices.Contains(times, s.when)
}

// timed reports whether enough is known of the time to plan.
func (s *snapshot) timed(now time.Time) bool {
	state := s.timeState(now)
	return s.suggested || state == timeNone || state == timeSet
}

// deadline is the charter's, or a later one that the owner's new times need.
func (s *snapshot) deadline() string {
	deadline := s.charter.Deadline
	times := s.jobTimes()
	if s.retimed {
		times = append(times, s.slots...)
	}
	for _, slot := range times {
		if end := slot.ends().Add(afterEvent); end.After(instant(deadline)) {
			deadline = end.UTC().Format(time.RFC3339Nano)
		}
	}
	return deadline
}

func (c *caller) setTimes(ctx context.Context, in TimesRequest) (any, error) {
	if err := c.checkOwner(); err != nil {
		return nil, err
	}
	if (in.Choose == "") == (in.Times == nil) {
		return nil, machine.Refuse(string(coalition.SchemaInvalid), "send one of them", "the body has both times and choose, or neither")
	}
	if slot := c.slot(in.Choose); in.Choose != "" && (slot == nil || slot.ends().Before(c.now)) {
		return nil, notOpen("choose another of the room's times, or give new ones", "this time is not on offer, or has passed")
	}
	times, err := coalitionstart.CheckTimes(in.Times, c.now)
	if err != nil {
		return nil, err
	}
	return c.state(ctx, everybody, document{Schedule: 1, Times: times, Choose: in.Choose, Keeps: true})
}
