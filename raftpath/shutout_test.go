//go:build e2e

package raftpath

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/guard"
	"github.com/deliberd/deliberd/raftpath/internal/catchup"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// forgery has the leader of d mislead node 1, whose Raft is x.
type forgery func(d *driven, x *run)

// laterTerm is a forgery after which the follower's Raft has no leader.
func laterTerm(message func(term uint64) []byte) forgery {
	return func(d *driven, x *run) {
		eventually(d.t, "the later term to be taken", func() bool { return d.nodes[0].ask(d.nodes[1], message(x.r.CurrentTerm()+1000)) == nil })
		eventually(d.t, "Raft to have no leader", func() bool { return x.leader() == "" })
		eventually(d.t, "the leader to count as silent", func() bool {
			return x.path().Observe().Unheard > 2*quick.Heartbeat
		})
	}
}

var laterHeartbeat = laterTerm(func(term uint64) []byte { return wire.EncodeAppend(&guard.Append{Term: term}) })

func falseCommit(d *driven, x *run) {
	eventually(d.t, "the commit to be overdue", func() bool {
		term := x.r.CurrentTerm()
		notice := wire.EncodeAppend(&guard.Append{Term: term, Prev: 1 << 40, PrevTerm: term, Commit: 1 << 40})
		return x.path().takeNotice(d.nodes[0].id, x.t.Tagged(notice)) == nil && x.path().lags(1<<39)
	})
}

// falseNoOps are several, because an election would make the first one true.
func falseNoOps(d *driven, x *run) {
	eventually(d.t, "the no-ops to be taken", func() bool {
		term, last := x.r.CurrentTerm(), x.r.LastIndex()
		noOp := &raft.Log{Term: term, Type: raft.LogNoop}
		m := &guard.Append{Term: term, Prev: last, PrevTerm: term, Entries: []*raft.Log{noOp, noOp, noOp}}
		return d.nodes[0].ask(d.nodes[1], wire.EncodeAppend(m)) == nil && x.r.LastIndex() >= last+3
	})
}

func falseAnchor(d *driven, x *run) {
	p := x.path()
	far := wire.Anchor{Index: 1 << 40, Term: x.r.CurrentTerm(), Seq: p.state.Final()}
	noError(d.t, p.reanchor(x, far))
	if got := p.running().disk.Anchors.Get(); got != far {
		d.t.Fatalf("the log continues after %+v, want %+v", got, far)
	}
}

// shutOut returns node 1 once a forgery has shut it out.
func (d *driven) shutOut(forge forgery) *node {
	out := d.nodes[1]
	d.attest("before", d.nodes...)
	d.followedLeader()
	forge(d, out.path.running())
	d.attest("missed", d.without(out)...)
	lacking := &out.path.cfg.Prover.(signing).lacking
	lacking.Store(int64(time.Minute))
	d.same(d.nodes...)
	lacking.Store(0)
	eventually(d.t, "the follower to be shut out", out.path.running().keepsUpShutOut)
	return out
}

func refuseSync(nodes []*node) {
	for _, x := range nodes {
		x.path.cfg.Host.HandleStream(p2p.Sync, func(context.Context, *p2p.Stream) error { return wire.ErrStopped })
	}
}

func TestAFollowerThatIsShutOutServesClients(t *testing.T) {
	t.Parallel()
	for name, forge := range map[string]forgery{
		"a term": laterHeartbeat,
		"a term that only the guard sees": laterTerm(func(term uint64) []byte {
			return wire.Offer{Term: term, Anchor: wire.Anchor{Index: 1, Term: 1, Seq: 0}}.Encode()
		}),
		"a commit index": falseCommit,
		"no-ops":         falseNoOps,
		"an anchor":      falseAnchor,
	} {
		t.Run(name, func(t *testing.T) {
			d := newFixed(t, 4, quick)
			leader, out := d.nodes[0], d.shutOut(forge)
			eventually(t, "the follower to be ready", func() bool { return out.path.Status().CaughtUp })
			if f := (starvation{p: out.path, led: time.Now()}); !f.needed() {
				t.Error("it would leave the sync stream")
			}
			ctx, cancel := context.WithTimeout(t.Context(), patience)
			defer cancel()
			written := make(chan error, 1)
			go func() {
				_, _, err := out.path.Submit(ctx, []byte("forwarded"))
				written <- err
			}()
			eventually(t, "the forwarded action", func() bool { return leader.get("a/forwarded") != "" })
			d.attest("after", d.without(out)...)
			if err := <-written; err != nil {
				t.Errorf("write: %v", err)
			}
			if err := out.path.ReadIndex(ctx); err != nil || out.get("a/after") == "" {
				t.Errorf("a read misses the last write: %v", err)
			}
			leader.kill()
			eventually(t, "the follower to miss the leader", func() bool { return out.path.Status().Leader == "" })
		})
	}
}

