package raftpath

import (
	"sync"
	"sync/atomic"
	"time"
)

// A fixed leader that is Byzantine, or was restored from a copy, can lead in a lower term than
// it has shown one follower. That follower is shut out: its Raft refuses the leader for the rest
// of the group, and one voter cannot cause a reset. It then serves clients as an observer does,
// from the sync stream. The leader still counts as silent, so the follower joins any reset.

// staleTerms records the fixed leader's messages that were refused for their term.
type staleTerms struct {
	last   atomic.Pointer[time.Time]
	warned sync.Once
}

// staleFor is how long such a message counts. Raft pauses for less than one heartbeat timeout
// after a heartbeat has failed.
func (x *run) staleFor() time.Duration { return 2 * x.p.cfg.Timing.Heartbeat }

// noteStale records such a message from a leader that Raft has not heard for so long. One that
// was only delayed past an election causes no warning.
func (x *run) noteStale(leader string, unheard time.Duration) {
	x.stale.last.Store(new(time.Now()))
	if unheard > x.staleFor() {
		x.stale.warned.Do(func() {
			x.p.log.Warn("the leader has gone back to an earlier term: this node follows the attested log until the next reset; restart the leader to cause one", "leader", leader)
		})
	}
}

// shutOutBy is the fixed leader if it has shut this node out and is still heard, and otherwise empty.
func (x *run) shutOutBy() string {
	if last := x.stale.last.Load(); last == nil || time.Since(*last) > x.staleFor() || x.leader() != "" {
		return ""
	}
	return x.fixedLeader()
}

// keepsUpShutOut reports whether this node is shut out, and has what a quorum has certified.
func (x *run) keepsUpShutOut() bool {
	prover := x.p.cfg.Prover
	return x.shutOutBy() != "" && prover != nil && prover.Lacking() <= lackingMost
}
