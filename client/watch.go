package client

// All waits and queues of a client share one event stream, which only tells them when to read again.

import (
	"context"
	"time"

	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/service/changes"
	"github.com/deliberd/deliberd/internal/sys/sleep"
)

// waiter paces the reads of one wait or queue.
type waiter struct {
	signal <-chan struct{}
	stop   func()
	pause  time.Duration
}

// shortestPause limits what invented events cost.
const shortestPause = 100 * time.Millisecond

// watch hears the wanted events among those that decide or change a request.
func (c *Client) watch(wanted func(Record) bool) *waiter {
	w := &waiter{pause: changes.FirstPoll}
	w.signal, w.stop = c.changes.Watch(func(e Record) bool {
		return (e.Type == "agora.resolved" || e.Type == approval.UsedEvent || e.Type == "gate.changed") && wanted(e)
	})
	return w
}

// sleep returns at the next event or poll. The polls never stop, because a node can hide an event.
func (w *waiter) sleep(ctx context.Context, longest time.Duration) {
	poll := time.After(min(w.pause, longest))
	_ = sleep.For(ctx, shortestPause)
	select {
	case <-w.signal:
		w.pause = changes.FirstPoll
	case <-poll:
		w.pause = min(2*w.pause, changes.LongestPoll)
	case <-ctx.Done():
	}
}
