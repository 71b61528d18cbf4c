//go:build byzantine

package virtual

import (
	"net/netip"
	"sync/atomic"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/raftpath"
)

// twin is the unchanged program on a copy of the founder's disk, from when that was the only voter.
// It has the founder's first keys, and continues another history with them.
type twin struct {
	*voter
	started atomic.Bool
	shown   atomic.Bool // the founder's address answers from it
}

// copyFounder makes the twin. All goroutines must be blocked.
func (r *run) copyFounder() *twin {
	founder := r.voters[0]
	v := &voter{index: -1, id: founder.id, host: netip.MustParseAddr("127.0.2.1"), byzantine: true, agent: founder.agent}
	v.drive = r.newDrive(v)
	r.must(founder.drive.image(v.drive.dir, ""))
	return &twin{voter: v}
}

// Twin has a founder serve peers and clients from its twin, whose history it keeps longer than the true one.
type Twin struct {
	Epoch uint64 // whose keys sign that history for peers; 0 or 1: the founder's first
}

func (m Twin) play(t *turn) {
	w := t.twin
	if w == nil {
		return
	}
	t.loops = append(t.loops, func() {
		if !w.started.Swap(true) {
			if err := t.start(w.voter); err != nil {
				t.t.Errorf("the twin did not start: %v", err)
			}
		}
		p := w.running.Load()
		if p == nil {
			return
		}
		raftpath.Hostile{Path: p.Parts().Path}.ProveWith(forger{p.Parts().Finality, t.traitor, attest.View{Epoch: max(1, m.Epoch)}})
		defer t.ServeLogOf(t.Parts.Path)
		defer w.shown.Store(false)
		for wait := time.Duration(0); sleep.For(t.ctx, wait) == nil; wait = time.Second {
			w.overtake(t, p)
			t.ServeLogOf(p.Parts().Path)
			w.shown.Store(true)
		}
	})
}

func (w *twin) overtake(t *turn, p *process) {
	for t.ctx.Err() == nil {
		real, _ := t.Parts.Path.Positions()
		if own, _ := p.Parts().Path.Positions(); own > real+2*shortLog {
			return
		}
		kind, body := observation("")
		if t.do(t.ctx, w.voter, t.sign(w.agent, kind, body), nil) != nil {
			return
		}
	}
}
