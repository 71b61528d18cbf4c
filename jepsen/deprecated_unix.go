//go:build unix

package jepsen

import (
	"github.com/deliberd/deliberd/internal/sys/freeport"
	"github.com/deliberd/deliberd/jepsen/pauses"
)

// The node processes of the test of leader pauses.
//
// Deprecated: Use the same names in package [pauses].
type (
	Cluster = pauses.Cluster
	Process = pauses.Process
)

// ErrSilent means that a node did not respond in time.
//
// Deprecated: Use [pauses.ErrSilent].
var ErrSilent = pauses.ErrSilent

// StartCluster starts node processes on free loopback ports.
//
// Deprecated: Use [pauses.StartCluster], which takes the ports.
func StartCluster(dir string, nodes, clients int, fastPath bool) (*Cluster, error) {
	ports := make([]int, nodes)
	for i := range ports {
		port, reservation, err := freeport.Reserve()
		if err != nil {
			return nil, err
		}
		defer reservation.Close()
		ports[i] = port
	}
	return pauses.StartCluster(dir, ports, clients, fastPath)
}
