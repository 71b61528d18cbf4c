// The network, PBFT, attestation and Raft are opened in this order, because each later one calls the earlier ones as
// soon as it runs.

package core

import (
	"context"
	"crypto/rand"
	"errors"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/bftpath"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/buildinfo"
	"github.com/deliberd/deliberd/internal/service/founding"
	"github.com/deliberd/deliberd/internal/service/migrate"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/finality"
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/node/internal/peers"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath"
)

// Connect opens the network and the two paths over it.
func (n *Core) Connect(hooks Hooks) (Network, error) {
	n.hooks = hooks
	if err := n.openNetwork(); err != nil {
		return Network{}, err
	}
	return Network{Host: n.host, Standings: n.standings, BFT: n.bft, Finality: n.finality, Path: n.path}, nil
}

func (n *Core) openNetwork() (err error) {
	n.peers = &peerBook{
		cfg: n.cfg, self: n.keys.ID(), genesis: n.genesis, log: n.log, store: n.store, fsm: n.fsm, repair: n.repair,
		onRemoved: func() { n.life.Go(n.leave) },
	}
	n.host, err = p2p.New(p2p.Config{
		Key: n.keys.Identity.Private(), Listen: n.cfg.Listen, Dialer: n.cfg.Dialer, Genesis: n.cluster,
		Admit: n.peers.admitted, Removed: n.peers.removedPeer, Serves: n.peers.serves, Voters: n.peers.voterIDs,
		Refusal: n.peers.shutInvitation, Logger: n.log,
	})
	if err != nil {
		return err
	}
	n.peers.host = n.host
	n.standings = peers.NewStandings(n.keys.ID(), n.peers.current, n.host, n.store)
	n.peers.introduced = n.repair.KnownPeers()
	c, err := n.peers.currentPeers()
	if errors.Is(err, fsm.ErrNoGenesis) {
		c, err = n.peers.firstPeers(n.peers.introduced), nil
	}
	if err != nil {
		return err
	}
	if c.Removed[n.keys.ID()] {
		return removedRefusal()
	}
	n.peers.usePeers(c)
	migrate.Serve(n.host, n.store)
	founding.Serve(n.host, n.genesis)
	n.author = &author{
		key: n.keys.Identity, self: n.keys.ID(), cluster: n.cluster, now: n.cfg.now, submit: n.submitOwn,
		applied: func() (uint64, machine.Stamp) { return n.path.Applied() },
		ids:     ulid.Monotonic(rand.Reader, 0),
	}
	n.contests = &contests{
		self: n.keys.ID(), cluster: n.cluster, log: n.log, life: n.life, store: n.store, fsm: n.fsm, peers: n.peers,
		act:    n.author.act,
		leader: func() string { return n.path.Status().Leader },
		fresh:  func(ctx context.Context) error { return n.finality.Fresh(ctx) },
	}
	if err := n.openBFT(); err != nil {
		return err
	}
	n.contests.bft = n.bft
	if err := n.openFinality(); err != nil {
		return err
	}
	n.host.HandleFrames(p2p.BFT, n.hearBFT)
	if err := n.openPath(); err != nil {
		return err
	}
	return n.startPath()
}

func (n *Core) openPath() (err error) {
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
		Epoch:         func() uint64 { return n.peers.current().Epoch },
		Members:       n.peers.peersToAsk,
		Founders:      n.peers.firstPeers(nil).Voters,
		Provisional:   true,
		Prover:        prover,
		Admit:         n.admission.judge,
		Check:         n.admission.rule,
		Remedy:        n.reserveShare,
		Hurried:       n.finality.Hurried,
		Links:         func() []byte { return n.standings.OwnLinks().Encode() },
		OnStaged:      n.onStaged,
		OnApplied:     n.onApplied,
		OnFinal:       n.onFinalized,
		OnRevoking:    n.finality.Revoking,
		OnRevoked:     n.afterRevocation,
		OnProgress:    n.onProgress,
		OnReplaced:    n.onReplaced,
		OnTransaction: n.hooks.Stored,
		OnFatal:       n.Fail,
		OnRemoved:     func() { n.Fail(removedRefusal()) },
		Version:       buildinfo.Read().Version,
		Clock:         n.cfg.now,
		Ticker:        n.idle.Ticker,
		RawStamps:     true,
		Timing:        n.cfg.Timing,
		Logger:        n.log,
	})
	return err
}

