package mint

import (
	"cmp"
	"time"

	"github.com/deliberd/deliberd/coalition"
)

// How a seat reads a need's window. The protocol does not say whether that is an event's time, or a period in
// which the work may be done.
const (
	BookAuto   = "auto"   // by the window's shape
	BookWindow = "window" // the hold covers all of it
	BookSlot   = "slot"   // the hold is its earliest free slot
)

// shortestDay is the day on which summer time begins.
const shortestDay = 23 * time.Hour

// isEvent takes a window for a period if it lasts a day or more, or has seconds, as "from now" and "until 23:59:59" do.
func (s *Seat) isEvent(from, until time.Time) bool {
	if cmp.Or(s.Book, BookAuto) != BookAuto {
		return s.Book == BookWindow
	}
	return until.Sub(from) < shortestDay && from.Second() == 0 && until.Second() == 0
}

func (t Task) window() (from, until time.Time) {
	from, _ = coalition.ParseTime(t.Window.Start) // the host has checked both
	until, _ = coalition.ParseTime(t.Window.End)
	return from, until
}

func between(from, until time.Time) string {
	const layout = "Mon 2 Jan 2006, 15:04 MST"
	return from.Format(layout) + " to " + until.Format(layout)
}

// spanFor is what to hold for a task. Its refusal says what is free instead.
func (s *Seat) spanFor(task Task, holds []Hold) (Dated, error) {
	c := s.client.thing.Calendar(holds)
	from, until := task.window()
	choose, obstacle := c.Cover, Closed
	if !s.isEvent(from, until) {
		choose = func(from, until time.Time) (Dated, bool) { return c.Earliest(from, until) }
		obstacle = "no slot within that period is free"
	}
	span, found := choose(from, until)
	if found {
		obstacle = c.Obstacle(span.Span)
	}
	if obstacle != "" {
		when := between(from.In(c.now.Location()), until.In(c.now.Location()))
		return Dated{}, c.refusal(when, c.DateOf(from), obstacle)
	}
	return span, nil
}
