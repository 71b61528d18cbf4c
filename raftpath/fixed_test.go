package raftpath

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/guard"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// fixedGroup is generation 1 of a driven cluster, which node 0 leads.
func (d *driven) fixedGroup() Group {
	g := d.group(1, 1, wire.LogHead{})
	g.Leader = func() (string, error) { return d.nodes[0].id, nil }
	return g
}

func newFixed(t *testing.T, n int, timing Timing, tune ...func(*Config)) *driven {
	d := newDriven(t, n, timing, tune...)
	d.begin(d.fixedGroup(), d.nodes...)
	if l := d.leader(); l != d.nodes[0] {
		t.Fatalf("node %d leads", l.i)
	}
	return d
}

// Under patient timings no lease ends, so only a message could change the term.
func TestAFollowerCannotChangeTheTermOfAFixedLeader(t *testing.T) {
	testmode.E2E(t)
	d := newFixed(t, 4, patient)
	d.order("before", d.nodes...)
	term := d.nodes[0].path.Status().Term
	evil := d.capture(func(frame []byte) []byte {
		if frame[0] == wire.KindVote {
			return wire.EncodeVoteReply(term+1, false)
		}
		return wire.EncodeAppendReply(&raft.AppendEntriesResponse{Term: term + 1})
	})
	d.goesOn(func(to *node) {
		for _, m := range [][]byte{
			wire.EncodeVote(&guard.Vote{Term: term + 1, LastIndex: 1 << 40, LastTerm: term}),
			wire.EncodeVote(&guard.Vote{Term: term + 1, LastIndex: 1 << 40, LastTerm: term, Pre: true}),
			wire.EncodeAppend(&guard.Append{Term: term + 1}),
			wire.EncodeAppend(&guard.Append{Term: term - 1}),
			wire.Offer{Term: term + 1, Anchor: wire.Anchor{Index: 1 << 40, Term: 1, Seq: 1 << 40}}.Encode(),
		} {
			if err := evil.ask(to, m); code(err) != guard.CodeNotLed {
				t.Errorf("node %d responds to a message of kind %d with %v", to.i, m[0], err)
			}
		}
	})
	for _, x := range d.running() {
		if s := x.path.Status(); s.Term != term || s.Leader != d.nodes[0].id {
			t.Errorf("node %d is in term %d under %s", x.i, s.Term, s.Leader)
		}
	}
}

func TestFollowersWaitForTheirFixedLeaderWhichLeadsAgainAfterARestart(t *testing.T) {
	testmode.E2E(t)
	d := newFixed(t, 4, quick)
	d.order("before", d.nodes...)
	leader, follower := d.nodes[0], d.nodes[1]
	leader.kill()
	term := follower.path.Status().Term
	eventually(t, "several election timeouts", func() bool { return follower.path.Observe().Unheard > 4*quick.Election })
	if o, s := follower.path.Observe(), follower.path.Status(); !o.Fixed || o.Alive || o.Leader != leader.id || s.Term != term || s.Leader != "" {
		t.Fatalf("without its leader a follower sees %+v and says %+v", o, s)
	}

	leader.start()
	g := d.fixedGroup()
	g.Leader = func() (string, error) { return "", nil } // the stored one counts
	d.begin(g, leader)
	d.order("after", d.nodes...)
	if l := d.leader(); l != leader || !leader.path.Observe().Fixed {
		t.Errorf("node %d leads", l.i)
	}
	eventually(t, "the leader to be heard", func() bool { return follower.path.Observe().Alive })
}

func TestAFixedLeaderLeadsAgainAfterItHasLostItsMajority(t *testing.T) {
	testmode.E2E(t)
	d := newFixed(t, 4, quick)
	leader := d.nodes[0]
	for _, x := range d.nodes[1:] {
		leader.host.Cut(x.id)
	}
	term := leader.path.Status().Term
	eventually(t, "the leader to stand again", func() bool { return leader.path.Status().Term > term })
	for _, x := range d.nodes[1:] {
		leader.host.Heal(x.id)
	}
	d.order("after", d.nodes...)
}

