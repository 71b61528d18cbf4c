package raftpath

import (
	"bytes"
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
)

// A member serves true entries at invented places, and a configuration in which
// it is the only voter, and says the same when asked for the place.
func misplacing(t *testing.T, liar *node) {
	t.Helper()
	alone := raft.EncodeConfiguration(configurationOf([]string{liar.id}))
	liar.host.Handle(p2p.Forward, func(ctx context.Context, from string, request []byte) ([]byte, error) {
		if len(request) > 0 && request[0] == askPlace {
			return place{head: Head{Index: 5000, Term: 1, Config: alone, ConfigIndex: 5000}}.encode(), nil
		}
		return liar.path.serveForward(ctx, from, request)
	})
	liar.host.HandleStream(p2p.Sync, func(ctx context.Context, s *p2p.Stream) error {
		request, err := s.Recv()
		if err != nil {
			return err
		}
		at, err := decodeSyncRequest(request)
		if err != nil {
			return err
		}
		var frame entriesFrame
		seq := uint64(0)
		for index := uint64(1); index <= liar.path.Head().Index; index++ {
			l := new(raft.Log)
			if err := liar.path.running().disk.logs.GetLog(index, l); err != nil {
				return err
			}
			if l.Type == raft.LogCommand {
				seq++
			}
			if l.Type == raft.LogConfiguration {
				l.Data = alone
			} else if l.Type != raft.LogCommand || seq <= at.seq {
				continue
			}
			l.Index = at.index + 1000 + index
			frame.entries = append(frame.entries, l)
		}
		if seq > at.seq {
			if frame.check, err = liar.path.checkpoint(seq); err != nil {
				return err
			}
			if frame.proof, err = liar.path.cfg.Prover.ProveLog(ctx, frame.check, 1); err != nil {
				return err
			}
		}
		frame.target = frame.entries[len(frame.entries)-1].Index
		if err := s.Send(frame.encode()); err != nil {
			return err
		}
		_, err = s.Recv()
		return err
	})
}

func TestNoSingleMemberPlacesANewcomersLog(t *testing.T) {
	c := notarized(t, 4)
	c.write(5, "entry")
	c.same(c.nodes...)
	liar, x := c.followers()[0], c.add()
	misplacing(t, liar)
	x.open()
	if _, err := x.path.fetchFrom(t.Context(), liar.id, func(p Progress) bool { return p.Done }); err != nil {
		t.Fatal(err)
	}
	if head, others := x.path.Head(), liar.path.Head(); head.Index != others.Index || string(head.Config) != string(others.Config) {
		t.Errorf("the newcomer's log ends at %d, the others' at %d", head.Index, others.Index)
	}
	if placed, err := x.path.placed(); !placed || err != nil {
		t.Errorf("after the voters' word its place is known: %v, %v", placed, err)
	}
	x.start()
	c.reconcile(c.nodes...)
	eventually(t, "five voters", func() bool { return len(x.voters()) == 5 })
	x.submit("from the fifth")
	c.same(c.nodes...)
}

// One of four answers, and says what it likes.
func TestOneVotersWordPlacesNothing(t *testing.T) {
	c := notarized(t, 4)
	x := c.add()
	x.open()
	for i, v := range c.nodes[:4] {
		v.host.Handle(p2p.Forward, func(context.Context, string, []byte) ([]byte, error) {
			if i > 0 {
				return nil, errStopped
			}
			return place{head: Head{Index: 7}}.encode(), nil
		})
	}
	if l, err := x.path.askPlace(t.Context(), 1); code(err) != CodeNotReady {
		t.Errorf("one voter is believed: %+v, %v", l.head, err)
	}
}

func TestANodeStopsAskingForAPlaceThatTheVotersHaveForgotten(t *testing.T) {
	c := notarized(t, 4)
	x := c.add()
	x.open()
	x.path.cfg.Timing.RPC = time.Hour
	forget := func(v *node) {
		v.host.Handle(p2p.Forward, func(context.Context, string, []byte) ([]byte, error) { return nil, compacted() })
	}
	forget(c.nodes[0])
	if _, err := x.path.askPlace(t.Context(), 0); code(err) != CodeNotReady {
		t.Errorf("one voter is believed: %v", err)
	}
	forget(c.nodes[1])
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if _, err := x.path.settle(ctx); code(err) != CodeCompacted || ctx.Err() != nil {
		t.Errorf("it gives up with %v (%v)", err, ctx.Err())
	}
}

