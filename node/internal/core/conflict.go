// A contested round freezes in the log. The voters then certify its outcome with PBFT, and the certificate returns to
// the log as an action.

package core

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/deliberd/deliberd/bftpath"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/internal/lifetime"
	"github.com/deliberd/deliberd/node/internal/outage"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/store"
)

// contests keeps the PBFT instances in line with the frozen rounds.
type contests struct {
	self    string
	cluster string
	log     *slog.Logger
	life    *lifetime.Group
	store   *store.Store
	fsm     *fsm.FSM
	peers   *peerBook
	bft     *bftpath.Driver // nil if its journal is lost
	act     actFunc
	leader  func() string
	fresh   func(context.Context) error // waits until this node has what the voters have attested

	votes     atomic.Bool // see beginVoting
	postponed sync.Map    // the instances of the freezes that were attested before that
}

// submitStep spaces the nodes that hand in the same certificate: the first
// at once, each further one this much later if the round is still open.
const submitStep = 300 * time.Millisecond

// joinInstance takes part in the PBFT instance of a frozen round. Its only valid
// value is the digest of the round's outcome and the checkpoint of its freeze. It begins
// once that is attested: after a reset the round could freeze again with another digest.
func (cs *contests) joinInstance(r deliberatic.FrozenRound) error {
	var at machine.Checkpoint
	known := false
	err := cs.store.ViewFinal(func(tx machine.Tx) (err error) { at, known, err = fsm.CheckpointAt(tx, r.Seq); return err })
	if err != nil || !known {
		return err
	}
	if cs.bft != nil && !cs.votes.Load() {
		cs.postponed.Store(deliberatic.Instance(cs.cluster, r), true)
	}
	return cs.voteOn(r, at, (*bftpath.Driver).StartInstance)
}

// prepareEarly sends this node's prepare for each freeze of an entry that is not attested yet.
func (cs *contests) prepareEarly(entry fsm.Outcome) {
	for _, r := range entry.Records {
		if r.Type != "deliberatic.frozen" {
			continue
		}
		frozen, err := frozenBy(r)
		if err == nil {
			err = cs.voteOn(frozen, entry.Checkpoint, (*bftpath.Driver).PrepareEarly)
		}
		if err != nil {
			cs.log.Debug("no early prepare was sent", "round", r.Subject, "err", err) // joinInstance reports what lasts
		}
	}
}

// beginVoting takes part in PBFT once this node is up to date. One that runs on an old copy of its
// data would otherwise vote again in ended rounds, and could contradict an early vote that the copy lacks.
func (cs *contests) beginVoting() {
	if cs.bft == nil || cs.fresh(cs.life.Context()) != nil {
		return
	}
	cs.votes.Store(true)
	var postponed []pbft.Instance
	for in := range cs.postponed.Range {
		postponed = append(postponed, in.(pbft.Instance))
	}
	cs.postponed.Clear()
	cs.forgetUnlessFrozen(postponed) // a fetched state may have skipped their ends
	if err := cs.joinInstances(); err != nil {
		cs.log.Error("taking part in contested rounds failed", "err", err)
	}
}

// voteOn hands a freeze to the PBFT driver, if attested state lists this node among the voters of its epoch.
func (cs *contests) voteOn(
	r deliberatic.FrozenRound, at machine.Checkpoint, vote func(*bftpath.Driver, pbft.Instance, machine.Committee, [32]byte) error,
) error {
	var committee machine.Committee
	known := false
	err := cs.store.ViewFinal(func(tx machine.Tx) error {
		_, ctx, err := cs.fsm.View(tx, deliberatic.Name)
		if err == nil {
			committee, known, err = ctx.World.Committee(r.Epoch)
		}
		return err
	})
	if err != nil || !known {
		return err
	}
	seated := slices.ContainsFunc(committee.Members, func(m machine.Member) bool { return m.Node == cs.self })
	if cs.bft == nil || !seated || !cs.votes.Load() {
		return nil
	}
	digest := deliberatic.CertDigest(cs.cluster, r.Generation, r.Epoch, r.Round, r.OutcomeHash, at)
	if err := vote(cs.bft, deliberatic.Instance(cs.cluster, r), committee, digest); !errors.Is(err, bftpath.ErrForgotten) {
		return err
	}
	return nil // it has ended, and a restart replays its freeze
}

// frozenBy reads a record of type deliberatic.frozen.
func frozenBy(r fsm.Record) (deliberatic.FrozenRound, error) {
	var e deliberatic.FrozenEvent
	err := json.Unmarshal(r.Data, &e)
	freeze := deliberatic.Freeze{Generation: e.Generation, Epoch: e.Epoch, Seq: e.Seq, OutcomeHash: e.OutcomeHash}
	return deliberatic.FrozenRound{Round: e.Round, Freeze: freeze}, err
}

// joinInstances takes part in every frozen round of the state, after a restart,
// when the state has been fetched or with another voter epoch.
func (cs *contests) joinInstances() error {
	frozen, err := cs.frozen()
	for _, r := range frozen {
		if err := cs.joinInstance(r); err != nil { // this round's own trouble: the others go on
			cs.log.Error("taking part in a contested round failed", "round", r.Round, "err", err)
		}
	}
	return err
}

