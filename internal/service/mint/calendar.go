package mint

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	_ "time/tzdata" // containers and Windows have no zone files

	"github.com/deliberd/deliberd/internal/rules/mintconfig"
	"github.com/deliberd/deliberd/machine"
)

const (
	maxHoldDays   = 31
	maxSearchDays = 366
)

// Zone is the time zone that a configuration names; nil if it names none.
func Zone(config mintconfig.Config) (*time.Location, error) {
	if config.TimeZone == "" {
		return nil, nil
	}
	zone, err := time.LoadLocation(config.TimeZone)
	if err != nil || zone == time.Local {
		return nil, machine.Refuse(machine.CodeMalformed, "give a name such as Europe/Berlin",
			"the time zone %.64q is unknown", config.TimeZone)
	}
	return zone, nil
}

// Calendar is a resource's slots and holds at one moment.
type Calendar struct {
	config mintconfig.Config
	slots  []mintconfig.Window
	holds  []Hold // that are not over
	now    time.Time
}

// NewCalendar reads the opening hours in the time zone of now.
func NewCalendar(config mintconfig.Config, holds []Hold, now time.Time) Calendar {
	c := Calendar{config: config, slots: config.Slots(), now: now}
	c.holds = slices.DeleteFunc(slices.Clone(holds), func(h Hold) bool { return c.Over(h.Span) })
	return c
}

// Calendar is in the configuration's time zone, or else in that of the thing's clock.
func (t *Thing) Calendar(holds []Hold) Calendar {
	now := t.now()
	return NewCalendar(t.Config, holds, now.In(cmp.Or(t.zone, now.Location())))
}

func (c Calendar) dated(s Span) Dated {
	return Dated{s, reaches(s.wall(s.Start), c.now.Location()), reaches(s.wall(s.End), c.now.Location())}
}

// DateOf is the resource's date at a moment.
func (c Calendar) DateOf(t time.Time) string { return t.In(c.now.Location()).Format(time.DateOnly) }

// Over reports whether a span has ended. One without a date never does.
func (c Calendar) Over(s Span) bool { return s.Date != "" && !c.dated(s).Until.After(c.now) }

// unbroken reports whether slots fill a span exactly.
func (c Calendar) unbroken(s Span) bool {
	at := s.Start
	for ; at < s.End; at += c.config.Duration {
		_, found := slices.BinarySearchFunc(c.slots, at%day, func(w mintconfig.Window, start int) int {
			return w.Start - start
		})
		if !found {
			return false
		}
	}
	return at == s.End
}

// exists reports whether a span could be held in an empty calendar. Only whole days may include closed hours.
func (c Calendar) exists(s Span) bool {
	if s.Date == "" {
		return slices.Contains(c.slots, s.Window)
	}
	wholeDays := s.Start == c.slots[0].Start && s.End%day == c.slots[len(c.slots)-1].End%day
	return s.Start < day && c.dated(s).Minutes() > 0 && (wholeDays || c.unbroken(s))
}

// Obstacle says why a span cannot be held; "" if it can.
func (c Calendar) Obstacle(s Span) string {
	switch {
	case s.End > maxHoldDays*day:
		return fmt.Sprintf("a booking lasts at most %d days", maxHoldDays)
	case s.Date == "" && s.End-s.Start > c.config.Duration:
		return "more than one slot needs a date"
	case !c.exists(s):
		return fmt.Sprintf("that time does not fit its opening hours and slots of %d minutes", c.config.Duration)
	case c.Over(s):
		return "that time has passed"
	case slices.ContainsFunc(c.holds, func(h Hold) bool { return h.overlaps(s) }):
		return "that time is taken"
	case len(c.holds) >= c.config.Limit:
		return fmt.Sprintf("its limit of bookings (%d) is reached", c.config.Limit)
	}
	return ""
}

// Free lists the slots that can be held on a date, or with "" on every day.
func (c Calendar) Free(date string) []mintconfig.Window {
	return slices.DeleteFunc(slices.Clone(c.slots), func(w mintconfig.Window) bool { return c.Obstacle(Span{date, w}) != "" })
}

// FreeHours is [Calendar.Free] in words, such as "09:00-12:00, 14:00-17:00" or "nothing".
func (c Calendar) FreeHours(date string) string {
	var runs []string
	for free := c.Free(date); len(free) > 0; {
		run := free[0]
		for free = free[1:]; len(free) > 0 && free[0].Start == run.End; free = free[1:] {
			run.End = free[0].End
		}
		runs = append(runs, Clock(run))
	}
	return cmp.Or(strings.Join(runs, ", "), "nothing")
}

// Closed is the obstacle to a time that [Calendar.Cover] finds no span for.
const Closed = "its opening hours do not cover that time"

func (c Calendar) refusal(when, date, obstacle string) error {
	return machine.Refuse(CodeNoSlot, "choose a time that is free, or ask the owner to cancel a hold",
		"%s cannot be held for %s: %s. Free on %s: %s",
		c.config.Name, when, obstacle, cmp.Or(date, "every day"), c.FreeHours(date))
}

// check refuses a span that cannot be held, and says what is free instead.
func (c Calendar) check(s Span) error {
	if _, err := parseDate(s.Date); s.Date != "" && err != nil {
		return err
	}
	if obstacle := c.Obstacle(s); obstacle != "" {
		return c.refusal(s.Label(), s.Date, obstacle)
	}
	return nil
}

// Cover is the shortest run of slots that contains an event, whether they are free or not. An event without an end
// is taken to last one slot, but at most an hour.
func (c Calendar) Cover(from, until time.Time) (_ Dated, open bool) {
	if !until.After(from) {
		until = from.Add(time.Duration(min(c.config.Duration, 60)) * time.Minute)
	}
	s := Span{Date: c.DateOf(from)}
	first := slices.IndexFunc(c.slots, func(w mintconfig.Window) bool { return c.dated(Span{s.Date, w}).Until.After(from) })
	if first < 0 {
		return Dated{}, false
	}
	s.Window = c.slots[first]
	for s.End <= maxHoldDays*day && c.dated(s).Until.Before(until) { // Obstacle refuses what is longer
		s.End += c.config.Duration
	}
	covered := c.dated(s)
	return covered, !covered.From.After(from) && c.unbroken(s)
}

// Days is the span from the opening on one date to the closing on another.
func (c Calendar) Days(first, last string) Dated {
	s := Span{Date: first}
	s.Start = c.slots[0].Start
	s.End = int(Span{Date: last}.wall(c.slots[len(c.slots)-1].End).Sub(s.wall(0)) / time.Minute)
	return c.dated(s)
}

// Earliest is the first free slot within a period that has not begun, and does not begin at an excepted moment.
func (c Calendar) Earliest(from, until time.Time, except ...time.Time) (_ Dated, found bool) {
	if from.Before(c.now) {
		from = c.now
	}
	first := Span{Date: c.DateOf(from)}
	for i := 0; i < maxSearchDays && len(c.holds) < c.config.Limit; i++ {
		date := first.wall(i * day).Format(time.DateOnly)
		for _, w := range c.slots {
			slot := c.dated(Span{date, w})
			if slot.Until.After(until) {
				return Dated{}, false
			}
			if !slot.From.Before(from) && !slices.ContainsFunc(except, slot.From.Equal) && c.Obstacle(slot.Span) == "" {
				return slot, true
			}
		}
	}
	return Dated{}, false
}
