// Readers share the processor fairly, and for a limited time.

package core

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/internal/nodetest"
)

// queue has somebody wait for a turn and returns once he does.
func (t *turns) queue(tb testing.TB, ctx context.Context, principal string, done chan<- string) {
	t.mu.Lock()
	before := len(t.waiting)
	t.mu.Unlock()
	go func() {
		if err := t.take(ctx, principal); err != nil {
			done <- err.Error()
			return
		}
		done <- principal
	}()
	for deadline := time.Now().Add(nodetest.Patience); ; {
		t.mu.Lock()
		n := len(t.waiting)
		t.mu.Unlock()
		if n > before {
			return
		}
		if time.Now().After(deadline) {
			tb.Fatal("nobody waits")
		}
		time.Sleep(time.Millisecond)
	}
}

func TestReadersTakeTurnsHoweverManyReadsOneHasWaiting(t *testing.T) {
	turns := &turns{free: 1, served: map[string]uint64{}}
	if err := turns.take(t.Context(), "rogue"); err != nil {
		t.Fatal(err)
	}
	done := make(chan string, 300)
	for range 10 {
		turns.queue(t, t.Context(), "rogue", done)
	}
	turns.queue(t, t.Context(), "ada", done)
	turns.queue(t, t.Context(), "ben", done)
	turns.queue(t, t.Context(), "ada", done)
	var order []string
	for range 13 {
		turns.give()
		order = append(order, <-done)
	}
	if want := []string{"ada", "ben", "rogue", "ada"}; !slices.Equal(order[:4], want) {
		t.Errorf("the order was %q", order)
	}
	turns.give()
	if turns.free != 1 || len(turns.waiting) != 0 {
		t.Errorf("%d are free, %d wait", turns.free, len(turns.waiting))
	}
}

func TestAReaderWhoGoesGivesUpHisPlace(t *testing.T) {
	turns := &turns{free: 1, served: map[string]uint64{}}
	if err := turns.take(t.Context(), "a"); err != nil {
		t.Fatal(err)
	}
	ctx, gone := context.WithCancel(t.Context())
	done := make(chan string, maxReadsWaitingEach+1)
	turns.queue(t, ctx, "b", done)
	gone()
	if got := <-done; got != context.Canceled.Error() {
		t.Fatal(got)
	}
	for range maxReadsWaitingEach {
		turns.queue(t, t.Context(), "b", done)
	}
	if r, ok := machine.IsRefusal(turns.take(t.Context(), "b")); !ok || r.Code != machine.CodeBusy {
		t.Errorf("one more waits: %v", r)
	}
	for range maxReadsWaitingEach + 1 {
		turns.give()
	}
	if turns.free != 1 {
		t.Errorf("%d are free", turns.free)
	}
}

func TestAReadEndsWhenItsTimeIsUp(t *testing.T) {
	t.Parallel()
	y := founded(t)
	y.start()
	ctx, cancel := context.WithTimeout(t.Context(), nodetest.Patience)
	defer cancel()
	err := y.Node.reads.read(ctx, "op", true, func(tx machine.Tx) error {
		for {
			if _, err := tx.Get([]byte("x")); err != nil {
				return err
			}
			time.Sleep(10 * time.Microsecond) // leaves the processor to other tests
		}
	})
	if r, ok := machine.IsRefusal(err); !ok || r.Code != CodeReadTooLong {
		t.Errorf("it ends with %v", err)
	}
	if err := y.Node.reads.read(ctx, "op", true, func(machine.Tx) error { return errors.New("mine") }); err == nil || err.Error() != "mine" {
		t.Errorf("the next read gets %v", err)
	}
}
