package p2p

import (
	"maps"
	"slices"
	"time"
)

// Heard is when the last frame of a peer came; zero when none has in this run.
func (h *Host) Heard(id string) time.Time {
	p, err := parsePeer(id)
	if err != nil {
		return time.Time{}
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.heard[p]
}

// Waiting is how many frames and bytes of [Host.Send] wait for each peer.
func (h *Host) Waiting() map[string]Backlog {
	h.mu.Lock()
	queues := slices.Collect(maps.Values(h.queues))
	h.mu.Unlock()
	out := map[string]Backlog{}
	for _, q := range queues {
		q.mu.Lock()
		b := out[q.to.peer.String()]
		out[q.to.peer.String()] = Backlog{b.Frames + len(q.frames), b.Bytes + q.bytes}
		q.mu.Unlock()
	}
	return out
}

// Backlog is what waits for one peer.
type Backlog struct{ Frames, Bytes int }