func TestAFollowerReplacesNoEntryOfAFixedLeader(t *testing.T) {
	testmode.E2E(t)
	d := newFixed(t, 4, patient)
	d.order("before", d.nodes...)
	leader, to := d.nodes[0], d.nodes[1]
	x := to.path.running()
	leader.path.mute(true)
	last, term := x.r.LastIndex(), x.r.CurrentTerm()
	entry := func(term uint64, action string) []byte {
		data := encodeEntry(0, 0, to.path.state.At().Stamp, [][]byte{[]byte(action)})
		return wire.EncodeAppend(&guard.Append{Term: term, Prev: last, PrevTerm: x.r.CurrentTerm(),
			Entries: []*raft.Log{{Term: term, Data: data}}})
	}
	first, second := entry(term, "uncommitted"), entry(term+1, "in its place")
	if err := leader.ask(to, first); err != nil || x.r.LastIndex() != last+1 {
		t.Fatalf("the first entry: %v", err)
	}
	if err := leader.ask(to, second); code(err) != CodeDiverged {
		t.Errorf("the second entry: %v", err)
	}
}

func TestAFixedLeaderCannotRepeatATimeThatIsAhead(t *testing.T) {
	testmode.E2E(t)
	var ahead atomic.Int64
	d := newFixed(t, 4, patient, func(cfg *Config) {
		cfg.RawStamps, cfg.Clock = true, func() machine.Stamp { return machine.Stamp(time.Now().UnixMilli() + ahead.Load()) }
	})
	ahead.Store((8 * time.Hour).Milliseconds())
	d.order("ahead", d.nodes...)
	leader, to := d.nodes[0], d.nodes[1]
	leader.path.mute(true)
	ahead.Store(0)
	x := to.path.running()
	term, data := x.r.CurrentTerm(), encodeEntry(0, 0, to.path.state.At().Stamp, [][]byte{[]byte("again")})
	after := func(prev uint64) []byte {
		return wire.EncodeAppend(&guard.Append{Term: term, Prev: prev, PrevTerm: term,
			Entries: []*raft.Log{{Term: term, Data: data}}})
	}
	if err := leader.ask(to, after(x.r.LastIndex()+5)); err != nil { // or the leader never learns where the log ends
		t.Errorf("an entry after a gap is judged: %v", err)
	}
	if err := leader.ask(to, after(x.r.LastIndex())); code(err) != guard.CodeClock {
		t.Errorf("got %v", err)
	}
}

func TestALeaderResignsOnlyOnceAllItsEntriesAreFinal(t *testing.T) {
	testmode.E2E(t)
	d := newFixed(t, 4, patient)
	head, leader := d.order("ordered", d.nodes...), d.nodes[0]
	done := make(chan error, 1)
	go func() { done <- leader.path.HandOver(context.Background()) }()
	eventually(t, "the leader to stop proposing", func() bool {
		return code(leader.path.running().lead.Accepts("")) == CodeNotLeader
	})
	for range 20 {
		if _, err := leader.path.standingOf(d.nodes[1].id); err != nil || leader.path.Observe().Resigned {
			t.Fatalf("resigned before the entry is final, or %v", err)
		}
	}
	leader.path.Finalize(head.Size)
	eventually(t, "the resignation", func() bool { return leader.path.Observe().Resigned })
	d.begin(d.group(1, 2, head), d.nodes...)
	if err := <-done; err != nil {
		t.Error(err)
	}
}

func TestALeaderThatNobodyCanReplaceKeepsLeading(t *testing.T) {
	testmode.E2E(t)
	d := newFixed(t, 4, patient)
	d.nodes[3].kill()
	leader := d.nodes[0]
	eventually(t, "the connection to end", func() bool { return !leader.path.running().replaceable(false) })
	if err := leader.path.HandOver(context.Background()); code(err) != CodeNoLeader {
		t.Errorf("the handover: %v", err)
	}
	d.order("after", d.nodes[:3]...)
}

