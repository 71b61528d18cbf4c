package idle

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

const period = 70 * time.Millisecond

// loop counts the ticks of a running monitor.
type loop struct {
	Monitor
	ctx   context.Context
	busy  atomic.Bool
	step  atomic.Int64 // of the wall clock
	ticks atomic.Int64
}

// whileAsleep calls f at the moment at which a loop has fallen asleep.
func whileAsleep(t *testing.T, f func(*testing.T, *loop)) {
	synctest.Test(t, func(t *testing.T) {
		l := &loop{}
		l.ctx = With(t.Context(), &l.Monitor)
		clock := func() time.Time { return time.Now().Add(time.Duration(l.step.Load())) }
		go l.run(timerBeats(l.ctx, checkEvery), clock, func() bool { return !l.busy.Load() })
		go func() {
			for Pause(l.ctx, period) == nil {
				l.ticks.Add(1)
			}
		}()
		if l.ticksIn(sleepAfter * checkEvery); !l.Asleep() {
			t.Fatal("a quiet monitor is awake")
		}
		f(t, l)
	})
}

// ticksIn waits, and returns the number of ticks since its last call.
func (l *loop) ticksIn(d time.Duration) int64 {
	time.Sleep(d)
	synctest.Wait()
	return l.ticks.Swap(0)
}

func TestSleepLeavesOnlyTheSweeps(t *testing.T) {
	whileAsleep(t, func(t *testing.T, l *loop) {
		if got := l.ticksIn(4 * sweepAfter * checkEvery); got != 4 {
			t.Errorf("%d ticks in the time of four sweeps", got)
		}
		if len(l.tickers) != 1 {
			t.Errorf("one loop has left %d tickers", len(l.tickers))
		}
	})
}

func TestWakeResumesWithAWholePeriod(t *testing.T) {
	whileAsleep(t, func(t *testing.T, l *loop) {
		l.ticksIn(10 * time.Second)
		Wake(l.ctx)
		if first, then := l.ticksIn(period-1), l.ticksIn(20*period); first != 0 || then != 20 {
			t.Errorf("%d ticks within the first period, and %d in the next 20", first, then)
		}
	})
}

func TestASlowTickerSeesTheLastChange(t *testing.T) {
	whileAsleep(t, func(t *testing.T, l *loop) {
		slow, stop := l.Ticker(time.Hour)
		defer stop()
		l.Wake()
		if l.ticksIn(sleepAfter * checkEvery); !l.Asleep() || len(slow) != 1 {
			t.Errorf("asleep: %v, after %d ticks", l.Asleep(), len(slow))
		}
	})
}

func TestTheNextCheckEndsSleep(t *testing.T) {
	for name, cause := range map[string]func(*loop){
		"a suspend":        func(l *loop) { l.step.Store(int64(time.Hour)) },
		"a clock set back": func(l *loop) { l.step.Store(int64(-time.Second)) },
		"work":             func(l *loop) { l.busy.Store(true) },
	} {
		whileAsleep(t, func(t *testing.T, l *loop) {
			cause(l)
			if got := l.ticksIn(checkEvery); got != 1 || l.Asleep() {
				t.Errorf("after %s: %d ticks, asleep: %v", name, got, l.Asleep())
			}
		})
	}
}

func TestABusyMonitorKeepsThePeriod(t *testing.T) {
	whileAsleep(t, func(t *testing.T, l *loop) {
		l.busy.Store(true)
		l.Wake()
		ticks, stop := l.Ticker(period)
		defer stop()
		began := time.Now()
		for range 1000 {
			<-ticks
		}
		if took := time.Since(began); took != 1000*period {
			t.Errorf("1000 ticks took %v", took)
		}
	})
}

func TestCatchUpTicksAtMostOnceInAPeriod(t *testing.T) {
	whileAsleep(t, func(t *testing.T, l *loop) {
		l.ticksIn(10 * time.Second)
		for _, want := range []int64{1, 0} {
			l.CatchUp()
			if got := l.ticksIn(0); got != want || !l.Asleep() {
				t.Errorf("%d ticks, want %d; asleep: %v", got, want, l.Asleep())
			}
		}
	})
}

func TestTheSystemsBeatsRepeatUntilTheContextEnds(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	began, count := time.Now(), 0
	for range beats(ctx, time.Millisecond) {
		if count++; count == 5 {
			cancel()
		}
	}
	if took := time.Since(began); count < 5 || took < 5*time.Millisecond {
		t.Errorf("%d beats in %v", count, took)
	}
	for range beats(ctx, time.Hour) {
		t.Fatal("a beat after the context has ended")
	}
}
