package p2p

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/deliberd/deliberd/internal/sys/sleep"
)

const (
	tick        = 500 * time.Millisecond // between two measurements of the links
	redialPause = 2 * time.Second        // between two direct dials to a member that is relayed
)

// router keeps a working path to each member: a direct connection if possible, and otherwise a circuit through
// another member. It measures each connection (link.go), chooses among them (paths.go), opens and accepts
// circuits (circuit.go), and relays those of others (relay.go).
type router struct {
	*Host
	members  atomic.Pointer[Discovery] // nil until it has started
	changed  chan struct{}             // a connection has opened, proven itself or closed
	circuits *circuits

	mu    sync.Mutex
	paths map[peer.ID]*paths
}

func newRouter(h *Host) *router {
	return &router{Host: h, changed: make(chan struct{}, 1), paths: map[peer.ID]*paths{}}
}

// start routes between these members until the host closes.
func (r *router) start(members Discovery) {
	if r.members.Swap(&members) != nil || !r.begin() {
		return
	}
	r.h.SetStreamHandler(echoProtocol, r.echo)
	notify := func(network.Network, network.Conn) { signal(r.changed) }
	r.h.Network().Notify(&network.NotifyBundle{ConnectedF: notify, DisconnectedF: notify})
	go func() {
		defer r.wg.Done()
		if err := r.run(); r.ctx.Err() == nil {
			r.log.Error("the relay could not start, so this node uses only direct connections", "err", err)
		}
	}()
}

// run has no timer while the host has no connection, so that a single node can sleep.
func (r *router) run() error {
	for len(r.h.Network().Peers()) == 0 { // libp2p's relay has a ticker too
		select {
		case <-r.changed:
		case <-r.ctx.Done():
			return nil
		}
	}
	service, err := startRelay(r)
	if err != nil {
		return err
	}
	defer service.Close()
	if r.circuits, err = startCircuits(r); err != nil {
		return err
	}
	var next <-chan time.Time
	for ticked := false; ; {
		r.review(ticked)
		if next == nil && len(r.h.Network().Peers()) > 0 {
			next = time.After(tick)
		}
		select {
		case <-next:
			ticked, next = true, nil
		case <-r.changed:
			ticked = false
			_ = sleep.For(r.ctx, reviewPause) // the next select sees the end
		case <-r.ctx.Done():
			return nil
		}
	}
}

// reviewPause gathers changes, so that a peer cannot keep the router busy by reconnecting.
const reviewPause = 20 * time.Millisecond

func (r *router) update(change func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change()
}

// isMember is false for a member that is cut off, and for peers that are admitted only to join or to hear of their removal.
func (r *router) isMember(p peer.ID) bool {
	members := r.members.Load()
	return members != nil && r.admitted(p) && slices.Contains(members.Members(), peerText(p))
}

// operatorOf names whoever runs a member. Without [Discovery].Operator each member has its own.
func (r *router) operatorOf(p peer.ID) string {
	if operator := r.members.Load().Operator; operator != nil {
		return operator(peerText(p))
	}
	return peerText(p)
}

// review brings the paths up to date with the members and their connections.
func (r *router) review(ticked bool) {
	members := slices.DeleteFunc(r.others(r.members.Load().Members()), func(p peer.ID) bool { return !r.admitted(p) })
	r.mu.Lock()
	defer r.mu.Unlock()
	for p, ps := range r.paths {
		if !slices.Contains(members, p) {
			for _, l := range ps.links {
				l.cancel()
			}
			delete(r.paths, p)
		}
	}
	for _, p := range members {
		if r.paths[p] == nil {
			r.paths[p] = newPaths(r.h.ID() < p)
		}
		r.track(p, r.paths[p])
		r.steer(p, r.paths[p], ticked)
	}
}

// track makes a member's links match its connections. The caller holds mu.
func (r *router) track(p peer.ID, ps *paths) {
	conns := r.h.Network().ConnsToPeer(p)
	ps.links = slices.DeleteFunc(ps.links, func(l *link) bool {
		closed := !slices.Contains(conns, l.conn)
		if closed {
			l.cancel()
			r.learnFrom(l)
		}
		return closed
	})
	for _, c := range conns {
		if ps.find(func(l *link) bool { return l.conn == c }) == nil {
			ps.links = append(ps.links, r.watch(c))
		}
	}
}

