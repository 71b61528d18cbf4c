// Package bench measures deliberd beside bare hashicorp/raft on the same stores, and
// beside any other replicated store that implements [Cluster].
//
// All clusters run in this process and take turns at the same writes, so that what
// drifts on the machine weighs on all alike. Everything is restarted several times,
// and a restart counts as one observation. docs/internals/bench.md describes the method and
// its limits.
package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime/pprof"
	"slices"
	"time"

	"github.com/deliberd/deliberd/machine"
)

// Nodes is the size of the clusters that are compared: the smallest that tolerates a Byzantine node.
const Nodes = 4

// Codes of this package's errors, besides "usage" for wrong [Options].
const (
	CodeUnsteady   = "unsteady"    // leaders changed during every attempt at a measurement
	CodeNotDelayed = "not_delayed" // an answer came sooner than the injected delay allows
)

const (
	subjectName  = "deliberd"
	attestedName = "deliberd, attested"
	defaultName  = "deliberd, HTTP, attested"
	attempts     = 5 // at one measurement
	attemptLimit = 15 * time.Minute
)

// Write is one operation of the workload.
type Write struct {
	Text   []byte         // a signed ACP response, which other systems store as it is
	action machine.Action // the same, parsed
	verify func() error   // checks its signature
}

// Writer is one way to write to a cluster, and one row of the report.
type Writer struct {
	Name string
	// Write returns once a quorum has the write on disk and the leader has applied
	// it. It is called concurrently.
	Write func(context.Context, Write) error
}

// Cluster is [Nodes] running nodes of one system.
type Cluster interface {
	// Writers all write at the node that led when the cluster had started.
	Writers() []Writer
	// Settle waits until every node has applied all acknowledged writes.
	Settle(context.Context) error
	// Steady reports whether that node has led all the time.
	Steady() bool
	Close() error
}

// System starts a cluster with its data in dir, which does not exist yet, and
// returns once it has a leader.
type System func(ctx context.Context, dir string) (Cluster, error)

// Peers are the systems to measure besides deliberd and bare Raft.
type Peers struct {
	// Alternating systems run beside deliberd and take turns with it.
	Alternating []System
	// Isolated systems use CPU time while idle, which would slow the others. Each gets
	// the same writes afterwards, while no other cluster runs.
	Isolated []System
	// Delayed systems run alone, and open every connection between nodes through the [Route].
	// Each has two writers: one at the node that proposes next, and one at another node.
	// A third, which writes at each node in turn, gives it a row in [Report.Distant].
	Delayed []func(Route) System
}

// Route returns the address that node from must dial to reach node to, which listens on
// address. It is not safe for concurrent use.
type Route func(from, to int, address string) (string, error)

// Run is [Compare] with alternating peers only.
func Run(ctx context.Context, o Options, progress func(restart int), peers ...System) (*Report, error) {
	return Compare(ctx, o, progress, Peers{Alternating: peers})
}

// Compare measures deliberd, bare Raft and the peers, and saves the report if o.Out is set.
// progress is called as each restart begins, counted from 1. One failed write fails the run.
func Compare(ctx context.Context, o Options, progress func(restart int), peers Peers) (_ *Report, err error) {
	if err := o.check(); err != nil {
		return nil, err
	}
	stop, err := startProfile(o.CPUProfile)
	if err != nil {
		return nil, err
	}
	defer func() { err = cmp.Or(err, stop()) }()
	r := newReport(o)
	for n := range o.Restarts {
		progress(n + 1)
		if err := r.restart(ctx, n, peers); err != nil {
			return nil, err
		}
	}
	r.Targets = r.targets()
	if o.Out == "" {
		return r, nil
	}
	return r, r.save(o.Out)
}

// restart runs each part of the benchmark on new clusters, and adds its results.
func (r *Report) restart(ctx context.Context, n int, peers Peers) (err error) {
	for _, part := range []struct {
		name    string
		due     bool
		measure func(context.Context) error
	}{
		{"writes", true, func(ctx context.Context) error { return r.measureWrites(ctx, n, peers) }},
		{"verdicts", r.Options.Verdicts > 0, func(ctx context.Context) error { return r.measureVerdicts(ctx, peers) }},
		{"distant", r.Options.Rate > 0 && r.Options.Distance > 0, func(ctx context.Context) error { return r.measureDistant(ctx, peers) }},
		{"coalition", r.Options.Envelopes > 0, r.measureCoalition},
		{"voters", n%2 == 0, func(ctx context.Context) error { return r.measureVoters(ctx, n) }},
		{"disk", r.Options.Decisions > 0 && n == 0, r.measureDisk},
	} {
		if part.due && err == nil {
			pprof.Do(ctx, pprof.Labels("part", part.name), func(ctx context.Context) { err = part.measure(ctx) })
		}
	}
	return err
}

// onNewClusters calls measure with a new cluster of each system, and begins again
// if a leader has changed meanwhile.
func onNewClusters(ctx context.Context, scratch string, systems []System, measure func(context.Context, []Cluster) error) error {
	for range attempts {
		if again, err := attempt(ctx, scratch, systems, measure); !again {
			return err
		}
	}
	return machine.Refuse(CodeUnsteady, "run it on a quieter machine or with fewer --clients", "a leader changed in each of %d attempts", attempts)
}

func attempt(ctx context.Context, scratch string, systems []System, measure func(context.Context, []Cluster) error) (again bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, attemptLimit)
	defer cancel()
	dir, err := os.MkdirTemp(scratch, "deliberd-bench-")
	if err != nil {
		return false, machine.Refuse("usage", "name a writable directory with --scratch", "%v", err)
	}
	clusters, errs := make([]Cluster, len(systems)), make([]error, len(systems))
	together(len(systems), func(i int) {
		pprof.Do(ctx, pprof.Labels("cluster", fmt.Sprint(i)), func(ctx context.Context) {
			clusters[i], errs[i] = systems[i](ctx, filepath.Join(dir, fmt.Sprint(i)))
		})
	})
	if err = errors.Join(errs...); err == nil {
		err = measure(ctx, clusters)
		again = ctx.Err() == nil && slices.ContainsFunc(clusters, func(c Cluster) bool { return !c.Steady() })
	}
	for i, c := range clusters {
		if errs[i] == nil {
			err = errors.Join(err, c.Close())
		}
	}
	return again, errors.Join(err, os.RemoveAll(dir))
}

// Await polls until done is true. If ctx ends first, the error names what was awaited.
func Await(ctx context.Context, what string, done func() bool) error {
	poll := time.NewTicker(2 * time.Millisecond)
	defer poll.Stop()
	for !done() {
		select {
		case <-poll.C:
		case <-ctx.Done():
			return fmt.Errorf("waiting for %s: %w", what, context.Cause(ctx))
		}
	}
	return nil
}
