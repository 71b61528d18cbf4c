package bench

import (
	"context"
	"errors"
	"path"
	"slices"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
)

// delayed is the latencies of one operation under the injected delay.
type delayed struct {
	name      string
	least     int // one-way delays that it cannot do without
	latencies series
}

func (d delayed) check(delay time.Duration) error {
	if fastest := slices.Min(d.latencies); fastest < time.Duration(d.least)*delay {
		return machine.Refuse(CodeNotDelayed, "report this as a bug", "%s took %s, less than %d delays of %s", d.name, fastest, d.least, delay)
	}
	return nil
}

// mesh is the delayed connections of a cluster.
type mesh [Nodes]struct {
	address string
	dialer  *delayer
}

// complete reports whether every two nodes have a delayed connection.
func (m *mesh) complete() bool {
	for i, a := range m {
		for _, b := range m[:i] {
			if !a.dialer.reached(b.address) && !b.dialer.reached(a.address) {
				return false
			}
		}
	}
	return true
}

// measureVerdicts runs on clusters of its own, because delayed connections cost CPU time.
func measureVerdicts(ctx context.Context, o Options) (out []delayed, err error) {
	if o.Verdicts == 0 {
		return nil, nil
	}
	var m mesh
	systems := []System{
		func(ctx context.Context, dir string) (Cluster, error) {
			return startSubject(ctx, embedded.Config{Nodes: Nodes, Dir: dir, Tune: func(i int, c *node.Config) {
				m[i].address, m[i].dialer = "127.0.0.1:"+path.Base(c.Listen[0]), &delayer{delay: o.Delay}
				c.Dialer = m[i].dialer
			}})
		},
		func(ctx context.Context, dir string) (Cluster, error) {
			return startBareRaft(ctx, dir, &delayer{delay: o.Delay})
		},
	}
	err = onNewClusters(ctx, o.Scratch, systems, func(ctx context.Context, clusters []Cluster) (err error) {
		if out, err = clusters[0].(*subject).timeVerdicts(clusters[1].(*bareRaft), o.Verdicts); err != nil {
			return err
		}
		for _, d := range out {
			if err := d.check(o.Delay); err != nil {
				return err
			}
		}
		ctx, cancel := context.WithTimeout(ctx, time.Minute)
		defer cancel()
		return Await(ctx, "a delayed connection between every two nodes", m.complete)
	})
	return out, err
}

// timeVerdicts alternates a bare Apply, a fast verdict and a contested verdict n times,
// after one warm-up that opens the streams.
func (s *subject) timeVerdicts(floor *bareRaft, n int) ([]delayed, error) {
	// No agent is in two rounds: a verdict changes reputations, and with them the next margin.
	if s.register(2 * 5 * (n + 1)); s.err() != nil {
		return nil, s.err()
	}
	fast, contested, arrivals := s.clearRounds(n+1), s.closeRounds(n+1), s.watch()
	var bare, answered, seen, certified series
	for i := range n + 1 {
		start := time.Now()
		s.failed(floor.apply(fast[i].action))
		bare = append(bare, time.Since(start))

		start = time.Now()
		if !decided(s.submit(fast[i].action)) {
			s.fail(errors.New("a clear round did not take the fast path"))
		}
		answered = append(answered, time.Since(start))
		seen = append(seen, s.everywhere(arrivals, fast[i].id).Sub(start))

		start = time.Now()
		if decided(s.submit(contested[i].action)) {
			s.fail(errors.New("a contested round was decided without PBFT"))
		}
		certified = append(certified, s.everywhere(arrivals, contested[i].id).Sub(start))
		if s.err() != nil {
			return nil, s.err()
		}
	}
	return []delayed{
		{"bare Raft, at the leader", 2, bare[1:]},
		{"fast verdict, at the leader", 2, answered[1:]},
		{"fast verdict, at all nodes", 3, seen[1:]},
		{"contested verdict, at all nodes", 5, certified[1:]},
	}, nil
}
