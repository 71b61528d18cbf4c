package raftpath

import (
	"slices"

	"github.com/deliberd/deliberd/p2p"
)

// These functions put lists of peer ids in a useful order.

// distinct returns the ids in ascending order, each once.
func distinct(ids []string) []string { return slices.Compact(slices.Sorted(slices.Values(ids))) }

// reachableFirst leaves this node out of a list, and moves connected peers to its front.
func reachableFirst(host *p2p.Host, peers []string) []string {
	connected := host.Connected()
	var near, far []string
	for _, id := range peers {
		if slices.Contains(connected, id) {
			near = append(near, id)
		} else if id != host.ID() {
			far = append(far, id)
		}
	}
	return append(near, far...)
}
