package catchup

import (
	"context"
	"time"

	"golang.org/x/time/rate"

	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// A slow source is as harmful as a silent one, so each must keep a minimum rate.

// A peer that has what this node lacks sends so many bytes a second at least, but for a first
// delay. Each failure of the peer doubles both allowances, up to maxPatience times: it is asked
// last, so a node that comes back to it has found no faster one.
const (
	StarvedAfter = 5 * wire.SyncEvery
	slowest      = 1 << 20
	maxPatience  = 4
	maxBeats     = 2000 // read in a second
)

// pace measures a peer since this node last lacked nothing, as far as it knows.
type pace struct {
	patience int
	idle     time.Duration // waited for beats
	waited   time.Duration // for other frames
	got      int64         // bytes of state and entries
	beats    *rate.Limiter
}

// count notes a frame that was awaited since began. It holds up a flood of beats.
func (p *pace) count(ctx context.Context, kind byte, began time.Time) error {
	if kind != wire.SyncBeat {
		p.waited += time.Since(began)
		return nil
	}
	if p.beats == nil {
		p.beats = rate.NewLimiter(maxBeats, maxBeats)
	}
	err := p.beats.Wait(ctx)
	p.idle += time.Since(began)
	return err
}

func (p *pace) restart() { p.idle, p.waited, p.got = 0, 0, 0 }

// kept reports whether the peer is fast enough. Beats earn no patience.
func (p *pace) kept() bool {
	return p.idle <= StarvedAfter && p.waited <= (StarvedAfter+time.Duration(p.got)*(time.Second/slowest))<<p.patience
}
