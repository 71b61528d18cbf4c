//go:build byzantine

package virtual

import (
	"fmt"
	"slices"
)

// generations checks a premise of the liveness bound: no honest voter runs ahead of the others. The first one
// to give up a generation that it has promised must know that f+1 honest voters have promised it too.
type generations struct {
	epoch    uint64
	wanted   uint64 // the highest that an honest voter has asked for
	promised map[*voter]uint64
}

func (g *generations) check(c *checks, s told) {
	if s.View.Epoch > g.epoch {
		*g = generations{epoch: s.View.Epoch, promised: map[*voter]uint64{}}
	}
	if s.View.Epoch < g.epoch {
		return
	}
	c.trace.reach(fmt.Sprint("status ", s.Ground, s.Mute, min(3, max(s.Stop, s.Promised)-s.Promised), min(3, s.Promised-s.View.Generation)))
	givesUp := s.Promised > s.View.Generation && s.Promised == g.promised[s.by] && s.Stop > max(g.wanted, s.Promised)
	g.wanted, g.promised[s.by] = max(g.wanted, s.Stop), max(g.promised[s.by], s.Promised)
	with := slices.DeleteFunc(c.honest(), func(v *voter) bool { return g.promised[v] < s.Promised })
	if givesUp && len(with) <= c.electorate.f {
		c.violated(Generations, "%v gives up generation %d, which only %v have promised", s.by, s.Promised, with)
	}
}
