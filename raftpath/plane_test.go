package raftpath

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/guard"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

func TestRaftsFastPathForHeartbeatsStaysHidden(t *testing.T) {
	testmode.E2E(t)
	c := newCluster(t, 3, quick)
	for _, n := range c.nodes {
		if n.path.running().t.Beat.Load() != nil {
			t.Fatalf("node %d has raft's fast path", n.i)
		}
	}
}

// ask sends one raw message to a node's raft plane.
func (x *node) ask(to *node, frame []byte) error {
	s, err := x.host.Open(context.Background(), to.id, p2p.Raft)
	if err != nil {
		return err
	}
	defer s.Reset()
	s.SetDeadline(time.Now().Add(patience))
	group := to.path.Group().tag()
	if err := s.Send(slices.Concat(frame, group[:])); err != nil {
		return err
	}
	b, err := s.Recv()
	if err != nil {
		return err
	}
	_, err = wire.ParseReply(b)
	return err
}

// isNoVoterAt sends a message to a node's raft plane until it is answered, and
// checks that it is refused.
func (x *node) isNoVoterAt(to *node, what string, frame []byte) {
	x.c.t.Helper()
	eventually(x.c.t, "an answer to "+what, func() bool {
		err := x.ask(to, frame)
		if err == nil {
			x.c.t.Fatalf("node %d took %s of node %d, which is no voter", to.i, what, x.i)
		}
		return code(err) == guard.CodeNotVoter // else the network was too slow
	})
}

func TestOnlyVotersReachRaft(t *testing.T) {
	testmode.E2E(t)
	c := newCluster(t, 3, quick)
	l := c.leader()
	l.submit("one")
	stranger := c.add() // admitted to the network, no voter
	before := l.path.Status()
	for _, y := range c.nodes[:3] {
		last := y.path.running().r.LastIndex()
		for name, frame := range map[string][]byte{
			"an entry": wire.EncodeAppend(&guard.Append{Term: before.Term, Prev: last, PrevTerm: before.Term,
				Commit:  last + 1,
				Entries: []*raft.Log{{Index: last + 1, Term: before.Term, Type: raft.LogCommand, Data: []byte("evil")}}}),
			"a higher term": wire.EncodeAppend(&guard.Append{Term: before.Term + 100}),
			"a vote": wire.EncodeVote(&guard.Vote{Term: before.Term + 100, LastIndex: last + 5,
				LastTerm: before.Term}),
			"a snapshot offer": wire.Offer{Term: before.Term,
				Anchor: wire.Anchor{Index: last + 100, Term: 1, Seq: last + 100}}.Encode(),
		} {
			stranger.isNoVoterAt(y, name, frame)
		}
		if err := stranger.ask(y, []byte{99}); err == nil {
			t.Error("an unknown kind of message was answered")
		}
	}
	notice := wire.EncodeAppend(&guard.Append{Term: before.Term, Prev: 1, PrevTerm: 1, Commit: 1})
	if err := stranger.host.Send(l.id, p2p.Notice, l.path.running().t.Tagged(notice)); err != nil {
		t.Fatal(err)
	}
	l.submit("two")
	c.same(c.nodes[:3]...)
	if now := l.path.Status().Term; now >= before.Term+100 {
		t.Fatalf("the term went from %d to %d", before.Term, now)
	}
}

func TestACommitIsAnnouncedAtOnce(t *testing.T) {
	testmode.E2E(t)
	timing := quick
	timing.CommitTimeout = 5 * time.Second // raft alone would tell them then
	c := newCluster(t, 4, timing)
	l := c.leader()
	l.submit("warm")
	var took []time.Duration
	for i := range 30 {
		began := time.Now()
		_, seq := l.submit(string(rune('a' + i)))
		for _, x := range c.nodes {
			ctx, cancel := context.WithTimeout(context.Background(), patience)
			if err := x.path.WaitApplied(ctx, seq); err != nil {
				t.Fatal(err)
			}
			cancel()
		}
		took = append(took, time.Since(began))
	}
	slices.Sort(took)
	if median := took[len(took)/2]; median >= timing.CommitTimeout {
		t.Fatalf("half of the commits took %v to show on all nodes: no notice came through", median)
	}
}

func TestANoticeThatOvertakesItsEntryIsKept(t *testing.T) {
	testmode.E2E(t)
	c := newCluster(t, 3, quick)
	c.leader().submit("one")
	c.same(c.nodes...)
	var r *run
	c.underOneLeader(func(l *node, term uint64) error {
		r = c.without(l)[0].path.running()
		index := r.r.LastIndex()
		r.t.Serial.Lock()
		defer r.t.Serial.Unlock()
		r.notice(l.id, &guard.Append{Term: term, Prev: index + 1, PrevTerm: term, Commit: index + 1})
		if r.early == nil {
			return errors.New("it was dropped")
		}
		return nil
	})
	c.nodes[0].submit("two")
	eventually(t, "its use", func() bool {
		r.t.Serial.Lock()
		defer r.t.Serial.Unlock()
		return r.early == nil
	})
	c.same(c.nodes...)
}

func TestNoLeaderReplacesWhatANodeHasApplied(t *testing.T) {
	testmode.E2E(t)
	c := newCluster(t, 3, quick)
	c.leader().submit("applied")
	c.same(c.nodes...)
	x := c.followers()[0].path.running()
	held := &raft.Log{}
	if err := x.disk.Logs.GetLog(x.floor(), held); err != nil {
		t.Fatal(err)
	}
	later, other, next := *held, *held, *held
	later.Term++
	other.Data = []byte("another")
	next.Index++
	for name, m := range map[string]struct {
		entry *raft.Log
		want  string
	}{"the same entry": {held, ""}, "one of a later term": {&later, CodeDiverged}, "another of the same term": {&other, CodeDiverged}, "the next": {&next, ""}} {
		err := x.keepsApplied("leader", &guard.Append{Entries: []*raft.Log{m.entry}})
		if r, _ := machine.IsRefusal(err); (r == nil) != (m.want == "") || r != nil && r.Code != m.want {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// A leader that was elected by a lie has other entries than those that are on their
// way to the state machine.
func TestWhatIsCommittedIsNotReplaced(t *testing.T) {
	testmode.E2E(t)
	c := newCluster(t, 1, quick)
	l := c.leader()
	l.submit("committed")
	x := l.path.running()
	last := x.r.CommitIndex()
	if err := x.disk.Logs.DeleteRange(last, last); err == nil {
		t.Error("the log was cut below what is committed")
	}
	if err := x.disk.Logs.GetLog(last, new(raft.Log)); err != nil {
		t.Error(err)
	}
}
