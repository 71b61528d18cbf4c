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
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/api/a2a/rounds"
	"github.com/deliberd/deliberd/api/acphttp"
	"github.com/deliberd/deliberd/api/door"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/api/webhooks"
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/bftpath"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/buildinfo"
	"github.com/deliberd/deliberd/internal/migrate"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/finality"
	"github.com/deliberd/deliberd/node/hosting"
	"github.com/deliberd/deliberd/node/metrics"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath"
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
	meter      meter
	turns      *turns // of reads
	unknown    catchUps
	feed       *feed
	host       *p2p.Host
	path       *raftpath.Path
	bft        *bftpath.Driver
	finality   *finality.Service
	door       *door.Listener
	tokens     *hosted.Store                   // nil without doors
	coalitions atomic.Pointer[hosting.Service] // nil without doors
	webhooks   atomic.Pointer[webhooks.Sender]
	changes    rounds.Changes
	peers      atomic.Pointer[peerSet]
	introduced []knownPeer // who let this node join
	standings  standings
	metrics    *metrics.Metrics
	sample     atomic.Pointer[sample]
	stampAhead atomic.Int64 // of the last entry when it was applied, against this node's clock, ns
	grace      grace        // members just removed
	joining    grace        // strangers who are using an invitation
	warned     time.Time    // of the clock; onApplied only
	telling    telling      // duties only
	marked     bool         // duties only: the store says that Raft has run here
	level      atomic.Bool  // the last catch-up has ended
	duty       chan struct{}

	ctx    context.Context
	cancel context.CancelFunc
	wg     sync.WaitGroup
	failed chan error // why the node stops by itself
	close  sync.Once
	closed error

	idMu sync.Mutex
	ids  *ulid.MonotonicEntropy
}

// Start runs the node of a founded data folder. Errors are refusals where the
// caller can do something: folder_in_use, port_in_use, wrong_node,
// wrong_genesis, not_founded, insecure_listen, disk_full, disk_failed, data_corrupt,
// data_format_newer, migration_unequal, migration_unapplied, migration_failed.
//
// A directory of the first release is migrated first. Start then blocks until every
// voter of the cluster has been started, or ctx ends: start such nodes concurrently.
func Start(ctx context.Context, cfg Config) (_ *Node, err error) {
	defer recoverCorrupt(&err, cfg.Dir)
	cfg = cfg.withDefaults()
	n := &Node{cfg: cfg, duty: make(chan struct{}, 1), failed: make(chan error, 1), turns: newTurns(), ids: ulid.Monotonic(rand.Reader, 0)}
	n.unknown.do = n.catchUp
	n.ctx, n.cancel = context.WithCancel(context.WithoutCancel(ctx))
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
		return err
	}
	n.cluster = n.genesis.Hash()
	if n.keys, err = LoadKeys(n.cfg.Dir); err != nil {
		if errors.Is(err, fs.ErrNotExist) {
			return machine.Refuse(CodeNotFounded, "run deliberd init, genesis new or join first", "folder %s holds no node", n.cfg.Dir)
		}
		return err
	}
	n.uses = n.keys.uses
	n.log = n.cfg.Logger.With("node", short(n.keys.ID()))
	if n.verifier, err = newVerifier(); err != nil {
		return err
	}
	if n.fsm, err = standard.New(n.verifier.recall, n.verifier.further, n.cfg.Speaks, n.cfg.Machines...); err != nil {
		return err
	}
	standard.UseParams(n.fsm, n.genesis)
	if err := n.migrate(ctx); err != nil {
		return err
	}
	if err := n.openStore(); err != nil {
		return err
	}
	n.recordFormat()
	n.feed = newFeed(n.store, n.fsm, func() uint64 { return n.finality.Size() }, func() bool { return n.finality.Late() })
	n.metrics = metrics.New(n.reading)
	if n.cfg.HTTP != "" { // the port first: everything after it is slower to undo
		n.door, err = door.Listen(door.Config{Addr: n.cfg.HTTP, CertFile: n.cfg.TLSCert, KeyFile: n.cfg.TLSKey, Insecure: n.cfg.InsecureHTTP, LoopbackOnly: n.cfg.A2ATestKit, Names: n.cfg.HTTPNames, Log: n.log,
			Metrics: n.metrics.Handler(), PublicMetrics: n.cfg.PublicMetrics, OnCall: n.metrics.Call})
		if err != nil {
			return err
		}
	}
	if err := n.connect(); err != nil {
		return err
	}
	return n.serve()
}

