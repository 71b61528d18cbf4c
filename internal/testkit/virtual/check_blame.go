//go:build byzantine

package virtual

import (
	"context"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/rules/views"
)

// blame checks what honest voters hold against each other.
type blame struct {
	last    map[*voter]*api.Reset
	counted map[attest.View]bool // the views that a counted reset has begun
	leader  *voter               // the last one
	starved map[*voter]uint64    // the epoch that each has begun late because of a Byzantine leader
}

// beginEpoch notes the voters from which a Byzantine leader has kept the end of the last epoch.
func (b *blame) beginEpoch(c *checks, epoch uint64) {
	b.starved = map[*voter]uint64{}
	for _, v := range c.honest() {
		if p := v.running.Load(); p != nil && b.leader != nil && b.leader.byzantine && appliedEpoch(p.Parts()) < epoch {
			b.starved[v] = epoch
		}
	}
}

func (b *blame) check(c *checks, v *voter, p *process) {
	parts := p.Parts()
	for _, cut := range parts.Host.CutOffs() {
		b.accused(c, v, cut.ID, "has cut off", cut.Reason)
	}
	proofs, _ := p.Guilt(context.Background()) // without its state it shows none
	for _, g := range proofs {
		b.accused(c, v, g.NodeID, "holds an equivocation proof against", "")
	}
	reset, begun := parts.Finality.LastReset()
	if reset == nil || reset == b.last[v] {
		return
	}
	if b.last == nil {
		b.last, b.counted = map[*voter]*api.Reset{}, map[attest.View]bool{}
	}
	b.last[v] = reset
	b.reset(c, v, begun, *reset)
}

// accused is for what no fault of an honest voter can explain.
func (*blame) accused(c *checks, by *voter, id, what, reason string) {
	if v := c.byID(id); v != nil && !v.byzantine {
		c.violated(Blame, "%v %s honest %v %s", by, what, v, reason)
	}
}

// reset checks a reset that a voter reports.
func (b *blame) reset(c *checks, by *voter, after attest.View, r api.Reset) {
	leader := c.byID(r.Leader)
	if r.Ground == views.Resigned.String() || r.Ground == views.Elections.String() || r.Ground == views.NoGround.String() {
		return
	}
	first := !b.counted[after]
	if b.counted[after] = true; first {
		c.result.Resets++
	}
	// What went wrong under this leader is at most two deadlines and a reset ago: one until f+1 voters stop, and one
	// until the others join them. A voter that was faulty itself may know a ground that the others did not have.
	since := time.Now().Add(-2*c.deadline - resetTime)
	honest := leader != nil && !leader.byzantine
	mayBeHonest := honest || leader == nil && c.health.anyFaultySince(since)
	if first && mayBeHonest && r.Ground != views.Silent.String() {
		c.growth.honest++
	}
	if !honest {
		return
	}
	explained := c.timely.After(since) || c.health.faultySince(leader, since) || c.health.faultySince(by, since)
	lost := r.Ground == views.Silent.String() && after == attest.View{Epoch: b.starved[leader], Generation: 1}
	if !explained && !lost {
		c.violated(Blame, "%v has replaced honest %v for %s", by, leader, r.Ground)
	}
}