func TestAFollowerThatIsShutOutIsReadyOnlyWithTheSyncStream(t *testing.T) {
	d := newFixed(t, 4, quick)
	out := d.nodes[1]
	laterHeartbeat(d, out.path.running())
	out.kill()
	d.attest("missed", d.without(out)...)
	refuseSync(d.without(out))
	out.start()
	d.begin(d.fixedGroup(), out)
	x := out.path.running()
	eventually(t, "the follower to be shut out", func() bool { return x.pollShutOut() && out.path.leaderNow() != "" })
	readyAfter := func(beat wire.BeatFrame) bool {
		(&catchup.Fetch{Client: out.path.fetcher}).Heard(beat)
		return out.path.Status().CaughtUp
	}
	leader := d.nodes[0].id
	if readyAfter(wire.BeatFrame{Leader: leader, Target: 1}) || readyAfter(wire.BeatFrame{}) {
		t.Error("it is ready behind its source, or with a source that has no leader")
	}
	if (&catchup.Fetch{Client: out.path.fetcher,
		Queued: true}).Heard(wire.BeatFrame{Leader: leader}); out.path.Status().CaughtUp {
		t.Error("it is ready after a frame of unknown age")
	}
	eventually(t, "the follower to be ready", func() bool { return readyAfter(wire.BeatFrame{Leader: leader}) })
}

func TestAFollowerIsNoLongerShutOutOnceRaftHasCaughtUp(t *testing.T) {
	d := newFixed(t, 4, patient)
	d.attest("before", d.nodes...)
	x := d.nodes[1].path.running()
	x.out.mu.Lock()
	x.out.behind, x.out.synced = time.Now().Add(-2*shutOutAfter), time.Now()
	x.out.mu.Unlock()
	eventually(t, "Raft to count again", func() bool { return !x.pollShutOut() && !x.keepsUpShutOut() })
}

func TestAFollowerWithoutRaftOrTheSyncStreamIsNotReady(t *testing.T) {
	d := newFixed(t, 4, quick)
	out := d.nodes[1]
	refuseSync(d.without(out))
	out.kill() // which ends the streams that are open
	out.start()
	d.begin(d.fixedGroup(), out)
	d.attest("before", d.nodes...)
	d.followedLeader()
	eventually(t, "the follower to be ready", func() bool { return out.path.Status().CaughtUp })
	laterHeartbeat(d, out.path.running())
	eventually(t, "the follower to be unready", func() bool { s := out.path.Status(); return s.Leader != "" && !s.CaughtUp })
}

func TestAFollowerThatIsSlowToApplyIsNotLevelWithTheSyncStream(t *testing.T) {
	d := newFixed(t, 4, patient)
	slow := d.nodes[1]
	d.attest("before", d.nodes...)
	d.followedLeader()
	x := slow.path.running()
	slow.path.state.Applying.Lock()
	defer slow.path.state.Applying.Unlock()
	d.nodes[0].submit("backlog")
	eventually(t, "a backlog", func() bool { level, _ := x.hasDelivered(x.r.CommitIndex()); return !level })
	began := time.Now()
	(&catchup.Fetch{Client: slow.path.fetcher}).Heard(wire.BeatFrame{Leader: d.nodes[0].id})
	x.out.mu.Lock()
	defer x.out.mu.Unlock()
	if !x.out.synced.Before(began) {
		t.Error("it counts as level")
	}
}

func TestOnlyAFrameThatWasAwaitedIsCurrent(t *testing.T) {
	d := newFixed(t, 4, patient)
	d.attest("before", d.nodes...)
	p := d.nodes[1].path
	s, err := p.cfg.Host.Open(t.Context(), d.nodes[0].id, p2p.Sync)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Reset()
	if err := s.Send(wire.SyncRequest{Seq: p.state.At().Seq}.EncodeAs(wire.SizedVersion)); err != nil {
		t.Fatal(err)
	}
	queued := func() bool {
		f := &catchup.Fetch{Client: p.fetcher, Ctx: t.Context(), S: s}
		if _, err := f.Recv(); err != nil {
			t.Fatal(err)
		}
		return f.Queued
	}
	eventually(t, "a frame that was awaited", func() bool { return !queued() })
	n := 0
	eventually(t, "a frame that was waiting", func() bool {
		for range 3 {
			n++
			d.attest(fmt.Sprint("more", n), d.nodes...)
		}
		return queued()
	})
}
