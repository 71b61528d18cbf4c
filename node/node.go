package node

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/a2a/rounds"
	"github.com/deliberd/deliberd/api/acphttp"
	"github.com/deliberd/deliberd/api/door"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/api/mcp/coalitions"
	"github.com/deliberd/deliberd/api/webhooks"
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/bftpath"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/buildinfo"
	"github.com/deliberd/deliberd/internal/service/backup"
	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/internal/service/migrate"
	"github.com/deliberd/deliberd/internal/service/seats"
	"github.com/deliberd/deliberd/internal/sys/idle"
	"github.com/deliberd/deliberd/internal/sys/loglimit"
	"github.com/deliberd/deliberd/internal/sys/waitlock"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/finality"
	"github.com/deliberd/deliberd/node/hosting"
	"github.com/deliberd/deliberd/node/internal/console"
	"github.com/deliberd/deliberd/node/internal/links"
	"github.com/deliberd/deliberd/node/internal/room"
	"github.com/deliberd/deliberd/node/internal/timeline"
	"github.com/deliberd/deliberd/node/metrics"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath"
	"github.com/deliberd/deliberd/registry"
	"github.com/deliberd/deliberd/store"
)

// Version is the version of the first release. The version of the running build is in
// [Node.Status].
const Version = "0.1.0"

// Node is a running node. Its methods are safe for concurrent use.
type Node struct {
	cfg        Config
	log        *slog.Logger
	keys       Keys
	uses       uses // of the keys, as noted since
	genesis    membership.Genesis
	cluster    string
	store      *store.Store
	fsm        *fsm.FSM
	verifier   *verifier
	unknown    catchUps
	feed       *feed
	host       *p2p.Host
	path       *raftpath.Path
	bft        *bftpath.Driver
	finality   *finality.Service
	door       *door.Listener
	readers    registry.Reader                 // remembers the keys that authenticate reads
	tokens     *hosted.Store                   // nil without an HTTP API
	coalitions atomic.Pointer[hosting.Service] // set at the start, with or without an HTTP API
	seats      *seats.Service
	rooms      atomic.Pointer[room.Service]
	hosted     *coalitions.Node // nil without an HTTP API
	webhooks   atomic.Pointer[webhooks.Sender]
	changes    rounds.Changes
	peers      atomic.Pointer[peerSet]
	refreshing waitlock.Mutex // peers are read and replaced by one at a time
	introduced []knownPeer    // who let this node join
	standings  standings
	origins    origins
	metrics    *metrics.Metrics
	sample     atomic.Pointer[sample]
	described  atomic.Pointer[api.Status] // the last status that could be read
	stampAhead atomic.Int64               // of the last entry when it was applied, against this node's clock, ns
	grace      grace                      // members just removed
	joining    grace                      // strangers who are using an invitation
	warned     time.Time                  // of the clock; onApplied only
	telling    telling                    // duties only
	restating  telling                    // likewise
	marked     bool                       // duties only: the store says that Raft has run here
	level      atomic.Bool                // the last catch-up has ended
	votes      atomic.Bool                // see beginVoting
	postponed  sync.Map                   // the instances of the freezes that were attested before that
	duty       chan struct{}
	repair     repair
	dispute    dispute
	idle       idle.Monitor

	timeObstacle atomic.Value // why cluster time cannot be set back, as advice
	links        atomic.Pointer[links.Graph]
	inspected    atomic.Pointer[inspection]
	slowProbes   atomic.Int64 // how many probes of the disk in a row were slow
	resignations resignations

	attestation *attestation
	admission   *admission
	writes      *writeLimits
	reads       *reads
	timeline    *timeline.Index
	archives    *archives

	ctx    context.Context
	cancel context.CancelFunc
	wg     sync.WaitGroup
	failed chan error // why the node stops by itself
	close  sync.Once
	closed error

	idMu sync.Mutex
	ids  *ulid.MonotonicEntropy

	lastCommittee atomic.Pointer[machine.Committee] // kept because reading one checks every voter's key
}

