package inflight

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/machine"
)

const target = 1500 * time.Millisecond

// outcome is what clients got from a limiter in the last 20 of 30 virtual seconds.
type outcome struct{ accepted, refused, slowest atomic.Int64 }

// drive has clients write without pause, and wait as refusals ask. serve is the cluster.
func drive(t *testing.T, clients, size int, serve func()) *outcome {
	var all sync.WaitGroup
	l, o, start := New(target), new(outcome), time.Now()
	write := func(o *outcome) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		leave, err := l.Enter(ctx, size)
		if r, refused := machine.IsRefusal(err); refused {
			o.refused.Add(1)
			time.Sleep(time.Duration(r.Data["wait_ms"].(int64)) * time.Millisecond)
			return
		}
		began := time.Now()
		serve()
		leave(true)
		o.accepted.Add(1)
		o.slowest.Store(max(o.slowest.Load(), int64(time.Since(began))))
	}
	for range clients {
		all.Go(func() {
			for time.Since(start) < 10*time.Second {
				write(new(outcome))
			}
			for time.Since(start) < 30*time.Second {
				write(o)
			}
		})
	}
	all.Wait()
	if l.running != 0 || l.queued != 0 {
		t.Errorf("in the end %d bytes run and %d wait", l.running, l.queued)
	}
	return o
}

// server completes so many writes a second, each after a fixed delay.
func server(rate int, delay time.Duration) func() {
	turn := make(chan struct{}, 1)
	return func() {
		turn <- struct{}{}
		time.Sleep(time.Second / time.Duration(rate))
		<-turn
		time.Sleep(delay)
	}
}

func TestUnderOverloadTheRateHoldsAndTheSurplusIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := drive(t, 1000, 20_000, server(50, 400*time.Millisecond))
		if accepted, slowest := o.accepted.Load(), time.Duration(o.slowest.Load()); accepted < 900 || slowest > 2*target || o.refused.Load() == 0 {
			t.Errorf("of 1,000 possible writes %d are accepted, the slowest in %v; %d are refused", accepted, slowest, o.refused.Load())
		}
	})
}

func TestAClusterThatKeepsUpRefusesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := drive(t, 150, 20_000, func() { time.Sleep(200 * time.Millisecond) })
		if o.refused.Load() > 0 || o.accepted.Load() < 150*5*19 {
			t.Errorf("%d writes are accepted and %d refused", o.accepted.Load(), o.refused.Load())
		}
	})
}

func TestALeaderThatDelaysAFewWritesDoesNotLowerTheLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var writes atomic.Int64
		o := drive(t, 150, 20_000, func() {
			if time.Sleep(200 * time.Millisecond); writes.Add(1)%10 == 0 {
				time.Sleep(3 * target)
			}
		})
		if o.refused.Load() > 0 {
			t.Errorf("%d writes are refused", o.refused.Load())
		}
	})
}

func TestWritesStillReachALeaderThatDelaysAll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		if o := drive(t, 100, 20_000, func() { time.Sleep(3 * target) }); o.accepted.Load() < 50 {
			t.Errorf("%d writes reach it", o.accepted.Load())
		}
	})
}

func TestACallerWithoutADeadlineWaitsAndOthersAreRefusedEarly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := New(target)
		leave, _ := l.Enter(t.Context(), mostLimit)
		entered := make(chan error)
		go func() {
			_, err := l.Enter(t.Context(), mostLimit)
			entered <- err
		}()
		if synctest.Wait(); l.Check(1) != nil {
			t.Error("a burst is refused")
		}
		if time.Sleep(time.Hour); l.Check(1) == nil {
			t.Error("a standing queue takes more")
		}
		leave(false)
		if err := <-entered; err != nil {
			t.Error(err)
		}
	})
}
