package transport

import (
	"maps"
	"slices"

	"github.com/deliberd/deliberd/p2p"
)

// Only raftpath's tests of whole clusters call these methods, so that they need no access to private locks.

// Streams returns the streams that are in use and those that are idle, at one moment.
func (t *Transport) Streams() (live map[*p2p.Stream]bool, pooled [][]*p2p.Stream) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, streams := range t.pool {
		pooled = append(pooled, slices.Clone(streams))
	}
	return maps.Clone(t.live), pooled
}
