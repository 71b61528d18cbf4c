package finality

import (
	"errors"
	"slices"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/internal/epochfile"
	"github.com/deliberd/deliberd/proof"
)

// Earlier voters may have kept their keys, so a node takes nothing from an epoch that it knows to have
// ended. It knows that from its own log, from the file of package epochfile, and from a later epoch's
// signatures. A peer's link alone is not enough: the honest voters may still need this node to close that epoch.

// trustSince notes that the voters of an epoch have taken over. Called with trusting held.
func (s *Service) trustSince(epoch uint64) {
	s.trust.Since(epoch)
	s.since.Store(max(s.since.Load(), epoch))
}

// Overtaken reports whether this node's log is in an epoch that it knows to have ended.
// Whatever that epoch's voters say, the node is then behind.
func (s *Service) Overtaken() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.epoch > 0 && s.epoch < s.since.Load()
}

// Successors lists the latest voters that are known to have taken over after an epoch, or returns nil.
// Epoch 0 stands for the first.
func (s *Service) Successors(epoch uint64) (voters []string) {
	if s.since.Load() <= max(epoch, 1) {
		return nil
	}
	s.trusting.Lock()
	defer s.trusting.Unlock()
	committee, _ := s.trust.Committee(s.since.Load())
	for _, m := range committee.Members {
		voters = append(voters, m.Node)
	}
	return voters
}

// heeds reports whether a peer's message counts. In an epoch that has ended, only its closing checkpoint does.
func (d *driver) heeds(m views.Message) bool {
	if d.epoch >= d.since.Load() {
		return true
	}
	_, end, err := attest.ReadHead(d.shownNote(d.epoch))
	other := func(s attest.Signed) bool { return s.Kind != attest.Final || s.Head != end }
	return err == nil && m.Attest != nil && !m.Attest.Told && !slices.ContainsFunc(m.Attest.Statements, other)
}

// firstTrust knows only the first voters who attest.
func (s *Service) firstTrust() (*proof.Trust, error) {
	trust, err := proof.NewTrust(s.cfg.Founded)
	if err == nil && s.cfg.First != nil {
		err = trust.Assume(*s.cfg.First)
	}
	return trust, err
}

// recallEpochs trusts the links that an earlier run or the join has stored, and returns the epoch that they lead to.
func (s *Service) recallEpochs() uint64 {
	links, err := epochfile.Read(s.cfg.Store.Dir())
	if err = errors.Join(err, s.trust.Follow(links)); err != nil {
		s.log.Warn("the stored changes of the voters are damaged, and are taken from the log again", "err", err)
	}
	s.trustSince(s.trust.Epoch())
	return s.trust.Epoch()
}

// endEpochsBefore trusts and stores the links that lead to an epoch of this node's log.
func (d *driver) endEpochsBefore(epoch uint64) {
	if epoch <= d.storedEpoch {
		return
	}
	links, err := d.links(0, epoch)
	if err == nil {
		err = d.trustOwn(links)
	}
	if err == nil {
		err = epochfile.Write(d.cfg.Store.Dir(), links)
	}
	if err != nil {
		d.complain.Do(func() { d.log.Warn("the changes of the voters could not be stored yet", "err", err) })
		return
	}
	d.storedEpoch = epoch
}

// trustOwn lets the links of this node's log overrule those that peers have sent while it was behind.
func (s *Service) trustOwn(links []proof.Leaf) error {
	own, err := s.firstTrust()
	if err != nil {
		return err
	}
	own.AcceptRecoveries(func(string) bool { return true })
	if err := own.Follow(links); err != nil {
		return err
	}
	own.AcceptRecoveries(s.followsRecovery)
	s.trusting.Lock()
	defer s.trusting.Unlock()
	if !continues(s.trust, own) {
		s.trust = own
		s.since.Store(0)
	}
	s.trustSince(own.Epoch())
	return nil
}

// continues reports whether one verifier has followed the same links as another, and perhaps more.
func continues(further, own *proof.Trust) bool {
	link := func(t *proof.Trust, epoch uint64) (attest.Head, []machine.Member) {
		_, end, _ := attest.ReadHead(t.Closing(epoch)) // a recovery has no note
		next, _ := t.Committee(epoch + 1)
		return end, next.Members
	}
	for epoch := uint64(1); epoch < own.Epoch(); epoch++ {
		end, voters := link(further, epoch)
		if ownEnd, ownVoters := link(own, epoch); end != ownEnd || !slices.Equal(voters, ownVoters) {
			return false
		}
	}
	sameHash := func(a, b proof.Recovery) bool { return a.Hash == b.Hash }
	followed, wanted := further.Recoveries(), own.Recoveries()
	return slices.EqualFunc(followed[:min(len(followed), len(wanted))], wanted, sameHash)
}
