package room

import (
	"slices"

	"github.com/deliberd/deliberd/internal/service/mint"
)

// Releases up to 0.4.0 held the one slot that was nearest to an event. Stored rooms have such bookings, and people
// rely on them.

// nearMiss reports whether a release took a hold for the event's present time, which it does not cover.
func (s *snapshot) nearMiss(d *device, h *hold) bool {
	return h.byRelease && s.moved <= h.taken.seq && !s.fits(d, h)
}

// stands reports whether a hold's time is no reason to cancel it.
func (r *room) stands(d *device, h *hold) bool {
	if r.nearMiss(d, h) {
		return h.Status == mint.Confirmed && !r.replaceable(d, h)
	}
	return r.fits(d, h)
}

// keeps reports whether a resource has a hold for a job that stands.
func (r *room) keeps(d *device, n *need) bool {
	return slices.ContainsFunc(d.live(), func(h *hold) bool { return h.need == n && r.stands(d, h) })
}

// replaceable reports whether a near miss's event is ahead and can be covered, with no other job to take that time.
func (r *room) replaceable(d *device, h *hold) bool {
	at := *r.timeOf(h.need)
	others := slices.DeleteFunc(d.state(), func(other mint.Hold) bool { return other.ID == h.ID })
	_, obstacle := d.try(at, others, r.now)
	contested := slices.ContainsFunc(r.otherJobs(d, h.need), func(n *need) bool { return r.fitting(d, n) == nil })
	return obstacle == "" && !contested && r.canBook(d) && r.now.Before(asWritten(at.Start))
}

func (s *snapshot) otherJobs(d *device, n *need) []*need {
	return slices.DeleteFunc(slices.Clone(s.needs), func(other *need) bool {
		return other == n || !other.current() || !d.serves(other)
	})
}
