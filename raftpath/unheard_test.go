//go:build e2e

package raftpath

import (
	"testing"
	"time"

	"github.com/deliberd/deliberd/raftpath/guard"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// leaderless returns a follower whose fixed leader has raised the term and sends nothing
// by itself, and a way to send it messages in the leader's name.
func leaderless(t *testing.T) (x *run, raise func(), send func(frame []byte)) {
	d := newFixed(t, 4, patient)
	d.attest("before", d.nodes...)
	leader, to := d.nodes[0], d.nodes[1]
	leader.path.mute(true)
	x = to.path.running()
	send = func(frame []byte) {
		if err := leader.ask(to, frame); err != nil {
			t.Fatal(err)
		}
	}
	raise = func() {
		term := x.r.CurrentTerm()
		send(wire.EncodeVote(&guard.Vote{Term: term + 1, LastIndex: 1 << 40, LastTerm: term}))
	}
	eventually(t, "Raft to have no leader", func() bool {
		raise()
		return x.leader() == ""
	})
	return x, raise, send
}

func TestAFixedLeaderIsUnheardWhileItKeepsRaftWithoutALeader(t *testing.T) {
	x, raise, send := leaderless(t)
	began := time.Now()
	check := func(what string) {
		t.Helper()
		if passed, o := time.Since(began), x.path().Observe(); o.Unheard < passed {
			t.Errorf("after %s the leader is unheard for %v of %v", what, o.Unheard, passed)
		}
	}
	send(wire.EncodeAppend(&guard.Append{Term: x.r.CurrentTerm() - 1}))
	check("a heartbeat of an earlier term")
	send(wire.EncodeAppend(&guard.Append{Term: x.r.CurrentTerm()}))
	raise()
	check("a term that ends at once")

	passed := time.Since(began)
	answer := x.path().receive(x.fixedLeader(), x.t.Tagged(wire.EncodeAppend(&guard.Append{Term: 1})))
	if o := x.path().Observe(); o.Unheard < passed {
		t.Errorf("while a message waits the leader is unheard for %v of %v", o.Unheard, passed)
	}
	answer()
}

func TestAnActionIsWatchedAlthoughRaftKnowsNoLeader(t *testing.T) {
	x, _, _ := leaderless(t)
	for _, id := range x.otherVoters() { // a node's statuses keep these connections open
		if _, err := x.path().standingOf(id); err != nil {
			t.Fatal(err)
		}
	}
	go x.path().Submit(t.Context(), []byte("action"))
	eventually(t, "the action to be watched", func() bool {
		x.path().submitter.Waits.Age(time.Hour)
		return x.path().watches("action")
	})
}
