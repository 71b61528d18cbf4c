package watch

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// A slow node must not blame its leader, so it measures its own load.

// Gauges measure this node's own work.
type Gauges struct {
	mu       sync.Mutex
	working  int           // pieces of work under way
	since    time.Time     // from when busy does not count them yet
	busy     time.Duration // in this window
	window   time.Time     // when it began
	loaded   bool          // in the window before
	observed time.Time
	cost     time.Duration // moving average of one piece
	trips    map[string]time.Duration
	relieved time.Time // when an entry last settled a deadline
	skew     time.Duration
}

// Load has the fields of raftpath.Observation that the gauges know.
type Load struct {
	Cost, Skew time.Duration
	Busy       bool
}

// loadWindow is the time over which load is measured.
const loadWindow = time.Second

// account brings busy up to now. The caller holds mu.
func (g *Gauges) account(now time.Time) {
	if g.working > 0 {
		g.busy += now.Sub(g.since)
	}
	g.since = now
}

// Work notes that this node writes or applies until the result is called.
func (g *Gauges) Work() (end func()) {
	began := time.Now()
	g.mu.Lock()
	defer g.mu.Unlock()
	g.account(began)
	g.working++
	return func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.account(time.Now())
		g.working--
		g.cost += (g.since.Sub(began) - g.cost) / 8
	}
}

// PieceCost is the recent average time of a write or an apply.
func (g *Gauges) PieceCost() time.Duration {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.cost
}

// RoundTrip records how long a peer took to respond.
func (g *Gauges) RoundTrip(peer string, took time.Duration) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.trips == nil {
		g.trips = map[string]time.Duration{}
	}
	g.trips[peer] = took
}

// Settled notes an entry that has done something that was due. Others cost a leader nothing, so they do not count.
func (g *Gauges) Settled() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.relieved = time.Now()
}

// Stamped notes the cluster's time before and after an entry that raft has just committed.
// A time that is ahead and stands still is not this leader's doing.
func (g *Gauges) Stamped(before, after, clock machine.Stamp) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if after > before || after < clock {
		g.skew = cmp.Or(wire.Millis(after-clock), time.Nanosecond) // 0 would say that no entry came
	}
}

// Read fills in what the gauges know, and returns how long ago a deadline was last settled.
func (g *Gauges) Read(o *Load, voters []string) time.Duration {
	g.mu.Lock()
	defer g.mu.Unlock()
	now := time.Now()
	if g.account(now); now.Sub(g.window) >= loadWindow {
		g.loaded, g.busy, g.window = g.busy > now.Sub(g.window)/2, 0, now
	}
	if !g.observed.IsZero() && now.Sub(g.observed) > loadWindow { // the process itself did not run
		g.loaded = true
	}
	maps.DeleteFunc(g.trips, func(id string, _ time.Duration) bool { return !slices.Contains(voters, id) })
	o.Cost, o.Busy, o.Skew, g.skew, g.observed = 2*g.cost, g.loaded, g.skew, 0, now
	if trips := slices.Sorted(maps.Values(g.trips)); len(trips) > 0 {
		o.Cost += trips[(len(trips)-1)/2] // no minority of the voters can raise it
	}
	return now.Sub(g.relieved)
}
