package raftpath

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/guard"
	"github.com/deliberd/deliberd/raftpath/internal/transport"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

func TestALeaderHandsOver(t *testing.T) {
	testmode.E2E(t)
	c := newCluster(t, 4, quick)
	for alone, tries := 0, 0; alone < 5; tries++ { // a busy machine has elections of its own
		if tries == 20 {
			t.Fatalf("%d of %d handovers took one election", alone, tries)
		}
		old := c.leader()
		w := c.load(2, c.nodes...)
		eventually(t, "some load", func() bool { return w.count() > 20 })
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		term := old.path.Status().Term
		err := old.path.HandOver(ctx)
		cancel()
		before := w.count()
		next := c.leader()
		if err == nil && next != old && next.path.Status().Term == term+1 {
			alone++
		} else {
			t.Logf("from node %d to %d, from term %d to %d: %v", old.i, next.i, term, next.path.Status().Term, err)
		}
		eventually(t, "writes under the next leader", func() bool { return w.count() > before+20 })
		acked := w.end()
		c.same(c.nodes...)
		for action, answer := range acked {
			if got := next.get("a/" + action); got != answer {
				t.Errorf("%q holds %q, acknowledged was %q", action, got, answer)
			}
		}
	}
}

func TestAFailedHandoverLeavesTheLeader(t *testing.T) {
	testmode.E2E(t)
	c := newCluster(t, 3, quick)
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	c.underOneLeader(func(l *node, _ uint64) error {
		if l.path.HandOver(ctx) == nil {
			return errors.New("it was handed over in no time")
		}
		l.submit("still leads")
		return nil
	})
	followers := c.followers()
	f := followers[0]
	if err := f.path.HandOver(context.Background()); err != nil {
		t.Errorf("a follower has nothing to hand over: %v", err)
	}
	// Only the leader names a successor.
	request := binary.BigEndian.AppendUint64([]byte{wire.AskSucceed}, f.path.Status().Term)
	if _, err := f.host.Call(context.Background(), followers[1].id, p2p.Forward,
		append(f.path.running().t.Tagged(request), f.id...)); code(err) != guard.CodeNotLed {
		t.Errorf("a follower that names itself: %v", err)
	}
}

// defeatedHeir is a lone node that has stood for election and then heard the winner. grants asks for its pre-vote.
func defeatedHeir(t *testing.T, timing Timing) (x *run, grants func() bool) {
	d := newDriven(t, 3, timing)
	winner, _ := d.followedLeader()
	heir, other := d.without(winner)[0].path, d.without(winner)[1]
	winner.kill()
	other.kill()
	x = heir.running()
	hear := func(term uint64) {
		if _, err := x.t.Ask(transport.AppendRequest(winner.id, &guard.Append{Term: term})); err != nil {
			t.Fatal(err)
		}
	}
	eventually(t, "the heir to lose its election", func() bool {
		term := x.r.CurrentTerm() + 1
		hear(term) // a later term makes it a follower
		if err := x.standNow(winner.id); err != nil {
			t.Fatal(err)
		}
		hear(term + 1)
		return x.r.State() == raft.Candidate
	})
	return x, func() bool {
		term := x.r.CurrentTerm()
		request := x.t.Tagged(wire.EncodeVote(&guard.Vote{Pre: true, Term: term + 1, LastIndex: x.r.LastIndex() + 1,
			LastTerm: term}))
		return bytes.Equal(heir.receive(other.id, request)(), wire.EncodeVoteReply(term+1, true))
	}
}

func TestAnHeirThatLostItsElectionVotesAfterTheWinnerHasFailed(t *testing.T) {
	testmode.E2E(t)
	_, grants := defeatedHeir(t, quick)
	eventually(t, "the heir's vote", grants)
}

func TestAnHeirThatLostItsElectionKeepsAWinnerThatItHears(t *testing.T) {
	testmode.E2E(t)
	if x, grants := defeatedHeir(t, patient); grants() || x.leader() == "" {
		t.Error("a request for a vote has turned the heir from its leader")
	}
}

func TestARequestForAVoteMakesNoFollowerStand(t *testing.T) {
	testmode.E2E(t)
	d := newFixed(t, 4, quick)
	d.followedLeader()
	d.nodes[0].kill()
	x := d.nodes[1].path.running()
	term := x.r.CurrentTerm() + 10
	if _, err := x.t.Ask(transport.AppendRequest(d.nodes[0].id, &guard.Append{Term: term})); err != nil {
		t.Fatal(err)
	}
	eventually(t, "an election timeout", func() bool {
		x.forgetWinner()
		return time.Since(x.r.LastContact()) > quick.Heartbeat
	})
	if now := x.r.CurrentTerm(); now != term {
		t.Errorf("its term has risen from %d to %d", term, now)
	}
}

// BenchmarkHandover measures for how long no write is acknowledged when the
// leader stops as planned, against the election after a crash.
func BenchmarkHandover(b *testing.B) {
	c := newCluster(b, 4, DefaultTiming)
	var planned []time.Duration
	for b.Loop() {
		l := c.leader()
		other := c.followers()[0]
		other.submit("before")
		began := time.Now()
		if err := l.path.HandOver(context.Background()); err != nil {
			b.Fatal(err)
		}
		other.submit("after")
		planned = append(planned, time.Since(began))
	}
	b.ReportMetric(float64(median(planned).Milliseconds()), "gap-ms")
	b.ReportMetric(float64(median(planned))/float64(DefaultTiming.Heartbeat), "gap/heartbeat")
}
