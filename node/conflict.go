package node

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/deliberd/deliberd/bftpath"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
)

// submitStep spaces the nodes that hand in the same certificate: the first
// at once, each further one this much later if the round is still open.
const submitStep = 300 * time.Millisecond

// joinInstance takes part in the PBFT instance of a frozen round. Its only valid
// value is the digest of the round's outcome and the checkpoint of its freeze. It begins
// once that is attested: after a reset the round could freeze again with another digest.
func (n *Node) joinInstance(r deliberatic.FrozenRound) error {
	var at machine.Checkpoint
	known := false
	err := n.store.ViewFinal(func(tx machine.Tx) (err error) { at, known, err = fsm.CheckpointAt(tx, r.Seq); return err })
	if err != nil || !known {
		return err
	}
	if n.bft != nil && !n.votes.Load() {
		n.postponed.Store(deliberatic.Instance(n.cluster, r), true)
	}
	return n.voteOn(r, at, (*bftpath.Driver).StartInstance)
}

// prepareEarly sends this node's prepare for each freeze of an entry that is not attested yet.
func (n *Node) prepareEarly(entry fsm.Outcome) {
	for _, r := range entry.Records {
		if r.Type != "deliberatic.frozen" {
			continue
		}
		frozen, err := frozenBy(r)
		if err == nil {
			err = n.voteOn(frozen, entry.Checkpoint, (*bftpath.Driver).PrepareEarly)
		}
		if err != nil {
			n.log.Debug("no early prepare was sent", "round", r.Subject, "err", err) // joinInstance reports what lasts
		}
	}
}

// beginVoting takes part in PBFT once this node is up to date. One that runs on an old copy of its
// data would otherwise vote again in ended rounds, and could contradict an early vote that the copy lacks.
func (n *Node) beginVoting() {
	if n.bft == nil || n.finality.Fresh(n.ctx) != nil {
		return
	}
	n.votes.Store(true)
	var postponed []pbft.Instance
	for in := range n.postponed.Range {
		postponed = append(postponed, in.(pbft.Instance))
	}
	n.postponed.Clear()
	n.forgetUnlessFrozen(postponed) // a fetched state may have skipped their ends
	if err := n.joinInstances(); err != nil {
		n.log.Error("taking part in contested rounds failed", "err", err)
	}
}

// voteOn hands a freeze to the PBFT driver, if attested state lists this node among the voters of its epoch.
func (n *Node) voteOn(r deliberatic.FrozenRound, at machine.Checkpoint, vote func(*bftpath.Driver, pbft.Instance, machine.Committee, [32]byte) error) error {
	var committee machine.Committee
	known := false
	err := n.store.ViewFinal(func(tx machine.Tx) error {
		_, ctx, err := n.fsm.View(tx, deliberatic.Name)
		if err == nil {
			committee, known, err = ctx.World.Committee(r.Epoch)
		}
		return err
	})
	if err != nil || !known {
		return err
	}
	seated := slices.ContainsFunc(committee.Members, func(m machine.Member) bool { return m.Node == n.keys.ID() })
	if n.bft == nil || !seated || !n.votes.Load() {
		return nil
	}
	digest := deliberatic.CertDigest(n.cluster, r.Generation, r.Epoch, r.Round, r.OutcomeHash, at)
	if err := vote(n.bft, deliberatic.Instance(n.cluster, r), committee, digest); !errors.Is(err, bftpath.ErrForgotten) {
		return err
	}
	return nil // it has ended, and a restart replays its freeze
}

// frozenBy reads a record of type deliberatic.frozen.
func frozenBy(r fsm.Record) (deliberatic.FrozenRound, error) {
	var e deliberatic.FrozenEvent
	err := json.Unmarshal(r.Data, &e)
	return deliberatic.FrozenRound{Round: e.Round, Freeze: deliberatic.Freeze{Generation: e.Generation, Epoch: e.Epoch, Seq: e.Seq, OutcomeHash: e.OutcomeHash}}, err
}

// joinInstances takes part in every frozen round of the state, after a restart,
// when the state has been fetched or with another voter epoch.
func (n *Node) joinInstances() error {
	frozen, err := n.frozen()
	for _, r := range frozen {
		if err := n.joinInstance(r); err != nil { // this round's own trouble: the others go on
			n.log.Error("taking part in a contested round failed", "round", r.Round, "err", err)
		}
	}
	return err
}

