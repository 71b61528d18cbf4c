// A core starts in steps, so that its caller can claim what it needs before the node speaks to its peers.

package core

import (
	"context"
	"errors"
	"io/fs"
	"time"

	"golang.org/x/time/rate"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/service/archivefile"
	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/internal/sys/idle"
	"github.com/deliberd/deliberd/internal/sys/loglimit"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/node/internal/lifetime"
	"github.com/deliberd/deliberd/p2p"
)

// New makes a core that has opened nothing yet. It keeps the values of ctx, but not its end.
func New(ctx context.Context, cfg Config) *Core {
	n := &Core{cfg: cfg, duty: make(chan struct{}, 1)}
	n.unknown.do = n.CatchUp
	n.life = lifetime.New(idle.With(context.WithoutCancel(ctx), &n.idle))
	return n
}

// Open opens the data directory, and migrates it if it is of an earlier format. Only a migration uses the network.
func (n *Core) Open(ctx context.Context) (Storage, error) {
	if err := n.openDirectory(ctx); err != nil {
		return Storage{}, err
	}
	return Storage{
		Log: n.log, Keys: n.keys, Genesis: n.genesis, Idle: &n.idle,
		FSM: n.fsm, Repair: n.repair, Store: n.store, Archive: n.archives.Dir,
	}, nil
}

func (n *Core) openDirectory(ctx context.Context) (err error) {
	if n.genesis, err = datadir.LoadGenesis(n.cfg.Dir); err != nil {
		return datadir.ExplainGenesis(err, n.cfg.Dir)
	}
	n.cluster = n.genesis.Hash()
	if n.keys, err = datadir.LoadKeys(n.cfg.Dir); err != nil {
		if errors.Is(err, fs.ErrNotExist) {
			return machine.Refuse(datadir.CodeNotFounded, "run deliberd init, genesis new or join first",
				"folder %s holds no node", n.cfg.Dir)
		}
		return err
	}
	n.log = loglimit.New(n.cfg.Logger).With("node", health.Short(n.keys.ID()))
	n.verifier = newVerifier()
	if n.fsm, err = n.newFSM(); err != nil {
		return err
	}
	if err := n.migrate(ctx); err != nil {
		return err
	}
	if err := n.openStore(); err != nil {
		return err
	}
	n.recordFormat()
	n.feed = newFeed(n.store, n.fsm, func() uint64 { return n.finality.Size() }, n.cfg.Unsigned)
	n.prepareRequests()
	return nil
}

func (n *Core) newFSM() (*fsm.FSM, error) {
	if n.cfg.Speaks != 0 && n.cfg.Speaks < feature.OldestServed {
		return nil, machine.Refuse(machine.CodeOutOfRange, "leave Config.Speaks at 0, or count the program's own versions from this build's",
			"Config.Speaks is %d, and a node serves no version below %d", n.cfg.Speaks, feature.OldestServed)
	}
	f, err := standard.New(n.verifier.recall, n.verifier.further, n.cfg.Speaks, n.cfg.Machines...)
	if err != nil {
		return nil, err
	}
	f.UseSpread(spread)
	standard.UseParams(f, n.genesis)
	return f, nil
}

// openStore opens the state, claims the folder for this node, and writes the
// genesis of a founder.
func (n *Core) openStore() (err error) {
	n.repair = datadir.NewRepair(n.cfg.Dir, n.keys.ID(), n.log)
	if n.store, err = n.repair.Open(); err != nil {
		return err
	}
	n.marks = datadir.NewMarks(n.cfg.Dir, n.keys, n.store, n.log)
	if err := n.store.Claim(n.keys.ID(), n.cluster); err != nil {
		return err
	}
	return n.store.Update(func(tx machine.Tx) error {
		_, err := fsm.ReadHead(tx)
		if errors.Is(err, fsm.ErrNoGenesis) && datadir.IsFounder(n.genesis, n.keys.ID()) {
			err = standard.Init(n.fsm, tx, n.genesis)
		}
		if errors.Is(err, fsm.ErrNoGenesis) {
			return nil // a joiner: the state comes over the sync stream
		}
		if err == nil {
			_, err = n.fsm.Version(tx)
		}
		return err
	})
}

// prepareRequests sets up what serves requests. The store and the feed must be open.
func (n *Core) prepareRequests() {
	n.versions = newVersionGate(n.store, n.fsm, n.genesis)
	n.attestation = &attestation{
		store: n.store, fsm: n.fsm, feed: n.feed, unsigned: n.cfg.Unsigned, whole: n.repair.Whole, hurry: n.hurry,
	}
	n.admission = &admission{attestation: n.attestation, cluster: n.cluster, verifier: n.verifier, unknown: &n.unknown, now: n.cfg.now}
	n.writes = newWriteLimits(n.cfg.election(), n.fsm.Kinds())
	n.archives = &archives{Dir: archivefile.In(n.cfg.Dir, n.genesis), store: n.store, fsm: n.fsm, log: n.log}
	n.events = &eventFinder{store: n.store, fsm: n.fsm, archives: n.archives, settle: n.Settle}
	n.reads = &reads{
		attestation: n.attestation, archives: n.archives, turns: newTurns(), catchUp: n.catchUpFor, serving: n.CheckServing,
	}
}

// Run serves joins and archive files to peers, and begins the background work. It does not block.
// ready reports whether the node is healthy enough to tell a stream where the cluster's log ends.
func (n *Core) Run(ready func() bool) {
	n.ready = ready
	n.host.Handle(p2p.Join, n.serveJoin)
	n.host.Handle(archiveProtocol, n.archives.serveArchive)
	owed := &duties{
		self: n.keys.ID(), log: n.log, idle: &n.idle, store: n.store, fsm: n.fsm, repair: n.repair, marks: n.marks,
		host: n.host, path: n.path, finality: n.finality, peers: n.peers, signers: n.signers,
		versions: n.versions, clock: n.cfg.Clock, act: n.author.act, duty: n.duty,
	}
	retainer := &retainer{
		cfg: n.cfg, self: n.keys.ID(), log: n.log, idle: &n.idle, store: n.store, fsm: n.fsm, repair: n.repair,
		host: n.host, path: n.path, peers: n.peers, archives: n.archives, act: n.author.act,
		complain: rate.Sometimes{Interval: time.Minute},
	}
	archivist := &archivist{
		cfg: n.cfg, genesis: n.genesis, log: n.log, idle: &n.idle, store: n.store, fsm: n.fsm, repair: n.repair,
		archives: n.archives, provenFile: n.ArchiveFile, proven: time.Now(),
	}
	for _, work := range []func(context.Context){
		owed.run, n.discover, n.tendRepair, retainer.run, archivist.run, n.clock.correctTime,
		n.settleDispute, n.sleepWhenIdle, n.finality.Run,
	} {
		n.life.Run(work)
	}
}
