// Reads take turns by principal, so that one busy reader cannot starve the others or the writes.

package core

import (
	"context"
	"runtime"
	"sync"
	"time"

	"github.com/deliberd/deliberd/machine"
)

// readTime is how long one read may run.
const readTime = 5 * time.Second

// CodeReadTooLong is the refusal of a read that needs more than its time.
const CodeReadTooLong = "read_too_long"

var errReadTime = machine.Refuse(CodeReadTooLong, "ask for less: a smaller limit, a narrower choice, or one thing at a time",
	"the read was ended after %v", readTime)

// Bounds of reads that wait for their turn.
const (
	maxReadsWaiting     = 4096
	maxReadsWaitingEach = 256
)

// turns lets few reads run at once, so that they leave the processor to writes,
// and lets principals take turns: whoever has not been served for longest is
// next, however many reads of others wait.
type turns struct {
	mu      sync.Mutex
	free    int
	clock   uint64
	served  map[string]uint64 // principal: when it last had a turn
	waiting []*waiter         // in order of arrival
}

type waiter struct {
	principal string
	turn      chan struct{} // closed when it may run
}

// newTurns leaves one processor to everything else, where there are several.
func newTurns() *turns {
	return &turns{free: max(1, runtime.GOMAXPROCS(0)-1), served: map[string]uint64{}}
}

// take waits for a turn; give must follow exactly when it returns nil. It
// errs with busy, or with ctx's error.
func (t *turns) take(ctx context.Context, principal string) error {
	t.mu.Lock()
	if t.free > 0 {
		t.free--
		t.serve(principal)
		t.mu.Unlock()
		return nil
	}
	each := 0
	for _, w := range t.waiting {
		if w.principal == principal {
			each++
		}
	}
	if each >= maxReadsWaitingEach || len(t.waiting) >= maxReadsWaiting {
		t.mu.Unlock()
		return machine.Refuse(machine.CodeBusy, "wait for the answers to earlier reads", "%d reads of %s wait here already", each, principal).With("wait_ms", 1000)
	}
	w := &waiter{principal, make(chan struct{})}
	t.waiting = append(t.waiting, w)
	t.mu.Unlock()
	select {
	case <-w.turn:
		return nil
	case <-ctx.Done():
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for i, other := range t.waiting {
		if other == w {
			t.waiting = append(t.waiting[:i], t.waiting[i+1:]...)
			return ctx.Err()
		}
	}
	t.next() // its turn came at this very moment
	return ctx.Err()
}

// give ends a turn.
func (t *turns) give() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.next()
}

// next hands a turn on; the caller holds the lock.
func (t *turns) next() {
	if len(t.waiting) == 0 {
		t.free++
		clear(t.served) // nobody is owed anything
		return
	}
	first := 0
	for i, w := range t.waiting {
		if t.served[w.principal] < t.served[t.waiting[first].principal] {
			first = i
		}
	}
	w := t.waiting[first]
	t.waiting = append(t.waiting[:first], t.waiting[first+1:]...)
	t.serve(w.principal)
	close(w.turn)
}

func (t *turns) serve(principal string) {
	t.clock++
	t.served[principal] = t.clock
}