// openStore opens the state, claims the folder for this node, and writes the
// genesis of a founder.
func (n *Node) openStore() (err error) {
	if n.store, err = store.Open(n.cfg.Dir); err != nil {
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
	n.host, err = p2p.New(p2p.Config{Key: n.keys.Identity.Private(), Listen: n.cfg.Listen, Dialer: n.cfg.Dialer, Genesis: n.cluster, Admit: n.admitted, Removed: n.removedPeer, Serves: n.serves, Refusal: n.shutInvitation, Logger: n.log})
	if err != nil {
		return err
	}
	before, err := loadJoin(n.cfg)
	if err != nil {
		return err
	}
	n.introduced = before.Peers
	var c *peerSet
	err = n.store.View(func(tx machine.Tx) (err error) {
		c, err = n.readPeers(tx)
		return err
	})
	if errors.Is(err, fsm.ErrNoGenesis) {
		c, err = n.firstPeers(before.Peers), nil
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
	return n.openPath(c)
}

func (n *Node) openPath(c *peerSet) (err error) {
	encode, err := encoder(n.cluster)
	if err != nil {
		return err
	}
	var prover raftpath.Prover = n.finality
	if n.cfg.Unsigned {
		prover = nil
	}
	n.path, err = raftpath.New(raftpath.Config{
		Host: n.host, Store: n.store, Applier: applier{n.fsm}, Encode: encode,
		Epoch:         func() uint64 { return n.peers.Load().epoch },
		Members:       n.peersToAsk,
		Founders:      n.firstPeers(nil).voters,
		Prover:        prover,
		Admit:         n.judge,
		OnApplied:     n.onApplied,
		OnProgress:    n.onProgress,
		OnReplaced:    n.onReplaced,
		OnTransaction: n.metrics.Transaction,
		OnFatal:       n.fail,
		OnRemoved:     func() { n.fail(removedRefusal()) },
		Version:       buildinfo.Read().Version,
		Clock:         n.cfg.now,
		Timing:        n.cfg.Timing,
		Logger:        n.log,
	})
	if err != nil {
		return err
	}
	if err := n.checkVotes(); err != nil {
		return err
	}
	if err := n.bootstrap(); err != nil {
		return err
	}
	if c.epoch > 0 {
		n.path.Reconcile(c.voters)
	}
	if err := n.path.Start(); err != nil {
		return err
	}
	return n.joinInstances()
}

// bootstrap gives a founder's Raft its first configuration, once: before the
// first entry is applied, and only where Raft has no folder.
func (n *Node) bootstrap() error {
	if !names(n.genesis, n.keys.ID()) || n.path.Head().Index > 0 {
		return nil
	}
	founders := make([]string, 0, len(n.genesis.Voters))
	for _, v := range n.genesis.Voters {
		founders = append(founders, v.Node)
	}
	err := n.path.Bootstrap(founders)
	if r, ok := machine.IsRefusal(err); ok && r.Code == raftpath.CodeBootstrap {
		return nil
	}
	return err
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
	first, err := migrate.FirstVoters(n.cfg.Dir)
	if err != nil {
		return err
	}
	n.finality, err = finality.Open(finality.Config{
		Self: n.keys.ID(), Genesis: n.cluster, Founded: n.genesis, First: first, Begin: n.beginState, Store: n.store, FSM: n.fsm, Keys: n.cfg.path(attestDir), Off: n.cfg.Unsigned, Logger: n.log,
		Send: func(peer string, message []byte) {
			if err := n.host.Send(peer, p2p.BFT, message); err != nil {
				n.log.Debug("a statement was dropped", "to", peer, "err", err) // attest sends again
			}
		},
		Insist:         func(write func() error) error { return n.store.Insist(n.ctx, write) },
		OnAttested:     n.feed.grew,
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
var background = []func(n *Node, ctx context.Context){(*Node).duties, (*Node).observe, func(n *Node, ctx context.Context) { n.finality.Run(ctx) }}

// serve opens the doors and begins the background work.
func (n *Node) serve() error {
	n.host.Handle(p2p.Join, n.serveJoin)
	for _, work := range background {
		n.wg.Go(func() { work(n, n.ctx) })
	}
	n.coalitions.Store(n.hostCoalitions())
	n.keepCoalitions()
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
	if err := n.serveRounds(routes); err != nil {
		return err
	}
	maps.Copy(routes, n.tokens.Routes(coalitions.Admin))
	if routes[mcp.Path], err = n.openMCP(); err != nil {
		return err
	}
	routes[acphttp.Path+"/"] = acphttp.New(acphttp.Config{
		Cluster: n.cluster, Backend: n, Identify: n.tokens.Identify, Attested: n.settled, OnCall: n.metrics.Call, Log: n.log,
	})
	routes["GET "+keysOfWebhooks] = http.HandlerFunc(n.serveWebhookKeys)
	n.wg.Go(func() {
		if err := door.Serve(n.ctx, n.door, n, n.cluster, routes); err != nil {
			n.fail(fmt.Errorf("doors: %w", err))
		}
	})
	return nil
}

// onApplied hears each committed batch after its transaction.
func (n *Node) onApplied(outcomes []raftpath.Outcome) {
	members, coalitions := false, false
	n.watchClock(outcomes)
	ends := make([]fsm.Outcome, 0, len(outcomes))
	for _, o := range outcomes {
		out, ok := o.Events.(fsm.Outcome)
		if !ok {
			continue
		}
		ends = append(ends, out)
		for _, r := range out.Records {
			members = members || changesMembers(r)
			coalitions = coalitions || strings.HasPrefix(r.Type, host.Name+".")
			n.changes.Notify(r.Subject)
			n.follow(r)
		}
	}
	n.finality.Applied(ends...)
	n.feed.grew()
	if members {
		n.refreshPeers()
	}
	if served := n.coalitions.Load(); coalitions && served != nil {
		served.Grew()
	}
}

// clockBound is how far ahead of this node's clock a stamp passes unremarked.
const clockBound = 5 * time.Second

// watchClock warns, once a minute, of stamps from a clock ahead of this one.
func (n *Node) watchClock(outcomes []raftpath.Outcome) {
	if len(outcomes) == 0 {
		return
	}
	ahead := time.UnixMilli(int64(outcomes[len(outcomes)-1].Stamp)).Sub(n.cfg.Clock())
	n.stampAhead.Store(int64(ahead))
	if ahead > clockBound && time.Since(n.warned) > time.Minute {
		n.warned = time.Now()
		n.log.Warn("the cluster's time is ahead of this node's clock: compare the clocks of the nodes", "ahead", ahead.Round(time.Second))
	}
}

// onProgress hears how a catch-up goes.
func (n *Node) onProgress(p raftpath.Progress) {
	if p.Done && n.level.Swap(true) {
		return // it was level before: an observer hears this again and again
	}
	if n.cfg.OnProgress != nil {
		n.cfg.OnProgress(p)
	}
	if !p.Done {
		n.level.Store(false)
		return
	}
	if p.Bytes > 0 || !n.finality.Running() { // with the closing notes that came along
		n.attestAnew()
	}
	n.followState()
}

// onReplaced makes up for the entries that a fetched state has skipped.
func (n *Node) onReplaced() {
	n.attestAnew()
	n.followState()
}

func (n *Node) attestAnew() {
	if err := n.finality.Restart(); err != nil {
		n.log.Error("attesting the log failed, and will be tried again", "err", err)
	}
}

// followState brings subscribers, connections and PBFT in line with the state.
func (n *Node) followState() {
	n.feed.grew()
	n.refreshPeers()
	if err := n.joinInstances(); err != nil {
		n.log.Error("taking part in contested rounds failed", "err", err)
	}
}

// fail makes Wait return.
func (n *Node) fail(err error) {
	n.log.Error("this node stops", "err", err)
	select {
	case n.failed <- err:
	default:
	}
}

// Reload reads the doors' TLS certificate again.
func (n *Node) Reload() error {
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
		n.log.Info("nobody took over: the others will elect a leader", "err", err)
	}
}

// ID is the node's peer id.
func (n *Node) ID() string { return n.keys.ID() }

// Cluster is the cluster's id: its genesis hash.
func (n *Node) Cluster() string { return n.cluster }

// Addrs are the multiaddrs this node listens on.
func (n *Node) Addrs() []string { return n.host.Addrs() }

// URL is the doors' base URL; empty without doors.
func (n *Node) URL() string {
	if n.door == nil {
		return ""
	}
	return n.door.URL()
}

// Cut and Heal keep this node from one peer and let it back: for tests and
// for deliberd dev.
func (n *Node) Cut(peer string) { n.host.Cut(peer) }

// Heal ends a Cut.
func (n *Node) Heal(peer string) { n.host.Heal(peer) }

func (n *Node) newID() string {
	n.idMu.Lock()
	defer n.idMu.Unlock()
	return ulid.MustNew(ulid.Timestamp(n.cfg.Clock()), n.ids).String()
}

// short is the end of a peer id, which tells nodes apart in logs.
func short(id string) string {
	if len(id) > 8 {
		return id[len(id)-8:]
	}
	return id
}
