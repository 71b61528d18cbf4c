package bench

import (
	"context"
	"sync/atomic"
)

// distantSeconds is the length of the measured turn. It is many round trips long, so that a queue that grows shows.
const distantSeconds = 4

// measureDistant measures what a deployment sees: distant nodes, each with its own clients, under
// an open loop. Each system runs alone, and gets the same writes.
func (r *Report) measureDistant(ctx context.Context, peers Peers) error {
	o := r.Options
	var tallies []tally
	var writes []Write
	var m mesh
	err := onNewSubject(ctx, "distant nodes", o.Scratch, m.config(o.Distance), func(ctx context.Context, s *subject) (err error) {
		if s.register(o.Clients); s.err() != nil {
			return s.err()
		}
		if writes, err = s.workload((1 + distantSeconds) * o.Rate); err != nil {
			return err
		}
		tallies, err = o.timeDistant(ctx, &m, s, s.atEachNode(), writes)
		return err
	})
	if err != nil {
		return err
	}
	for _, peer := range peers.Delayed {
		var theirs []tally
		err := onDelayedPeer(ctx, o.Scratch, o.Distance, peer, func(ctx context.Context, m *mesh, c Cluster) (err error) {
			if writers := c.Writers(); len(writers) > 2 {
				theirs, err = o.timeDistant(ctx, m, c, writers[2], writes)
			}
			return err
		})
		if err != nil {
			return err
		}
		tallies = append(tallies, theirs...)
	}
	r.Distant.add(tallies)
	return nil
}

// timeDistant returns the row of one system. The writes of the first second are a warm-up.
func (o Options) timeDistant(ctx context.Context, m *mesh, c Cluster, w Writer, writes []Write) ([]tally, error) {
	paced := load{rate: o.Rate}
	if err := new(tally).measure(ctx, c, w, paced, writes[:o.Rate]); err != nil {
		return nil, err
	}
	t := tally{name: w.Name}
	if err := t.measure(ctx, c, w, paced, writes[o.Rate:]); err != nil {
		return nil, err
	}
	return []tally{t}, m.check(ctx, o.Distance, []delayed{{w.Name, 3, t.latencies}})
}

// atEachNode writes through a default client of each node in turn.
func (s *subject) atEachNode() Writer {
	var clients []Writer
	for i := range s.cluster.Len() {
		clients = append(clients, overHTTP(s.cluster.Node(i), defaultName))
	}
	var sent atomic.Uint64
	return Writer{defaultName, func(ctx context.Context, w Write) error {
		return clients[sent.Add(1)%uint64(len(clients))].Write(ctx, w)
	}}
}

// distantDelays is the median latency of a row of [Report.Distant], in one-way delays.
func (r *Report) distantDelays(row Row) Estimate {
	return row.P50.scaled(1 / micros(r.Options.Distance))
}
