package submit

import (
	"context"
	"sync"

	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// Concurrent reads share one request, but never one that began before them, whose result could be stale.

// rounds gathers those who wait for the same thing: who comes while a round
// is under way shares the next one, which begins after they came.
type rounds struct {
	mu      sync.Mutex
	running bool
	next    *round
}

type round struct {
	done  chan struct{}
	index uint64
	err   error
}

// join waits for a round that begins after the call.
func (g *rounds) join(ctx context.Context, spawn func(func()) bool, do func() (uint64, error)) (uint64, error) {
	g.mu.Lock()
	if g.next == nil {
		g.next = &round{done: make(chan struct{})}
	}
	r := g.next
	if !g.running {
		if !spawn(func() { g.work(do) }) {
			g.mu.Unlock()
			return 0, wire.ErrStopped
		}
		g.running = true
	}
	g.mu.Unlock()
	select {
	case <-r.done:
		return r.index, r.err
	case <-ctx.Done():
		return 0, ctx.Err()
	}
}

func (g *rounds) work(do func() (uint64, error)) {
	for {
		g.mu.Lock()
		r := g.next
		g.next = nil
		if r == nil {
			g.running = false
			g.mu.Unlock()
			return
		}
		g.mu.Unlock()
		r.index, r.err = do()
		close(r.done)
	}
}
