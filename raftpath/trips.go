package raftpath

import (
	"cmp"
	"sync"
	"time"
)

// tripPeriod is for how long the round trip of a heartbeat counts at least. It counts at most twice as long.
const tripPeriod = 30 * time.Second

// trips are the shortest round trips of a leader's recent heartbeats to each follower: the network's
// delay, without the time spent in queues. The zero value is ready to use.
type trips struct {
	mu                sync.Mutex
	began             time.Time // the current period
	current, previous map[string]time.Duration
	longest           time.Duration
}

func (t *trips) note(follower string, took time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if time.Since(t.began) >= tripPeriod {
		t.began, t.previous, t.current = time.Now(), t.current, map[string]time.Duration{}
	}
	if shortest, known := t.current[follower]; known && shortest <= took {
		return
	}
	t.current[follower], t.longest = took, 0
	for _, period := range []map[string]time.Duration{t.previous, t.current} {
		for id, trip := range period {
			t.longest = max(t.longest, min(cmp.Or(t.previous[id], trip), cmp.Or(t.current[id], trip)))
		}
	}
}

// farthest is the round trip to the most distant follower, or 0 if none is known. The quorum needs that
// one as soon as a nearer one fails. A follower that feigns distance can space entries by at most gatherMost.
func (t *trips) farthest() time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.longest
}