// forgetEndedInstances forgets the instances of rounds that have ended unnoticed. It waits
// until this node is up to date: after a restart its state may lack a freeze that it has
// voted on, and a forgotten instance cannot begin again.
func (cs *contests) forgetEndedInstances() {
	if cs.bft == nil {
		return
	}
	begun := cs.bft.Instances() // before the state is read: each was frozen in it
	if len(begun) == 0 {
		return
	}
	cs.life.Go(func() {
		if cs.fresh(cs.life.Context()) == nil {
			cs.forgetUnlessFrozen(begun)
		}
	})
}

// forgetUnlessFrozen takes instances whose freezes are attested, and forgets those that have ended.
func (cs *contests) forgetUnlessFrozen(instances []pbft.Instance) {
	frozen, err := cs.frozen()
	for _, in := range instances {
		if err == nil && !cs.among(frozen, in) {
			cs.bft.Forget(in)
		}
	}
}

func (cs *contests) among(frozen []deliberatic.FrozenRound, in pbft.Instance) bool {
	return slices.ContainsFunc(frozen, func(r deliberatic.FrozenRound) bool {
		return deliberatic.Instance(cs.cluster, r) == in
	})
}

// follow acts on one attested record of the decision log.
func (cs *contests) follow(r fsm.Record) {
	switch r.Type {
	case machine.EpochEvent: // no frozen round waits for the voters before
		cs.forgetEndedInstances()
		if err := cs.joinInstances(); err != nil {
			cs.log.Error("taking part in contested rounds failed", "err", err)
		}
	case "deliberatic.frozen":
		frozen, err := frozenBy(r)
		if err == nil {
			err = cs.joinInstance(frozen)
		}
		if err != nil {
			cs.log.Error("taking part in a contested round failed", "round", r.Subject, "err", err)
		}
	case "deliberatic.certified":
		var e deliberatic.CertifiedEvent
		if err := json.Unmarshal(r.Data, &e); err == nil && cs.bft != nil {
			cs.bft.Forget(deliberatic.Instance(cs.cluster, deliberatic.FrozenRound{
				Round: e.Round, Freeze: deliberatic.Freeze{Generation: e.Certificate.Generation, Epoch: e.Certificate.Epoch},
			}))
		}
	}
}

// certified hands a certificate in as an action. Every holder does, so that
// no single node can withhold it; they take turns so that one usually does.
func (cs *contests) certified(instance pbft.Instance, cert *pbft.Certificate) {
	cs.life.Go(func() {
		turn := time.Duration(cs.rank()) * submitStep
		err := untilTaken(cs.life.Context(), turn, func() bool { return cs.awaitsCertificate(instance) },
			func(ctx context.Context) error { return cs.submitCertificate(ctx, instance.ID, cert) })
		if err != nil {
			cs.log.Warn("a certificate was refused", "round", instance.ID, "err", err)
		}
	})
}

// untilTaken submits something after turn, and again for as long as it is
// wanted and the cluster cannot take it. It errs when it is refused.
func untilTaken(ctx context.Context, turn time.Duration, wanted func() bool, submit func(context.Context) error) error {
	for sleep.For(ctx, turn) == nil && wanted() {
		within, cancel := context.WithTimeout(ctx, 20*time.Second)
		err := submit(within)
		cancel()
		if !outage.Is(err) {
			return err
		}
		turn = submitStep
	}
	return nil
}

func (cs *contests) submitCertificate(ctx context.Context, round string, cert *pbft.Certificate) error {
	text, err := json.Marshal(cert)
	if err != nil {
		return err
	}
	return cs.act(ctx, "deliberatic.certify", deliberatic.CertifyBody{Round: round, Certificate: text})
}

// rank is this node's turn: the leader first, then by distance in the list of voters.
func (cs *contests) rank() int {
	c, leader := cs.peers.current(), cs.leader()
	if leader == cs.self {
		return 0
	}
	rank := 1
	for _, id := range c.Voters {
		if id == cs.self {
			break
		}
		if id != leader {
			rank++
		}
	}
	return rank
}

// awaitsCertificate reports whether a round still waits here for the certificate
// of this instance.
func (cs *contests) awaitsCertificate(instance pbft.Instance) bool {
	frozen, err := cs.frozen()
	return err != nil || cs.among(frozen, instance)
}

// frozen lists the rounds that wait for a certificate of the present voters, in attested state.
func (cs *contests) frozen() (frozen []deliberatic.FrozenRound, err error) {
	err = cs.store.ViewFinal(func(tx machine.Tx) error {
		own, ctx, err := cs.fsm.View(tx, deliberatic.Name)
		if err == nil {
			frozen, err = deliberatic.Frozen(own, ctx.Epoch)
		}
		return err
	})
	if errors.Is(err, fsm.ErrNoGenesis) {
		return nil, nil
	}
	return frozen, err
}
