package raftpath

import (
	"context"
	"time"

	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// The sync stream runs beside Raft. This file decides when it is needed, and what its reports mean for the group.

// CatchUp fetches state and entries from a peer (or, failing that, from another member)
// until this node is level with it. A Path does this by itself whenever it is behind.
func (p *Path) CatchUp(ctx context.Context, from string) (err error) {
	return p.fetcher.CatchUp(ctx, from)
}

// A voter that raft leaves behind follows the sync stream beside it, and an observer
// follows nothing else.
const (
	lackingMost = 2 * time.Second  // for how long a quorum may have certified more than raft has delivered
	followMore  = 10 * time.Second // how long a voter that was starved keeps the stream
)

// starvation records when Raft last served this node, and when it last fell short.
type starvation struct {
	p       *Path
	led     time.Time // when raft last had a leader, or did not run
	starved time.Time // when a quorum, or the leader's log, was last far ahead
}

// needed reports whether raft alone does not keep this node up to date.
func (f *starvation) needed() bool {
	p, now := f.p, time.Now()
	x := p.running()
	if x == nil || x.leader() != "" {
		f.led = now
	}
	if x == nil || p.overtaken() {
		return true
	}
	if p.cfg.Prover != nil && p.cfg.Prover.Lacking() > lackingMost || p.state.Final() < p.offers.awaited.Load() {
		f.starved = now
	}
	return x.pollShutOut() || now.Sub(f.led) > p.cfg.Timing.Heartbeat/2 || now.Sub(f.starved) < followMore || x.closed.Load() ||
		p.state.At().Seq < x.cursor.Load().Seq
}

func (v nodeView) Heard(m wire.BeatFrame, queued bool) {
	p := v.p
	if x := p.running(); x == nil {
		p.hear(m.Leader, m.Target)
	} else if m.Leader != "" && !queued && p.state.At().Seq >= m.Target {
		x.markSynced()
	}
	if !p.cfg.Provisional && m.Group.Epoch > 0 {
		p.enterPlain(m.Group)
	}
}

func (v nodeView) Forked() {
	if x := v.p.running(); x != nil {
		x.closed.Store(true)
		_ = x.diverge(x.cursor.Load().Index) // for raft's callers
	}
}

func (v nodeView) DropProvisional() {
	p := v.p
	if p.life.TryLock() {
		defer p.life.Unlock()
		p.abandon()
		return
	}
	p.state.Applying.Lock() // a group begins, and waits for these entries
	defer p.state.Applying.Unlock()
	if p.running() == nil {
		if err := p.state.Revoke(0); err != nil {
			p.Halt(err)
		}
	}
}
