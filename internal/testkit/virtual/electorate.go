//go:build byzantine

package virtual

import (
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/pbft/quorum"
)

// electorate is the checkers' account of the latest epoch's voters.
type electorate struct {
	epoch uint64
	f     int
	mostF int // in any epoch so far: an action may have begun to wait in it
}

// enter takes the voters that a node has reached.
func (e *electorate) enter(c *checks, voters *attest.Voters) {
	if voters == nil || voters.Epoch() <= e.epoch {
		return
	}
	e.epoch, e.f, e.mostF = voters.Epoch(), voters.F(), max(e.mostF, voters.F())
	spare := e.f
	for _, v := range c.voters {
		v.votes.Store(voters.Index(v.id) >= 0)
		if v.votes.Load() && v.byzantine {
			spare--
		}
	}
	c.health.spare = spare
	c.blame.beginEpoch(c, e.epoch)
	c.trace.reach(fmt.Sprint("epoch ", e.epoch, voters.N(), spare))
}

// mayLose reports whether at least four voters would be left without one, and at most f Byzantine ones.
func (c *cluster) mayLose(gone *voter) bool {
	stays := func(v *voter) bool { return v.votes.Load() && !v.removed.Load() } // a removal is answered before the next epoch begins
	left := slices.DeleteFunc(slices.Clone(c.voters), func(v *voter) bool { return !stays(v) || v == gone })
	n := len(left)
	byzantine := slices.DeleteFunc(left, func(v *voter) bool { return !v.byzantine })
	return stays(gone) && n >= 4 && len(byzantine) <= quorum.F(n)
}
