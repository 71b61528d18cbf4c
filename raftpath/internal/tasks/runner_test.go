package tasks

import (
	"errors"
	"testing"

	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// These tests check the two halves of the package's invariant.

func TestNoGoroutineStartsAfterStop(t *testing.T) {
	r, ended := NewRunner(nil), false
	r.Spawn(func() {
		<-r.Ctx.Done()
		ended = !r.Spawn(func() {})
	})
	r.Stop()
	r.Wait()
	if !ended || !r.Stopped() {
		t.Error("a goroutine has started or still runs")
	}
}

func TestOnlyTheFirstFailureIsKeptAndReported(t *testing.T) {
	first, reports := errors.New("first"), 0
	r := NewRunner(func(error) { reports++ })
	r.Halt(first)
	err := r.Fail(errors.New("second"))
	if !errors.Is(err, first) || wire.CodeOf(err) != wire.CodeHalted || r.Fatal() != first || reports != 1 {
		t.Errorf("%d reports, and the error %v", reports, err)
	}
}
