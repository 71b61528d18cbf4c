package member

import (
	"slices"
	"time"

	"github.com/deliberd/deliberd/coalition"
)

// Replay builds a participant's [View] from events that the caller trusts, such as a
// host's own. It verifies nothing.
type Replay struct {
	m    *Member
	view View
}

// NewReplay starts before the first event of a Coalition.
func NewReplay(coalitionID, participant string) *Replay {
	return &Replay{&Member{seat: seat{Coalition: coalitionID, Participant: participant}}, View{costs: map[string]coalition.Cost{}}}
}

// Add applies the next event that the participant sees, and reports whether it can change
// the view. at is when the host accepted it, or zero. The event needs no Body.
func (r *Replay) Add(e Event, at time.Time) bool {
	if slices.Contains(notInViews, e.Type) {
		return false
	}
	e.Body, e.at = bodyOf(e.Type, e.Payload), at
	r.view.add(r.m, e)
	return true
}

// View is the view at a time. It is valid until the next Add.
func (r *Replay) View(now time.Time) View {
	v := r.view
	v.Tasks, v.Questions, v.Queries = slices.Clone(v.Tasks), slices.Clone(v.Questions), slices.Clone(v.Queries)
	v.proposals = make([]*proposal, len(r.view.proposals))
	for i, p := range r.view.proposals {
		copied := *p
		v.proposals[i] = &copied
	}
	v.wait(now)
	return v
}
