package gate

import (
	"context"
	"sync"
	"time"

	"github.com/deliberd/deliberd/client"
)

// changes wakes the calls whose round or proposal has changed. All share one event
// stream, which is open while any waits. An event that it misses only delays a call
// until its next poll.
type changes struct {
	client *client.Client

	mu      sync.Mutex
	waiting map[string]chan struct{} // by subject
	stop    context.CancelFunc
}

func (c *changes) watch(subject string) (changed <-chan struct{}, stop func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.waiting) == 0 {
		ctx, cancel := context.WithCancel(context.Background())
		c.waiting, c.stop = map[string]chan struct{}{}, cancel
		go c.follow(ctx)
	}
	c.waiting[subject] = make(chan struct{}, 1)
	return c.waiting[subject], func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		if delete(c.waiting, subject); len(c.waiting) == 0 {
			c.stop()
		}
	}
}

func (c *changes) follow(ctx context.Context) {
	for ctx.Err() == nil {
		for event := range c.client.Events(ctx, client.Head, false) {
			c.mu.Lock()
			select {
			case c.waiting[event.Subject] <- struct{}{}:
			default:
			}
			c.mu.Unlock()
		}
		select {
		case <-time.After(pollInterval):
		case <-ctx.Done():
		}
	}
}
