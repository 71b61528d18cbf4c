package bench

import (
	"context"
	"io"
	"time"
)

const (
	attestedWrite = "attested write"
	atAllNodes    = ", at all nodes"
	// idleDelays is the pause before a timed write, in which a cluster ends the work of the last one.
	idleDelays = 10
)

// timeFinality times single writes to an idle cluster, at the leader and at a follower in turn.
// The first two are a warm-up. everywhere returns once every node holds the last write to be final.
func (o Options) timeFinality(ctx context.Context, writers []Writer, everywhere func(context.Context) error, writes []Write) ([]delayed, error) {
	var answered, final [2]series
	for i, w := range writes {
		time.Sleep(idleDelays * o.Delay)
		at, start := i%2, time.Now()
		if err := writers[at].Write(ctx, w); err != nil {
			return nil, err
		}
		answered[at] = append(answered[at], time.Since(start))
		if err := everywhere(ctx); err != nil {
			return nil, err
		}
		final[at] = append(final[at], time.Since(start))
	}
	return []delayed{
		{writers[0].Name + ", at the leader", 3, answered[0][1:]},
		{writers[0].Name + atAllNodes, 3, final[0][1:]},
		{writers[1].Name + ", via a follower", 3, answered[1][1:]},
	}, nil
}

// defaultClients write at the leader and at a follower.
func (s *subject) defaultClients() []Writer {
	follower := s.cluster.Node(0)
	if follower == s.leader {
		follower = s.cluster.Node(1)
	}
	return []Writer{overHTTP(s.leader, attestedWrite), overHTTP(follower, attestedWrite)}
}

// attestedEverywhere waits until every node knows the leader's log to be attested. It polls,
// because a node with a waiting request or subscriber attests sooner.
func (s *subject) attestedEverywhere(ctx context.Context) error {
	leader, err := s.leader.Status(ctx)
	for i := 0; i < s.cluster.Len() && err == nil; i++ {
		err = s.awaitAttested(ctx, s.cluster.Node(i), leader.DecisionLog.Size)
	}
	return err
}

// timeDelayedPeer is timeFinality for another system.
func (o Options) timeDelayedPeer(ctx context.Context, peer func(Route) System, writes []Write) (out []delayed, err error) {
	err = onDelayedPeer(ctx, o.Scratch, o.Delay, peer, func(ctx context.Context, m *mesh, c Cluster) (err error) {
		if out, err = o.timeFinality(ctx, c.Writers(), c.Settle, writes); err != nil {
			return err
		}
		return m.check(ctx, o.Delay, out)
	})
	return out, err
}

// onDelayedPeer calls measure with a new cluster of another system, which runs alone behind delaying proxies.
func onDelayedPeer(ctx context.Context, scratch string, delay time.Duration, peer func(Route) System,
	measure func(context.Context, *mesh, Cluster) error) error {
	var m mesh
	var proxies []io.Closer
	defer func() {
		for _, p := range proxies {
			_ = p.Close() // only a listener
		}
	}()
	route := func(from, to int, address string) (string, error) {
		m[to].address = address
		proxy, err := m[from].dialer.proxy(ctx, address)
		if err != nil {
			return "", err
		}
		proxies = append(proxies, proxy)
		return proxy.Addr().String(), nil
	}
	for i := range m {
		m[i].dialer = &delayer{delay: delay}
	}
	return onNewClusters(ctx, "another system with a delay", scratch, []System{peer(route)}, func(ctx context.Context, clusters []Cluster) error {
		return measure(ctx, &m, clusters[0])
	})
}
