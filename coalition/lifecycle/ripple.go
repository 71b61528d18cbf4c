package lifecycle

import (
	"fmt"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/machine"
)

// How often one member may undo what was planned for one task: FreeRipples times
// at will, then after a rest of RippleRest milliseconds, which doubles each time.
const (
	FreeRipples = 3
	RippleRest  = 60_000
)

// undone is how often a member has undone what was planned for a task.
type undone struct {
	Times int           `json:"times"`
	Last  machine.Stamp `json:"last"`
}

// rest is how long from now the member still has to wait, in milliseconds.
func (u undone) rest(now machine.Stamp) int64 {
	if u.Times < FreeRipples || u.Last > now { // cluster time has been set back
		return 0
	}
	return max(0, int64(u.Last-now)+RippleRest<<min(u.Times-FreeRipples, 30))
}

// ripple sends tasks back to be planned anew; an open one stays open.
func (s *state) ripple(e *Event, r coalition.Ripple) error {
	tasks, err := s.tasks(e, "", r.Invalidates...)
	if err != nil {
		return err
	}
	if err := s.checkScope(e, tasks); err != nil {
		return err
	}
	if err := s.undo(e, tasks); err != nil {
		return err
	}
	return s.reopen(r.Invalidates, never)
}

// undo counts a ripple against its sender for each task for which something was
// planned, and refuses with rate_limited one that comes too soon.
func (s *state) undo(e *Event, tasks []*task) error {
	counts := map[string]undone{}
	wait := int64(0)
	for _, t := range tasks {
		if t.Status == StatusOpen || t.Status == StatusNegotiating {
			continue
		}
		key := s.key(keyUndone, t.ID, e.From)
		var u undone
		if _, err := machine.Read(s.tx, key, &u); err != nil {
			return err
		}
		wait = max(wait, u.rest(e.At))
		counts[key] = undone{u.Times + 1, e.At}
	}
	if wait > 0 {
		return &coalition.Refusal{Code: coalition.RateLimited, Detail: coalition.Detail{
			Message:      fmt.Sprintf("you have undone the planning of a task %d times or more: the others need time for it", FreeRipples),
			RetryAfterMS: uint64(wait),
		}}
	}
	for key, u := range counts { // order: each its own entry
		if err := machine.Save(s.tx, key, u); err != nil {
			return err
		}
	}
	return nil
}
