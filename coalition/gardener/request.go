package gardener

import (
	"math/big"
	"strconv"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// Bounds of a request. Planning takes time with their product.
const (
	MaxTasks  = 100
	MaxOffers = 2000
)

// Fairness are the keys that the strategy auction reads.
type Fairness struct {
	Weight      float64 `json:"weight,omitempty" minimum:"0" maximum:"10" doc:"What an hour per share unit adds to a cost."`
	MaxRatio    float64 `json:"max_ratio,omitempty" minimum:"0" doc:"The most hours per share unit that anybody carries; 0 for no bound."`
	MinuteValue uint64  `json:"minute_value,omitempty" doc:"What a minute is worth in minor units of money; 1 by default."`
}

// Request is what a plan is made from. The order of its lists does not matter.
type Request struct {
	Tasks    []string
	Offers   []Offer
	Shares   map[string]Share // by participant; who is missing has agreed to one unit and carries nothing
	Members  int              // of the Coalition; the fairness cap is not for one alone
	Deadline machine.Stamp    // of the decision: offers must be valid until then
	Fairness Fairness
}

// Offer is a coalition.offer with the participant who made it.
type Offer struct {
	Participant string
	ID          string
	Task        string
	Capacity    uint64 // how many tasks the offer can win; offers under one id share it
	Cost        coalition.Cost
	ValidUntil  machine.Stamp
}

// Share is a participant's part of the work.
type Share struct {
	Units   uint64 // agreed; 0 counts as 1
	Minutes uint64 // of tasks that are decided already
}

// Reason says why a task is in no plan.
type Reason string

// The reasons.
const (
	NoOffer    Reason = "no_offer"
	Expired    Reason = "offers_expired" // before the decision deadline
	NoCapacity Reason = "offers_used_up" // by other tasks
	OverCap    Reason = "fairness_cap"   // somebody would hold more than 60 percent of the plan: get more offers, or plan the task by itself
	OverRatio  Reason = "max_ratio"      // no way was found to keep everybody within it
)

// Proposal is a set of plans for the same tasks.
type Proposal struct {
	Plans   []coalition.Plan  // the auction's first; the host adds ids and revisions
	LeftOut map[string]Reason // by task
}

func (r *Request) check() error {
	f := r.Fairness
	switch {
	case len(r.Tasks) > MaxTasks || len(r.Offers) > MaxOffers:
		return machine.Refuse(machine.CodeOutOfRange, "plan fewer tasks at a time", "at most %d tasks and %d offers are planned at once, got %d and %d", MaxTasks, MaxOffers, len(r.Tasks), len(r.Offers))
	case !(f.Weight >= 0 && f.Weight <= 10):
		return machine.Refuse(machine.CodeOutOfRange, "choose a weight from 0 to 10", "the fairness weight is %g", f.Weight)
	case !(f.MaxRatio >= 0 && f.MaxRatio <= canon.MaxInteger):
		return machine.Refuse(machine.CodeOutOfRange, "choose a max_ratio above 0, or leave it out", "max_ratio is %g", f.MaxRatio)
	}
	numbers := []uint64{f.MinuteValue}
	for _, o := range r.Offers {
		numbers = append(numbers, o.Cost.Minutes, o.Cost.Money)
	}
	for _, s := range r.Shares { // order: any number beyond the range is refused alike
		numbers = append(numbers, s.Units, s.Minutes)
	}
	for _, n := range numbers {
		if n > canon.MaxInteger {
			return machine.Refuse(machine.CodeOutOfRange, "send what the schema of coalition.offer allows", "an offer, share or minute_value holds a number above 2^53-1")
		}
	}
	return nil
}

// exactly is the decimal that a setting was written as: 0.1 is one tenth.
func exactly(f float64) *big.Rat {
	r, _ := new(big.Rat).SetString(strconv.FormatFloat(f, 'g', -1, 64)) // check lets finite numbers pass only
	return r
}
