// A node compares what the state says of it with the facts, and sends actions until the two agree.

package core

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/sys/idle"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/finality"
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath"
	"github.com/deliberd/deliberd/store"
)

// duties belongs to one goroutine.
type duties struct {
	self     string
	log      *slog.Logger
	idle     *idle.Monitor
	store    *store.Store
	fsm      *fsm.FSM
	repair   *datadir.Repair
	marks    *datadir.Marks
	host     *p2p.Host
	path     *raftpath.Path
	finality *finality.Service
	peers    *peerBook
	signers  *signers
	versions *versionGate
	clock    func() time.Time
	act      actFunc
	duty     <-chan struct{} // the members have changed

	telling, restating telling
	switchBy           time.Time // when this voter stops waiting for older programs
}

// run sends the actions that a node owes the cluster, and repeats them until they show in the state. It announces
// changed addresses and a new program, says that it is ready to vote once it has caught up, asks for the switch from
// an old version, and restates the voters after that.
func (d *duties) run(ctx context.Context) {
	retry, stop := d.idle.Ticker(time.Second)
	defer stop()
	for {
		d.host.Refresh() // for those whose grace period is over
		if err := d.marks.MarkRaft(); err != nil {
			d.log.Error("marking that Raft runs here failed", "err", err)
		}
		if err := d.doDuties(ctx); err != nil && ctx.Err() == nil {
			d.idle.Wake()
			d.log.Info("will try again", "err", err)
		}
		select {
		case <-ctx.Done():
			return
		case <-d.duty:
		case <-retry:
		}
	}
}

func (d *duties) doDuties(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	c := d.peers.current()
	if c.Self == "" || c.Epoch == 0 || d.repair.Repairing() {
		return nil
	}
	key, err := d.finality.NextKey()
	if err != nil {
		return err
	}
	for _, m := range c.Members {
		news := key != "" || !slices.Equal(m.Addrs, d.peers.announced()) || m.FSMVersion() != d.fsm.Speaks()
		if m.Node != d.self || !news {
			continue
		}
		d.idle.Wake()
		if d.telling.due(time.Now()) {
			if err := d.announce(ctx, key); err != nil {
				return err
			}
		}
	}
	if c.Self == membership.RoleJoining && d.path.Status().CaughtUp {
		return d.act(ctx, string(membership.KindReady), membership.Ready{})
	}
	if d.versions.check() != nil {
		return d.requestSwitch(ctx)
	}
	if c.Self == membership.RoleVoter && c.NeedsRestating && d.restating.due(time.Now()) {
		return d.restate(ctx)
	}
	return nil
}

// restate begins the epoch whose proofs name the unconfirmed voters, once enough voters sign to end this one.
func (d *duties) restate(ctx context.Context) error {
	kind := string(membership.KindRestate)
	if err := d.signers.checkSigners(ctx, sign.Action{Kind: kind}); err != nil || !d.peers.current().NeedsRestating {
		return err
	}
	return d.act(ctx, kind, membership.None{})
}

// announce tells the cluster this node's addresses, its build's version and, unless empty, its next key.
func (d *duties) announce(ctx context.Context, key string) error {
	news := membership.Announce{Addrs: d.peers.announced(), Speaks: d.fsm.Speaks(), AttestKey: key}
	version, err := ReadIn(d.fsm, d.store.ViewOrdered, membership.Name, membership.FSMVersion)
	if err != nil {
		return err
	}
	if key != "" && version >= feature.KeyProofs {
		news.AttestProof = d.finality.KeyProof()
	}
	return d.act(ctx, string(membership.KindAnnounce), news)
}

// telling spaces out what a node says of itself. Two processes under one identity
// contradict each other for as long as both run.
type telling struct {
	last  time.Time
	pause time.Duration
}

const (
	tellFirst = time.Second
	tellMost  = 10 * time.Minute
)

// due reports whether the node may speak now, and notes that it does.
func (t *telling) due(now time.Time) bool {
	since := now.Sub(t.last)
	if since < t.pause {
		return false
	}
	if t.pause = min(2*t.pause, tellMost); since > 2*tellMost || t.pause == 0 {
		t.pause = tellFirst
	}
	t.last = now
	return true
}
