package transport

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"
)

// A leader paces its entries by the network's delay, which its heartbeats measure.

// tripPeriod is for how long the round trip of a heartbeat counts at least. It counts at most twice as long.
const tripPeriod = 30 * time.Second

// Trips are the shortest round trips of a leader's recent heartbeats to each follower: the network's
// delay, without the time spent in queues. The zero value is ready to use.
type Trips struct {
	mu                sync.Mutex
	began             time.Time // the current period
	current, previous map[string]time.Duration
	ascending         []time.Duration // one for each follower
}

// Note records the round trip of one heartbeat.
func (t *Trips) Note(follower string, took time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if time.Since(t.began) >= tripPeriod {
		t.began, t.previous, t.current = time.Now(), t.current, map[string]time.Duration{}
	}
	if shortest, known := t.current[follower]; known && shortest <= took {
		return
	}
	t.current[follower] = took
	shortest := maps.Clone(t.current)
	for id, trip := range t.previous {
		shortest[id] = min(cmp.Or(shortest[id], trip), trip)
	}
	t.ascending = slices.Sorted(maps.Values(shortest))
}

// ToReach is the round trip within which so many followers respond, or 0 if fewer are known.
// The remaining followers cannot raise it by feigning distance.
func (t *Trips) ToReach(followers int) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	if followers < 1 || followers > len(t.ascending) {
		return 0
	}
	return t.ascending[followers-1]
}
