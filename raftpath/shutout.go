package raftpath

import (
	"sync"
	"time"

	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// A fixed leader that is Byzantine, or was restored from a copy, can give one follower a term,
// an entry, an anchor or a commit index that its later messages contradict. That follower is
// shut out: Raft does not bring it up to date again, and one voter cannot cause a reset. It then
// serves clients from the sync stream, as an observer does. Its grounds for a reset are unchanged.
const (
	shutOutAfter = 5 * time.Second  // that Raft has been behind without a pause
	warnAfter    = 30 * time.Second // the same, for a warning
)

// shutOut is what one run of Raft records about that. A zero time is none.
type shutOut struct {
	mu      sync.Mutex
	behind  time.Time // since when Raft has been behind
	synced  time.Time // when the sync stream last had nothing more
	refused time.Time // when a message of the leader was last refused for its term
	warned  bool
}

// mark sets one of the times to now.
func (s *shutOut) mark(at *time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	*at = time.Now()
}

// lasted reports whether Raft has been behind for d. The caller holds mu.
func (s *shutOut) lasted(d time.Duration) bool { return !s.behind.IsZero() && time.Since(s.behind) > d }

// recent allows for the pause between two heartbeats, of the leader or of the sync stream.
func (x *run) recent(at time.Time) bool {
	return time.Since(at) < 2*max(x.cfg.Timing.Heartbeat, wire.SyncEvery)
}

// raftIsBehind reports whether a follower of a fixed leader waits for entries from Raft, although it has room.
func (x *run) raftIsBehind() bool {
	at := x.cursor.Load()
	if leader := x.fixedLeader(); leader == "" || leader == x.id {
		return false
	}
	return (x.r.CommitIndex() == 0 || at.Seq < x.state.Final() || x.owner.Lags(at.Index)) &&
		x.cfg.Store.Room() != store.Full
}

// pollShutOut reports whether this node is shut out. Call it several times a second.
func (x *run) pollShutOut() bool {
	s, behind := &x.out, x.raftIsBehind()
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case !behind:
		s.behind = time.Time{}
	case s.behind.IsZero():
		s.behind = time.Now()
	case !s.warned && s.lasted(warnAfter) && x.recent(s.synced):
		s.warned = true
		x.log.Warn("Raft does not keep this node up to date, so it follows the attested log: check its connection to the leader, or restart the leader to cause a reset")
	}
	return s.lasted(shutOutAfter)
}

// markSynced records that the sync stream has nothing more, unless committed entries wait to be
// applied. The attested log does not run ahead of a slow follower that its quorum needs.
func (x *run) markSynced() {
	if level, _ := x.hasDelivered(x.r.CommitIndex()); level {
		x.out.mark(&x.out.synced)
	}
}

// hasSource reports whether new entries would reach this node, through Raft or the sync stream.
func (x *run) hasSource() bool {
	if x.leader() != "" {
		return true
	}
	x.out.mu.Lock()
	defer x.out.mu.Unlock()
	return x.recent(x.out.synced)
}

// keepsUpShutOut reports whether this node is shut out, and level with the sync stream.
func (x *run) keepsUpShutOut() bool {
	x.out.mu.Lock()
	defer x.out.mu.Unlock()
	return x.out.lasted(shutOutAfter) && x.recent(x.out.synced)
}

// refusedLeader is the fixed leader while its messages are refused for their term, and otherwise
// empty. Raft then has no leader, but that one still takes actions.
func (x *run) refusedLeader() string {
	x.out.mu.Lock()
	refused := x.out.refused
	x.out.mu.Unlock()
	if !x.recent(refused) {
		return ""
	}
	return x.fixedLeader()
}
