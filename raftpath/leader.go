package raftpath

import (
	"cmp"

	"github.com/hashicorp/raft"
)

// A node knows its leader from Raft, or from the sync stream while Raft does not run.

// leaderNow is who leads as far as this node knows; empty when it does not.
func (p *Path) leaderNow() string {
	if x := p.running(); x != nil {
		return cmp.Or(x.leader(), x.refusedLeader())
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.hint
}

// hear remembers who leads and how far the log is, for a node that runs no raft.
func (p *Path) hear(leader string, goal uint64) {
	p.mu.Lock()
	changed := leader != "" && leader != p.hint
	p.hint, p.goal = leader, goal
	p.mu.Unlock()
	if changed {
		p.newLeader(leader)
	}
}

// newLeader is called once [Path.leaderNow] returns a new leader. It does not block.
func (p *Path) newLeader(leader string) {
	p.changes.Add(1)
	p.calls.KeepOnly(leader)
}

// watchLeaders hears of each leader. raft calls the filter for every
// observation; nothing is sent.
func (p *Path) watchLeaders(r *raft.Raft) {
	r.RegisterObserver(raft.NewObserver(nil, false, func(o *raft.Observation) bool {
		if l, ok := o.Data.(raft.LeaderObservation); ok && l.LeaderID != "" {
			p.newLeader(string(l.LeaderID))
		}
		return false
	}))
}
