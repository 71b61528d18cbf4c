// Package inflight limits the writes that a node has under way, so that a cluster under overload
// keeps its rate and its latency, and refuses the surplus.
//
// The limit is in bytes, and follows the latency of the writes. It has a floor: a leader that
// is slow or refuses cannot keep a node from submitting writes, which the voters then time.
// Writes beyond the limit wait in a queue. As in CoDel, the queue takes a burst, but is kept
// short once it has stood for a while.
package inflight

import (
	"container/list"
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/deliberd/deliberd/machine"
)

// In bytes.
const (
	overhead   = 1 << 10 // what a write costs besides its size
	leastLimit = 256 << 10
	firstLimit = 512 << 10
	mostLimit  = 4 << 20
	maxQueued  = 16 << 20
)

// maxHint bounds the wait that a refusal asks for.
const maxHint = 5 * time.Second

// Limiter is safe for concurrent use.
type Limiter struct {
	target time.Duration

	mu      sync.Mutex
	limit   int
	running int
	queued  int
	queue   list.List // of *waiter, the oldest first
	round   round
	refused time.Time // when a write last was
	retry   time.Time // until when refused callers were told to wait
}

type waiter struct {
	cost  int
	since time.Time
	begun chan struct{}
}

// round is what has completed since the limit was last reviewed.
type round struct {
	began        time.Time
	timely, late int
	bytes        int
	crowded      bool // a write had to wait
}

// New makes a limiter that keeps the latency of most writes below target. A write waits
// for its turn for two thirds of that.
func New(target time.Duration) *Limiter { return &Limiter{target: target, limit: firstLimit} }

// Check refuses with busy a write of so many bytes that [Limiter.Enter] would refuse at once.
// It is for callers that have not decoded the write yet.
func (l *Limiter) Check(size int) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.shed(size + overhead)
}

// shed refuses a write for which the queue has no room. The caller holds mu.
func (l *Limiter) shed(cost int) error {
	if l.queued < l.limit {
		return nil
	}
	standing := time.Since(l.queue.Front().Value.(*waiter).since) > l.target/3 || time.Since(l.refused) < l.target
	if standing || l.queued+cost > maxQueued {
		return l.refuse(cost)
	}
	return nil
}

// refuse spaces the retries at about the rate at which writes complete. The caller holds mu.
func (l *Limiter) refuse(cost int) error {
	l.refused = time.Now()
	wait := max(l.retry.Sub(l.refused), l.target/4) + l.target*time.Duration(cost)/time.Duration(l.limit)
	wait = min(wait, maxHint)
	l.retry = l.refused.Add(wait)
	return machine.Refuse(machine.CodeBusy, "send the same action again after data.wait_ms", "more writes arrive than the cluster can order").
		With("wait_ms", (wait - rand.N(wait/2+1)).Milliseconds())
}

// Enter waits for the turn of a write of so many bytes, or refuses with busy. If ctx has no
// deadline the write is never refused. The caller calls leave once, and says whether the write
// went to the leader, so that its latency counts.
func (l *Limiter) Enter(ctx context.Context, size int) (leave func(submitted bool), err error) {
	cost := size + overhead
	_, hurried := ctx.Deadline()
	place, err := l.join(cost, hurried)
	if err == nil && place != nil {
		err = l.wait(ctx, place, hurried)
	}
	if err != nil {
		return nil, err
	}
	began := time.Now()
	return func(submitted bool) {
		l.mu.Lock()
		defer l.mu.Unlock()
		if l.running -= cost; submitted {
			l.measure(cost, began)
		}
		l.beginNext()
	}, nil
}

// join returns a place in the queue, or nil if the write may begin.
func (l *Limiter) join(cost int, hurried bool) (*list.Element, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.running < l.limit { // so the queue is empty
		if l.running == 0 {
			l.round = round{began: time.Now()}
		}
		l.running += cost
		return nil, nil
	}
	if hurried {
		if err := l.shed(cost); err != nil {
			return nil, err
		}
	}
	l.queued += cost
	return l.queue.PushBack(&waiter{cost, time.Now(), make(chan struct{})}), nil
}

func (l *Limiter) wait(ctx context.Context, place *list.Element, hurried bool) error {
	w := place.Value.(*waiter)
	if hurried {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, l.target*2/3)
		defer cancel()
	}
	select {
	case <-w.begun:
		return nil
	case <-ctx.Done():
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	select {
	case <-w.begun: // just now
		return nil
	default:
	}
	l.queue.Remove(place)
	l.queued -= w.cost
	return l.refuse(w.cost)
}

// beginNext lets waiting writes begin while there is room. The caller holds mu.
func (l *Limiter) beginNext() {
	for l.running < l.limit && l.queue.Len() > 0 {
		w := l.queue.Remove(l.queue.Front()).(*waiter)
		l.queued, l.running = l.queued-w.cost, l.running+w.cost
		close(w.begun)
	}
}

// measure adapts the limit to a write that has completed. Only a majority of late writes
// lowers it, so a leader gains nothing by delaying a few. The caller holds mu.
func (l *Limiter) measure(cost int, began time.Time) {
	r, took := &l.round, time.Since(began)
	r.bytes, r.crowded = r.bytes+cost, r.crowded || l.queued > 0
	if took > l.target {
		r.late++
	} else {
		r.timely++
	}
	if took < l.target/4 && l.queued > 0 { // doubles the limit in one round trip
		l.limit += cost
	}
	if elapsed := time.Since(r.began); elapsed >= l.target {
		if r.late > r.timely { // Little's law
			l.limit = min(l.limit*7/8, int(float64(r.bytes)*l.target.Seconds()/elapsed.Seconds()))
		} else if r.crowded {
			l.limit += l.limit / 4
		}
		*r = round{began: time.Now()}
	}
	l.limit = min(max(l.limit, leastLimit), mostLimit)
}
