package raftpath

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/deliberd/deliberd/internal/sys/idle"
	"github.com/deliberd/deliberd/internal/sys/loglimit"
	"github.com/deliberd/deliberd/internal/sys/waitlock"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/internal/align"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/catchup"
	"github.com/deliberd/deliberd/raftpath/internal/dumps"
	"github.com/deliberd/deliberd/raftpath/internal/peerset"
	"github.com/deliberd/deliberd/raftpath/internal/propose"
	"github.com/deliberd/deliberd/raftpath/internal/raftlog"
	"github.com/deliberd/deliberd/raftpath/internal/reserve"
	"github.com/deliberd/deliberd/raftpath/internal/submit"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/watch"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// Path is one node's end of the ordered log. Its methods are safe for
// concurrent use.
type Path struct {
	cfg Config
	id  string
	log *slog.Logger
	ctx context.Context

	inspector Inspector // the Applier, if it is one

	// The parts, which parts.go connects.
	tasks     *tasks.Runner
	state     *apply.State
	keeper    *raftlog.Keeper
	homes     *raftlog.Homes
	flusher   *raftlog.Flusher
	watch     *raftlog.Watchdog
	dumps     *dumps.Set
	aligner   *align.Aligner
	fetcher   *catchup.Client
	feeder    *catchup.Server
	admission *propose.Admission
	calls     *submit.LeaderCalls
	submitter *submit.Submitter
	reads     *submit.Reads
	watched   *watch.List
	stamps    *watch.Timestamps
	gauges    watch.Gauges

	life waitlock.Mutex // one start or stop of raft at a time
	// Guarded by life.
	begun   bool     // the present group has been started, or this node stays out of it
	orphans []orphan // whose actions the next group gets

	mu     sync.Mutex // guards the fields below
	group  Group
	run    *run            // nil: raft does not run here
	gone   bool            // this node has been removed
	told   map[string]bool // voters that say so
	hint   string          // who led when last heard of, while raft does not run here
	goal   uint64          // last entry that an observer's peer had to send
	target []string        // the voters Reconcile wants; nil: as they are

	heard   uint64   // highest commit a leader told of, while raft runs here
	pending []commit // heard of and perhaps not applied, ascending

	changes atomic.Uint64 // of the leader, as heard here
	cramped atomic.Bool   // leads with a full disk, and no other voter has room
	base    atomic.Uint64 // the entry after which the present group begins
	// tamper runs before a leader proposes actions, and may answer them instead.
	// Only the test build sets it: see byzantine.go.
	tamper atomic.Pointer[func() *wire.Result]

	reserve *reserve.Reserve
	disks   reserve.Disks
	debts   debts
	tails   peerset.Tally // requests for a tail that each peer has open
	offers  offers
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
	cfg.Host.HandleStream(p2p.Sync, p.feeder.Serve)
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
	p := &Path{cfg: cfg, id: cfg.Host.ID(), log: loglimit.New(cfg.Logger).With("part", "raftpath")}
	p.inspector, _ = cfg.Applier.(Inspector)
	if _, ok := cfg.Applier.(Checkpointer); cfg.Provisional && (!ok || p.inspector == nil) {
		return nil, errors.New("raftpath: provisional entries need an applier that is an Inspector and a Checkpointer")
	}
	p.connect()
	if err := p.open(); err != nil {
		return nil, err
	}
	return p, nil
}

// open reads what the data directory holds.
func (p *Path) open() error {
	if err := p.state.Open(); err != nil {
		return err
	}
	p.flusher.Open()
	p.gauges.Settled()
	if err := p.homes.AdoptLegacy(p.adoptGroup); err != nil {
		return err
	}
	if err := p.homes.FindHome(); err != nil {
		return err
	}
	latest := p.homes.Latest().Group
	p.group = Group{Epoch: latest.Epoch, Generation: latest.Generation}
	return p.dumps.Open(p.state.At().Seq)
}

// adoptGroup records the group of a directory of data format 2, and returns its new name.
func (p *Path) adoptGroup(epoch uint64, ids []string) (name string, err error) {
	g := Group{Epoch: epoch, Voters: ids}
	if !p.cfg.Provisional {
		err = saveGroup(p.cfg.Store, g, 0)
	}
	return g.dirName(), err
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
	p.tasks.Spawn(func() {
		lag := &starvation{p: p, led: time.Now()}
		p.fetcher.Follow(lag.needed)
	})
	p.tasks.Spawn(p.keepRoom)
	p.tasks.Spawn(p.dumps.Scrub)
	p.every(raftlog.FlushEvery, p.flusher.Write)
	p.every(raftlog.FlushEvery, p.recallLater)
	if p.distrusts() {
		p.every(watch.ShareEvery, p.watched.Share)
		p.every(p.cfg.Timing.Election/4, p.stamps.Demand)
		p.every(p.cfg.Timing.Election, p.watched.Probe)
	}
	return err
}

// every calls f at intervals until the Path is closed or halted.
func (p *Path) every(interval time.Duration, f func()) {
	p.tasks.Spawn(func() {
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

// Halt stops applying for good and silences the node, as an error of its own
// would: [Config].OnFatal hears err, and the others elect another leader.
func (p *Path) Halt(err error) { p.tasks.Halt(err) }

// mute silences raft here, or lets it speak again unless the node has failed.
func (p *Path) mute(on bool) {
	run := p.running()
	if run == nil || (!on && p.Fatal() != nil) {
		return
	}
	run.t.Mute(on)
}

func (p *Path) running() *run {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.run
}

// Close stops everything and waits. Close the Path before its host and store.
func (p *Path) Close() error {
	p.tasks.Stop()
	p.life.Lock()
	err := p.stopRaft()
	p.life.Unlock() // others may wait for it; they see that the context has ended
	p.tasks.Wait()
	if p.Fatal() == nil {
		if failed := p.cfg.Store.Flush(p.ctx); failed != nil { // raft's log has the entries
			p.log.Warn("the last entries are not in the store yet: the next start replays them", "err", failed)
		}
	}
	p.dumps.Wait()
	return err
}

// Fatal is why this node has stopped applying; nil while it applies.
func (p *Path) Fatal() error {
	return p.tasks.Fatal()
}

// silence takes a node that has just halted out of Raft, and tells the caller.
func (p *Path) silence(why error) {
	p.log.Error("this node stops", "err", why)
	p.mute(true)
	if p.cfg.OnFatal != nil {
		go p.cfg.OnFatal(why)
	}
}
