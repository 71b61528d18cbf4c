package raftpath

// succession is a [Prover] that can know of later epochs than the log has reached, as during a join or a repair.
// The methods are those of node/finality's Service.
type succession interface {
	Overtaken() bool
	Successors(epoch uint64) []string
}

// overtaken reports whether the log is in an epoch that is known to have ended.
func (p *Path) overtaken() bool {
	prover, ok := p.cfg.Prover.(succession)
	return ok && prover.Overtaken()
}

// latestVoters are those among whom this node counts f+1 alike. All voters of an ended epoch may lie.
func (p *Path) latestVoters() []string {
	g := p.Group()
	if len(g.Voters) == 0 { // after a start, only the name of its directory is known
		g.Epoch = 0
	}
	if prover, ok := p.cfg.Prover.(succession); ok {
		if later := prover.Successors(g.Epoch); later != nil {
			return later
		}
	}
	return g.Voters
}
