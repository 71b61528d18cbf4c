package raftpath

import (
	"slices"
	"sync"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/raftpath/guard"
	"github.com/deliberd/deliberd/raftpath/internal/transport"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// A follower of a fixed leader applies an entry as soon as it has synced it, so that it signs
// two network delays sooner. The entry is withheld from clients until it is ordered: until
// the leader says that a majority has it, or it is final.

// commits is what one run of Raft knows to be committed.
type commits struct {
	mu    sync.Mutex
	rules views.Commits
	ahead []wire.Anchor // delivered entries that wait for their commit, ascending
}

func (c *commits) change(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f()
}

// trueCommit is how much of a commit index of this node's Raft a majority is known to have.
func (x *run) trueCommit(index uint64) uint64 {
	x.commits.change(func() { index = x.commits.rules.True(index) })
	return index
}

// append rules on a message and gives Raft the part that concerns it. Raft syncs the entries
// before it reads the commit index. The caller holds the transport's serial lock.
func (x *run) append(from string, m, given *guard.Append) (*raft.AppendEntriesResponse, error) {
	if err := x.t.Guard.JudgeAppend(from, m); err != nil {
		return nil, err
	}
	c, request, last := &x.commits, transport.AppendRequest(from, given), given.Prev+uint64(len(given.Entries))
	fixed := from == x.fixedLeader() && x.owner.Resettable()
	c.change(func() { request.LeaderCommitIndex = c.rules.Assume(fixed, last, given.Commit) })
	out, err := x.t.Ask(request)
	r, _ := out.(*raft.AppendEntriesResponse)
	if err == nil && r.Success {
		x.told(last, given.Commit)
	} else if x.t.Ctx.Err() == nil { // otherwise Raft may still be taking the entries
		c.change(func() { c.rules.Refused(x.r.CommitIndex()) })
	}
	return r, err
}

// told takes the commit index of a leader whose log matches this node's up to index last.
func (x *run) told(last, commit uint64) {
	x.commits.change(func() { x.commits.rules.Told(last, commit) })
	x.release()
}

// delivered takes entries that are in the state now, after entry seq.
func (x *run) delivered(logs []*raft.Log, seq uint64) {
	c, ordered := &x.commits, x.state.Ordered()
	c.change(func() {
		for i, l := range logs {
			c.ahead = append(c.ahead, wire.Anchor{Index: l.Index, Term: l.Term, Seq: seq + uint64(i) + 1})
		}
		c.ahead = slices.DeleteFunc(c.ahead, func(a wire.Anchor) bool { return a.Seq <= ordered })
	})
	x.release()
}

// release orders the delivered entries that are committed.
func (x *run) release() {
	c, commit, seq := &x.commits, x.trueCommit(x.r.CommitIndex()), uint64(0)
	c.change(func() {
		for ; len(c.ahead) > 0 && c.ahead[0].Index <= commit; c.ahead = c.ahead[1:] {
			seq = c.ahead[0].Seq
		}
	})
	if seq == 0 {
		return
	}
	// A later group has other entries under these numbers.
	x.state.OrderIf(seq, func() bool { return x.owner.Running() == x })
}