func TestALeaderThatStaysResignsAlthoughAFollowerIsDown(t *testing.T) {
	testmode.E2E(t)
	d := newFixed(t, 4, patient)
	head, leader := d.attest("before", d.nodes...), d.nodes[0]
	d.nodes[3].kill()
	eventually(t, "the connection to end", func() bool { return !leader.path.running().replaceable(false) })
	done := make(chan error, 1)
	go func() { done <- leader.path.Resign(context.Background()) }()
	eventually(t, "the resignation", func() bool { return len(done) > 0 || leader.path.Observe().Resigned })
	d.begin(d.group(1, 2, head), d.nodes[:3]...)
	if err := <-done; err != nil {
		t.Error(err)
	}
}

func TestVotersThatAllowElectionsOrderWithoutTheirFixedLeader(t *testing.T) {
	testmode.E2E(t)
	d := newFixed(t, 5, quick)
	d.nodes[0].kill()
	d.nodes[1].kill()
	for _, x := range d.running() {
		x.path.AllowElections()
	}
	d.order("after", d.running()...)
	if o := d.nodes[2].path.Observe(); o.Fixed || !o.Elected {
		t.Errorf("%+v", o)
	}
}

func TestAResetSubmitsAllEntriesAgainThatAFollowerHasNotApplied(t *testing.T) {
	testmode.E2E(t)
	d := newFixed(t, 4, patient)
	d.order("before", d.nodes...)
	leader, to := d.nodes[0], d.nodes[1]
	x := to.path.running()
	leader.path.mute(true)
	m := &guard.Append{Term: x.r.CurrentTerm(), Prev: x.r.LastIndex(), PrevTerm: x.r.CurrentTerm()}
	for i := range 30 {
		m.Entries = append(m.Entries, &raft.Log{Term: m.Term,
			Data: encodeEntry(0, 0, to.path.state.At().Stamp, [][]byte{{'a', byte('A' + i)}})})
	}
	if err := leader.ask(to, wire.EncodeAppend(m)); err != nil {
		t.Fatal(err)
	}
	d.begin(d.group(1, 2, to.head()), d.nodes...)
	eventually(t, "the last action", func() bool { return to.get("a/a"+string(rune('A'+29))) != "" })
}

func TestAFollowerOfAFixedLeaderAsksForNoVote(t *testing.T) {
	testmode.E2E(t)
	d := newFixed(t, 4, patient)
	var reply raft.RequestPreVoteResponse
	err := d.nodes[1].path.running().t.RequestPreVote(raft.ServerID(d.nodes[2].id), "", &raft.RequestPreVoteRequest{Term: 9}, &reply)
	if err != nil || reply.Granted || reply.Term != 9 { // the other voter would refuse with an error
		t.Errorf("%+v, %v", reply, err)
	}
}

func TestALeaderIsHeardWhileItsMessageWaitsForThisNode(t *testing.T) {
	testmode.E2E(t)
	d := newFixed(t, 4, quick)
	d.order("before", d.nodes...)
	x := d.nodes[1].path.running()
	x.t.Serial.Lock() // as a slow disk holds it
	defer x.t.Serial.Unlock()
	eventually(t, "a waiting heartbeat", func() bool {
		x.led.mu.Lock()
		defer x.led.mu.Unlock()
		return x.led.pending > 0
	})
	if first, second := x.path().Observe(), x.path().Observe(); second.Unheard != first.Unheard {
		t.Errorf("unheard for %v, and then for %v", first.Unheard, second.Unheard)
	}
}

func TestAGroupThatIsResumedWithoutSignaturesLosesItsFixedLeader(t *testing.T) {
	testmode.E2E(t)
	d := newFixed(t, 4, quick)
	x := d.nodes[1]
	for _, g := range []Group{d.group(1, 1, wire.LogHead{}), d.fixedGroup()} {
		x.kill()
		x.start()
		if d.begin(g, x); !x.path.Observe().Elected {
			t.Errorf("the leader is still fixed; Leader is set: %t", g.Leader != nil)
		}
	}
}