// A process ends before the voters have said where its state stands.
func TestRaftDoesNotRunAtAPlaceThatOneMemberTold(t *testing.T) {
	c := notarized(t, 4)
	c.write(5, "entry")
	c.same(c.nodes...)
	x := c.followers()[0]
	x.kill()
	c.write(5, "while it was away")
	x.open()
	l := new(raft.Log)
	honest := c.leader().path
	for index := x.path.Head().Index + 1; l.Type != raft.LogCommand || l.Index == 0; index++ {
		if err := honest.running().disk.logs.GetLog(index, l); err != nil {
			t.Fatal(err)
		}
	}
	far := *l
	far.Index += 1000
	if err := x.path.setPlaced(false); err != nil {
		t.Fatal(err)
	}
	if _, err := x.path.apply([]*raft.Log{&far}, func(machine.Tx) error { return nil }); err != nil {
		t.Fatal(err)
	}
	x.kill()
	x.start()
	c.reconcile(c.nodes...)
	c.write(3, "after")
	c.same(c.nodes...)
	eventually(t, "raft to run there", func() bool { return x.path.running() != nil })
}

func TestAPlaceIsToldForWhatIsAppliedAndKept(t *testing.T) {
	c := newCluster(t, 1, quick)
	l := c.leader()
	for _, action := range []string{"one", "two", "three"} {
		l.submit(action)
	}
	last, _ := l.path.Applied()
	for seq := range last + 2 {
		reply, err := l.path.servePlace(be(seq))
		if (err == nil) != (seq > 0 && seq <= last) {
			t.Errorf("entry %d of %d: %v", seq, last, err)
		}
		if err != nil {
			continue
		}
		got, err := decodePlace(reply)
		if err != nil {
			t.Fatal(err)
		}
		entry := new(raft.Log)
		if err := l.path.running().disk.logs.GetLog(got.head.Index, entry); err != nil || sumOf(entry) != got.sum || entry.Term != got.head.Term {
			t.Errorf("entry %d is not at %d: %v", seq, got.head.Index, err)
		}
		if got.head.ConfigIndex == 0 || got.head.ConfigIndex > got.head.Index {
			t.Errorf("entry %d at %d is of the configuration at %d", seq, got.head.Index, got.head.ConfigIndex)
		}
		if seq == last && string(got.encode()[32:]) != string(l.path.Head().encode()) {
			t.Errorf("the last is at %+v, the head %+v", got.head, l.path.Head())
		}
	}
}

func TestAPlaceHasTheConfigurationOfItsTime(t *testing.T) {
	c := newCluster(t, 1, quick)
	l := c.leader()
	_, seq := l.submit("one voter")
	l.submit("still one")
	before, err := l.path.servePlace(be(seq))
	if err != nil {
		t.Fatal(err)
	}
	c.add().start()
	c.reconcile(c.nodes...)
	eventually(t, "two voters", func() bool { return len(l.voters()) == 2 })
	l = c.leader()
	l.submit("two voters")
	if now, err := l.path.servePlace(be(seq)); err != nil || !bytes.Equal(now, before) {
		t.Errorf("entry %d had the place %x, and has %x, %v", seq, before, now, err)
	}
}

// An observer has a change of the configuration from one member, and asks the voters
// before they have it.
func TestVotersThatAreBehindAreAskedAgain(t *testing.T) {
	c := notarized(t, 3)
	c.write(3, "entry")
	c.same(c.nodes...)
	x := c.add()
	x.open()
	for _, v := range c.nodes[:3] {
		var asked atomic.Bool
		v.host.Handle(p2p.Forward, func(ctx context.Context, from string, request []byte) ([]byte, error) {
			reply, err := v.path.serveForward(ctx, from, request)
			if err != nil || request[0] != askPlace || asked.Swap(true) {
				return reply, err
			}
			l, err := decodePlace(reply)
			l.head.Config, l.head.ConfigIndex = nil, 0
			return l.encode(), err
		})
	}
	ctx, cancel := context.WithTimeout(t.Context(), patience/3)
	defer cancel()
	if _, err := x.path.fetchFrom(ctx, c.nodes[0].id, func(Progress) bool { return x.path.Head().ConfigIndex > 0 }); err != nil {
		t.Error(err)
	}
}

func TestAnObserverLearnsWhenTheVotersChange(t *testing.T) {
	c := notarized(t, 3)
	observer, fourth := c.add(), c.add()
	observer.start()
	c.write(3, "entry")
	c.same(c.nodes[:4]...)
	fourth.start()
	c.reconcile(c.nodes[0], c.nodes[1], c.nodes[2], fourth)
	eventually(t, "four voters", func() bool { return len(c.leader().voters()) == 4 })
	c.write(1, "of four")
	c.same(c.nodes...)
}

