//go:build byzantine

package virtual

import (
	"time"

	"github.com/deliberd/deliberd/raftpath"
)

// growth is the checkers' own account of the deadline D. It does not ask the nodes, because
// nothing that only Byzantine voters do may lengthen D. Each doubling takes f+1 generations that
// end late, and an honest voter must have led or coordinated one of them.
type growth struct {
	epoch, generation uint64    // the latest that an honest voter has begun
	began             time.Time // that view
	ended             int       // generations
	honest            int       // those of them that an honest voter may have let end late
}

// begun takes the Raft group of an honest voter. A generation that was skipped may have had an
// honest coordinator, which is late only if some honest voter is faulty.
func (g *growth) begun(group raftpath.Group, h *health) {
	if group.Epoch > g.epoch {
		g.epoch, g.generation = group.Epoch, 0
	}
	if group.Epoch < g.epoch || group.Generation <= g.generation {
		return
	}
	ended := int(group.Generation - g.generation)
	if g.ended += ended; h.anyFaultySince(g.began) {
		g.honest += ended - 1
	}
	g.generation, g.began = group.Generation, time.Now()
}

// deadline is the longest D that honest faults explain.
func (g *growth) deadline(f int) time.Duration {
	d := patience
	for range min(g.honest, g.ended/(f+1)) {
		d = min(2*d, maxDeadline)
	}
	return d
}
