// Package idle suspends a node's periodic work while the node has nothing to do.
//
// Periodic loops take their tickers from one [Monitor]. While the monitor is awake, these are ordinary
// tickers. While it sleeps, they tick together and rarely, so that the process is seldom woken. A loop
// that has unfinished work calls [Wake], and an exact deadline keeps a timer of its own.
package idle

import (
	"context"
	"sync"
	"time"
)

const (
	// checkEvery is how often the monitor compares the clocks. Go's timers notice neither a
	// suspend nor a clock step, so this bounds how late a deadline is after one.
	checkEvery = time.Second
	// stepTolerance is the largest difference between the clocks in one check that is not a step.
	stepTolerance = 20 * time.Millisecond
	// sleepAfter is how many checks in a row must find the node quiet.
	sleepAfter = 3
	// sweepAfter is the number of checks between two ticks during sleep. Those ticks find what no
	// event announces, such as a file that an operator has changed.
	sweepAfter = 30
)

// Monitor decides when periodic work sleeps. The zero value is awake, and only [Monitor.Run] puts it
// to sleep. Its methods are safe for concurrent use.
type Monitor struct {
	mu      sync.Mutex
	quiet   int // checks since the last wake-up
	tickers map[*ticker]struct{}
}

// Run lets the monitor sleep whenever quiet holds and nothing wakes it, until ctx ends. It calls
// quiet and the wall clock once a second, so both must be cheap.
func (m *Monitor) Run(ctx context.Context, clock func() time.Time, quiet func() bool) {
	m.run(beats(ctx, checkEvery), clock, quiet)
}

func (m *Monitor) run(checks func(yield func() bool), clock func() time.Time, quiet func() bool) {
	defer m.Wake()
	wall, monotonic := clock().Round(0), time.Now()
	for range checks {
		expected := wall.Add(time.Since(monotonic))
		wall, monotonic = clock().Round(0), time.Now()
		if wall.Sub(expected).Abs() <= stepTolerance && quiet() {
			m.rest()
		} else {
			m.interrupt()
		}
	}
}

// Asleep reports whether periodic work is suspended.
func (m *Monitor) Asleep() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.asleep()
}

func (m *Monitor) asleep() bool { return m.quiet >= sleepAfter }

// rest counts a quiet check. Sleep begins with a tick, so that even the slowest loop sees the last change.
func (m *Monitor) rest() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.quiet++
	if m.asleep() && (m.quiet-sleepAfter)%sweepAfter == 0 {
		m.sweep()
	}
}

// interrupt ends sleep with a tick, because the cause may be as old as the previous check.
func (m *Monitor) interrupt() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.asleep() {
		m.sweep()
	}
	m.wake()
}

func (m *Monitor) sweep() {
	for t := range m.tickers {
		t.timer.Stop()
		t.tick()
	}
}

// Wake keeps the monitor awake for at least two seconds. Suspended tickers start a new period instead
// of ticking at once, so that their work does not delay the request that woke the node.
func (m *Monitor) Wake() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.wake()
}

func (m *Monitor) wake() {
	if m.asleep() {
		for t := range m.tickers {
			t.due = time.Now().Add(t.period)
			t.timer.Reset(t.period)
		}
	}
	m.quiet = 0
}

// CatchUp gives one tick to each ticker that has missed any, without ending sleep.
func (m *Monitor) CatchUp() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.asleep() {
		return
	}
	for t := range m.tickers {
		if !time.Now().Before(t.due) {
			t.tick()
		}
	}
}
