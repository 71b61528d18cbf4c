package finality

import (
	"context"
	"errors"
	"slices"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/internal/rules/views/signing"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/proof"
)

// CodeQuorumAvailable refuses to close an epoch whose voters can still attest.
const CodeQuorumAvailable = "quorum_available"

// Promise is a voter's closing report: it signs nothing more in the epoch.
type Promise struct {
	Epoch       uint64
	Head        attest.Head         // of Certificate, or the epoch's opening head
	Certificate *attest.Certificate // the highest that the voter holds; nil: none
	Signature   pbft.Signature
}

// CloseEpoch ends this node's part in the present epoch for a recovery, and returns its
// closing report. The report is in the journal by then, and later calls return the same.
// answering are the other voters that the node reaches.
//
// It refuses with quorum_available if enough of them can sign, with not_member, muted,
// not_attested for a log that is left unsigned, and not_ready.
func (s *Service) CloseEpoch(answering []string) (Promise, error) {
	var report *views.Report
	err := s.call(func(d *driver) (err error) {
		if err := d.mayClose(answering); err != nil {
			return err
		}
		e := views.Epoch{Voters: d.voters, Self: d.voters.Index(d.cfg.Self), Opening: d.base}
		if d.journal != nil {
			e.Sign, e.Journal = d.journal.Sign, d.journal.State()
		}
		if report, err = signing.Close(e); err != nil || d.machine.Promised() == signing.Closed {
			return err
		}
		err = d.write(views.Journal{Report: report})
		d.fail(errors.Join(err, d.enter(err == nil))) // the machine reads the promise from the journal
		if err == nil {
			d.log.Warn("this node has closed the epoch for a recovery, and signs nothing more in it", "epoch", d.epoch)
		}
		return err
	})
	if err != nil {
		return Promise{}, err
	}
	return Promise{report.View.Epoch, report.Highest.Head, report.Certificate, report.Signature}, nil
}

// HeldPromise is the closing report of a node that gives up certified entries which its log
// lacks. It names the highest certificate whose head is in the log. Call it after
// [Service.CloseEpoch], whose journaled report keeps the key from signing anything else.
func (s *Service) HeldPromise() (Promise, error) {
	var report *views.Report
	err := s.call(func(d *driver) error {
		if !d.entered || d.journal == nil || d.machine.Promised() != signing.Closed {
			return machine.Refuse(api.CodeNotReady, "try again in a moment", "this node has not closed the epoch")
		}
		e := views.Epoch{Voters: d.voters, Self: d.voters.Index(d.cfg.Self), Opening: d.base, Sign: d.journal.Sign}
		report = signing.NewReport(e, signing.Closed, d.highestHeld())
		return nil
	})
	if err != nil {
		return Promise{}, err
	}
	return Promise{report.View.Epoch, report.Highest.Head, report.Certificate, report.Signature}, nil
}

// highestHeld is the highest certificate of the epoch whose head is in the log; nil if there is none.
func (d *driver) highestHeld() (best *attest.Certificate) {
	j, _ := d.journal.State().In(d.epoch)
	known := []*attest.Certificate{j.Highest(), j.Proof}
	if a := d.Attested(); a != nil && a.View.Epoch == d.epoch {
		known = append(known, a.Certificate)
	}
	for _, c := range known {
		if c != nil && d.contains(c.Head) && signing.ClaimOf(c, d.base).Outranks(signing.ClaimOf(best, d.base)) {
			best = c
		}
	}
	return best
}

// MayClose refuses as [Service.CloseEpoch] would, and closes nothing.
func (s *Service) MayClose(answering []string) error {
	return s.call(func(d *driver) error { return d.mayClose(answering) })
}

func (d *driver) mayClose(answering []string) error {
	switch {
	case d.cfg.Off || d.skipping:
		return machine.Refuse(CodeNotAttested, "make a new cluster with `deliberd restore`", "this cluster's log continues without signatures, and cannot be recovered")
	case !d.entered:
		return machine.Refuse(api.CodeNotReady, "try again in a moment", "this node does not know the voters yet")
	case d.voters.Index(d.cfg.Self) == pbft.Observer:
		return machine.Refuse(membership.CodeNotMember, "run it for a surviving voter; this node follows the recovery by itself", "this node is not a voter of epoch %d", d.epoch)
	case d.machine.Promised() == signing.Closed:
		return nil
	}
	signers := 0
	for i := range d.voters.N() {
		if id := d.voters.Node(i); (id == d.cfg.Self || slices.Contains(answering, id)) && !d.machine.Silenced(i) {
			signers++
		}
	}
	if signers >= d.voters.Q() {
		return machine.Refuse(CodeQuorumAvailable, "remove lost voters with `deliberd remove`; if a voter runs but does not sign, stop it first",
			"%d of %d voters answer, and %d are a quorum: no recovery is needed", signers, d.voters.N(), d.voters.Q())
	}
	return nil
}

// Recover lets force append the entry of a recovery, and then enters the epoch that it opens.
func (s *Service) Recover(ctx context.Context, force func(context.Context) error) error {
	err := s.call(func(d *driver) error {
		d.endBegin() // it may wait for entries that only lost voters had
		return nil
	})
	if err == nil {
		err = force(ctx)
	}
	if err != nil {
		return err
	}
	return s.Restart()
}

// followsRecovery decides on a recovery among a peer's links, whose signatures have been
// verified. A node follows it unless it has seen another recovery or a checkpoint close
// the epoch. Called with trusting held.
func (s *Service) followsRecovery(hash string) bool {
	epoch := s.trust.Epoch()
	next, _, err := s.opening(epoch + 1)
	if err != nil || next.Recovery != "" {
		return errors.Is(err, fsm.ErrNoGenesis) || next.Recovery == hash
	}
	note, err := s.closingNote(epoch)
	return err == nil && note == ""
}

// opening is how an epoch began, by the final state.
func (s *Service) opening(epoch uint64) (o membership.Opening, known bool, err error) {
	err = s.members(s.cfg.Store.ViewFinal, func(_, own machine.Tx) error {
		o, known, err = membership.Opened(own, epoch)
		return err
	})
	return o, known, err
}

// linkFrom is the link that leads from an epoch to the next.
func (s *Service) linkFrom(epoch uint64) (l proof.Leaf, err error) {
	next, _, err := s.opening(epoch + 1)
	if err != nil {
		return l, err
	}
	if next.Recovery == "" {
		note, err := s.closingNote(epoch)
		if err != nil {
			return l, err
		}
		return s.link(epoch, note)
	}
	err = s.cfg.Store.ViewFinal(func(tx machine.Tx) error {
		index, err := find(tx, next.Seq, func(r fsm.Record) bool { return r.Type == membership.RecoveredEvent })
		if err == nil {
			l, err = s.leaf(tx, s.as(""), index, index+1, "")
		}
		if err == nil {
			l.Keys, err = s.signersKeys(tx, l)
		}
		return err
	})
	l.Path = []pbft.Digest{} // no checkpoint covers it
	return l, err
}
