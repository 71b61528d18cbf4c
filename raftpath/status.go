package raftpath

import "github.com/deliberd/deliberd/raftpath/internal/wire"

// Status is a view of this moment.
func (p *Path) Status() Status {
	at, g := p.state.At(), p.Group()
	s := Status{Role: Stopped, Generation: g.Generation, Index: wire.IndexOf(at.Seq), Seq: at.Seq, Stamp: at.Stamp,
		Voters: g.Voters,
		Leader: p.leaderNow(), Cramped: p.rations(), Fatal: p.Fatal()}
	p.mu.Lock()
	x, gone, goal := p.run, p.gone, p.goal
	p.mu.Unlock()
	s.Removed = gone
	if x == nil {
		if p.ctx.Err() == nil {
			s.Role, s.CaughtUp = Observer, s.Leader != "" && at.Seq > 0 && at.Seq >= goal
		}
		return s
	}
	s.Term, s.Role = x.r.CurrentTerm(), roles[x.r.State()]
	s.CaughtUp = (x.keepsUp() || x.keepsUpShutOut()) && x.hasSource() && s.Leader != "" && !gone
	return s
}

// keepsUp reports whether this node has caught up since raft began, and has not fallen
// behind for long. Under load there is nearly always a commit that is being applied.
func (x *run) keepsUp() bool {
	commit, at := x.r.CommitIndex(), *x.cursor.Load()
	level, err := x.hasDelivered(commit)
	if err != nil || commit == 0 || x.state.At().Seq < at.Seq {
		return false
	}
	if level || x.closed.Load() {
		x.level.Store(true)
		at.Index = max(at.Index, commit) // the rest are raft's own entries
	}
	x.owner.HeardCommit(commit, at.Index)
	return x.level.Load() && !x.owner.Lags(at.Index)
}
