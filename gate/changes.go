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
	waiting map[chan struct{}]string // the subject of each
	stop    context.CancelFunc
}

func (c *changes) watch(subject string) (changed <-chan struct{}, stop func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.waiting) == 0 {
		ctx, cancel := context.WithCancel(context.Background())
		c.waiting, c.stop = map[chan struct{}]string{}, cancel
		go c.follow(ctx)
	}
	wake := make(chan struct{}, 1)
	c.waiting[wake] = subject
	return wake, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		if delete(c.waiting, wake); len(c.waiting) == 0 {
			c.stop()
		}
	}
}

func (c *changes) follow(ctx context.Context) {
	for ctx.Err() == nil {
		for event := range c.client.Events(ctx, client.Head, false) {
			c.wake(event.Subject)
		}
		select {
		case <-time.After(pollInterval):
		case <-ctx.Done():
		}
	}
}

func (c *changes) wake(subject string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for wake, waitsFor := range c.waiting {
		if waitsFor == subject && len(wake) == 0 {
			wake <- struct{}{}
		}
	}
}