// Start runs the node of a founded data folder. Errors are refusals where the
// caller can do something: folder_in_use, port_in_use, wrong_node,
// wrong_genesis, not_founded, insecure_listen, disk_full, disk_failed, data_corrupt,
// data_format_newer, migration_unequal, migration_unapplied, migration_failed.
//
// A directory of the first release is migrated first. Start then blocks until every
// voter of the cluster has been started, or ctx ends: start such nodes concurrently.
//
// A node whose state is damaged fetches it from the other voters, and is not ready meanwhile.
func Start(ctx context.Context, cfg Config) (*Node, error) {
	n, err := launch(ctx, cfg.withDefaults(), make(chan error, 1))
	if err == nil {
		n.supervise()
	}
	return n, err
}

// launch starts a node, or its successor after a repair. failed hears why it stops by itself.
func launch(ctx context.Context, cfg Config, failed chan error) (_ *Node, err error) {
	defer recoverCorrupt(&err, cfg.Dir)
	n := &Node{cfg: cfg, duty: make(chan struct{}, 1), failed: failed, ids: ulid.Monotonic(rand.Reader, 0)}
	n.unknown.do = n.catchUp
	n.ctx, n.cancel = context.WithCancel(idle.With(context.WithoutCancel(ctx), &n.idle))
	if err := n.start(ctx); err != nil {
		if store.IsFull(err) {
			err = fmt.Errorf("%w (%w)", machine.Refuse(store.CodeDiskFull, "make room there and start again", "the disk of %s is too full to start", cfg.Dir), err)
		}
		return nil, errors.Join(explainDisk(err, cfg.Dir), n.Close())
	}
	return n, nil
}

func (n *Node) start(ctx context.Context) (err error) {
	if n.genesis, err = LoadGenesis(n.cfg.Dir); err != nil {
		return explainGenesis(err, n.cfg.Dir)
	}
	n.cluster = n.genesis.Hash()
	if n.keys, err = LoadKeys(n.cfg.Dir); err != nil {
		if errors.Is(err, fs.ErrNotExist) {
			return machine.Refuse(CodeNotFounded, "run deliberd init, genesis new or join first", "folder %s holds no node", n.cfg.Dir)
		}
		return err
	}
	n.uses = n.keys.uses
	n.log = loglimit.New(n.cfg.Logger).With("node", short(n.keys.ID()))
	if n.verifier, err = newVerifier(); err != nil {
		return err
	}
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
	n.metrics = metrics.New(n.reading)
	if n.cfg.HTTP != "" { // the port first: everything after it is slower to undo
		n.door, err = door.Listen(door.Config{Addr: n.cfg.HTTP, CertFile: n.cfg.TLSCert, KeyFile: n.cfg.TLSKey, Insecure: n.cfg.InsecureHTTP, LoopbackOnly: n.cfg.A2ATestKit, Names: n.cfg.HTTPNames, PublicURL: n.cfg.PublicURL, Log: n.log,
			MemberOrigins: n.memberOrigins, Metrics: n.metrics.Handler(), PublicMetrics: n.cfg.PublicMetrics, OnCall: n.metrics.Call})
		if err != nil {
			return err
		}
	}
	if err := n.connect(); err != nil {
		return err
	}
	return n.serve()
}

