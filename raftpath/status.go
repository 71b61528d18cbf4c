package raftpath

// Status is a view of this moment.
func (p *Path) Status() Status {
	head, seq, stamp := p.pos.get()
	s := Status{Role: Stopped, Generation: head.Generation, Index: head.Index, Term: head.Term, Seq: seq, Stamp: stamp, Cramped: p.cramped.Load(), Fatal: p.Fatal()}
	if config, err := head.configuration(); err == nil {
		s.Voters = voters(config)
	}
	s.Leader = p.leaderNow()
	x := p.running()
	p.mu.Lock()
	catching, gone, goal := p.catching != nil, p.gone, p.goal
	p.mu.Unlock()
	if x == nil {
		if !catching && p.ctx.Err() == nil {
			s.Role = Observer
			s.CaughtUp = s.Leader != "" && head.Index > 0 && head.Index >= goal
		}
		return s
	}
	s.Term = x.r.CurrentTerm()
	s.Voters = voters(x.r.GetConfiguration().Configuration())
	s.Role = roles[x.r.State()]
	s.Removed = gone
	need, err := x.lastCommand(x.r.CommitIndex())
	if err == nil && x.r.CommitIndex() > 0 {
		s.CaughtUp = x.keepsUp(head.Index, need) && s.Leader != "" && !gone
	}
	return s
}

// keepsUp reports whether this node has caught up since raft began, and has not fallen
// behind for long. Under load there is nearly always a commit that is being applied.
func (x *run) keepsUp(applied, committed uint64) bool {
	if applied >= committed {
		x.level.Store(true)
	}
	x.p.heardCommit(committed)
	return x.level.Load() && !x.p.lags(applied)
}
