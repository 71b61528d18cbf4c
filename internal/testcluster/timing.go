// Package testcluster holds the Raft timings with which tests start clusters.
// With the default timing every start waits two to four seconds for an election.
package testcluster

import (
	"time"

	"github.com/deliberd/deliberd/raftpath"
)

// Timing returns short election timeouts for a cluster of that many nodes.
// A single node has no heartbeats to miss. Several get enough time for a busy machine.
func Timing(nodes int) raftpath.Timing {
	if nodes == 1 {
		return raftpath.Timing{Heartbeat: 250 * time.Millisecond, Election: 250 * time.Millisecond, Lease: 250 * time.Millisecond}
	}
	return raftpath.Timing{Heartbeat: 800 * time.Millisecond, Election: 800 * time.Millisecond, Lease: 700 * time.Millisecond}
}
