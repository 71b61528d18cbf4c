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

const contestedName = "contested verdict" + atAllNodes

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

// config is that of a cluster of deliberd whose nodes connect through the mesh.
func (m *mesh) config(delay time.Duration) embedded.Config {
	return embedded.Config{Nodes: Nodes, HTTP: loopback, Tune: func(i int, c *node.Config) {
		m[i].address, m[i].dialer = "127.0.0.1:"+path.Base(c.Listen[0]), &delayer{delay: delay}
		c.Dialer = m[i].dialer
	}}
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

// check fails if a response came too soon, or two nodes have no delayed connection.
func (m *mesh) check(ctx context.Context, delay time.Duration, rows []delayed) error {
	for _, d := range rows {
		if err := d.check(delay); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	return Await(ctx, "a delayed connection between every two nodes", m.complete)
}

// measureVerdicts fills the delay table. It runs on clusters of its own, because delayed connections cost CPU time.
func (r *Report) measureVerdicts(ctx context.Context, peers Peers) error {
	o := r.Options
	var out []delayed
	var writes []Write
	var m mesh
	systems := []System{
		subjectOf(m.config(o.Delay)),
		func(ctx context.Context, dir string) (Cluster, error) {
			return startBareRaft(ctx, dir, &delayer{delay: o.Delay})
		},
	}
	err := onNewClusters(ctx, "verdicts", o.Scratch, systems, func(ctx context.Context, clusters []Cluster) (err error) {
		s := clusters[0].(*subject)
		if out, err = s.timeVerdicts(clusters[1].(*bareRaft), o.Verdicts); err != nil {
			return err
		}
		if writes, err = s.workload(2 * (o.Verdicts + 1)); err != nil {
			return err
		}
		attested, err := o.timeFinality(ctx, s.defaultClients(), s.attestedEverywhere, writes)
		if err != nil {
			return err
		}
		out = append(out, attested...)
		return m.check(ctx, o.Delay, out)
	})
	if err != nil {
		return err
	}
	for _, peer := range peers.Delayed {
		theirs, err := o.timeDelayedPeer(ctx, peer, writes)
		if err != nil {
			return err
		}
		out = append(out, theirs...)
	}
	r.addVerdicts(out)
	return nil
}

// timeFastVerdicts returns the latencies of n fast verdicts at the leader, and of as many
// bare Applys, without any delay. Like single writes they take turns of several operations,
// so that one system's background work does not fall into the other's time.
func (s *subject) timeFastVerdicts(floor *bareRaft, n int) (latencies [2]series, _ error) {
	const turns = 2
	rounds := s.clearRounds((turns + 1) * n)
	decide := Writer{Write: func(_ context.Context, w Write) error {
		if !decided(s.submit(w.Text)) {
			s.fail(errors.New("a clear round did not take the fast path"))
		}
		return s.err()
	}}
	s.failed(s.Settle(s.ctx))
	clusters, writers := []Cluster{s, floor}, []Writer{decide, floor.Writers()[0]}
	var tallies [2]tally
	for turn := range turns + 1 {
		var writes []Write
		for _, r := range rounds[turn*n:][:n] {
			writes = append(writes, Write{Text: r.action})
		}
		for _, i := range order(2, 0, turn) {
			if s.failed(tallies[i].measure(s.ctx, clusters[i], writers[i], load{clients: 1}, writes)) {
				return latencies, s.err()
			}
		}
	}
	return [2]series{tallies[0].latencies[n:], tallies[1].latencies[n:]}, nil // without the warm-up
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
		{contestedName, 5, certified[1:]},
	}, nil
}
