package raftpath

import "github.com/hashicorp/raft"

// Numbers are what an operator watches. They cost no disk and no message.
type Numbers struct {
	Role      Role
	Term      uint64
	Changes   uint64 // how often another leader was heard of since the start
	First     uint64 // raft index from which on the log is kept, where this run has cut it
	Last      uint64 // raft index of the log's last entry
	Committed uint64 // … of the last that is known to be committed
	Applied   uint64
	Ordering  int // actions that wait here to be put into an entry
	Forwarded int // actions that wait to be sent to the leader
}

// Numbers are those of this moment.
func (p *Path) Numbers() Numbers {
	head := p.Head()
	n := Numbers{Role: Stopped, Term: head.Term, Changes: p.changes.Load(), Last: head.Index, First: p.dumps.first.Load(), Applied: head.Index, Forwarded: p.forwards.waiting()}
	p.mu.Lock()
	x, known := p.run, max(p.heard, p.goal)
	if x == nil && p.catching == nil && !p.shut {
		n.Role = Observer
	}
	p.mu.Unlock()
	if x != nil {
		n.Role, n.Term, n.Last, n.Ordering = roles[x.r.State()], x.r.CurrentTerm(), x.r.LastIndex(), x.lead.waiting()
		known = max(known, x.r.CommitIndex())
	}
	n.Committed = max(known, head.Index)
	return n
}

var roles = map[raft.RaftState]Role{raft.Leader: Leader, raft.Candidate: Candidate, raft.Follower: Follower, raft.Shutdown: Stopped}

func (q *proposer) waiting() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.queue)
}

func (f *forwarder) waiting() (n int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, l := range f.to {
		n += len(l.queue)
	}
	return n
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
