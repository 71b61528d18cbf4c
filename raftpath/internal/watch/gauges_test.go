package watch

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// These tests check that the node's load is its own measurement.

func TestLoadIsTheShareOfTimeSpentWorkingAndNoMinorityRaisesTheCost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var g Gauges
		voters := []string{"a", "b", "c"}
		read := func() (o Load) {
			g.Read(&o, voters)
			return o
		}
		g.RoundTrip("a", time.Millisecond)
		g.RoundTrip("b", 2*time.Millisecond)
		g.RoundTrip("c", time.Hour)
		g.RoundTrip("an observer", time.Hour)
		if o := read(); o.Cost != 2*time.Millisecond || o.Busy {
			t.Errorf("idle: %+v", o)
		}
		for _, c := range []struct {
			work, rest time.Duration
			busy       bool
		}{{400, 600, false}, {600, 400, true}, {0, 1000, false}, {0, 3000, true}} {
			end := g.Work()
			time.Sleep(c.work * time.Millisecond)
			end()
			if time.Sleep(c.rest * time.Millisecond); read().Busy != c.busy {
				t.Errorf("after %d ms of work and %d ms without an observation: busy is %v", c.work, c.rest, !c.busy)
			}
		}
		for _, c := range []struct{ before, after, want machine.Stamp }{{0, 9000, 8000}, {9000, 9000, 0}, {400, 400, -600}} {
			if g.Stamped(c.before, c.after, 1000); read().Skew != wire.Millis(c.want) {
				t.Errorf("from %d to %d at 1000: the skew is not %d ms", c.before, c.after, c.want)
			}
		}
	})
}
