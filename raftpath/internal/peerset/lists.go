package peerset

import (
	"slices"

	"github.com/deliberd/deliberd/p2p"
)

// These functions put lists of peer ids in a useful order.

// Distinct returns the ids in ascending order, each once.
func Distinct(ids []string) []string { return slices.Compact(slices.Sorted(slices.Values(ids))) }

// ReachableFirst leaves this node out of a list, and moves connected peers to its front.
func ReachableFirst(host *p2p.Host, peers []string) []string {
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
