package room

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/gardener"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// The planner narrows the offers by what people have said, and the Gardener's auction chooses among the rest.

// allocation has a seat for each need, by their ids.
type allocation map[string]string

func (all allocation) with(p coalition.Plan) allocation {
	all = maps.Clone(all)
	for _, a := range p.Assignments {
		all[a.TaskID] = a.Assignee
	}
	return all
}

// The ranks of an offer. Only a need's best rank enters the auction.
const (
	rankRequested = iota
	rankTaken
	rankHeld // a resource holds the job's time
	rankKept // its person had the job before it was reopened
	rankOffered
	rankLastResort
)

func (s *snapshot) rank(n *need, seat string) int {
	switch {
	case n.meantFor == seat:
		return rankRequested
	case n.wantedBy(seat):
		return rankTaken
	case s.deviceAt(seat) != nil:
		return rankHeld
	case n.wishes[seat] == wishHandOn:
		return rankLastResort
	case (n.committer == seat || s.rsvp && n.planned == seat && !n.reconsidered) && s.member(seat).kind == kindPerson:
		return rankKept
	}
	return rankOffered
}

// bids are the offers that a plan may use: every decider must be able to see what it is made from.
func (s *snapshot) bids(n *need) []lifecycle.Offer {
	shown := func(e *event) bool {
		return e.public() || len(e.scope.Redact) == 0 && !slices.ContainsFunc(s.deciders(), func(id string) bool { return !s.member(id).sees(e) })
	}
	return slices.DeleteFunc(slices.Clone(s.tasks.offers[n.NeedID]), func(o lifecycle.Offer) bool {
		e := s.logged[o.Event]
		inNeedsScope := e.whole() && audienceOf(e) == audienceOf(n.event)
		m := s.member(o.By)
		unwilling := m.out() || m.unreliable() || m.declines(n) || s.hasOtherPlace(n, o.By)
		unwilling = unwilling || s.offeredOnlyIfComing(m, n) || s.waitsOutside(m, n)
		return unwilling || !shown(n.event) || !inNeedsScope && !shown(e)
	})
}

// weight is an offer's cost in the auction. Jobs without an estimate weigh the same, a preferred one
// a little less, so that they are shared evenly. A weight is never shown.
func (s *snapshot) weight(o *lifecycle.Offer) coalition.Cost {
	if o == nil {
		return coalition.Cost{Minutes: 60}
	}
	cost := o.Offer.Cost
	if kind := s.member(o.By).kind; cost.Minutes == 0 && (kind == kindPerson || kind == kindHelper) {
		cost.Minutes = map[string]uint64{"low": 45, "medium": 60, "high": 61}[cost.Effort]
	}
	return cost
}

// planner plans the unplanned needs of one snapshot.
type planner struct {
	snapshot *snapshot
	due      time.Time // of the decision
	held     allocation
	usable   map[string][]lifecycle.Offer // by need
}

func (s *snapshot) planner(due time.Time) *planner {
	p := &planner{s, due, allocation{}, map[string][]lifecycle.Offer{}}
	for _, n := range s.needs {
		if seat := s.holder(n); seat != "" {
			p.held[n.NeedID] = seat
		}
	}
	for _, n := range latest(s.unplanned(), gardener.MaxTasks) {
		p.usable[n.NeedID] = slices.DeleteFunc(s.bids(n), func(o lifecycle.Offer) bool { return instant(o.Offer.ValidUntil).Before(due) })
	}
	return p
}

// candidates are the offers of the best rank for each need that is not given away. The auction does not know that needs
// can be places of one job, so a seat stands for at most one of them, unless it has asked for more.
func (p *planner) candidates(given allocation, barred []coalition.Assignment) map[string][]lifecycle.Offer {
	all := map[string][]lifecycle.Offer{}
	seats := p.leastBusyFirst(given)
	for _, j := range p.snapshot.jobs {
		rivals := slices.DeleteFunc(slices.Clone(p.snapshot.needs), func(n *need) bool { return !n.current() || !n.job.overlaps(j) })
		if slices.ContainsFunc(rivals, func(n *need) bool { return len(all[n.NeedID]) > 0 }) {
			continue // the next proposal has it, once it is known who is still free
		}
		places, used := j.places(), map[string]bool{}
		for _, n := range rivals {
			used[given[n.NeedID]] = true
		}
		for rank := rankRequested; rank <= rankLastResort; rank++ {
			open := slices.DeleteFunc(slices.Clone(places), func(n *need) bool {
				return given[n.NeedID] != "" || len(all[n.NeedID]) > 0
			})
			for _, seat := range seats {
				slices.SortStableFunc(open, func(a, b *need) int { return len(all[a.NeedID]) - len(all[b.NeedID]) })
				for _, n := range open {
					if p.snapshot.rank(n, seat) != rank || used[seat] && rank > rankTaken ||
						slices.Contains(barred, coalition.Assignment{TaskID: n.NeedID, Assignee: seat}) {
						continue
					}
					for _, o := range p.usable[n.NeedID] {
						if o.By == seat {
							all[n.NeedID] = append(all[n.NeedID], o)
							used[seat] = true
						}
					}
				}
			}
		}
	}
	return all
}

// leastBusyFirst orders the seats by their jobs, so that each place gets its share of those who have none.
func (p *planner) leastBusyFirst(given allocation) (seats []string) {
	jobs := map[string]int{}
	for _, m := range p.snapshot.members {
		seats = append(seats, m.id)
		for _, n := range p.snapshot.needs {
			if n.current() && (given[n.NeedID] == m.id || n.wantedBy(m.id)) {
				jobs[m.id]++
			}
		}
	}
	slices.SortStableFunc(seats, func(a, b string) int { return jobs[a] - jobs[b] })
	return seats
}

