package member

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/coalition"
)

// heldTime is what a resource says after its offer, which has no field for the time that it holds.
type heldTime struct {
	Task string `json:"need_id"`
	Text string `json:"text"`
	by   string
}

func heldIn(e Event) (h heldTime, ok bool) {
	if e.Type != coalition.TypeObserve {
		return h, false
	}
	said, _ := bodyOf(e.Type, e.Payload).(coalition.Observe)
	if said.Source != "device" || json.Unmarshal([]byte(said.Content), &h) != nil {
		return h, false
	}
	h.by = e.From
	return h, h.Task != "" && h.Text != ""
}

func (v *View) noteHeld(e Event) {
	if h, ok := heldIn(e); ok && v.Offered(h.Task, h.by) != nil {
		v.forgetHeld(h.Task, h.by)
		v.held = append(v.held, h)
	}
}

func (v *View) forgetHeld(task, by string) {
	v.held = slices.DeleteFunc(v.held, func(h heldTime) bool { return h.Task == task && h.by == by })
}

// withHeld adds the held times of all undecided tasks to some terms, since a plan hides the assignments of others.
func (v *View) withHeld(terms []string) []string {
	terms = slices.Clone(terms)
	for _, h := range v.held {
		if t := v.Task(h.Task); t != nil && t.Assignee == "" {
			terms = append(terms, fmt.Sprintf("%s says of its offer for %.80q: %.300q", h.by, t.What, h.Text))
		}
	}
	return terms
}