// The voters are silent while entries come: after a restart they are asked again.
func TestThatAPlaceIsUnknownIsKept(t *testing.T) {
	c := notarized(t, 3)
	c.write(3, "entry")
	c.same(c.nodes...)
	x := c.add()
	x.open()
	for _, v := range c.nodes[:3] {
		v.host.Handle(p2p.Forward, func(context.Context, string, []byte) ([]byte, error) { return nil, errStopped })
	}
	if _, err := x.path.fetchFrom(t.Context(), c.nodes[0].id, func(Progress) bool { return false }); code(err) != CodeNotReady {
		t.Fatal(err)
	}
	if placed, err := x.path.placed(); placed || err != nil {
		t.Errorf("placed by one member: %v, %v", placed, err)
	}
}

// A few bytes of a member's question must not cost a voter the reading of its log.
func TestAPlaceFarBackIsNotLookedFor(t *testing.T) {
	c := newCluster(t, 1, quick)
	l := c.leader()
	var last raft.ApplyFuture
	for range farthestPlace + 1 {
		last = l.path.running().r.Apply(encodeEntry(0, 0, 0, nil), patience)
	}
	if err := last.Error(); err != nil {
		t.Fatal(err)
	}
	seq, _ := l.path.Applied()
	for back, want := range map[uint64]string{0: "<nil>", farthestPlace: CodeCompacted} {
		if _, err := l.path.servePlace(be(seq - back)); code(err) != want {
			t.Errorf("%d entries back: %v", back, err)
		}
	}
}

func TestAMemberThatHoldsAnObserverBackIsLeft(t *testing.T) {
	beat := func(target uint64) []byte { return beatFrame{target: target}.append([]byte{syncBeat}) }
	for name, c := range map[string]struct {
		lacking time.Duration                             // the voters have signed more
		first   bool                                      // the observer has no state yet
		sends   func(x *node, state []byte, i int) []byte // the frame after i others
	}{
		"it promises more":            {sends: func(*node, []byte, int) []byte { return beat(1 << 30) }},
		"the voters have signed more": {lacking: time.Hour, sends: func(x *node, _ []byte, _ int) []byte { return beat(x.path.Head().Index) }},
		"it has given nothing":        {first: true, sends: func(*node, []byte, int) []byte { return beat(0) }},
		"it sends nothing but configurations": {lacking: time.Hour, sends: func(x *node, _ []byte, _ int) []byte {
			head := x.path.Head()
			l := &raft.Log{Index: head.Index + 1, Term: head.Term, Type: raft.LogConfiguration, Data: head.Config}
			return entriesFrame{beatFrame: beatFrame{target: l.Index}, entries: []*raft.Log{l}}.encode()
		}},
		"it sends the state byte by byte": {first: true, sends: func(_ *node, state []byte, i int) []byte {
			if i == 0 {
				return stateHeader{size: int64(len(state)), last: &raft.Log{Index: 1 << 30}}.encode()
			}
			return []byte{syncData, state[i-1]}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			all := notarized(t, 3)
			all.write(3, "entry")
			all.same(all.nodes...)
			liar, x := all.followers()[0], all.add()
			x.open()
			x.path.Reconcile(all.ids()[:3])
			if !c.first {
				if _, err := x.path.fetchFrom(t.Context(), liar.id, func(p Progress) bool { return p.Done }); err != nil {
					t.Fatal(err)
				}
			}
			x.path.cfg.Prover.(seal).lacking.Store(int64(c.lacking))
			snapshot, err := liar.store.Snapshot()
			if err != nil {
				t.Fatal(err)
			}
			defer snapshot.Release()
			var state bytes.Buffer
			if _, err := snapshot.Stream(&state); err != nil {
				t.Fatal(err)
			}
			liar.host.HandleStream(p2p.Sync, func(ctx context.Context, s *p2p.Stream) error {
				for i := 0; ctx.Err() == nil; i++ {
					if err := s.Send(c.sends(x, state.Bytes(), i)); err != nil {
						return err
					}
					time.Sleep(syncEvery / 10)
				}
				return nil
			})
			if _, err := x.path.fetchFrom(t.Context(), liar.id, func(Progress) bool { return false }); code(err) != CodeNotReady {
				t.Errorf("%v", err)
			}
		})
	}
}
