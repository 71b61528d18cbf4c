// Package status judges whether a node can do its duties. The status, the readiness probe and the metrics all show
// that one judgement. It only watches the core, and continues to respond while the disk hangs.
package status

import (
	"context"
	"crypto/tls"
	"log/slog"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/node/internal/links"
	"github.com/deliberd/deliberd/node/internal/peers"
)

// Core is what the monitor asks of the core.
type Core interface {
	Members() *peers.Set
	Problems() []api.Problem
	SwitchProblem() []api.Problem
	MissingBase() uint64
	StampAhead() time.Duration
	Guilt(context.Context) ([]api.Guilt, error)
}

// Config is the part of a node's settings that the monitor needs.
type Config struct {
	Dir             string
	TLSCert, TLSKey string
	DiskStall       time.Duration
	Unsigned        bool
	// Certificate returns the one that the HTTP API serves, or nil without TLS.
	Certificate func() *tls.Certificate
}

func (c Config) path(name string) string { return filepath.Join(c.Dir, name) }

// Monitor keeps the latest observations of one node. Each is replaced whole, so no reader waits for a lock.
type Monitor struct {
	cfg     Config
	core    Core
	parts   Parts
	self    string
	cluster string

	sample     atomic.Pointer[sample]
	described  atomic.Pointer[api.Status] // the last status that could be read
	links      atomic.Pointer[links.Graph]
	inspected  atomic.Pointer[inspection]
	slowProbes atomic.Int64 // how many probes of the disk in a row were slow
}

// New watches a connected core. The caller runs [Monitor.Observe] and [Monitor.ProbeDisk].
func New(cfg Config, c Core, parts Parts) *Monitor {
	return &Monitor{cfg: cfg, core: c, parts: parts, self: parts.Self, cluster: parts.Cluster}
}

// Ready reports whether clients should use this node.
func (mon *Monitor) Ready() bool { return unready(mon.Problems()) == "" }

// Observe keeps the standings and the sample until ctx ends.
func (mon *Monitor) Observe(ctx context.Context) {
	tick, stop := mon.parts.Idle.Ticker(peers.AskEvery)
	defer stop()
	problems, warnings := healthLog{}, healthLog{}
	for {
		mon.TakeSample()
		if last := mon.inspected.Load(); last == nil || time.Since(last.at) >= inspectEvery {
			mon.Inspect()
		}
		lost, back := mon.parts.Standings.Poll()
		for _, id := range lost {
			mon.parts.Log.Warn("a member does not answer", "peer", health.Short(id))
		}
		for _, id := range back {
			mon.parts.Log.Info("a member answers again", "peer", health.Short(id))
		}
		mon.judgeLinks()
		// The other problems are logged where they arise.
		problems.update(ctx, mon.parts.Log, slog.LevelWarn, slices.Concat(mon.machineProblems(), mon.linkProblems()))
		warnings.update(ctx, mon.parts.Log, slog.LevelInfo, mon.Warnings())
		select {
		case <-tick:
		case <-ctx.Done():
			return
		}
	}
}
