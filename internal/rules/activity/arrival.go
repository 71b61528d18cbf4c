package activity

// An approval does not show that a push was made. A server that uses the approval does, so that is a second
// summary of the decision. Its title has only what the server has compared: the repository, the refs and their ids.

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/deliberd/deliberd/internal/rules/handover"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/machine"
)

// titledRefs is the most refs that the title of a push names. It is as many as a hook resolves, because a search
// misses a ref that is left out. Branches sort before tags.
const titledRefs = 256

// Awaited is what is kept of a round until its pushes can no longer arrive.
type Awaited struct {
	Summary Summary           `json:"summary"` // empty while the round is open
	Pushes  map[string]string `json:"pushes"`  // a title for each hash
}

// Await reads the action that has opened an Agora round. It returns nil unless a push names its server.
func Await(a machine.Action) *Awaited {
	var b struct {
		Action json.RawMessage `json:"action"`
	}
	_ = json.Unmarshal(a.Body, &b) // its machine has accepted it
	titles := map[string]string{}
	targets, pushes := handover.Targets(b.Action)
	for i, to := range targets {
		if to.Server != "" {
			titles[to.SHA256] = pushTitle(pushes[i])
		}
	}
	if len(titles) == 0 {
		return nil
	}
	return &Awaited{Pushes: titles}
}

// Arrival is the summary of one push that its server has accepted.
func (w *Awaited) Arrival(at handover.Target) *Summary {
	s := w.Summary
	s.Result, s.Title = Accepted, at.Server+" accepted: "+w.Pushes[at.SHA256]
	return &s
}

// Retraction is the summary of an approval that somebody has ended before its server could use it.
func (w *Awaited) Retraction(by string) *Summary {
	s := w.Summary
	s.Result, s.By, s.Title, s.Grounds = Withdrawn, []string{by}, "Withdrawn: "+s.Title, Grounds{Rule: s.Rule}
	return &s
}

func pushTitle(p handover.Push) string {
	var refs []string
	for _, u := range p.Sorted().Updates[:min(len(p.Updates), titledRefs)] {
		update := toolcall.Update{Ref: u.Ref, Old: u.Old, New: u.New}
		refs = append(refs, update.Name()+" "+span(update))
	}
	if more := len(p.Updates) - len(refs); more > 0 {
		refs = append(refs, fmt.Sprintf("%d more", more))
	}
	return unmarked("Push to " + strings.Join(refs, ", to ") + " at " + line(p.Repository))
}
