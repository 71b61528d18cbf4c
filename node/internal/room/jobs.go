package room

import (
	"context"
	"maps"
	"slices"

	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/machine"
)

// A wish is what a person says about a job. It is one document in the log; the room's agenda then
// brings the offers and the plan in line with it.
const (
	wishTake   = "take"
	wishRefuse = "refuse"
	wishAny    = "any"
	wishSwap   = "swap"
	wishHelper = "helper"
	// wishTakeOver is for a job that somebody else has. It ends if the plan for it is refused.
	wishTakeOver = "take_over"
	// wishHandOn follows a change that a job's holder reports: others are tried first.
	wishHandOn = "hand_on"
)

func (n *need) wantedBy(seat string) bool {
	return n.wishes[seat] == wishTake || n.wishes[seat] == wishTakeOver
}

// dropRequests forgets the swaps and take-overs that were asked for a need.
func (n *need) dropRequests() {
	n.meantFor = ""
	maps.DeleteFunc(n.wishes, func(_, wish string) bool { return wish == wishTakeOver })
}

// request asks for a plan in which a seat has the need.
func (n *need) request(e *event, wish, seat string) {
	n.dropRequests()
	n.inherited = false
	n.wishes[e.from], n.meantFor, n.requested = wish, seat, e.seq
}

func (s *snapshot) noteWish(m *member, e *event, d *document) {
	n, other := s.need(d.NeedID), s.need(d.For)
	if len(d.Needs) > 0 {
		n = s.firstFree(m, d.Needs)
	}
	if n == nil || !m.sees(n.event) {
		return
	}
	if m.ownKeys && m.latecomer && d.Want == wishTake && (m.unreliable() || n.planned != m.id && s.claim(n) > 0) { // no route has checked it
		return
	}
	if m.ownKeys && d.Want == wishTake && s.keptFrom(m, n) {
		return
	}
	s.wished, m.stated = true, e.seq
	switch d.Want {
	case wishSwap:
		if other == nil || !m.sees(other.event) {
			return
		}
		for _, rest := range s.needs { // a swap moves no other job
			if rest.meantFor == "" {
				rest.meantFor = rest.planned
			}
		}
		n.request(e, wishAny, d.To)
		other.request(e, wishTakeOver, m.id)
		s.withdrawRefusals(m, other)
	case wishHelper:
		if n.wishes[m.id] == wishRefuse || m.onlyChosen {
			n.request(e, wishRefuse, d.To)
		} else {
			n.request(e, wishAny, d.To)
		}
	case wishTakeOver:
		n.request(e, d.Want, m.id)
		s.withdrawRefusals(m, n)
	case wishTake:
		n.request(e, d.Want, "")
		s.withdrawRefusals(m, n)
	case wishRefuse, wishAny:
		if n.wishes[m.id] == wishTakeOver {
			n.request(e, d.Want, "")
		}
		for _, place := range n.job.places() {
			if d.Want == wishRefuse && place.planned == m.id && place.wishes[m.id] != wishRefuse {
				m.givenBack++
			}
			if d.Want == wishRefuse {
				m.terms.drop(place)
			}
			place.wishes[m.id] = d.Want
		}
	}
	if d.Minutes > 0 {
		n.minutes[m.id] = d.Minutes
	}
}

// firstFree is the first of some places that nobody else has signed up for in the meantime.
func (s *snapshot) firstFree(m *member, ids []string) *need {
	for _, id := range ids {
		if n := s.need(id); n != nil && n.current() && (s.taker(n) == nil || n.wantedBy(m.id)) {
			return n
		}
	}
	return nil
}

// openJob is a need that the caller may still say something about.
func (c *caller) openJob(id string) (*need, error) {
	n := c.need(id)
	switch {
	case n == nil || n.withdrawn || !c.me.sees(n.event):
		return nil, machine.Refuse(machine.CodeNotFound, "use an id from room.needs", "there is no job %.64q", id)
	case c.tasks.byID[id].Status == lifecycle.StatusDone:
		return nil, notOpen("report a change to have it done again", "this job is done")
	}
	return n, nil
}

