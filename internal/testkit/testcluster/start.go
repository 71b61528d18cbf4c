// Package testcluster starts embedded clusters for tests, with short Raft timings.
// With the default timing every start waits two to four seconds for an election.
package testcluster

import (
	"cmp"
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/raftpath"
)

// patience bounds the start of a cluster.
const patience = 4 * time.Minute

// Start is [Open] for a cluster that is closed when the test ends. An empty
// cfg.Dir means a temporary directory. Any error fails the test.
func Start(t testing.TB, cfg embedded.Config) *embedded.Cluster {
	t.Helper()
	if cfg.Dir == "" {
		cfg.Dir = t.TempDir()
	}
	c, err := Open(cfg)
	if err != nil {
		t.Fatalf("start the cluster: %v", err)
	}
	t.Cleanup(func() {
		if err := c.Close(); err != nil {
			t.Errorf("close the cluster: %v", err)
		}
	})
	return c
}

// Open starts a cluster in cfg.Dir and waits until it is ready. The caller closes it.
// Unless cfg says otherwise, the cluster has one node and the timing of [Timing],
// serves HTTP on free loopback ports, and discards its logs.
func Open(cfg embedded.Config) (*embedded.Cluster, error) {
	cfg.Nodes = cmp.Or(cfg.Nodes, 1)
	cfg.HTTP = cmp.Or(cfg.HTTP, "127.0.0.1:0")
	cfg.Logger = cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
	if cfg.Timing == (raftpath.Timing{}) {
		cfg.Timing = Timing(cfg.Nodes)
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	return embedded.Start(ctx, cfg)
}
