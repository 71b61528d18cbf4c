package bench

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/deliberd/deliberd/node/embedded"
)

// turns is how often each writer is measured under one load in one restart.
const turns = 4

// tally is what the turns of one writer under one load add up to.
type tally struct {
	name         string
	latencies    series
	elapsed, cpu time.Duration
}

// measureWrites returns the tallies of one client and of many, deliberd's first in each.
func measureWrites(ctx context.Context, o Options, restart int, peers []System) (loads [2][]tally, err error) {
	systems := append([]System{
		func(ctx context.Context, dir string) (Cluster, error) {
			return startSubject(ctx, embedded.Config{Nodes: Nodes, Dir: dir})
		},
		func(ctx context.Context, dir string) (Cluster, error) { return startBareRaft(ctx, dir, nil) },
	}, peers...)
	err = onNewClusters(ctx, o.Scratch, systems, func(ctx context.Context, clusters []Cluster) (err error) {
		s := clusters[0].(*subject)
		if s.register(o.Clients); s.err() != nil {
			return s.err()
		}
		if loads[0], err = takeTurns(ctx, clusters, s.workload, restart, 1, o.Serial); err != nil {
			return err
		}
		loads[1], err = takeTurns(ctx, clusters, s.workload, restart, o.Clients, o.Each)
		return err
	})
	return loads, err
}

// takeTurns gives every writer the same writes. Turn 0 is a shorter warm-up and does not count.
func takeTurns(ctx context.Context, clusters []Cluster, workload func(n int) ([]Write, error), restart, clients, each int) ([]tally, error) {
	var writers []Writer
	var owners []Cluster
	var tallies []tally
	for _, c := range clusters {
		for _, w := range c.Writers() {
			writers, owners, tallies = append(writers, w), append(owners, c), append(tallies, tally{name: w.Name})
		}
	}
	for turn := range turns + 1 {
		into, n := tallies, each
		if turn == 0 {
			into, n = slices.Clone(tallies), (each+3)/4
		}
		writes, err := workload(clients * n)
		if err != nil {
			return nil, err
		}
		for _, i := range order(len(writers), restart, turn) {
			if err := into[i].measure(ctx, owners[i], writers[i], clients, writes); err != nil {
				return nil, fmt.Errorf("%s: %w", writers[i].Name, err)
			}
		}
	}
	return tallies, nil
}

// order is A B C in one turn and C B A in the next, which cancels a steady drift.
// Each restart begins with another writer.
func order(writers, restart, turn int) []int {
	out := make([]int, writers)
	for i := range out {
		out[i] = (i + restart) % writers
	}
	if turn%2 == 0 {
		slices.Reverse(out)
	}
	return out
}

// measure adds one turn. The clock stops with the last answer; CPU time runs on until
// the followers have caught up, so that their work is not charged to the next system.
func (t *tally) measure(ctx context.Context, c Cluster, w Writer, clients int, writes []Write) error {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	latencies := make(series, len(writes))
	cpu, start := cpuTime(), time.Now()
	together(clients, func(client int) {
		for i := client; i < len(writes) && ctx.Err() == nil; i += clients {
			sent := time.Now()
			if err := w.Write(ctx, writes[i]); err != nil {
				fail(err)
			}
			latencies[i] = time.Since(sent)
		}
	})
	t.elapsed += time.Since(start)
	if err := context.Cause(ctx); err != nil {
		return err
	}
	err := c.Settle(ctx)
	t.cpu += cpuTime() - cpu
	t.latencies = append(t.latencies, latencies...)
	return err
}
