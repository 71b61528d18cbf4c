package raftpath

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/internal/sys/idle"
	"github.com/deliberd/deliberd/internal/sys/loglimit"
	"github.com/deliberd/deliberd/internal/sys/peerwork"
	"github.com/deliberd/deliberd/internal/sys/waitlock"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
)

// Path is one node's end of the ordered log. Its methods are safe for
// concurrent use.
type Path struct {
	cfg  Config
	id   string
	log  *slog.Logger
	ctx  context.Context
	stop context.CancelFunc
	wg   sync.WaitGroup

	inspector Inspector // the Applier, if it is one

	applying  waitlock.Mutex // one change of the state at a time, from raft or from the sync stream
	pos       tracker
	revocable revocables
	keeper    keeper
	watch     *watchdog
	gauges    gauges
	waits     waits
	watched   watchlist
	stamps    timestamps
	missing   missingBase
	released  atomic.Uint64 // see ReleaseEntries
	written   uint64        // last entry on disk; for write only

	losing waitlock.Mutex // one marking of a damaged directory at a time

	life waitlock.Mutex // one start or stop of raft at a time
	// Guarded by life.
	home    home
	begun   bool     // the present group has been started, or this node stays out of it
	orphans []orphan // whose actions the next group gets

	mu     sync.Mutex // guards the fields below
	group  Group
	run    *run            // nil: raft does not run here
	gone   bool            // this node has been removed
	told   map[string]bool // voters that say so
	hint   string          // who led when last heard of, while raft does not run here
	dead   error           // why this node has stopped applying
	shut   bool            // Close has been called
	goal   uint64          // last entry that an observer's peer had to send
	target []string        // the voters Reconcile wants; nil: as they are

	heard   uint64   // highest commit a leader told of, while raft runs here
	pending []commit // heard of and perhaps not applied, ascending

	changes atomic.Uint64 // of the leader, as heard here
	cramped atomic.Bool   // leads with a full disk, and no other voter has room
	wake    chan struct{} // of the follower
	// tamper runs before a leader proposes actions, and may answer them instead.
	// Only the test build sets it: see byzantine.go.
	tamper atomic.Pointer[func() *result]

	budgets peerwork.Budgets
	debts   debts

	batches, tails tally // of the forward protocol

	forwards forwarder
	calls    leaderCalls
	dumps    dumps
	feeds    feeds
	offers   offers
	sources  sources
	reads    readIndexes
}

// New prepares a Path on a store that has been claimed by this host's node.
// Start begins the work.
func New(cfg Config) (*Path, error) {
	p, err := newPath(cfg)
	if err != nil {
		return nil, err
	}
	cfg.Host.HandleStream(p2p.Raft, p.serveRaft)
	cfg.Host.HandleFrames(p2p.Notice, p.takeNotice)
	cfg.Host.HandleStream(p2p.Sync, p.serveSync)
	cfg.Host.Handle(p2p.Forward, p.serveForward)
	cfg.Host.HandleRemoved(p.hearRemoved)
	return p, nil
}

// newPath is [New] for a Path that serves no peer.
func newPath(cfg Config) (*Path, error) {
	if cfg.Host == nil || cfg.Store == nil || cfg.Applier == nil || cfg.Encode == nil {
		return nil, errors.New("raftpath: host, store, applier and encode are needed")
	}
	fill(&cfg)
	if cfg.Timing.Lease > cfg.Timing.Heartbeat {
		return nil, fmt.Errorf("raftpath: the lease %v must not exceed the heartbeat timeout %v", cfg.Timing.Lease, cfg.Timing.Heartbeat)
	}
	p := &Path{cfg: cfg, id: cfg.Host.ID(), log: loglimit.New(cfg.Logger).With("part", "raftpath"), wake: make(chan struct{}, 1)}
	p.inspector, _ = cfg.Applier.(Inspector)
	if _, ok := cfg.Applier.(Checkpointer); cfg.Provisional && (!ok || p.inspector == nil) {
		return nil, errors.New("raftpath: provisional entries need an applier that is an Inspector and a Checkpointer")
	}
	p.ctx, p.stop = context.WithCancel(context.Background())
	p.watch = &watchdog{gauges: &p.gauges, limit: cfg.Timing.DiskStall,
		late: func(what string, after time.Duration) {
			p.log.Error("disk stalls", "err", stall(what, after))
			p.mute(true)
		},
		over: func() { p.mute(false) }}
	p.watched.p, p.stamps.p, p.keeper.p = p, p, p
	p.watched.items = map[watchSlot]item{}
	p.offers.init()
	p.forwards.init(p)
	p.reads.init(p)
	if err := p.open(); err != nil {
		return nil, err
	}
	return p, nil
}

// open reads what the data directory holds.
func (p *Path) open() error {
	if err := p.loadPosition(); err != nil {
		return err
	}
	p.written = p.pos.get().seq
	p.pos.setFinal(p.written)
	p.gauges.settled()
	if err := p.adoptLegacy(); err != nil {
		return err
	}
	if err := p.findHome(); err != nil {
		return err
	}
	p.group = p.home.group
	return p.dumps.open(p)
}