func (n *Node) newFSM() (*fsm.FSM, error) {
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
func (n *Node) openStore() (err error) {
	if err := n.openOrRepair(); err != nil {
		return err
	}
	if err := n.store.Claim(n.keys.ID(), n.cluster); err != nil {
		return err
	}
	return n.store.Update(func(tx machine.Tx) error {
		_, err := fsm.ReadHead(tx)
		if errors.Is(err, fsm.ErrNoGenesis) && names(n.genesis, n.keys.ID()) {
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

// connect opens the network and the two paths over it.
func (n *Node) connect() (err error) {
	n.host, err = p2p.New(p2p.Config{Key: n.keys.Identity.Private(), Listen: n.cfg.Listen, Dialer: n.cfg.Dialer, Genesis: n.cluster, Admit: n.admitted, Removed: n.removedPeer, Serves: n.serves, Voters: n.voterIDs, Refusal: n.shutInvitation, Logger: n.log})
	if err != nil {
		return err
	}
	n.introduced = n.knownPeers()
	c, err := n.currentPeers()
	if errors.Is(err, fsm.ErrNoGenesis) {
		c, err = n.firstPeers(n.introduced), nil
	}
	if err != nil {
		return err
	}
	if c.removed[n.keys.ID()] {
		return removedRefusal()
	}
	n.usePeers(c)
	migrate.Serve(n.host, n.store)
	if err := n.openBFT(); err != nil {
		return err
	}
	if err := n.openFinality(); err != nil {
		return err
	}
	n.host.HandleFrames(p2p.BFT, n.hearBFT)
	return n.openPath()
}

func (n *Node) openPath() (err error) {
	encode, err := encoder(n.cluster)
	if err != nil {
		return err
	}
	var prover raftpath.Prover = n.finality
	if n.cfg.Unsigned {
		prover = nil
	}
	n.path, err = raftpath.New(raftpath.Config{
		Host: n.host, Store: n.store, Applier: applier{n.fsm, n.cluster, n.verifier.recallAll, n.archives}, Encode: encode,
		Epoch:         func() uint64 { return n.peers.Load().epoch },
		Members:       n.peersToAsk,
		Founders:      n.firstPeers(nil).voters,
		Provisional:   true,
		Prover:        prover,
		Admit:         n.admission.judge,
		Check:         n.rule,
		Hurried:       n.finality.Hurried,
		Links:         func() []byte { return n.ownLinks().Encode() },
		OnStaged:      n.onStaged,
		OnApplied:     n.onApplied,
		OnFinal:       n.onFinalized,
		OnRevoking:    n.finality.Revoking,
		OnRevoked:     n.afterRevocation,
		OnProgress:    n.onProgress,
		OnReplaced:    n.onReplaced,
		OnTransaction: n.metrics.Transaction,
		OnFatal:       n.fail,
		OnRemoved:     func() { n.fail(removedRefusal()) },
		Version:       buildinfo.Read().Version,
		Clock:         n.cfg.now,
		Ticker:        n.idle.Ticker,
		RawStamps:     true,
		Timing:        n.cfg.Timing,
		Logger:        n.log,
	})
	if err != nil {
		return err
	}
	if err := n.checkVotes(); err != nil {
		return err
	}
	if err := n.finality.Drive(n.path); err != nil {
		return err
	}
	if err := n.joinInstances(); err != nil {
		return err
	}
	if err := n.path.Start(); err != nil {
		return err
	}
	n.wg.Go(n.beginVoting)
	return nil
}

// openBFT opens the journal of what this node has signed. A node whose
// journal is lost stays mute: it follows and serves, and signs nothing.
func (n *Node) openBFT() error {
	used, err := n.noted(signedPBFT)
	if err != nil {
		return err
	}
	n.bft, err = bftpath.New(bftpath.Config{
		Self: n.keys.ID(), Key: n.keys.PBFT.Private(), Journal: n.cfg.path(bftFile), Create: !used, Tick: n.cfg.BFTTick, Log: n.log,
		Send: func(peer string, message []byte) {
			if err := n.host.Send(peer, p2p.BFT, message); err != nil {
				n.log.Debug("a frame was dropped", "to", peer, "err", err) // pbft sends again
			}
		},
		Insist:        func(write func() error) error { return n.store.Insist(n.ctx, write) },
		Ticker:        n.idle.Ticker,
		OnCertificate: n.certified,
		OnFailure:     func(err error) { n.log.Error("this node signs nothing any more", "err", err) },
	})
	if errors.Is(err, bftpath.ErrNoJournal) {
		n.log.Error("the signing journal is lost: this node takes no part in contested rounds until it joins again with new keys", "err", err)
		return nil
	}
	if err != nil {
		return err
	}
	return n.note(signedPBFT)
}

// openFinality takes part in attesting the log.
func (n *Node) openFinality() error {
	first, err := n.firstVoters()
	if err != nil {
		return err
	}
	n.finality, err = finality.Open(finality.Config{
		Self: n.keys.ID(), Genesis: n.cluster, Founded: n.genesis, First: first, Begin: n.beginState, Store: n.store, FSM: n.fsm, Keys: n.cfg.path(attestDir), Off: n.cfg.Unsigned, Logger: n.log,
		Election: n.cfg.election(), Patience: n.cfg.patience(), ViewAll: n.archives.view, Ticker: n.idle.Ticker,
		Send: func(peer string, message []byte) {
			if err := n.host.Send(peer, p2p.BFT, message); err != nil {
				n.log.Debug("a statement was dropped", "to", peer, "err", err) // attest sends again
			}
		},
		Insist:         func(write func() error) error { return n.store.Insist(n.ctx, write) },
		OnAttested:     n.onFinal,
		OnOutvoted:     func(err error) { n.dispute.raise(err.Error()) },
		OnContradicted: func(err error) { n.wg.Go(func() { n.path.Halt(err) }) },
	})
	return err
}

// beginState writes the genesis into the state of a newcomer.
func (n *Node) beginState() error {
	return n.store.Update(func(tx machine.Tx) error {
		if _, err := fsm.ReadHead(tx); !errors.Is(err, fsm.ErrNoGenesis) {
			return err
		}
		return standard.Init(n.fsm, tx, n.genesis)
	})
}

// hearBFT takes what voters sign: about contested rounds, and about the log.
func (n *Node) hearBFT(from string, frame []byte) error {
	if attest.Is(frame) {
		return n.finality.Deliver(from, frame)
	}
	if n.bft != nil {
		n.bft.Deliver(from, frame)
	}
	return nil
}

// background is a node's own work beside the doors; each ends with ctx.
var background = []func(n *Node, ctx context.Context){
	(*Node).duties, (*Node).discover, (*Node).tendRepair, (*Node).observe, (*Node).retain, (*Node).tendArchive, (*Node).correctTime, (*Node).swapOrigins,
	(*Node).settleDispute, (*Node).probeDisk, (*Node).sleepWhenIdle, func(n *Node, ctx context.Context) { n.finality.Run(ctx) },
}

// serve opens the doors and begins the background work.
func (n *Node) serve() error {
	n.host.Handle(p2p.Join, n.serveJoin)
	n.host.Handle(originsProtocol, n.serveOrigins)
	n.host.Handle(archiveProtocol, n.serveArchive)
	for _, work := range background {
		n.wg.Go(func() { work(n, n.ctx) })
	}
	n.coalitions.Store(n.hostCoalitions())
	n.keepCoalitions()
	if err := n.openSeats(); err != nil {
		return err
	}
	if err := n.openRooms(); err != nil {
		return err
	}
	hooks, err := n.openWebhooks()
	if err != nil {
		return err
	}
	n.webhooks.Store(hooks)
	n.wg.Go(func() { hooks.Run(n.ctx) })
	if n.door == nil {
		return nil
	}
	if err := n.openTokens(); err != nil {
		return err
	}
	coalitions, err := n.openCoalitions()
	if err != nil {
		return err
	}
	routes := coalitions.Routes()
	if err := n.serveA2A(routes, coalitions.Extension()); err != nil {
		return err
	}
	maps.Copy(routes, n.tokens.Routes(coalitions.Admin))
	n.routeMCP(routes)
	n.hosted.Route(routes)
	routes[acphttp.Path+"/"] = acphttp.New(acphttp.Config{
		Cluster: n.cluster, Backend: n, Identify: n.tokens.Identify, Attested: n.attestation.settled, OnCall: n.metrics.Call, Log: n.log,
	})
	routes["GET "+backup.Path] = coalitions.Admin((&backups{Node: n}).serve)
	n.routeRecovery(routes, coalitions.Admin)
	n.routeEnrollments(routes, coalitions.Admin)
	maps.Copy(routes, n.goalRoutes(coalitions.Admin))
	maps.Copy(routes, n.rooms.Load().Routes(coalitions.Admin))
	routes["GET "+keysOfWebhooks] = http.HandlerFunc(n.serveWebhookKeys)
	maps.Copy(routes, console.Routes(n.consoleOrigins))
	routes["GET "+nodesPath] = http.HandlerFunc(n.serveNodes)
	n.wg.Go(func() {
		if err := door.Serve(n.ctx, n.door, shedding{n}, n.cluster, routes); err != nil {
			n.fail(fmt.Errorf("doors: %w", err))
		}
	})
	return nil
}

// fail makes Wait return, unless a repair deals with the error.
func (n *Node) fail(err error) {
	if !n.repairable(err) {
		n.stopWith(err)
	}
}

// refusesToStop is replaced in the test build, where a removed node can continue to attack.
var refusesToStop = func(*Node) bool { return false }

func (n *Node) stopWith(err error) {
	if refusesToStop(n) {
		return
	}
	n.log.Error("this node stops", "err", err)
	select {
	case n.failed <- err:
	default:
	}
}

// Reload reads the doors' TLS certificate again.
func (n *Node) Reload() error {
	n = n.current()
	if n.door == nil {
		return nil
	}
	return n.door.Reload()
}

// Wait blocks until the node stops by itself, and says why, or until ctx
// ends. The caller closes the node in either case.
func (n *Node) Wait(ctx context.Context) error {
	select {
	case err := <-n.failed:
		return explainDisk(err, n.cfg.Dir)
	case <-ctx.Done():
		return nil
	}
}

// Close stops the node: doors, duties, PBFT, Raft, network, store. It is safe
// to call twice.
func (n *Node) Close() error {
	n.endSupervision()
	return n.current().shutDown()
}

func (n *Node) shutDown() error {
	n.close.Do(func() {
		if n.path != nil {
			n.handOver()
		}
		if n.feed != nil {
			n.feed.stop()
		}
		n.cancel()
		var errs []error
		if n.path != nil {
			errs = append(errs, n.path.Close())
		}
		if n.bft != nil { // which hands in certificates until then
			errs = append(errs, n.bft.Close())
		}
		if n.finality != nil {
			errs = append(errs, n.finality.Close())
		}
		n.wg.Wait()
		if n.door != nil {
			_ = n.door.Close() // still open only after a start that failed
		}
		if n.host != nil {
			errs = append(errs, n.host.Close())
		}
		if n.store != nil {
			errs = append(errs, n.store.Close())
		}
		n.closed = errors.Join(errs...)
	})
	return n.closed
}

// handOver has another voter lead before this one stops, if it leads, so that
// the others need not miss it first.
func (n *Node) handOver() {
	ctx, cancel := context.WithTimeout(n.ctx, 2*time.Second)
	defer cancel()
	if err := n.path.HandOver(ctx); err != nil {
		n.log.Info("no other voter took over as leader", "err", err)
	}
}

// ID is the node's peer id.
func (n *Node) ID() string { return n.keys.ID() }

// Cluster is the cluster's id: its genesis hash.
func (n *Node) Cluster() string { return n.cluster }

// Addrs are the multiaddrs this node listens on.
func (n *Node) Addrs() []string { return n.current().host.Addrs() }

// URL is the doors' base URL; empty without doors.
func (n *Node) URL() string {
	n = n.current()
	if n.door == nil {
		return ""
	}
	return n.door.URL()
}

// Cut and Heal keep this node from one peer and let it back: for tests and
// for deliberd dev.
func (n *Node) Cut(peer string) { n.current().host.Cut(peer) }

// Heal ends a Cut.
func (n *Node) Heal(peer string) { n.current().host.Heal(peer) }

// short is the end of a peer id, which tells nodes apart in logs.
func short(id string) string { return health.Short(id) }
