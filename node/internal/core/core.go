// Core connects the parts. Each part owns its state, and is given only the other parts that it uses.

package core

import (
	"context"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/bftpath"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/service/archivefile"
	"github.com/deliberd/deliberd/internal/sys/idle"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/finality"
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/node/internal/lifetime"
	"github.com/deliberd/deliberd/node/internal/peers"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath"
	"github.com/deliberd/deliberd/registry"
	"github.com/deliberd/deliberd/store"
)

// Core is one run of a node's consensus. A repair replaces it. Once it runs, its methods are safe for
// concurrent use.
type Core struct {
	cfg  Config
	life *lifetime.Group
	idle idle.Monitor

	// Open sets these.
	log         *slog.Logger
	keys        datadir.Keys
	genesis     membership.Genesis
	cluster     string
	verifier    *verifier
	fsm         *fsm.FSM
	repair      *datadir.Repair
	store       *store.Store
	marks       *datadir.Marks
	feed        *feed
	versions    *versionGate
	attestation *attestation
	admission   *admission
	writes      *writeLimits
	archives    *archives
	reads       *reads
	events      *eventFinder

	// Connect sets these.
	hooks     Hooks
	peers     *peerBook
	host      *p2p.Host
	standings *peers.Standings
	author    *author
	contests  *contests
	bft       *bftpath.Driver // nil if its journal is lost
	finality  *finality.Service
	path      *raftpath.Path
	clock     *timekeeper
	signers   *signers

	// Run sets this.
	ready func() bool

	unknown       catchUps
	readers       registry.Reader                   // remembers the keys that authenticate reads
	duty          chan struct{}                     // wakes the duties when the members have changed
	level         atomic.Bool                       // the last catch-up has ended
	lastCommittee atomic.Pointer[machine.Committee] // kept because reading one checks every voter's key
}

// Storage is what [Core.Open] has opened. Only its caller gets it, so holding a Core gives access to neither the keys
// nor the store.
type Storage struct {
	Log     *slog.Logger
	Keys    datadir.Keys
	Genesis membership.Genesis
	Idle    *idle.Monitor
	FSM     *fsm.FSM
	Repair  *datadir.Repair
	Store   *store.Store
	Archive *archivefile.Dir
}

// Network is what [Core.Connect] has started. Only its caller gets it.
type Network struct {
	Host      *p2p.Host
	Standings *peers.Standings
	BFT       *bftpath.Driver // nil if its journal is lost
	Finality  *finality.Service
	Path      *raftpath.Path
}

// Context ends when the core stops.
func (n *Core) Context() context.Context { return n.life.Context() }

// Members is the set of peers that is in force. The caller must not change it.
func (n *Core) Members() *peers.Set { return n.peers.current() }

// Leads reports whether this node is the leader.
func (n *Core) Leads() bool { return n.path.Status().Leader == n.keys.ID() }

// Problems are those that the core's background work has found, in the archive and in cluster time.
func (n *Core) Problems() []api.Problem {
	return slices.Concat(n.archives.lastProblems(), n.clock.clockProblems())
}

// StampAhead is how far the last entry's timestamp was ahead of this node's clock when it was applied.
func (n *Core) StampAhead() time.Duration { return time.Duration(n.clock.stampAhead.Load()) }

// MissingBaseHelp names the advice for [Core.MissingBase].
const MissingBaseHelp = "`deliberd help recovery#entries-that-no-node-has`"

// MissingBase is the size of a base whose entries no node has sent for five election timeouts,
// which is longer than a reset takes; 0 if there is none.
func (n *Core) MissingBase() uint64 {
	size, missing := n.path.MissingBase()
	if missing < 5*n.cfg.election() {
		return 0
	}
	return size
}