// learnFrom takes a link that ends. If only the handshake's small packets have passed, the next one uses such packets.
func (r *router) learnFrom(l *link) {
	if l.direct() && !l.proven && l.silent() {
		r.h.ClampMSS(l.conn.RemoteMultiaddr())
	}
}

// steer carries out what a member's paths decide. The caller holds mu.
func (r *router) steer(p peer.ID, ps *paths, ticked bool) {
	var ended []*link
	if ticked {
		ended = ps.measure()
	}
	before := ps.via
	if replaced := ps.choose(); replaced != nil {
		ended = append(ended, replaced)
	}
	for _, l := range ended {
		r.learnFrom(l) // before it closes, because the next dial follows at once
		if l.silent() && l.proven {
			r.log.Info("closing a silent connection", "peer", p, "addr", l.conn.RemoteMultiaddr())
		}
		r.wg.Go(func() { _ = l.conn.Close() }) // its streams report the end
	}
	if ps.via != before && ps.via == "" {
		r.log.Info("a member is reached directly again", "peer", p)
	} else if ps.via != before {
		r.log.Info("a member is reached through a relay", "peer", p, "relay", ps.via)
	}
	if ps.needsCircuit() {
		r.launch(&ps.searching, func() time.Duration { return r.search(p, ps) })
	}
	if ps.needsDial() {
		r.launch(&ps.dialing, func() time.Duration { return r.redial(p) })
	}
}

// launch starts a task unless it is running, or the pause that it last returned is. The caller holds mu.
func (r *router) launch(running *bool, task func() (pause time.Duration)) {
	if *running {
		return
	}
	*running = true
	r.wg.Go(func() {
		_ = sleep.For(r.ctx, task()) // nothing is launched after the end
		r.update(func() { *running = false })
	})
}

func (r *router) redial(p peer.ID) (pause time.Duration) {
	ctx, cancel := context.WithTimeout(network.WithForceDirectDial(r.ctx, "relayed"), r.cfg.DialTimeout)
	defer cancel()
	if _, err := r.h.Network().DialPeer(ctx, p); err != nil {
		r.log.Debug("a relayed member cannot be dialed", "peer", p, "err", err)
	}
	return redialPause
}

// search asks one relay after another for a circuit to p. The pause after a failure grows with the
// number of relays, so that a member that is down costs each node the same in a cluster of any size.
func (r *router) search(p peer.ID, ps *paths) (pause time.Duration) {
	for _, relay := range r.relaysTo(p, ps) {
		var needed bool
		r.update(func() {
			if needed = ps.needsCircuit(); needed {
				ps.tried[relay] = time.Now()
			}
		})
		if !needed {
			return 0
		}
		if err := r.circuits.open(relay, p); err != nil {
			r.log.Debug("no circuit was opened", "peer", p, "relay", relay, "err", err)
		} else if r.awaitProof(ps, relay) {
			return tick
		}
		pause += tick
	}
	return pause
}

// awaitProof reports whether a new circuit through a relay begins to work in time.
func (r *router) awaitProof(ps *paths, relay peer.ID) (works bool) {
	ctx, cancel := context.WithTimeout(r.ctx, silentAfter)
	defer cancel()
	for !works && sleep.For(ctx, tick/5) == nil {
		r.update(func() { works = ps.find(func(l *link) bool { return l.relay == relay && l.works() }) != nil })
	}
	return works
}

// relaysTo lists the members that could carry a new circuit to p.
func (r *router) relaysTo(p peer.ID, ps *paths) (relays []peer.ID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for relay, toRelay := range r.paths {
		if relay != p && toRelay.workingDirect() != nil && ps.find(func(l *link) bool { return l.relay == relay }) == nil {
			relays = append(relays, relay)
		}
	}
	return ps.inTurn(relays, r.partyOf)
}

// partyOf is a voter itself, or an observer's operator, because that one can add many observers.
func (r *router) partyOf(relay peer.ID) string {
	if id := peerText(relay); r.votes(id) {
		return id
	}
	return "observers of " + r.operatorOf(relay)
}