func (c *caller) wish(ctx context.Context, in JobRequest) (any, error) {
	n, err := c.openJob(in.NeedID)
	switch {
	case err != nil:
		return nil, err
	case !c.isAsked(c.me):
		return nil, notOpen("rejoin first; an agent sends its own offers", "the room gives you no jobs")
	case (in.Want == wishTake || in.Want == wishSwap) && !c.mayWork(c.me):
		return nil, notYours("a role that may offer and commit")
	case c.me.unreliable() && in.Want == wishTake:
		return nil, errUnreliable
	case c.me.latecomer && c.displaces(n, in.Want):
		return nil, errLatecomer
	case (in.Want == wishTake || in.Want == wishHelper) && c.keptFrom(c.me, n):
		return nil, notOpen("ask them in the chat to give it back", "%s has chosen this place", c.taker(n).label())
	case in.Minutes > maxHours*60:
		return nil, machine.Refuse(machine.CodeOutOfRange, "leave it out if you do not know", "minutes is at most %d", maxHours*60)
	}
	d := document{Job: 1, NeedID: n.NeedID, Want: in.Want, Minutes: in.Minutes}
	switch in.Want {
	case wishTake:
		if holder := c.holder(n); holder != "" && holder != c.me.id {
			d.Want, err = wishTakeOver, c.checkNotRefused(allocation{n.NeedID: c.me.id})
		}
	case wishSwap:
		d.For = in.For
		d.To, err = c.swapPartner(n, in.For)
	case wishHelper:
		d.To, err = c.helperFor(n)
	case wishRefuse, wishAny:
	default:
		err = machine.Refuse(machine.CodeMalformed, "use take, refuse, any, swap or helper", "want cannot be %.64q", in.Want)
	}
	if err != nil {
		return nil, err
	}
	return c.state(ctx, n.scope, d)
}

// displaces reports whether a wish would take a job from somebody else.
func (c *caller) displaces(n *need, want string) bool {
	return want == wishSwap || want == wishHelper || want == wishTake && !slices.Contains(c.placesFor(c.me, n.job), n)
}

func (s *snapshot) mayWork(m *member) bool {
	return s.may(m, pack.MayOffer) && s.may(m, pack.MayCommit)
}

func (c *caller) swapPartner(mine *need, theirID string) (string, error) {
	theirs, err := c.openJob(theirID)
	if err != nil {
		return "", err
	}
	partner := c.shownHolder(c.me, theirs)
	switch {
	case c.holder(mine) != c.me.id || partner == "" || partner == c.me.id || !mine.public() || !theirs.public():
		return "", notOpen("choose one of your jobs and one of somebody else's, which everybody can see", "these jobs cannot be swapped")
	case c.member(partner).declines(mine) || c.agreed() && c.offerOf(partner, mine.NeedID) == nil:
		return "", notOpen("swap with somebody else, or give the job up", "%s does not offer to do your job", c.member(partner).label())
	}
	return partner, c.checkNotRefused(allocation{mine.NeedID: partner, theirID: c.me.id})
}

// checkNotRefused keeps a request that somebody else has refused from undoing the plan again.
func (c *caller) checkNotRefused(asked allocation) error {
	whole := c.planner(c.now).held
	maps.Copy(whole, asked)
	for _, r := range c.refusals {
		if r.by != c.me && c.bars(r, whole) {
			return notOpen("talk it over, or ask for something else", "%s has said no to this already", r.by.label())
		}
	}
	return nil
}

func (c *caller) helperFor(n *need) (string, error) {
	if !c.canDraft(n) {
		return "", notOpen("take the job, or leave it to somebody else", "the room has no model that could draft this job")
	}
	for _, m := range c.workers() {
		if m.kind == kindHelper && m.sees(n.event) && c.mayWork(m) {
			return m.id, nil
		}
	}
	return "", notOpen("take the job, or leave it to somebody else", "the room has no helper")
}
