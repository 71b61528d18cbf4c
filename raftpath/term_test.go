package raftpath

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"

	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/internal/transport"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// newHoldingCluster can keep entries from arriving after hold(true): what is
// proposed then is in the leader's log and is not committed. Heartbeats and
// votes pass.
func newHoldingCluster(t *testing.T, n int) (c *cluster, hold func(bool)) {
	c = newCluster(t, n, quick)
	var held atomic.Bool
	for _, x := range c.nodes {
		path := x.path
		x.host.HandleStream(p2p.Raft, func(_ context.Context, s *p2p.Stream) error {
			return transport.AnswerWith(path.ctx, path.cfg.Timing.RPC, func(from string, frame []byte) func() []byte {
				if frame[0] == wire.KindAppend && held.Load() {
					if m, err := wire.DecodeAppend(frame[1 : len(frame)-len(wire.Tag{})]); err != nil ||
						len(m.Entries) > 0 {
						return func() []byte { return wire.RefusalReply(errors.New("entries are held back")) }
					}
				}
				return path.receive(from, frame)
			}, s)
		})
	}
	return c, func(on bool) {
		for _, x := range c.running() {
			x.path.running().t.ResetAll() // streams from before the change above
		}
		held.Store(on)
	}
}

// Until then it may not know of what the leader before it has acknowledged.
func TestANewLeaderServesNobodyBeforeItHasCommittedInItsTerm(t *testing.T) {
	c, hold := newHoldingCluster(t, 3)
	c.leader().submit("one")
	c.same(c.nodes...)
	hold(true)
	old := c.leader() // after the hold, for a busy machine may change it
	rest := c.without(old)
	old.kill()
	var err error
	eventually(t, "a leader that is asked for a read", func() bool {
		for _, x := range rest {
			r := x.path.running()
			if _, ok := r.settled(); ok {
				t.Fatal("a leader that has committed nothing in its term takes actions")
			}
			if _, err = r.confirmed(); code(err) != CodeNotLeader {
				return true
			}
		}
		return false
	})
	if code(err) != CodeNotReady {
		t.Errorf("it answers: %v", err)
	}
	hold(false)
	for _, x := range rest {
		if err := x.path.ReadIndex(t.Context()); err != nil {
			t.Error(err)
		}
	}
	rest[0].submit("two")
	c.same(rest...)
}

func TestALeaderIsConfirmedByAMajorityAndNoFewer(t *testing.T) {
	c := newCluster(t, 4, quick)
	c.leader().submit("one")
	c.followers()[0].kill()
	var l *node
	var term uint64
	eventually(t, "three of four to confirm who leads", func() bool {
		l = c.leader()
		at, ok := l.path.running().leads()
		term = at
		return ok && l.path.running().confirm(term) == nil
	})
	other := c.followers()[0]
	l.host.Cut(other.id)
	other.host.Cut(l.id)
	if err := l.path.running().confirm(term); err == nil {
		t.Error("two of four are enough")
	}
}
