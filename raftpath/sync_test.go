package raftpath

import (
	"bytes"
	"context"
	"errors"
	"sync/atomic"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/machine/machinetest"
	"github.com/deliberd/deliberd/p2p"
)

// waitsFor reports whether somebody waits for a raft index.
func (t *tracker) waitsFor(index uint64) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	for w := range t.waits {
		if w.index == index {
			return true
		}
	}
	return false
}

func TestANodeThatIsLevelHearsNothingUntilThereIsNews(t *testing.T) {
	c := newCluster(t, 1, quick)
	l, x := c.leader(), c.add()
	l.submit("one")
	head, last := l.path.Head(), l.entries()
	s, err := x.host.Open(t.Context(), l.id, p2p.Sync)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Reset()
	if err := s.Send(syncRequest{generation: head.Generation, index: head.Index, term: head.Term, seq: last}.encode()); err != nil {
		t.Fatal(err)
	}
	var beats atomic.Int64
	news := make(chan byte, 1)
	go func() {
		defer close(news)
		for {
			frame, err := s.Recv()
			if err != nil {
				return
			}
			if frame[0] != syncBeat {
				news <- frame[0]
				return
			}
			beats.Add(1)
		}
	}()
	const flood = 50 // one comes a second
	eventually(t, "the stream to wait for the next entry", func() bool { return l.path.pos.waitsFor(head.Index+1) || beats.Load() > flood })
	if beats.Load() > flood {
		t.Fatal("it says again and again that there is nothing")
	}
	l.submit("two")
	if kind := <-news; kind != syncEntries {
		t.Errorf("the news is a frame of kind %d", kind)
	}
}

// What its state ends with has to come from others: it holds no log.
func TestAJoiningNodeRestartedInAnIdleClusterBecomesAVoter(t *testing.T) {
	c := newCluster(t, 3, quick)
	c.leader().submit("one")
	x := c.add()
	x.start()
	c.same(c.nodes...)
	x.kill()
	x.start()
	c.reconcile(c.nodes...)
	eventually(t, "four voters", func() bool { return len(x.voters()) == 4 && len(c.nodes[0].voters()) == 4 })
	x.submit("two")
	c.same(c.nodes...)
}

func TestEntriesAreSentOnlyToOneWhoseStateEndsInThisLog(t *testing.T) {
	c := newCluster(t, 1, quick)
	l := c.leader()
	l.submit("one")
	head, r := l.path.Head(), l.path.running()
	at := syncRequest{generation: head.Generation, index: head.Index, term: head.Term}
	for name, c := range map[string]struct {
		change func(*syncRequest)
		want   bool
	}{
		"it ends where this one does":   {func(*syncRequest) {}, true},
		"its entry is of a later term":  {func(m *syncRequest) { m.term++ }, false},
		"its entry is of an older term": {func(m *syncRequest) { m.term-- }, false},
		"it is empty":                   {func(m *syncRequest) { m.index, m.term = 0, 0 }, false},
		"it is ahead":                   {func(m *syncRequest) { m.index++ }, false},
		"it is of another generation":   {func(m *syncRequest) { m.generation++ }, false},
	} {
		f := &feed{p: l.path, at: at}
		c.change(&f.at)
		if f.reaches(r) != c.want {
			t.Errorf("%s: %v", name, !c.want)
		}
	}
}

func TestAPeerThatSendsWhatIsAppliedAlreadyIsLeft(t *testing.T) {
	c := newCluster(t, 0, quick)
	x, peer := c.add(), c.add()
	x.open()
	command := func(index uint64) *raft.Log {
		return &raft.Log{Index: index, Term: 1, Type: raft.LogCommand, Data: encodeEntry(0, 0, 1, nil)}
	}
	if _, err := x.path.apply([]*raft.Log{command(5)}, nil); err != nil {
		t.Fatal(err)
	}
	for index := uint64(4); index <= 6; index++ {
		ok := index > 5
		peer.host.HandleStream(p2p.Sync, func(_ context.Context, s *p2p.Stream) error {
			if _, err := s.Recv(); err != nil {
				return err
			}
			if err := s.Send(entriesFrame{beatFrame: beatFrame{target: index}, entries: []*raft.Log{command(index)}}.encode()); err != nil {
				return err
			}
			_, err := s.Recv()
			return err
		})
		if last, err := x.path.fetchFrom(t.Context(), peer.id, func(Progress) bool { return true }); (err == nil) != ok || (last != nil) != ok {
			t.Errorf("entry %d behind entry 5: %v", index, err)
		}
	}
}

// The peer sends a state of two entries and then a bad frame: every fetch fails.
func TestAStateIsTakenAndReportedUnlessItIsOlderOrPadded(t *testing.T) {
	c := newCluster(t, 0, quick)
	for name, test := range map[string]struct {
		own     []uint64 // raft indexes, which a liar may have chosen
		padding string
		taken   bool
	}{
		"newer":                   {own: []uint64{1}, taken: true},
		"as old":                  {own: []uint64{1, 2}, taken: true},
		"older at a higher index": {own: []uint64{1, 2, 3}},
		"padded":                  {padding: "rubbish"},
	} {
		reported := false
		c.config = func(_ *node, cfg *Config) { cfg.OnReplaced = func() { reported = true } }
		var last *raft.Log
		with := func(indexes ...uint64) *node {
			x := c.add()
			x.open()
			for _, index := range indexes {
				last = &raft.Log{Index: index, Term: 1, Type: raft.LogCommand, Data: encodeEntry(0, 0, 1, nil)}
				if _, err := x.path.apply([]*raft.Log{last}, nil); err != nil {
					t.Fatal(err)
				}
			}
			return x
		}
		x, peer := with(test.own...), with(4, 5)
		peer.host.HandleStream(p2p.Sync, func(_ context.Context, s *p2p.Stream) error {
			snapshot, err := peer.path.cfg.Store.Snapshot()
			if err != nil {
				return err
			}
			state := bytes.NewBuffer([]byte{syncData})
			_, err = snapshot.Stream(state)
			snapshot.Release()
			_, _ = s.Recv()
			err = errors.Join(err, s.Send(stateHeader{last: last}.encode()), s.Send([]byte(state.String()+test.padding)), s.Send([]byte{0xff}))
			_, _ = s.Recv() // until the other has hung up
			return err
		})
		_, err := x.path.fetchFrom(t.Context(), peer.id, func(Progress) bool { return false })
		if index, _ := x.moment(); err == nil || reported != test.taken || (index == 5) != test.taken {
			t.Errorf("%s: at index %d, reported %v: %v", name, index, reported, err)
		}
	}
}

func TestOnlyAStateOfALaterGenerationMayHaveFewerEntries(t *testing.T) {
	l := newCluster(t, 1, quick).leader()
	l.submit("one")
	for later := range uint64(2) {
		err := (&fetch{p: l.path}).notOlder(Head{Generation: l.path.Head().Generation + later}, machinetest.Mem{})
		if (err == nil) != (later == 1) {
			t.Errorf("%d generations later: %v", later, err)
		}
	}
}
