package raftpath

import (
	"time"

	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/propose"
	"github.com/deliberd/deliberd/raftpath/internal/raftlog"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// The parts outlast each run of Raft, so they reach the present run through this view.

// nodeView implements the parts' interfaces and callbacks, which must not become public methods of Path.
type nodeView struct{ p *Path }

func (v nodeView) Voters() []string       { return v.p.Group().Voters }
func (v nodeView) LatestVoters() []string { return v.p.latestVoters() }
func (v nodeView) Leader() string         { return v.p.leaderNow() }
func (v nodeView) Resettable() bool       { return v.p.resettable() }
func (v nodeView) Overtaken() bool        { return v.p.overtaken() }
func (v nodeView) RaftRuns() bool         { return v.p.running() != nil }

func (v nodeView) diskInUse() *raftlog.Disk {
	if x := v.p.running(); x != nil {
		return x.disk
	}
	return nil
}

func (v nodeView) openGroupLeader() string {
	if x := v.p.running(); x != nil && !x.closed.Load() {
		return x.leader()
	}
	return ""
}

func (v nodeView) offer(action *propose.Pending) error {
	if x := v.p.running(); x != nil {
		return x.lead.Add(action)
	}
	return wire.ErrStopped
}

func (v nodeView) confirmed() (uint64, error) {
	if x := v.p.running(); x != nil {
		return x.confirmed()
	}
	return 0, wire.NotLeader("")
}

func (v nodeView) tickIfOlder(maxAge time.Duration) {
	if x := v.p.running(); x != nil {
		x.lead.TickIfOlder(maxAge)
	}
}

func (v nodeView) onOrdering(outcomes []apply.Outcome, entries [][]byte) {
	v.p.submitter.Waits.AnswerAll(v.p.inspector, v.p.state.Final(), outcomes, entries)
}

// onFinal first wakes a proposer that gathers actions until its last entry is final.
func (v nodeView) onFinal(outcomes []apply.Outcome) {
	if x := v.p.running(); x != nil && x.lead.Waiting() > 0 {
		x.lead.Rouse()
	}
	if v.p.cfg.OnFinal != nil {
		v.p.cfg.OnFinal(outcomes)
	}
}

// These methods complete runOwner.

func (v nodeView) Running() *run                                { return v.p.running() }
func (v nodeView) Dismiss(x *run)                               { v.p.dismiss(x) }
func (v nodeView) StandingOf(id string) (wire.Standing, error)  { return v.p.standingOf(id) }
func (v nodeView) HeardCommit(index, applied uint64)            { v.p.heardCommit(index, applied) }
func (v nodeView) Lags(applied uint64) bool                     { return v.p.lags(applied) }
func (v nodeView) Closing(entry []byte) (wire.PlainGroup, bool) { return v.p.closing(entry) }
func (v nodeView) EnterPlain(next wire.PlainGroup)              { v.p.enterPlain(next) }
