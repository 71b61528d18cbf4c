package raftpath

import (
	"bytes"
	"context"
	"testing"
	"time"

	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

func TestAMemberThatHoldsAnObserverBackIsLeft(t *testing.T) {
	beat := func(target uint64) []byte { return wire.BeatFrame{Target: target}.Append([]byte{wire.SyncBeat}) }
	for name, c := range map[string]struct {
		lacking time.Duration                                    // the voters have signed more
		first   bool                                             // the observer has no state yet
		sends   func(entries uint64, state []byte, i int) []byte // the frame after i others
	}{
		"it promises more":            {sends: func(uint64, []byte, int) []byte { return beat(1 << 30) }},
		"the voters have signed more": {lacking: time.Hour, sends: func(entries uint64, _ []byte, _ int) []byte { return beat(entries) }},
		"it has given nothing":        {first: true, sends: func(uint64, []byte, int) []byte { return beat(0) }},
		"it sends the state byte by byte": {first: true, sends: func(_ uint64, state []byte, i int) []byte {
			if i == 0 {
				return wire.StateHeader{Size: int64(len(state)), Seq: 1 << 30}.Encode()
			}
			return []byte{wire.SyncData, state[i-1]}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			all := notarized(t, 3)
			all.write(3, "entry")
			all.final(all.nodes...)
			liar, x := all.followers()[0], all.add()
			x.open()
			if !c.first {
				if err := x.path.fetchFrom(t.Context(), liar.id, func(p Progress) bool { return p.Done }); err != nil {
					t.Fatal(err)
				}
			}
			all.signers.lacking.Store(int64(c.lacking))
			snapshot, err := liar.store.Snapshot()
			if err != nil {
				t.Fatal(err)
			}
			defer snapshot.Release()
			var state bytes.Buffer
			if _, err := snapshot.Stream(&state); err != nil {
				t.Fatal(err)
			}
			entries := x.entries()
			liar.host.HandleStream(p2p.Sync, func(ctx context.Context, s *p2p.Stream) error {
				for i := 0; ctx.Err() == nil; i++ {
					if err := s.Send(c.sends(entries, state.Bytes(), i)); err != nil {
						return err
					}
					time.Sleep(wire.SyncEvery / 10)
				}
				return nil
			})
			if err := x.path.fetchFrom(t.Context(), liar.id, func(Progress) bool { return false }); code(err) != CodeNotReady {
				t.Errorf("%v", err)
			}
		})
	}
}
