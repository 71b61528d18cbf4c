package raftpath

import (
	"context"
	"sync"
	"time"

	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// One lock covers starting a goroutine and stopping, so none starts after the wait for all has begun.

// taskRunner runs the goroutines of one Path, and records why it has halted.
type taskRunner struct {
	ctx context.Context // ends with the Path

	stop   context.CancelFunc
	onHalt func(error)
	wg     sync.WaitGroup

	mu   sync.Mutex
	dead error // why this node has stopped applying
	shut bool
}

// newRunner returns a runner that calls onHalt for the first failure, without holding a lock.
func newRunner(onHalt func(error)) *taskRunner {
	r := &taskRunner{onHalt: onHalt}
	r.ctx, r.stop = context.WithCancel(context.Background())
	return r
}

// Fatal is why this node has stopped applying; nil while it applies.
func (r *taskRunner) Fatal() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.dead
}

// fail stops applying for good and silences the node.
func (r *taskRunner) fail(err error) error {
	r.mu.Lock()
	first := r.dead == nil
	if first {
		r.dead = err
	}
	err = r.dead
	r.mu.Unlock()
	if first {
		r.onHalt(err)
	}
	return wire.Halted(err)
}

// spawn runs f in a goroutine that Wait waits for; false once Stop has been called.
func (r *taskRunner) spawn(f func()) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.shut {
		return false
	}
	r.wg.Go(f)
	return true
}

// Halt is Fail for a caller that returns no error.
func (r *taskRunner) Halt(err error) { _ = r.fail(err) }

// Stop refuses new goroutines, and then ends the context.
func (r *taskRunner) Stop() {
	r.mu.Lock()
	r.shut = true
	r.mu.Unlock()
	r.stop()
}

// Stopped reports whether Stop has been called.
func (r *taskRunner) Stopped() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.shut
}

// Wait returns when all goroutines have ended. Call Stop first.
func (r *taskRunner) Wait() { r.wg.Wait() }

// Pauses between attempts to order an action.
const (
	againFirst = 5 * time.Millisecond
	againMost  = 200 * time.Millisecond
)

// call runs an optional callback.
func call(f func()) {
	if f != nil {
		f()
	}
}

// roomEvery is how often a node looks at its disk.
const roomEvery = 500 * time.Millisecond
