package testcluster

import (
	"fmt"
	"os"
	"runtime"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/bubble"
	"github.com/deliberd/deliberd/raftpath"
)

// Timing returns short election timeouts for a cluster of that many nodes.
// A single node has no heartbeats to miss. Several nodes on an overloaded machine
// would miss them and elect leaders without end, so there they get the default.
func Timing(nodes int) raftpath.Timing {
	switch d := raftpath.DefaultTiming; {
	case nodes == 1:
		return raftpath.Timing{Heartbeat: 250 * time.Millisecond, Election: 250 * time.Millisecond, Lease: 250 * time.Millisecond}
	case !bubble.Active() && overloaded():
		return raftpath.Timing{Heartbeat: d.Heartbeat, Election: d.Election, Lease: d.Lease, CommitTimeout: repeat}
	}
	return raftpath.Timing{Heartbeat: 800 * time.Millisecond, Election: 800 * time.Millisecond, Lease: 700 * time.Millisecond, CommitTimeout: repeat}
}

// repeat is how often an idle leader repeats its commit index, which it announces at once anyway.
// At the default rate these messages take much of the CPU time of a test that mostly waits.
const repeat = 100 * time.Millisecond

// overloaded reports a load average above six per core, more than the tests cause by themselves.
// It is false on systems without /proc.
func overloaded() bool {
	var load float64
	text, err := os.ReadFile("/proc/loadavg")
	if err == nil {
		_, err = fmt.Sscan(string(text), &load)
	}
	return err == nil && load > 6*float64(runtime.NumCPU())
}
