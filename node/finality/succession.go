package finality

import (
	"errors"

	"github.com/deliberd/deliberd/node/internal/epochfile"
	"github.com/deliberd/deliberd/proof"
)

// Earlier voters may have kept their keys, so a node takes nothing from an epoch that it knows to have
// ended. It knows that from its own log, from the file of package epochfile, and from a later epoch's
// signatures. A peer's link alone is not enough: the honest voters may still need this node to close that epoch.

// recallEpochs trusts the links that an earlier run or the join has stored, and returns the epoch that they lead to.
func (s *Service) recallEpochs() uint64 {
	links, err := epochfile.Read(s.cfg.Store.Dir())
	if err = errors.Join(err, s.trust.Follow(links)); err != nil {
		s.log.Warn("the stored changes of the voters are damaged, and are taken from the log again", "err", err)
	}
	s.trust.Since(s.trust.Epoch())
	return s.trust.Epoch()
}

// endEpochsBefore trusts and stores the links that lead to an epoch of this node's log.
func (d *driver) endEpochsBefore(epoch uint64) {
	if epoch <= d.storedEpoch {
		return
	}
	links, err := d.links(0, epoch)
	if err = errors.Join(err, d.trustOwn(links, epoch)); err == nil {
		err = epochfile.Write(d.cfg.Store.Dir(), links)
	}
	if err != nil {
		d.complain.Do(func() { d.log.Warn("the changes of the voters could not be stored yet", "err", err) })
		return
	}
	d.storedEpoch = epoch
}

func (s *Service) trustOwn(links []proof.Leaf, epoch uint64) error {
	s.trusting.Lock()
	defer s.trusting.Unlock()
	defer s.trust.Since(epoch)
	return s.trust.Follow(links)
}