// forgetEndedInstances forgets the instances of rounds that have ended unnoticed. It waits
// until this node is up to date: after a restart its state may lack a freeze that it has
// voted on, and a forgotten instance cannot begin again.
func (n *Node) forgetEndedInstances() {
	if n.bft == nil {
		return
	}
	begun := n.bft.Instances() // before the state is read: each was frozen in it
	if len(begun) == 0 {
		return
	}
	n.wg.Go(func() {
		if n.finality.Fresh(n.ctx) == nil {
			n.forgetUnlessFrozen(begun)
		}
	})
}

// forgetUnlessFrozen takes instances whose freezes are attested, and forgets those that have ended.
func (n *Node) forgetUnlessFrozen(instances []pbft.Instance) {
	frozen, err := n.frozen()
	for _, in := range instances {
		if err == nil && !n.among(frozen, in) {
			n.bft.Forget(in)
		}
	}
}

func (n *Node) among(frozen []deliberatic.FrozenRound, in pbft.Instance) bool {
	return slices.ContainsFunc(frozen, func(r deliberatic.FrozenRound) bool { return deliberatic.Instance(n.cluster, r) == in })
}

// follow acts on one attested record of the decision log.
func (n *Node) follow(r fsm.Record) {
	switch r.Type {
	case machine.EpochEvent: // no frozen round waits for the voters before
		n.forgetEndedInstances()
		if err := n.joinInstances(); err != nil {
			n.log.Error("taking part in contested rounds failed", "err", err)
		}
	case "coalition.accepted":
		n.coalitionGrew(r.Subject)
	case "deliberatic.frozen":
		frozen, err := frozenBy(r)
		if err == nil {
			err = n.joinInstance(frozen)
		}
		if err != nil {
			n.log.Error("taking part in a contested round failed", "round", r.Subject, "err", err)
		}
	case "deliberatic.certified":
		var e deliberatic.CertifiedEvent
		if err := json.Unmarshal(r.Data, &e); err == nil && n.bft != nil {
			n.bft.Forget(deliberatic.Instance(n.cluster, deliberatic.FrozenRound{Round: e.Round, Freeze: deliberatic.Freeze{Generation: e.Certificate.Generation, Epoch: e.Certificate.Epoch}}))
		}
	}
}

// certified hands a certificate in as an action. Every holder does, so that
// no single node can withhold it; they take turns so that one usually does.
func (n *Node) certified(instance pbft.Instance, cert *pbft.Certificate) {
	n.wg.Go(func() {
		turn := time.Duration(n.rank()) * submitStep
		err := untilTaken(n.ctx, turn, func() bool { return n.awaitsCertificate(instance) },
			func(ctx context.Context) error { return n.submitCertificate(ctx, instance.ID, cert) })
		if err != nil {
			n.log.Warn("a certificate was refused", "round", instance.ID, "err", err)
		}
	})
}

// untilTaken submits something after turn, and again for as long as it is
// wanted and the cluster cannot take it. It errs when it is refused.
func untilTaken(ctx context.Context, turn time.Duration, wanted func() bool, submit func(context.Context) error) error {
	for pause(ctx, turn) == nil && wanted() {
		within, cancel := context.WithTimeout(ctx, 20*time.Second)
		err := submit(within)
		cancel()
		if !unavailable(err) {
			return err
		}
		turn = submitStep
	}
	return nil
}

func (n *Node) submitCertificate(ctx context.Context, round string, cert *pbft.Certificate) error {
	text, err := json.Marshal(cert)
	if err != nil {
		return err
	}
	return n.act(ctx, "deliberatic.certify", deliberatic.CertifyBody{Round: round, Certificate: text})
}

// rank is this node's turn: the leader first, then by distance in the list of voters.
func (n *Node) rank() int {
	c, leader := n.peers.Load(), n.path.Status().Leader
	if leader == n.keys.ID() {
		return 0
	}
	rank := 1
	for _, id := range c.voters {
		if id == n.keys.ID() {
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
func (n *Node) awaitsCertificate(instance pbft.Instance) bool {
	frozen, err := n.frozen()
	return err != nil || n.among(frozen, instance)
}

// frozen lists the rounds that wait for a certificate of the present voters, in attested state.
func (n *Node) frozen() (frozen []deliberatic.FrozenRound, err error) {
	err = n.store.ViewFinal(func(tx machine.Tx) error {
		own, ctx, err := n.fsm.View(tx, deliberatic.Name)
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
