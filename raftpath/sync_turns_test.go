//go:build e2e

package raftpath

import (
	"context"
	"testing"
	"time"

	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/internal/catchup"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

func TestANodeLeavesASourceThatStaysALittleBehind(t *testing.T) {
	d := newDriven(t, 4, patient)
	first := d.attest("one", d.nodes...)
	x := d.add()
	x.open()
	x.path.setGroup(d.group(1, 0, wire.LogHead{}))
	noError(t, x.path.CatchUp(t.Context(), d.nodes[0].id))
	for _, y := range d.nodes {
		if y.id != x.path.fetcher.Others()[0] {
			continue
		}
		y.host.HandleStream(p2p.Sync, func(_ context.Context, s *p2p.Stream) error {
			for s.Send(wire.BeatFrame{Target: first.Size, Leader: y.id}.Append([]byte{wire.SyncBeat})) == nil {
				time.Sleep(wire.SyncEvery / 10)
			}
			return nil
		})
	}
	second := d.attest("two", d.without(x)...)
	x.path.cfg.Prover.(signing).lacking.Store(int64(catchup.StarvedAfter / 2))
	noError(t, x.path.Start())
	eventually(t, "the entry of another source", func() bool { return x.head() == second })
}

func TestOnlyMoreThanFVotersLengthenTheTurns(t *testing.T) {
	d := newDriven(t, 4, patient)
	d.attest("one", d.nodes...)
	x := d.add()
	x.open()
	x.path.setGroup(d.group(1, 0, wire.LogHead{}))
	lacking := &x.path.cfg.Prover.(signing).lacking
	lacking.Store(int64(time.Minute))
	refuseSync(d.nodes[:2])
	var turns catchup.Rotation
	for i, peer := range []string{d.nodes[0].id, d.nodes[0].id, d.sending(nil, silence), d.nodes[1].id} {
		if err := turns.Fetch(t.Context(), x.path.fetcher, catchup.Source{Peer: peer}); err == nil ||
			turns.Length.Doublings != i/3 {
			t.Fatalf("after source %d the turns have doubled %d times: %v", i, turns.Length.Doublings, err)
		}
	}

	lacking.Store(0)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	x.path.fetcher.OnProgress = func(s Progress) {
		if s.Done {
			cancel()
		}
	}
	if _ = turns.Fetch(ctx, x.path.fetcher, catchup.Source{Peer: d.nodes[2].id}); turns.Length.Doublings != 0 {
		t.Error("the turns stay long when the node is level")
	}
}
