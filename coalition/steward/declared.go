package steward

import (
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/coalition"
)

// Conditions are the conditions of a policy that a Discipline Pack declares. All that
// are set must hold.
type Conditions struct {
	Text                 func(string) bool // holds for some string of the payload
	Categories           []string          // some string gives medical_dosage, legal_advice or investment_advice, as listed
	AddressesUnconsented bool              // the scope names a participant who has not accepted the charter
	PrivateField         bool              // a private field would reach somebody else
	PlanShareAbove       *float64          // a plan of two or more tasks gives one participant a larger share of them
}

// Match can serve as [Policy.When]. Its paths are the fields that matched; there are none
// for a type that everybody must read alike, so a policy that redacts blocks it.
func (c Conditions) Match(m *Message) Match {
	var checks []func(*Message) Match
	if c.AddressesUnconsented {
		checks = append(checks, addressesUnconsented)
	}
	if c.PrivateField {
		checks = append(checks, hasPrivateField)
	}
	if c.PlanShareAbove != nil {
		checks = append(checks, c.exceedsShare)
	}
	if len(c.Categories) > 0 {
		checks = append(checks, anyText(func(text string) bool { return advice().find(fold(text), c.Categories...) != "" }))
	}
	if c.Text != nil {
		checks = append(checks, anyText(c.Text))
	}
	all := Match{Holds: true}
	for _, check := range checks {
		match := check(m)
		if !match.Holds {
			return Match{}
		}
		if slices.Contains(redactable, m.Type) {
			all.Paths = append(all.Paths, match.Paths...)
		}
	}
	return all
}

// anyText finds the fields with a string for which a test holds.
func anyText(holds func(string) bool) func(*Message) Match {
	return func(m *Message) (match Match) {
		w := walk{enter: func(place) step { return into }, placed: func(at place, text string) {
			if !holds(text) {
				return
			}
			if match.Holds = true; len(match.Paths) >= mostPaths {
				at = at[:1]
			}
			if path := at.path(); path != "" && !slices.Contains(match.Paths, path) {
				match.Paths = append(match.Paths, path)
			}
		}}
		w.through(m.Payload)
		return match
	}
}

func (c Conditions) exceedsShare(m *Message) Match {
	var set coalition.Propose
	if m.Type != coalition.TypePropose || m.Members == 1 || json.Unmarshal(m.Payload, &set) != nil {
		return Match{}
	}
	for _, plan := range set.Plans {
		held, tasks := map[string]int{}, len(plan.Assignments)
		for _, a := range plan.Assignments {
			if held[a.Assignee]++; tasks > 1 && float64(held[a.Assignee])/float64(tasks) > *c.PlanShareAbove {
				return Match{Holds: true}
			}
		}
	}
	return Match{}
}
