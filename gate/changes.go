package gate

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/membership"
)

// changes wakes the calls whose round or proposal has changed, and tells them of new standing
// approvals. All share one event stream, which is open while any waits.
// An event that it misses only delays a call until its next poll.
type changes struct {
	client *client.Client
	news   atomic.Uint64 // counts events of any subject, and failures of the stream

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
			c.news.Add(1) // a failure is yielded too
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

// hasSingleNode reports whether the cluster has one member. In any other, a silent stream may come
// from a node that is cut off, which only a read reveals.
func (g *Gate) hasSingleNode(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, pollInterval)
	defer cancel()
	roster, err := client.Query(ctx, g.cfg.Client, membership.QueryMembers, membership.None{})
	return err == nil && len(roster.Members) == 1
}

const longestPoll = 30 * time.Second

// polling spaces out the reads of a decision while the event stream is silent, so that a waiting
// call does not keep a single node busy. The reads never stop, because a stream may be held up.
type polling struct {
	news  uint64
	pause time.Duration
	last  time.Time
}

// due reports whether to read the decision now, given the present count of [changes].news.
func (p *polling) due(news uint64, now time.Time) bool {
	switch {
	case news != p.news || p.last.IsZero():
		p.pause = pollInterval
	case now.Sub(p.last) >= p.pause:
		p.pause = min(2*p.pause, longestPoll)
	default:
		return false
	}
	p.news, p.last = news, now
	return true
}
