package apply

import (
	"context"
	"sync"
	"time"
)

// The position has a lock of its own, so that reading it never waits for an apply.

// tracker knows how far this node has applied and how much of that is ordered and final, and wakes
// those who wait for either.
type tracker struct {
	mu      sync.Mutex
	at      Position
	ordered uint64
	final   uint64
	revoked uint64    // how often the position has gone back
	moved   time.Time // when final last changed
	waits   map[*wait]struct{}
}

type wait struct {
	seq, final uint64
	done       chan struct{}
}

// set moves the position; it goes back when entries are revoked.
func (t *tracker) set(at Position) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if at.Seq < t.at.Seq {
		t.revoked++
	}
	t.at, t.ordered = at, min(t.ordered, at.Seq)
}

// Revocations is how often the position has gone back.
func (t *tracker) Revocations() uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.revoked
}

func (t *tracker) setOrdered(seq uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.ordered = max(t.ordered, seq)
	t.wake()
}

// Ordered is the last entry that clients may see.
func (t *tracker) Ordered() uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.ordered
}

func (t *tracker) setFinal(seq uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.final, t.ordered, t.moved = seq, max(t.ordered, seq), time.Now()
	t.wake()
}

func (t *tracker) wake() {
	for w := range t.waits {
		if w.seq <= t.ordered && w.final <= t.final {
			close(w.done)
			delete(t.waits, w)
		}
	}
}

// At is the position after the last applied entry.
func (t *tracker) At() Position {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.at
}

// Final is the last entry that cannot be revoked.
func (t *tracker) Final() uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.final
}

// SinceFinal is how long ago an entry last became final.
func (t *tracker) SinceFinal() time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	return time.Since(t.moved)
}

// Wait returns when entry seq is applied and ordered here and entry final is final, or with ctx's error.
func (t *tracker) Wait(ctx context.Context, seq, final uint64) error {
	t.mu.Lock()
	if t.ordered >= seq && t.final >= final {
		t.mu.Unlock()
		return nil
	}
	w := &wait{seq, final, make(chan struct{})}
	if t.waits == nil {
		t.waits = map[*wait]struct{}{}
	}
	t.waits[w] = struct{}{}
	t.mu.Unlock()
	select {
	case <-w.done:
		return nil
	case <-ctx.Done():
		t.mu.Lock()
		delete(t.waits, w)
		t.mu.Unlock()
		return ctx.Err()
	}
}
