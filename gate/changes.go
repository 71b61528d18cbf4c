package gate

import (
	"context"
	"sync"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/rules/approval"
)

// changes wakes the calls whose round or proposal has changed, and tells them of new standing
// approvals. All share one event stream, which is open while any waits.
// An event that it misses only delays a call until its next poll.
type changes struct {
	client *client.Client

	mu      sync.Mutex
	waiting map[watcher]string // the subject of each
	stop    context.CancelFunc
}

// watcher has the signals of one waiting call.
type watcher struct {
	changed chan struct{} // its decision
	allowed chan struct{} // a standing approval has been given
}

func (c *changes) watch(subject string) (w watcher, stop func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.waiting) == 0 {
		ctx, cancel := context.WithCancel(context.Background())
		c.waiting, c.stop = map[watcher]string{}, cancel
		go c.follow(ctx)
	}
	w = watcher{make(chan struct{}, 1), make(chan struct{}, 1)}
	c.waiting[w] = subject
	return w, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		if delete(c.waiting, w); len(c.waiting) == 0 {
			c.stop()
		}
	}
}

func (c *changes) follow(ctx context.Context) {
	for ctx.Err() == nil {
		for event := range c.client.Events(ctx, client.Head, false) {
			c.wake(event.Type, event.Subject)
		}
		select {
		case <-time.After(pollInterval):
		case <-ctx.Done():
		}
	}
}

func (c *changes) wake(event, subject string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for w, waitsFor := range c.waiting {
		if waitsFor == subject && len(w.changed) == 0 {
			w.changed <- struct{}{}
		}
		if event == approval.AllowedEvent && len(w.allowed) == 0 {
			w.allowed <- struct{}{}
		}
	}
}
