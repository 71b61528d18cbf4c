package tasks

import (
	"context"
	"sync"
	"time"

	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// One lock covers starting a goroutine and stopping, so none starts after the wait for all has begun.

// Runner runs the goroutines of one Path, and records why it has halted.
type Runner struct {
	Ctx context.Context // ends with the Path

	stop   context.CancelFunc
	onHalt func(error)
	wg     sync.WaitGroup

	mu   sync.Mutex
	dead error // why this node has stopped applying
	shut bool
}

// NewRunner returns a runner that calls onHalt for the first failure, without holding a lock.
func NewRunner(onHalt func(error)) *Runner {
	r := &Runner{onHalt: onHalt}
	r.Ctx, r.stop = context.WithCancel(context.Background())
	return r
}

// Fatal is why this node has stopped applying; nil while it applies.
func (r *Runner) Fatal() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.dead
}

// Fail stops applying for good and silences the node.
func (r *Runner) Fail(err error) error {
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

// Spawn runs f in a goroutine that Wait waits for; false once Stop has been called.
func (r *Runner) Spawn(f func()) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.shut {
		return false
	}
	r.wg.Go(f)
	return true
}

// Halt is Fail for a caller that returns no error.
func (r *Runner) Halt(err error) { _ = r.Fail(err) }

// Stop refuses new goroutines, and then ends the context.
func (r *Runner) Stop() {
	r.mu.Lock()
	r.shut = true
	r.mu.Unlock()
	r.stop()
}

// Stopped reports whether Stop has been called.
func (r *Runner) Stopped() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.shut
}

// Wait returns when all goroutines have ended. Call Stop first.
func (r *Runner) Wait() { r.wg.Wait() }

// Pauses between attempts to order an action.
const (
	AgainFirst = 5 * time.Millisecond
	AgainMost  = 200 * time.Millisecond
)

// Call runs an optional callback.
func Call(f func()) {
	if f != nil {
		f()
	}
}

// RoomEvery is how often a node looks at its disk.
const RoomEvery = 500 * time.Millisecond
