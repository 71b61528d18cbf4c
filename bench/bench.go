// Package bench measures deliberd beside bare hashicorp/raft on the same stores, and
// beside any other replicated store that implements [Cluster].
//
// All clusters run in this process and take turns at the same writes, so that what
// drifts on the machine weighs on all alike. Everything is restarted several times,
// and a restart counts as one observation. docs/bench.md describes the method and
// its limits.
package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/pflag"

	"github.com/deliberd/deliberd/machine"
)

// Nodes is the size of every cluster: the smallest that tolerates a Byzantine node.
const Nodes = 4

// Codes of this package's errors, besides "usage" for wrong [Options].
const (
	CodeUnsteady   = "unsteady"    // leaders changed during every attempt at a measurement
	CodeNotDelayed = "not_delayed" // an answer came sooner than the injected delay allows
)

const (
	subjectName  = "deliberd"
	attempts     = 5 // at one measurement
	attemptLimit = 15 * time.Minute
)

// Write is one operation of the workload.
type Write struct {
	Text   []byte       // a signed ACP response, which other systems store as it is
	verify func() error // checks its signature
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

// Options size a run. [Options.Flags] describes the fields and sets the defaults.
type Options struct {
	Restarts int           `json:"restarts"`
	Serial   int           `json:"serial"`
	Clients  int           `json:"clients"`
	Each     int           `json:"each"`
	Verdicts int           `json:"verdicts"`
	Delay    time.Duration `json:"delay_ns"`
	Scratch  string        `json:"-"`
	Out      string        `json:"-"`
}

// Flags sets the defaults and binds the options to flags.
func (o *Options) Flags(f *pflag.FlagSet) {
	f.IntVar(&o.Restarts, "restarts", 6, "number of times all clusters are started afresh; confidence intervals need at least 6")
	f.IntVar(&o.Serial, "serial", 128, "number of writes by the single client in each turn")
	f.IntVar(&o.Clients, "clients", 256, "number of concurrent clients")
	f.IntVar(&o.Each, "each", 6, "number of writes by each concurrent client in each turn")
	f.IntVar(&o.Verdicts, "verdicts", 5, "number of fast and of contested verdicts per restart; 0 skips them")
	f.DurationVar(&o.Delay, "delay", 20*time.Millisecond, "one-way delay between nodes while verdicts are measured")
	f.StringVar(&o.Scratch, "scratch", "", "directory on the disk to measure (default: the system's temporary directory)")
	f.StringVar(&o.Out, "out", "", "output directory for bench.md, bench.json and bench.svg")
}

func (o Options) check() error {
	for _, f := range []struct {
		name            string
		is, least, most int
	}{{"restarts", o.Restarts, 1, 100}, {"serial", o.Serial, 1, 2000}, {"clients", o.Clients, 2, 1024}, {"each", o.Each, 1, 100}, {"verdicts", o.Verdicts, 0, 100}} {
		if f.is < f.least || f.is > f.most {
			return machine.Refuse("usage", fmt.Sprintf("choose %d to %d", f.least, f.most), "--%s is %d", f.name, f.is)
		}
	}
	if o.Delay < time.Millisecond || o.Delay > 100*time.Millisecond {
		return machine.Refuse("usage", "choose 1ms to 100ms", "--delay is %s", o.Delay)
	}
	if o.Out == "" {
		return nil
	}
	_, _, err := openPage(o.Out)
	return err
}

// Run measures deliberd, bare Raft and the peers, and saves the report if o.Out is set.
// progress is called as each restart begins, counted from 1. One failed write fails the run.
func Run(ctx context.Context, o Options, progress func(restart int), peers ...System) (*Report, error) {
	if err := o.check(); err != nil {
		return nil, err
	}
	r := newReport(o)
	for n := range o.Restarts {
		progress(n + 1)
		loads, err := measureWrites(ctx, o, n, peers)
		if err != nil {
			return nil, err
		}
		verdicts, err := measureVerdicts(ctx, o)
		if err != nil {
			return nil, err
		}
		r.add(loads, verdicts)
	}
	if o.Out == "" {
		return r, nil
	}
	return r, r.save(o.Out)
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
		return false, machine.Refuse("usage", "name a writable folder with --scratch", "%v", err)
	}
	clusters, errs := make([]Cluster, len(systems)), make([]error, len(systems))
	together(len(systems), func(i int) { clusters[i], errs[i] = systems[i](ctx, filepath.Join(dir, fmt.Sprint(i))) })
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
