package raftpath

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/p2p"
)

// lagging is a prover for which a head is missing since some time.
type lagging struct {
	Prover
	since time.Time
}

func (l lagging) Lacking() time.Duration { return max(time.Since(l.since), 0) }

func TestATurnEndsWhenAHeadHasBeenMissingForItsLength(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		missingFrom          time.Duration
		doublings, downloads int32
		want                 time.Duration
	}{
		"missing before the turn":  {missingFrom: -time.Minute, want: turnTime},
		"missing later":            {missingFrom: 7500 * time.Millisecond, want: 7500*time.Millisecond + turnTime},
		"one source offers states": {downloads: 1, want: turnTime},
		"far behind":               {doublings: 2, want: 4 * turnTime},
		"far behind, downloading":  {doublings: 1, downloads: 1, want: time.Hour},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			current := &sourceTurn{p: &Path{cfg: Config{Prover: lagging{since: began.Add(c.missingFrom)}}}}
			current.doublings.Store(c.doublings)
			current.p.sources.downloads.Store(c.downloads)
			ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
			defer cancel()
			if current.last(ctx); time.Since(began) != c.want {
				t.Errorf("%s: the turn lasts %v, want %v", name, time.Since(began), c.want)
			}
		})
	}
}

func TestANodeLeavesASourceThatStaysALittleBehind(t *testing.T) {
	d := newDriven(t, 4, patient)
	first := d.attest("one", d.nodes...)
	x := d.add()
	x.open()
	x.path.setGroup(d.group(1, 0, logHead{}))
	noError(t, x.path.CatchUp(t.Context(), d.nodes[0].id))
	for _, y := range d.nodes {
		if y.id != x.path.others()[0] {
			continue
		}
		y.host.HandleStream(p2p.Sync, func(_ context.Context, s *p2p.Stream) error {
			for s.Send(beatFrame{target: first.size, leader: y.id}.append([]byte{syncBeat})) == nil {
				time.Sleep(syncEvery / 10)
			}
			return nil
		})
	}
	second := d.attest("two", d.without(x)...)
	x.path.cfg.Prover.(signing).lacking.Store(int64(starvedAfter / 2))
	noError(t, x.path.Start())
	eventually(t, "the entry of another source", func() bool { return x.head() == second })
}

func TestOnlyMoreThanFVotersLengthenTheTurns(t *testing.T) {
	d := newDriven(t, 4, patient)
	d.attest("one", d.nodes...)
	x := d.add()
	x.open()
	x.path.setGroup(d.group(1, 0, logHead{}))
	lacking := &x.path.cfg.Prover.(signing).lacking
	lacking.Store(int64(time.Minute))
	refuseSync(d.nodes[:2])
	var turns rotation
	for i, peer := range []string{d.nodes[0].id, d.nodes[0].id, d.sending(nil, silence), d.nodes[1].id} {
		if err := turns.fetch(t.Context(), x.path, source{peer: peer}); err == nil || turns.length.doublings != i/3 {
			t.Fatalf("after source %d the turns have doubled %d times: %v", i, turns.length.doublings, err)
		}
	}

	lacking.Store(0)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	x.path.cfg.OnProgress = func(s Progress) {
		if s.Done {
			cancel()
		}
	}
	if _ = turns.fetch(ctx, x.path, source{peer: d.nodes[2].id}); turns.length.doublings != 0 {
		t.Error("the turns stay long when the node is level")
	}
}
