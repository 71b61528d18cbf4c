package host

import "github.com/deliberd/deliberd/coalition/gardener"

// maxUnused is the most offers that a refusal with [CodeNoPlan] explains.
const maxUnused = 100

// unusedOffer says why an offer is in no plan.
type unusedOffer struct {
	Task   string `json:"task"`
	By     string `json:"by"`
	Reason string `json:"reason"`
}

// leaveOut notes an offer that some decider may not see, or else one that does not count.
func (p *planner) leaveOut(task, by string, shown bool) {
	reason := "not_visible"
	if shown {
		reason = "not_counted"
	}
	p.unused = append(p.unused, unusedOffer{task, by, reason})
}

// unusedOffers explains every offer after an auction without a plan.
func (p *planner) unusedOffers(tasks map[string]gardener.Reason) []unusedOffer {
	all := append([]unusedOffer{}, p.unused...)
	for _, o := range p.Offers {
		reason := tasks[o.Task]
		if o.ValidUntil < p.Deadline {
			reason = gardener.Expired
		}
		all = append(all, unusedOffer{o.Task, o.Participant, string(reason)})
	}
	return all[:min(len(all), maxUnused)]
}
