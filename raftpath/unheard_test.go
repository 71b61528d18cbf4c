package raftpath

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/raftpath/guard"
)

// leaderless returns a follower whose fixed leader has raised the term and sends nothing
// by itself, and a way to send it messages in the leader's name.
func leaderless(t *testing.T) (x *run, raise func(), send func(frame []byte)) {
	d := newFixed(t, 4, patient)
	d.order("before", d.nodes...)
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
		send(encodeVote(&guard.Vote{Term: term + 1, LastIndex: 1 << 40, LastTerm: term}))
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
		if passed, o := time.Since(began), x.p.Observe(); o.Unheard < passed {
			t.Errorf("after %s the leader is unheard for %v of %v", what, o.Unheard, passed)
		}
	}
	send(encodeAppend(&guard.Append{Term: x.r.CurrentTerm() - 1}))
	check("a heartbeat of an earlier term")
	send(encodeAppend(&guard.Append{Term: x.r.CurrentTerm()}))
	raise()
	check("a term that ends at once")

	passed := time.Since(began)
	answer := x.p.receive(x.fixedLeader(), x.t.tagged(encodeAppend(&guard.Append{Term: 1})))
	if o := x.p.Observe(); o.Unheard < passed {
		t.Errorf("while a message waits the leader is unheard for %v of %v", o.Unheard, passed)
	}
	answer()
}

func TestAnActionWaitsForAFixedLeaderThatRaftDoesNotKnow(t *testing.T) {
	x, _, _ := leaderless(t)
	w := x.p.waits.add([]byte("action"), false)
	if r := x.p.once(context.Background(), w); code(r.err) != CodeNoLeader || x.p.Observe().Waiting == 0 {
		t.Errorf("the action gets %v, and is not timed", r.err)
	}
}

func TestWasteThatAFixedLeaderCausesIsNoLoad(t *testing.T) {
	for _, kind := range []string{"terms", "no-ops", "no-ops before a command", "uncommitted entries", "unpaid entries"} {
		t.Run(kind, func(t *testing.T) {
			x, _, send := leaderless(t)
			busy := func() bool {
				g := &x.p.gauges
				g.mu.Lock()
				g.loaded, g.window = true, time.Now().Add(time.Hour)
				g.mu.Unlock()
				return x.p.Observe().Busy
			}
			eventually(t, "load to count", busy)
			for range 4 * wasteBurst {
				term, last := x.r.CurrentTerm(), x.r.LastIndex()
				m := &guard.Append{Term: term, Prev: last}
				m.PrevTerm, _ = x.termAt(last)
				switch stamp := x.p.pos.get().stamp; kind {
				case "terms":
					m.Term++
				case "no-ops":
					m.Commit, m.Entries = last, []*raft.Log{{Term: term, Type: raft.LogNoop}}
				case "no-ops before a command":
					m.Commit, m.Entries = last+2, []*raft.Log{{Term: term, Type: raft.LogNoop}, {Term: term, Data: encodeEntry(0, 0, stamp, [][]byte{[]byte(fmt.Sprint("paid", last))})}}
				case "uncommitted entries":
					m.Entries = []*raft.Log{{Term: term, Data: encodeEntry(0, 0, stamp, nil)}}
				default:
					m.Commit, m.Entries = last+1, []*raft.Log{{Term: term, Data: encodeEntry(0, 0, stamp, [][]byte{unpaidAction(wasteOfWrite)})}}
				}
				send(encodeAppend(m))
				eventually(t, "committed entries to be applied", func() bool { return kind != "unpaid entries" || x.cursor.Load().index > last })
				if !busy() {
					return
				}
			}
			t.Error("the follower counts as busy")
		})
	}
}

func TestALeaderSiftsBeforeForwardedWasteEndsItsExcuse(t *testing.T) {
	d := newFixed(t, 4, patient)
	d.order("before", d.nodes...)
	x := d.nodes[0].path.running()
	q := &proposer{x: x}
	if q.careful() {
		t.Fatal("it sifts without waste")
	}
	x.waste.left.SetLimit(1) // next to nothing refills
	if x.waste.add(wasteBurst * wasteOfWrite * 3 / 4); !q.careful() || x.waste.exceeded() {
		t.Errorf("it sifts: %t; the waste is exceeded: %t", q.careful(), x.waste.exceeded())
	}
}
