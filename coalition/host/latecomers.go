package host

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/coalition"
)

// The protocol lets any member reopen any task, and admits nobody once there is a plan. A room that
// does admit people then must not let whoever finds its link undo what the others have agreed.

// noteLatecomer follows an accepted event. A device is no latecomer: only a voter can give that name.
func (r *roomRecord) noteLatecomer(m incoming) {
	switch {
	case !r.LateGuests:
	case m.Type == coalition.TypePropose:
		r.Planned = true
	case m.Type == coalition.TypeJoin && r.Planned && !strings.HasPrefix(m.from, "device-"):
		r.Latecomers = append(r.Latecomers, m.from)
	}
}

// checkLatecomer refuses a latecomer's ripple about a task that is not theirs.
func (s *step) checkLatecomer(r *roomRecord, m incoming) error {
	ripple, is := m.Body().(coalition.Ripple)
	if !is || !slices.Contains(r.Latecomers, m.from) {
		return nil
	}
	view, err := s.life(r.ID).View(s.Now)
	if err != nil {
		return err
	}
	for _, id := range ripple.Invalidates {
		task, err := view.Task(id)
		if err != nil {
			return err
		}
		if task == nil || task.Assignee != m.from {
			return refuse(coalition.NotAuthorized, "you joined after the first plan, so you can reopen only your own tasks")
		}
	}
	return nil
}
