package bench

import (
	"context"
	"fmt"
	"runtime"
	"runtime/pprof"
	"slices"
	"sync"
	"time"

	"github.com/deliberd/deliberd/node/embedded"
)

// load is how clients send writes.
type load struct {
	clients int // in a closed loop: each sends its next write when the last one returns
	rate    int // or in an open loop: so many writes a second, whatever has returned
	writes  int // in one turn
	turns   int // of each writer in one restart, besides the warm-up
}

// loads are one client, many clients, and a fixed arrival rate if there is one.
func (o Options) loads() []load {
	loads := []load{{clients: 1, writes: o.Serial, turns: 4}, {clients: o.Clients, writes: o.Clients * o.Each, turns: 2}}
	if o.Rate > 0 {
		loads = append(loads, load{rate: o.Rate, writes: (o.Rate + 1) / 2, turns: 2})
	}
	return loads
}

// tally is what the turns of one writer under one load add up to.
type tally struct {
	name                   string
	latencies              series
	elapsed, cpu           time.Duration
	allocations, allocated uint64 // heap objects and their bytes
}

// measureWrites puts every system under every load.
func (r *Report) measureWrites(ctx context.Context, restart int, peers Peers) error {
	o := r.Options
	bare := func(ctx context.Context, dir string) (Cluster, error) { return startBareRaft(ctx, dir, nil) }
	systems := append([]System{subjectOf(embedded.Config{Nodes: Nodes, HTTP: loopback}), bare}, peers.Alternating...)
	var tallies [][]tally
	var sent [][]Write // by turn
	var fast [2]series
	err := onNewClusters(ctx, "writes", o.Scratch, systems, func(ctx context.Context, clusters []Cluster) (err error) {
		s := clusters[0].(*subject)
		if s.register(max(o.Clients, roundAgents)); s.err() != nil {
			return s.err()
		}
		sent = nil
		tallies, err = underEachLoad(ctx, clusters, o.loads(), restart, func(n int) ([]Write, error) {
			writes, err := s.workload(n)
			sent = append(sent, writes)
			return writes, err
		})
		if err == nil && o.Verdicts > 0 {
			fast, err = s.timeFastVerdicts(clusters[1].(*bareRaft), o.Serial)
		}
		return err
	})
	for _, system := range peers.Isolated {
		if err == nil {
			pprof.Do(ctx, pprof.Labels("part", "isolated"), func(ctx context.Context) { err = o.replay(ctx, system, sent, tallies) })
		}
	}
	if err == nil {
		r.addWrites(tallies, fast)
	}
	return err
}

// replay gives a system that runs alone the writes that the others got, and appends its tallies to theirs.
func (o Options) replay(ctx context.Context, system System, sent [][]Write, into [][]tally) error {
	var tallies [][]tally
	err := onNewClusters(ctx, "the writes of an isolated system", o.Scratch, []System{system}, func(ctx context.Context, clusters []Cluster) (err error) {
		left := sent
		tallies, err = underEachLoad(ctx, clusters, o.loads(), 0, func(n int) (writes []Write, _ error) {
			writes, left = left[0][:n], left[1:]
			return writes, nil
		})
		return err
	})
	for i, more := range tallies {
		into[i] = append(into[i], more...)
	}
	return err
}

// underEachLoad returns the tallies by load and writer.
func underEachLoad(ctx context.Context, clusters []Cluster, loads []load, restart int, workload func(n int) ([]Write, error)) (all [][]tally, _ error) {
	for _, l := range loads {
		tallies, err := takeTurns(ctx, clusters, workload, restart, l)
		if err != nil {
			return nil, err
		}
		all = append(all, tallies)
	}
	return all, nil
}

// takeTurns gives every cluster the same writes. Turn 0 is a shorter warm-up and does not count.
func takeTurns(ctx context.Context, clusters []Cluster, workload func(n int) ([]Write, error), restart int, l load) ([]tally, error) {
	var writers []Writer
	var owners []Cluster
	var tallies []tally
	var sets []int // which set of writes each writer gets
	for _, c := range clusters {
		_, remembers := c.(*subject) // it answers a repeated action without ordering it
		for i, w := range c.Writers() {
			if !remembers {
				i = 0
			}
			writers, owners, tallies, sets = append(writers, w), append(owners, c), append(tallies, tally{name: w.Name}), append(sets, i)
		}
	}
	for turn := range l.turns + 1 {
		into, n := tallies, l.writes
		if turn == 0 {
			into, n = slices.Clone(tallies), max((n+3)/4, l.clients)
		}
		writes, err := workload(n * (slices.Max(sets) + 1))
		if err != nil {
			return nil, err
		}
		for _, i := range order(len(writers), restart, turn) {
			if err := into[i].measure(ctx, owners[i], writers[i], l, writes[sets[i]*n:][:n]); err != nil {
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
func (t *tally) measure(ctx context.Context, c Cluster, w Writer, l load, writes []Write) error {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	latencies := make(series, len(writes))
	objects, bytes := allocated()
	cpu, start := cpuTime(), time.Now()
	l.drive(ctx, len(writes), func(i int, due time.Time) {
		if err := w.Write(ctx, writes[i]); err != nil {
			fail(err)
		}
		latencies[i] = time.Since(due)
	})
	t.elapsed += time.Since(start)
	if err := context.Cause(ctx); err != nil {
		return err
	}
	err := c.Settle(ctx)
	t.cpu += cpuTime() - cpu
	objectsAfter, bytesAfter := allocated()
	t.allocations, t.allocated = t.allocations+objectsAfter-objects, t.allocated+bytesAfter-bytes
	t.latencies = append(t.latencies, latencies...)
	return err
}

// drive calls send n times, with the time from which its latency counts. In an open
// loop that is the scheduled time, so a stall counts for every write that it holds up.
func (l load) drive(ctx context.Context, n int, send func(i int, due time.Time)) {
	if l.rate == 0 {
		together(l.clients, func(client int) {
			for i := client; i < n && ctx.Err() == nil; i += l.clients {
				send(i, time.Now())
			}
		})
		return
	}
	var sending sync.WaitGroup
	for i, start := 0, time.Now(); i < n && ctx.Err() == nil; i++ {
		due := start.Add(time.Duration(i) * time.Second / time.Duration(l.rate))
		time.Sleep(time.Until(due))
		sending.Go(func() { send(i, due) })
	}
	sending.Wait()
}

// allocated is what this process has allocated on the heap so far.
func allocated() (objects, bytes uint64) {
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.Mallocs, m.TotalAlloc
}
