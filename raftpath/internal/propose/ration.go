package propose

import (
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// A leader without room on its own disk, or on those of a quorum, orders only what the reserve pays for.

// ration returns the actions that fit, and answers the others. On a disk with room all fit.
func (q *Proposer) ration(batch []*Pending, fits func(action []byte) bool) (kept []*Pending) {
	if q.Room() == store.Enough {
		return batch
	}
	for _, p := range batch {
		if fits(p.Action) {
			kept = append(kept, p)
		} else {
			p.Done <- wire.Result{Err: q.Reserve.Refusal(p.Action)}
		}
	}
	return kept
}

// rationedPause lets one step of archiving reach the disk before the space for the next is measured.
const rationedPause machine.Stamp = 1000

// rationTick is when a deadline gets its entry; false while the reserve has no room for it.
func (q *Proposer) rationTick(due machine.Stamp) (at machine.Stamp, ok bool) {
	at = max(due, q.last+rationedPause)
	return at, at > q.now() || q.Reserve.ForDeadline()
}
