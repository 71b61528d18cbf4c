package room

import (
	"context"
	"slices"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
)

// replanning is the text of a ripple that only frees a stranded task. It is no change to that task's need.
const replanning = "A change to another job has closed the plans for this one."

// freeStranded sends tasks back to planning that are proposed, but in no plan that anybody is asked about.
// A ripple on one task of an open plan closes that plan and leaves its other tasks so. Only a member can move them.
func (a *agenda) freeStranded() {
	for _, n := range a.needsIn(lifecycle.StatusProposed) {
		asked := slices.ContainsFunc(a.members, func(m *member) bool {
			return slices.ContainsFunc(a.tasks.consents[m.id], func(c lifecycle.Subject) bool { return slices.Contains(c.Tasks, n.NeedID) })
		})
		senders := slices.DeleteFunc(a.workers(), func(m *member) bool { return !m.sees(n.event) })
		if asked || len(senders) == 0 || len(a.changes) == 0 {
			continue
		}
		// If possible it counts against the ripples of whoever reported the change.
		from := senders[max(0, slices.Index(senders, a.member(a.changes[len(a.changes)-1].from)))]
		a.seatStep(a.idOf("stranded", n.NeedID, a.tasks.byID[n.NeedID].Revision), func(ctx context.Context, id string) error {
			return a.send(ctx, from.id, id, n.scope, coalition.Ripple{Change: replanning, Invalidates: []string{n.NeedID}})
		})
	}
}