// startPath makes the parts that need the path before it starts the path, whose first entry may call them.
func (n *Core) startPath() error {
	n.standings.AskOver(n.path)
	n.clock = &timekeeper{
		cfg: n.cfg, idWindowMS: n.genesis.Params.IDWindowMS, log: n.log, idle: &n.idle, store: n.store, fsm: n.fsm,
		repair: n.repair, path: n.path, peers: n.peers, standings: n.standings, act: n.author.act,
	}
	n.signers = &signers{
		self: n.keys.ID(), unsigned: n.cfg.Unsigned, life: n.life, store: n.store, fsm: n.fsm,
		finality: n.finality, peers: n.peers, standings: n.standings, say: n.author.say,
	}
	if err := n.marks.CheckVotes(); err != nil {
		return err
	}
	if err := n.finality.Drive(n.path); err != nil {
		return err
	}
	if err := n.contests.joinInstances(); err != nil {
		return err
	}
	if err := n.path.Start(); err != nil {
		return err
	}
	n.life.Go(n.contests.beginVoting)
	return nil
}

// openBFT opens the journal of what this node has signed. A node whose
// journal is lost stays mute: it follows and serves, and signs nothing.
func (n *Core) openBFT() error {
	used, err := n.marks.Noted(datadir.SignedPBFT)
	if err != nil {
		return err
	}
	n.bft, err = bftpath.New(bftpath.Config{
		Self: n.keys.ID(), Key: n.keys.PBFT.Private(), Journal: n.cfg.path(datadir.BFTFile), Create: !used,
		Tick: n.cfg.BFTTick, Log: n.log,
		Send: func(peer string, message []byte) {
			if err := n.host.Send(peer, p2p.BFT, message); err != nil {
				n.log.Debug("a frame was dropped", "to", peer, "err", err) // pbft sends again
			}
		},
		Insist:        func(write func() error) error { return n.store.Insist(n.life.Context(), write) },
		Ticker:        n.idle.Ticker,
		OnCertificate: n.contests.certified,
		OnFailure:     func(err error) { n.log.Error("this node signs nothing any more", "err", err) },
	})
	if errors.Is(err, bftpath.ErrNoJournal) {
		n.log.Error("the signing journal is lost: this node takes no part in contested rounds until it joins again with new keys", "err", err)
		return nil
	}
	if err != nil {
		return err
	}
	return n.marks.Note(datadir.SignedPBFT)
}

// openFinality takes part in attesting the log.
func (n *Core) openFinality() error {
	first, err := n.firstVoters()
	if err != nil {
		return err
	}
	n.finality, err = finality.Open(finality.Config{
		Self: n.keys.ID(), Genesis: n.cluster, Founded: n.genesis, First: first, Begin: n.beginState, Store: n.store,
		FSM: n.fsm, Keys: n.cfg.path(datadir.AttestDir), Off: n.cfg.Unsigned, Logger: n.log,
		Election: n.cfg.election(), Patience: n.cfg.patience(), ViewAll: n.archives.view, Ticker: n.idle.Ticker,
		Send: func(peer string, message []byte) {
			if err := n.host.Send(peer, p2p.BFT, message); err != nil {
				n.log.Debug("a statement was dropped", "to", peer, "err", err) // attest sends again
			}
		},
		Insist:         func(write func() error) error { return n.store.Insist(n.life.Context(), write) },
		OnAttested:     n.onFinal,
		OnOutvoted:     func(err error) { n.repair.Dispute(err.Error()) },
		OnContradicted: func(err error) { n.life.Go(func() { n.path.Halt(err) }) },
	})
	return err
}

// firstVoters are the first voters who attest the log, if their epoch is not 1.
func (n *Core) firstVoters() (*membership.VotersChanged, error) {
	if n.restoredGenesis() == nil {
		return migrate.FirstVoters(n.cfg.Dir)
	}
	founders := n.genesis.Founders()
	return &founders, nil
}

// restoredGenesis is the genesis if it continues a backup, and otherwise nil.
func (n *Core) restoredGenesis() *membership.Genesis {
	if len(n.genesis.Restores) == 0 {
		return nil
	}
	return &n.genesis
}

// beginState writes the genesis into the state of a newcomer.
func (n *Core) beginState() error {
	return n.store.Update(func(tx machine.Tx) error {
		if _, err := fsm.ReadHead(tx); !errors.Is(err, fsm.ErrNoGenesis) {
			return err
		}
		return standard.Init(n.fsm, tx, n.genesis)
	})
}

// hearBFT takes what voters sign: about contested rounds, and about the log.
func (n *Core) hearBFT(from string, frame []byte) error {
	if attest.Is(frame) {
		return n.finality.Deliver(from, frame)
	}
	if n.bft != nil {
		n.bft.Deliver(from, frame)
	}
	return nil
}
