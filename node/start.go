// A start opens the core, claims the HTTP port, connects the core and mounts the features. The HTTP API is served
// last, so no request meets a feature that is missing.

package node

import (
	"context"

	"github.com/deliberd/deliberd/node/internal/core"
	"github.com/deliberd/deliberd/node/internal/status"
	"github.com/deliberd/deliberd/node/internal/timeline"
	"github.com/deliberd/deliberd/node/metrics"
)

func (n *Node) start(ctx context.Context) (err error) {
	n.parts.Storage, err = n.core.Open(ctx)
	if err != nil {
		return err
	}
	n.log, n.cluster = n.parts.Log, n.parts.Genesis.Hash()
	n.metrics = metrics.New(n.reading)
	n.activity = &activityLog{core: n.core, fsm: n.parts.FSM, timeline: timeline.New(n.parts.FSM)}
	n.origins = &originBook{mount: n.newMount(), members: n.core.Members}
	if err := n.listen(); err != nil { // the port first: everything after it is slower to undo
		return err
	}
	watching := &watchers{isFinal: n.core.IsFinal}
	if err := n.connect(watching); err != nil {
		return err
	}
	n.runBackground()
	if err := n.mountServices(watching); err != nil {
		return err
	}
	if n.door == nil {
		return nil
	}
	return n.serveHTTP(&watching.rounds)
}

func (n *Node) connect(w *watchers) (err error) {
	n.parts.Network, err = n.core.Connect(core.Hooks{
		Ordered: w.ordered, Applied: w.applied, Attested: w.attested, Decided: w.wakeCoalitions,
		Urgent:    changesCoalition,
		MayRead:   n.activity.mayRead,
		Failed:    n.stopWith,
		Committed: n.metrics.Committed,
		Stored:    n.metrics.Transaction,
	})
	if err != nil {
		return err
	}
	n.monitor = status.New(status.Config{
		Dir: n.cfg.Dir, TLSCert: n.cfg.TLSCert, TLSKey: n.cfg.TLSKey, DiskStall: n.cfg.Timing.DiskStall,
		Unsigned: n.cfg.Unsigned, Certificate: n.certificate,
	}, n.core, status.PartsOf(n.parts.Storage, n.parts.Network))
	n.resignations = &resignations{
		mount: n.newMount(), core: n.core, monitor: n.monitor, path: n.parts.Path, view: n.parts.Store.ViewOrdered,
	}
	return nil
}

// background is further work, which only the test build has. Each ends with ctx.
var background []func(n *Node, ctx context.Context)

func (n *Node) runBackground() {
	n.origins.start(n.parts.Host, n.door)
	n.core.Run(n.monitor.Ready)
	n.life.Run(n.monitor.Observe)
	n.life.Run(n.monitor.ProbeDisk)
	for _, work := range background {
		n.life.Run(func(ctx context.Context) { work(n, ctx) })
	}
}

// mountServices starts what every node runs, with or without an HTTP API.
func (n *Node) mountServices(w *watchers) (err error) {
	p, c := n.parts, &n.coalitions
	anchors := &anchorer{self: n.ID(), genesis: p.Genesis, core: n.core, finality: p.Finality}
	c.host = &coalitionHost{mount: n.newMount(), core: n.core}
	c.host.open(p.Keys.Identity, n.URL(), anchors, w)
	w.hosting.Store(c.host.service)
	c.host.keepCoalitions()
	if c.seats, err = mountSeats(n.newMount(), c.host, p.Host); err != nil {
		return err
	}
	forRooms := n.newMount()
	if c.rooms, err = openRooms(forRooms, c.host, c.seats); err != nil {
		return err
	}
	w.rooms.Store(c.rooms)
	forRooms.run(c.rooms.Run)
	key, err := webhookKey(p.Keys.Identity)
	if err != nil {
		return err
	}
	n.webhooks = &webhookSource{mount: n.newMount(), core: n.core}
	n.webhooks.start(key)
	return nil
}

// reading adds the numbers of the features to those of the monitor.
func (n *Node) reading() metrics.Reading {
	r := n.monitor.Reading()
	r.Webhooks = n.webhooks.sender.Numbers()
	if n.door != nil {
		r.Streams, r.Polls = n.door.Open()
	}
	return r
}