// auction plans what one proposal can hold of the needs that are not given away.
func (p *planner) auction(given allocation, barred []coalition.Assignment) []coalition.Plan {
	r := gardener.Request{Shares: map[string]gardener.Share{}, Members: p.snapshot.tasks.members, Fairness: gardener.Fairness{Weight: 10}}
	if p.snapshot.pack != nil && p.snapshot.pack.Strategy != nil {
		r.Fairness = p.snapshot.pack.Strategy.Settings()
	}
	for id, seat := range given {
		r.Shares[seat] = gardener.Share{Minutes: r.Shares[seat].Minutes + min(p.snapshot.weight(p.snapshot.offerOf(seat, id)).Minutes, 1<<32)}
	}
	for id, offers := range p.candidates(given, barred) {
		r.Tasks = append(r.Tasks, id)
		for _, o := range offers[:min(len(offers), gardener.MaxOffers/len(p.usable))] {
			r.Offers = append(r.Offers, gardener.Offer{
				Participant: o.By, ID: o.Offer.OfferID, Task: id, Capacity: o.Offer.Capacity, Cost: p.snapshot.weight(&o),
				ValidUntil: machine.Stamp(p.due.UnixMilli()),
			})
		}
	}
	proposal, _ := gardener.Auction(r) // the request is within its bounds
	return proposal.Plans
}

// attempt is the next proposal's plans, and the whole allocation that its first plan leads to. The fairness
// cap can split an allocation into several proposals, which are then open together and have no alternatives.
// Neither has the plan for guests who answer once: they would have to return until all chose the same.
func (p *planner) attempt(barred []coalition.Assignment) (first []coalition.Plan, whole allocation) {
	first, whole = p.auction(p.held, barred), p.held
	parts := len(p.snapshot.openProposals())
	for next := first; len(next) > 0; next = p.auction(whole, barred) {
		whole = whole.with(next[0])
		if parts++; parts > 1 || p.snapshot.rsvp {
			first = first[:1]
		}
	}
	return first, whole
}

// maxAttempts bounds the search for an allocation that nobody has refused.
const maxAttempts = 256

// next is the next proposal's plans. It searches breadth first, barring one assignment of a refused
// allocation at a time, but never a job that its person has taken. refused says why there is none.
func (p *planner) next() (plans []coalition.Plan, refused bool) {
	queue, size := [][]coalition.Assignment{nil}, 0
	for i := 0; i < min(len(queue), maxAttempts); i++ {
		plans, whole := p.attempt(queue[i])
		if size = max(size, len(whole)); len(plans) == 0 || len(whole) < size {
			continue
		}
		if !p.snapshot.wasRefused(whole) {
			return slices.DeleteFunc(plans, func(other coalition.Plan) bool { return p.snapshot.wasRefused(whole.with(other)) }), false
		}
		refused = true
		for _, id := range slices.Sorted(maps.Keys(p.usable)) {
			if seat := whole[id]; seat != "" && !p.soleTaker(p.snapshot.need(id), seat) {
				queue = append(queue, append(slices.Clip(queue[i]), coalition.Assignment{TaskID: id, Assignee: seat}))
			}
		}
	}
	return nil, refused
}

func (p *planner) soleTaker(n *need, seat string) bool {
	return n.wishes[seat] == wishTake && !slices.ContainsFunc(p.usable[n.NeedID], func(o lifecycle.Offer) bool { return o.By != seat && n.wantedBy(o.By) })
}

// score replaces the scores that the auction has computed from weights by those of the offers.
func (p *planner) score(plan coalition.Plan) {
	minuteValue, carried := uint64(1), map[string]float64{}
	if p.snapshot.pack != nil && p.snapshot.pack.Strategy != nil {
		minuteValue = cmp.Or(p.snapshot.pack.Strategy.Settings().MinuteValue, 1)
	}
	for id, seat := range p.held.with(plan) {
		if o := p.snapshot.offerOf(seat, id); o != nil {
			carried[seat] += float64(o.Offer.Cost.Minutes)
		}
	}
	var minutes, money, share float64
	for _, a := range plan.Assignments {
		offers := slices.DeleteFunc(slices.Clone(p.usable[a.TaskID]), func(o lifecycle.Offer) bool { return o.By != a.Assignee })
		minutes += float64(offers[0].Offer.Cost.Minutes)
		money += float64(offers[0].Offer.Cost.Money)
		share = max(share, carried[a.Assignee]/60)
	}
	for name, score := range map[string]float64{gardener.TotalMinutes: minutes, gardener.TotalCost: money + minutes*float64(minuteValue), gardener.MaxShareRatio: share} {
		plan.ObjectiveScores[name] = min(score, canon.MaxInteger)
	}
}

// sources has one offer of each narrower scope that the plans were made from, so that the proposal reaches nobody else.
func (p *planner) sources(plan coalition.Plan) []string {
	byAudience := map[string]string{}
	for _, a := range plan.Assignments {
		for _, o := range p.usable[a.TaskID] {
			if e := p.snapshot.logged[o.Event]; !e.public() && len(e.scope.Redact) == 0 {
				byAudience[audienceOf(e)] = e.id
			}
		}
	}
	return slices.Sorted(maps.Values(byAudience))
}

// audienceOf is equal for events that are addressed alike.
func audienceOf(e *event) string {
	return fmt.Sprintf("%s %q %q", e.scope.Audience, e.scope.Roles, e.scope.Participants)
}
