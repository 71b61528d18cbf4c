package room

import (
	"context"
	"slices"
	"time"

	"github.com/deliberd/deliberd/internal/service/coalitionstart"
)

// A shift is a job whose own time is during the event or close to it. It moves with the event, and is
// not given to somebody who is not coming.

const shiftReach = 12 * time.Hour

func (j *job) near(event Slot) bool {
	if j.Time == nil {
		return false
	}
	return j.slot().ends().Add(shiftReach).After(instant(event.Start)) && instant(j.Time.Start).Before(event.ends().Add(shiftReach))
}

// attach makes a job move with the event if their times are near. It is called when the job is described and
// when the time is first chosen, so that an event which passes by another job does not take it along.
func (s *snapshot) attach(j *job) {
	if event := s.slot(s.when); j.event == nil && event != nil && j.near(*event) {
		j.event = new(*event)
	}
}

// atEvent reports whether doing a job means coming to the event.
func (s *snapshot) atEvent(j *job) bool {
	return j.Time == nil || j.event != nil || slices.ContainsFunc(s.slots, func(slot Slot) bool {
		return (s.when == "" || s.when == slot.ID) && j.near(slot)
	})
}

// overlaps reports whether one person could not have places in both jobs.
func (j *job) overlaps(other *job) bool {
	if j == other || j.Time == nil || other.Time == nil || j.Time.AllDay || other.Time.AllDay {
		return j == other
	}
	a, b := instant(j.Time.Start), instant(other.Time.Start)
	return a.Equal(b) || a.Before(other.Time.Ends()) && b.Before(j.Time.Ends())
}

// shifted keeps a shift's distance from the start of the event. If whole days are involved, it keeps the hour.
func (j *job) shifted(to Slot) coalitionstart.Job {
	old, next := asWritten(j.event.Start), asWritten(to.Start)
	if j.event.AllDay || to.AllDay || j.Time.AllDay {
		next = time.Date(next.Year(), next.Month(), next.Day(), old.Hour(), old.Minute(), old.Second(), 0, next.Location())
	}
	shift := func(text string) string {
		if text == "" {
			return ""
		}
		return next.Add(instant(text).Sub(old)).Format(time.RFC3339)
	}
	work := j.Job
	work.Time = &coalitionstart.Time{Start: shift(j.Time.Start), End: shift(j.Time.End), AllDay: j.Time.AllDay}
	work.Time.Zone = to.Zone
	return work
}

// moveShifts corrects, for the owner, the shifts of an event that has moved. Their holders are asked again.
func (a *agenda) moveShifts() {
	event := a.slot(a.when)
	for _, j := range a.jobs {
		if event == nil || j.event == nil || j.finishedPlaces() > 0 {
			continue
		}
		if work := j.shifted(*event); a.jobLike(work) == nil {
			moved := document{Describe: 1, For: j.id, Work: &work, Choose: event.ID}
			a.seatStep(a.idOf("shift", j.id, a.moved), func(ctx context.Context, id string) error {
				return a.send(ctx, a.owner(), id, everybody, moved.observe())
			})
		}
	}
}

// strayShifts warns of jobs that were planned for another time of the event, and have not moved.
func (s *snapshot) strayShifts() (notes []string) {
	for _, j := range s.jobs {
		event := s.slot(s.when)
		if event != nil && !j.near(*event) && (j.event != nil || slices.ContainsFunc(s.slots, j.near)) {
			notes = append(notes, "“"+j.Title+"” is on a date that was not chosen. The organizer can correct its time.")
		}
	}
	return notes
}
