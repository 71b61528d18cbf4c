package raftpath

import (
	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// Numbers are what an operator watches. They cost no disk and no message.
type Numbers struct {
	Role      Role
	Term      uint64
	Changes   uint64 // how often another leader was heard of since the start
	First     uint64 // position from which on raft's log is needed; positions are as in [Head]
	Last      uint64 // about the position of the log's last entry
	Committed uint64 // … of the last that is known to be committed
	Applied   uint64
	Ordering  int // actions that wait here to be put into an entry
	Forwarded int // actions that wait to be sent to the leader
}

// Numbers are those of this moment.
func (p *Path) Numbers() Numbers {
	seq := p.state.Ordered()
	n := Numbers{Role: Stopped, Changes: p.changes.Load(), Last: wire.IndexOf(seq), Applied: wire.IndexOf(seq),
		Forwarded: p.submitter.Forwards.Waiting()}
	p.mu.Lock()
	x, known, heard := p.run, p.goal, p.heard
	if x == nil && !p.tasks.Stopped() {
		n.Role = Observer
	}
	p.mu.Unlock()
	if x != nil {
		at := *x.cursor.Load()
		n.Role, n.Term, n.Ordering, n.First = roles[x.r.State()], x.r.CurrentTerm(), x.lead.Waiting(), x.disk.Anchors.Get().Seq+1
		n.Last = max(n.Last, wire.IndexOf(at.Near(x.r.LastIndex())))
		// the cursor passes entries that wait for their commit
		if commit := max(heard, x.trueCommit(x.r.CommitIndex())); commit >= at.Index {
			known = max(known, at.Near(commit))
		}
	}
	n.Committed = wire.IndexOf(max(known, seq))
	return n
}

var roles = map[raft.RaftState]Role{raft.Leader: Leader, raft.Candidate: Candidate, raft.Follower: Follower, raft.Shutdown: Stopped}
