//go:build byzantine

package virtual

import (
	"context"
	"encoding/json"
	"sync/atomic"
	"time"

	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/membership"
)

// callLimit is how long a node works on one request over HTTP.
const callLimit = 8 * time.Second

// reads checks that a default read at an honest node ends in time, and includes all that was attested before.
type reads struct {
	attested atomic.Uint64 // the last entry, at any voter
	longest  time.Duration // of those that wait now
}

// run reads at one node until the run ends.
func (rs *reads) run(r *run, v *voter) {
	defer v.reading.Store(nil)
	for sleep.For(r.ctx, second+r.dice.upTo(4*second)) == nil {
		v.reading.Store(new(time.Now()))
		for !rs.read(r, v) && sleep.For(r.ctx, retryAfter) == nil {
		}
		v.reading.Store(nil)
	}
}

// read reports false if the read must be repeated.
func (rs *reads) read(r *run, v *voter) (done bool) {
	p, before := v.running.Load(), rs.attested.Load()
	if p == nil || v.removed.Load() {
		return true
	}
	ctx, cancel := context.WithTimeout(p.ctx, callLimit)
	defer cancel()
	if _, err := p.Query(ctx, string(membership.QueryChanges), v.operator.id, json.RawMessage(`{}`), false); err != nil {
		return false
	}
	if _, final := p.Parts().Path.Positions(); final < before {
		r.violated(Reads, "a read at %v shows entry %d, and entry %d was attested before it", v, final, before)
	}
	return true
}

func (rs *reads) check(c *checks) {
	rs.attested.Store(c.ledger.last())
	rs.longest = 0
	for _, v := range c.honest() {
		began := v.reading.Load()
		if began == nil || v.removed.Load() {
			continue
		}
		waited := min(time.Since(*began), time.Since(c.timely), c.health.soundFor(v))
		if bound := patience + c.bound() + c.fetching(); waited > bound {
			c.violated(Reads, "a read has waited %v at %v; the bound is %v", waited, v, bound)
		}
		rs.longest = max(rs.longest, waited)
	}
	c.result.Read = max(c.result.Read, rs.longest)
}
