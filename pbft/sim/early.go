package sim

import "github.com/deliberd/deliberd/pbft"

// drawEarly lets most plans with a known value begin before that value is final.
func (p *Plan) drawEarly(r *source) {
	if p.Known && r.chance(700) {
		p.Early, p.Abandoned = 1+r.below(12), r.chance(50)
	}
}

// boot begins a run of a replica. In an early plan every run begins without an engine,
// since a restarted node may have lost what it knew to be attested.
func (r *run) boot(p *participant) {
	if r.plan.Early == 0 || p.liar {
		r.start(p)
		return
	}
	p.up, p.kept = true, nil
	p.finalAt = r.Now + int(mix(uint64(r.plan.Seed), revoked, uint64(p.idx), uint64(r.Now))%uint64(r.plan.Early*PerTick))
	r.awaitFinal(p)
}

// awaitFinal is a tick of a replica without an engine.
func (r *run) awaitFinal(p *participant) {
	if p.writing == nil && r.Now >= p.finalAt && !r.plan.Abandoned {
		r.Logf("%s learns that A is final", p.name)
		r.start(p)
		for _, m := range p.kept {
			r.deliver(p, m)
		}
		return
	}
	if p.writing == nil {
		r.voteEarly(p)
	}
	if p.up {
		r.Push(PerTick, event{what: ticks, at: int32(p.idx)})
	}
}

// voteEarly offers a replica the value that its log holds now. That is B, which will be
// revoked, at some times for all replicas and at others for this one.
func (r *run) voteEarly(p *participant) {
	restored, err := p.disk.read()
	if err != nil {
		r.Violate("restart", "%s cannot read its own disk: %v", p.name, err)
		return
	}
	cfg := pbft.Config{Instance: r.instance, Committee: r.committee, Self: p.seat, Expected: valueA, Restored: restored}
	if tick := uint64(r.Now / PerTick); r.fault(400, revoked, tick) || r.fault(200, revoked, tick, uint64(p.idx)) {
		cfg.Expected = valueB
	}
	if v, ok := cfg.EarlyVote(); ok {
		r.vote(p, &pbft.Ready{Votes: []pbft.Vote{v}})
	}
}

// checkEarly demands that a vote for a value that is not final is an acceptance in view 0.
func (r *run) checkEarly(p *participant, v pbft.Vote) {
	phase := pbft.Prepare
	if p.seat == r.primary(0) {
		phase = pbft.PrePrepare
	}
	if v.View != 0 || v.Phase != phase {
		r.Violate("early", "%s casts %s before the value is final", p.name, describe(v))
	}
}
