package submit

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/raftpath/internal/propose"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// These tests check that batches are paced only on long links.

func TestAFollowerSpacesSmallBatchesOverALongRoundTrip(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := &lane{flights: wire.MaxForwards, launched: time.Now()}
		if _, ok := l.next(); ok {
			t.Error("a short link gets more batches")
		}
		for range 100 {
			l.returned(time.Minute)
		}
		if wait, ok := l.next(); !ok || wait.Round(time.Millisecond) != mostForwardGap {
			t.Errorf("on a long link: %v, %t", wait, ok)
		}
		l.flights = wire.MaxPacedForwards
		if _, ok := l.next(); ok {
			t.Error("it sends more batches than a leader takes")
		}
		l.flights = wire.MaxForwards
		l.queue.Push(propose.NewPending(make([]byte, maxPacedBytes+1)))
		if _, ok := l.next(); ok {
			t.Error("a further batch is large")
		}
	})
}
