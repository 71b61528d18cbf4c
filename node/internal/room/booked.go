package room

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/service/mint"
)

// Which time a resource must hold for a job, and what the room says of it.

// timeOf is when a job takes place; nil if that is not known.
func (s *snapshot) timeOf(n *need) *Slot { return cmp.Or(n.job.slot(), s.slot(s.when)) }

// asWritten keeps the offset of a time that the room has written.
func asWritten(text string) time.Time {
	t, _ := time.Parse(time.RFC3339, text)
	return fixedZone(t)
}

// calendar is in the resource's time zone, or else in the offset of a time of the room's.
func (d *device) calendar(at Slot, holds []mint.Hold, now time.Time) mint.Calendar {
	return mint.NewCalendar(d.config, holds, now.In(cmp.Or(d.zone, asWritten(at.Start).Location())))
}

// cover is what the resource must hold for a time, whether it is free or not. A whole day takes all its opening hours.
func (d *device) cover(at Slot) (_ mint.Dated, open bool) {
	c, from, until := d.calendar(at, nil, time.Time{}), asWritten(at.Start), asWritten(at.End)
	if at.AllDay {
		return c.Days(from.Format(time.DateOnly), until.Format(time.DateOnly)), true
	}
	return c.Cover(from, until)
}

// try is what the resource would hold for a time beside some holds, or why it cannot.
func (d *device) try(at Slot, holds []mint.Hold, now time.Time) (_ mint.Dated, obstacle string) {
	span, open := d.cover(at)
	if !open {
		return span, mint.Closed
	}
	return span, d.calendar(at, holds, now).Obstacle(span.Span)
}

// fits reports whether a hold covers its job's time, and takes no slot more. Any hold fits a job without a time.
func (s *snapshot) fits(d *device, h *hold) bool {
	at := s.timeOf(h.need)
	if at == nil {
		return true
	}
	span, open := d.cover(*at)
	return open && span.From.Equal(h.from) && span.Until.Equal(h.until)
}

// fitting is the resource's hold that fits a job; nil if it has none.
func (s *snapshot) fitting(d *device, n *need) *hold {
	for _, h := range d.live() {
		if h.need == n && s.fits(d, h) {
			return h
		}
	}
	return nil
}

// shownHold is the hold that fits a job, or else its near miss; nil if there is neither.
func (s *snapshot) shownHold(d *device, n *need) *hold {
	for _, h := range d.live() {
		if h.need == n && s.nearMiss(d, h) {
			return cmp.Or(s.fitting(d, n), h)
		}
	}
	return s.fitting(d, n)
}

// spanFor is what a resource can hold for a job. If the job has no time, that is the first of the common times, or
// else of the room's, that it can cover. Failing that it is the earliest free slot.
func (r *room) spanFor(d *device, n *need) (_ mint.Dated, found bool) {
	if at := r.timeOf(n); at != nil {
		span, obstacle := d.try(*at, d.state(), r.now)
		return span, obstacle == ""
	}
	var rejected []time.Time // they were held, and a change has asked for another time
	for _, h := range d.holds {
		rejects := func(c change) bool { return c.seq > h.taken.seq && otherTime.MatchString(c.text) }
		if h.need.origin() == n.origin() && slices.ContainsFunc(r.changesTo(n), rejects) {
			rejected = append(rejected, h.from)
		}
	}
	local := Slot{Start: r.charter.Deadline}
	for _, at := range slices.Concat(r.commonSlots(), r.slots) {
		span, obstacle := d.try(at, d.state(), r.now)
		if obstacle == "" && !slices.ContainsFunc(rejected, span.From.Equal) {
			return span, true
		}
		local = at
	}
	return d.calendar(local, d.state(), r.now).Earliest(instant(n.Window.Start), instant(n.Window.End), rejected...)
}

// unbooked reports whether a resource has committed to a job, but has no hold for the job's present time.
func (s *snapshot) unbooked(n *need) bool {
	d := s.deviceAt(n.committer)
	return d != nil && s.shownHold(d, n) == nil
}

// calledOff reports whether a seat is a resource's in a cancelled room. Its bookings exist only in the room, so they
// are void, although no key is left that could log their cancellation.
func (s *snapshot) calledOff(seat string) bool {
	return s.ended == "cancelled" && s.deviceAt(seat) != nil
}

// showBooked is the time that is held by the resource which has a job, or would have it by the open plan.
func (s *snapshot) showBooked(viewer *member, n *need) *Slot {
	d := s.deviceAt(s.shownHolder(viewer, n))
	if d == nil || !n.current() || s.calledOff(d.seat) {
		return nil
	}
	h := s.shownHold(d, n)
	if h == nil || s.head.Ended && h.Status == mint.Held {
		return nil
	}
	return &Slot{
		ID: h.ID, Label: h.label(), Zone: d.config.TimeZone,
		Start: h.from.Format(time.RFC3339), End: h.until.Format(time.RFC3339),
	}
}

// bookingNotes say why resources cannot be booked for their jobs, and what is free instead. All of it is public.
func (s *snapshot) bookingNotes(now time.Time) []string {
	notes, resources := []string{}, s.resources()
	for _, n := range s.needs {
		at, status := s.timeOf(n), s.tasks.byID[n.NeedID].Status
		held := slices.ContainsFunc(resources, func(d *device) bool { return s.fitting(d, n) != nil })
		if at == nil || held || !n.current() || status == lifecycle.StatusWithdrawn {
			continue
		}
		for _, d := range resources {
			if h := s.shownHold(d, n); h != nil {
				const note = "%s is held only for %s, which does not cover the time of “%s”."
				notes = append(notes, fmt.Sprintf(note, d.label, h.label(), n.Description))
				continue
			}
			if !d.serves(n) || status == lifecycle.StatusDone {
				continue
			}
			if why := s.whyNot(d, n, *at, now); why != "" {
				notes = append(notes, fmt.Sprintf("%s cannot be booked for “%s”: %s.", d.label, n.Description, why))
			}
		}
	}
	return notes
}

// whyNot is "" if the resource can be held for a job.
func (s *snapshot) whyNot(d *device, n *need, at Slot, now time.Time) string {
	switch {
	case s.member(d.owner).left:
		return "its owner has left"
	case s.recalled(d, n):
		return "its owner has withdrawn it"
	}
	var staying []mint.Hold // the others are about to be cancelled
	for _, h := range d.live() {
		if h.need.current() && (s.fits(d, h) || s.nearMiss(d, h)) {
			staying = append(staying, h.Hold)
		}
	}
	_, obstacle := d.try(at, staying, now)
	if obstacle == "" {
		return ""
	}
	day, zone := asWritten(at.Start), ""
	if d.zone != nil {
		zone = " (" + d.config.TimeZone + ")"
		if !at.AllDay {
			day = day.In(d.zone)
		}
	}
	free := d.calendar(at, staying, now).FreeHours(day.Format(time.DateOnly))
	return fmt.Sprintf("%s. Free on %s%s: %s", obstacle, day.Format("Mon 2 Jan"), zone, free)
}
