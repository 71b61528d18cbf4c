package idle

import (
	"context"
	"time"
)

// ticker is guarded by its monitor's mutex.
type ticker struct {
	c      chan time.Time
	period time.Duration
	due    time.Time
	timer  *time.Timer // stopped during sleep
}

// tick drops the tick if the reader has not taken the previous one, as [time.Ticker] does.
func (t *ticker) tick() {
	now := time.Now()
	late := max(now.Sub(t.due), 0)
	t.due = now.Add(t.period - late%t.period)
	select {
	case t.c <- now:
	default:
	}
}

// Ticker ticks once in each period while the monitor is awake. The period must be positive.
func (m *Monitor) Ticker(period time.Duration) (ticks <-chan time.Time, stop func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	t := &ticker{c: make(chan time.Time, 1), period: period, due: time.Now().Add(period)}
	t.timer = time.AfterFunc(period, func() { m.fire(t) })
	if m.asleep() {
		t.timer.Stop()
	}
	if m.tickers == nil {
		m.tickers = map[*ticker]struct{}{}
	}
	m.tickers[t] = struct{}{}
	return t.c, func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		t.timer.Stop()
		delete(m.tickers, t)
	}
}

func (m *Monitor) fire(t *ticker) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if _, running := m.tickers[t]; running && !m.asleep() {
		t.tick()
		t.timer.Reset(time.Until(t.due))
	}
}

// SystemTicker is a ticker that never sleeps.
func SystemTicker(period time.Duration) (ticks <-chan time.Time, stop func()) {
	t := time.NewTicker(period)
	return t.C, t.Stop
}

type monitorKey struct{}

// With returns a context in which [Ticker], [Pause] and [Wake] use a monitor.
func With(ctx context.Context, m *Monitor) context.Context {
	return context.WithValue(ctx, monitorKey{}, m)
}

// Ticker is [Monitor.Ticker] for the context's monitor, or [SystemTicker] if it has none.
func Ticker(ctx context.Context, period time.Duration) (ticks <-chan time.Time, stop func()) {
	if m, ok := ctx.Value(monitorKey{}).(*Monitor); ok {
		return m.Ticker(period)
	}
	return SystemTicker(period)
}

// Pause waits for one tick of a new [Ticker] or for the end of ctx, and returns ctx.Err().
func Pause(ctx context.Context, d time.Duration) error {
	if d > 0 {
		ticks, stop := Ticker(ctx, d)
		defer stop()
		select {
		case <-ticks:
		case <-ctx.Done():
		}
	}
	return ctx.Err()
}

// Wake is [Monitor.Wake] for the context's monitor, if it has one.
func Wake(ctx context.Context) {
	if m, ok := ctx.Value(monitorKey{}).(*Monitor); ok {
		m.Wake()
	}
}
