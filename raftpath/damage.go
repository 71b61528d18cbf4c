package raftpath

// A node whose Raft log is damaged leaves its group, and keeps what it has applied.

// logLost leaves the group of a damaged directory, unless a later one has begun.
func (p *Path) logLost(dir string) {
	p.life.Lock()
	defer p.life.Unlock()
	if p.homes.Latest().Dir != dir || p.ctx.Err() != nil {
		return
	}
	if err := p.leaveDamagedLog(); err != nil && p.ctx.Err() == nil {
		p.Halt(err)
	}
}

// leaveDamagedLog stops Raft, and saves the applied entries that only its log had. The caller holds life.
func (p *Path) leaveDamagedLog() error {
	if p.running() != nil {
		if err := p.leaveRaft(); err != nil {
			return err
		}
	}
	p.state.Applying.Lock()
	defer p.state.Applying.Unlock()
	return p.state.KeepTail()
}

// LogDamage is why this node stays out of its Raft group, or "" if its log is not damaged.
func (p *Path) LogDamage() string {
	return p.homes.LogDamage(p.Group().dirName())
}
