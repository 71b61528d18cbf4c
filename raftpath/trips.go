package raftpath

import (
	"slices"
	"sync"
	"time"

	"github.com/deliberd/deliberd/pbft/quorum"
)

// tripSamples is how many heartbeats of each follower count: by default, those of ten seconds.
const tripSamples = 32

// trips are the round-trip times of a leader's recent heartbeats. The shortest one to a follower is
// the network's delay, without the time spent in queues. The zero value is ready to use.
type trips struct {
	mu       sync.Mutex
	recent   map[string][]time.Duration // by follower
	shortest []time.Duration            // of each follower, ascending
}

func (t *trips) note(follower string, took time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.recent == nil {
		t.recent = map[string][]time.Duration{}
	}
	samples := append(t.recent[follower], took)
	t.recent[follower] = samples[max(0, len(samples)-tripSamples):]
	t.shortest = t.shortest[:0]
	for _, samples := range t.recent {
		t.shortest = append(t.shortest, slices.Min(samples))
	}
	slices.Sort(t.shortest)
}

// ofQuorum is the round trip within which the leader reaches a quorum of so many voters, or 0 if that
// is unknown. Followers that the quorum does not need cannot raise it.
func (t *trips) ofQuorum(voters int) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	if needed := quorum.Q(voters) - 1; needed > 0 && needed <= len(t.shortest) {
		return t.shortest[needed-1]
	}
	return 0
}
