package raftpath

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

func TestANodeThatIsLevelHearsNothingUntilThereIsNews(t *testing.T) {
	c := newCluster(t, 1, quick)
	l, x := c.leader(), c.add()
	l.submit("one")
	c.final(l)
	last := l.entries()
	s, err := x.host.Open(t.Context(), l.id, p2p.Sync)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Reset()
	if err := s.Send(wire.SyncRequest{Seq: last}.Encode()); err != nil {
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
			if frame[0] != wire.SyncBeat {
				news <- frame[0]
				return
			}
			beats.Add(1)
		}
	}()
	const flood = 50 // one comes a second
	eventually(t, "the stream to wait for the next entry", func() bool {
		return l.path.state.WaitsFor(last+1) || beats.Load() > flood
	})
	if beats.Load() > flood {
		t.Fatal("it says again and again that there is nothing")
	}
	l.submit("two")
	if kind := <-news; kind != wire.SyncEntries {
		t.Errorf("the news is a frame of kind %d", kind)
	}
}

// with is a new node that has applied so many empty entries.
func (c *cluster) with(entries int) *node {
	x := c.add()
	x.open()
	if _, err := x.path.state.Apply(slices.Repeat([][]byte{encodeEntry(0, 0, 1, nil)}, entries),
		apply.Rules{}); err != nil {
		c.t.Fatal(err)
	}
	return x
}

func TestAPeerThatSendsAnythingButTheNextEntryIsLeft(t *testing.T) {
	c := newCluster(t, 0, quick)
	peer, next := c.add(), c.with(6).path.state.At().Head
	for seq := uint64(5); seq <= 7; seq++ {
		x := c.with(5)
		proof, err := c.signers.ProveLog(t.Context(), machine.Checkpoint{Seq: seq, Size: next.Size, Root: next.Root}, 1)
		noError(t, err)
		peer.host.HandleStream(p2p.Sync, func(_ context.Context, s *p2p.Stream) error {
			if _, err := s.Recv(); err != nil {
				return err
			}
			if err := s.Send(wire.EntriesFrame{BeatFrame: wire.BeatFrame{Target: seq}, Entries: [][]byte{encodeEntry(0,
				0, 1, nil)}, Seq: seq, Head: next, Proof: proof}.Encode()); err != nil {
				return err
			}
			_, err := s.Recv()
			return err
		})
		if err := x.path.fetchFrom(t.Context(), peer.id, func(Progress) bool { return true }); (err == nil) != (seq == 6) || (x.entries() == 6) != (seq == 6) {
			t.Errorf("entry %d after entry 5: %v, %d entries applied", seq, err, x.entries())
		}
	}
}

// The peer sends a state of two entries and then a bad frame: every fetch fails.
func TestAStateIsTakenAndReportedUnlessItIsOlderOrPadded(t *testing.T) {
	c := newCluster(t, 0, quick)
	for name, test := range map[string]struct {
		own     int
		padding string
		taken   bool
	}{
		"newer":  {own: 1, taken: true},
		"as old": {own: 2},
		"older":  {own: 3},
		"padded": {padding: "rubbish"},
	} {
		reported := false
		c.config = func(x *node, cfg *Config) {
			unsigned(x, cfg)
			cfg.OnReplaced = func() { reported = true }
		}
		x, peer := c.with(test.own), c.with(2)
		peer.host.HandleStream(p2p.Sync, func(_ context.Context, s *p2p.Stream) error {
			snapshot, err := peer.path.cfg.Store.Snapshot()
			if err != nil {
				return err
			}
			state := bytes.NewBuffer([]byte{wire.SyncData})
			_, err = snapshot.Stream(state)
			snapshot.Release()
			_, _ = s.Recv()
			err = errors.Join(err, s.Send(wire.StateHeader{Seq: 2}.Encode()),
				s.Send([]byte(state.String()+test.padding)), s.Send([]byte{0xff}))
			_, _ = s.Recv() // until the other has hung up
			return err
		})
		err := x.path.fetchFrom(t.Context(), peer.id, func(Progress) bool { return false })
		if got := int(x.entries()); err == nil || reported != test.taken || (got != test.own) != test.taken {
			t.Errorf("%s: %d entries, reported %v: %v", name, got, reported, err)
		}
	}
}