// Start begins the work: the node follows the members' log until it is in a Raft group.
// Without [Config].Provisional it returns to the group that it was in. It may be called
// again after a restart of the process only.
func (p *Path) Start() (err error) {
	if !p.cfg.Provisional {
		p.life.Lock()
		err = p.resumePlain()
		p.life.Unlock()
		p.every(reconcileEvery, p.reconcile)
	}
	p.spawn(p.follow)
	p.spawn(p.keepRoom)
	p.spawn(p.dumps.scrub)
	p.every(flushEvery, p.write)
	p.every(flushEvery, p.keeper.recallLater)
	if p.distrusts() {
		p.every(shareEvery, p.watched.share)
		p.every(p.cfg.Timing.Election/4, p.stamps.demand)
		p.every(p.cfg.Timing.Election, p.watched.probe)
	}
	return err
}

// every calls f at intervals until the Path is closed or halted.
func (p *Path) every(interval time.Duration, f func()) {
	p.spawn(func() {
		tick, stop := p.cfg.Ticker(interval)
		defer stop()
		for p.Fatal() == nil {
			select {
			case <-tick:
				f()
			case <-p.ctx.Done():
				return
			}
		}
	})
}

// fill sets defaults.
func fill(cfg *Config) {
	if cfg.Epoch == nil {
		cfg.Epoch = func() uint64 { return 0 }
	}
	if cfg.Clock == nil {
		cfg.Clock = func() machine.Stamp { return machine.Stamp(time.Now().UnixMilli()) }
	}
	if cfg.Ticker == nil {
		cfg.Ticker = idle.SystemTicker
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.Default()
	}
	if cfg.Members == nil {
		cfg.Members = func() []string { return nil }
	}
	t, d := &cfg.Timing, DefaultTiming
	for _, f := range []struct{ have, standard *time.Duration }{
		{&t.Heartbeat, &d.Heartbeat}, {&t.Election, &d.Election}, {&t.CommitTimeout, &d.CommitTimeout}, {&t.RPC, &d.RPC},
		{&t.DiskStall, &d.DiskStall}, {&t.CatchUp, &d.CatchUp}, {&t.SnapshotInterval, &d.SnapshotInterval},
	} {
		if *f.have == 0 {
			*f.have = *f.standard
		}
	}
	if t.Lease == 0 {
		t.Lease = min(t.Heartbeat, d.Lease)
	}
	if t.SnapshotThreshold == 0 {
		t.SnapshotThreshold = d.SnapshotThreshold
	}
	if t.TrailingLogs == 0 {
		t.TrailingLogs = d.TrailingLogs
	}
}

// loadPosition reads the position from the state.
func (p *Path) loadPosition() error {
	return p.cfg.Store.View(func(tx machine.Tx) error {
		at, err := p.positionOf(tx)
		if err == nil {
			p.pos.set(at)
		}
		return err
	})
}

// Head is the state's position, with the present group.
func (p *Path) Head() Head {
	h, g := storedHead(p.pos.get().seq), p.Group()
	if h.Generation = g.Generation; len(g.Voters) > 0 {
		h.Config, h.ConfigIndex = raft.EncodeConfiguration(configurationOf(g.Voters)), p.revocable.base()+1
	}
	return h
}

// Applied is the number and stamp of the last applied entry.
func (p *Path) Applied() (seq uint64, stamp machine.Stamp) {
	at := p.pos.get()
	return at.seq, at.stamp
}

// WaitApplied returns when entry number seq is applied here and committed, or with ctx's error.
func (p *Path) WaitApplied(ctx context.Context, seq uint64) error { return p.pos.wait(ctx, seq, 0) }

// Fatal is why this node has stopped applying; nil while it applies.
func (p *Path) Fatal() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.dead
}

// Halt stops applying for good and silences the node, as an error of its own
// would: [Config].OnFatal hears err, and the others elect another leader.
func (p *Path) Halt(err error) { _ = p.fail(err) } // what waits here is told

// fail stops applying for good and silences the node.
func (p *Path) fail(err error) error {
	p.mu.Lock()
	first := p.dead == nil
	if first {
		p.dead = err
	}
	err = p.dead
	p.mu.Unlock()
	if first {
		p.log.Error("this node stops", "err", err)
		p.mute(true)
		if p.cfg.OnFatal != nil {
			go p.cfg.OnFatal(err)
		}
	}
	return halted(err)
}

func halted(err error) error {
	return fmt.Errorf("%w (%w)", machine.Refuse(CodeHalted, "see this node's log; use another node", "this node has stopped after an error of its own"), err)
}

// mute silences raft here, or lets it speak again unless the node has failed.
func (p *Path) mute(on bool) {
	run := p.running()
	if run == nil || (!on && p.Fatal() != nil) {
		return
	}
	run.t.mute(on)
}

func (p *Path) running() *run {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.run
}

// spawn runs f in a goroutine that Close waits for; false once Close has been called.
func (p *Path) spawn(f func()) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.shut {
		return false
	}
	p.wg.Go(f)
	return true
}

// Close stops everything and waits. Close the Path before its host and store.
func (p *Path) Close() error {
	p.mu.Lock()
	p.shut = true
	p.mu.Unlock()
	p.stop()
	p.life.Lock()
	err := p.stopRaft()
	p.life.Unlock() // others may wait for it; they see that the context has ended
	p.wg.Wait()
	if p.Fatal() == nil {
		if failed := p.cfg.Store.Flush(p.ctx); failed != nil { // raft's log has the entries
			p.log.Warn("the last entries are not in the store yet: the next start replays them", "err", failed)
		}
	}
	p.dumps.wg.Wait()
	return err
}
