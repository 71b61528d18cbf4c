package membership

import (
	"slices"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// From [feature.UnsignedRemovals] on, the state says whether the removal of a voter may stay unsigned. That cannot
// be undone, so it needs a quorum, as the removal does.

// noteUnsigned notes whether the actor's approval of a change asks for an unsigned removal of a voter,
// and reports whether that is news.
func (s *step) noteUnsigned(c *changeRecord, unsigned bool) (news bool, err error) {
	if s.Version < feature.UnsignedRemovals || c.What != changeRemove {
		return false, nil
	}
	n, err := s.node(c.Subject)
	if err != nil {
		return false, err
	}
	unsigned = unsigned && n != nil && n.Role == RoleVoter
	news = slices.Contains(c.Unsigned, s.Actor) != unsigned
	c.Unsigned, c.Forced = excluding(c.Unsigned, s.Actor), unsigned
	if unsigned {
		c.Unsigned = including(c.Unsigned, s.Actor)
	}
	return news, nil
}

// counted lists the operators whose approvals count now. Nodes order an approval with unsigned
// although too few voters sign. If it completed a removal that has to be signed, the cluster would
// stop. So the removal then waits until a quorum has asked for the same.
func (c *changeRecord) counted() []string {
	if c.Forced {
		return c.Unsigned
	}
	return c.Approvals
}

// carryOutRemoval removes a node, and marks the epoch that this ends if it may end unsigned.
func (s *step) carryOutRemoval(c *changeRecord) error {
	if len(c.Unsigned) > 0 {
		if err := s.markUnsigned(c); err != nil {
			return err
		}
	}
	return s.removeNode(c.Subject, c.Change)
}

func (s *step) markUnsigned(c *changeRecord) error {
	asked, err := s.weigh(&changeRecord{Approvals: c.Unsigned, Epoch: c.Epoch})
	if err != nil || !asked.Done {
		return err
	}
	e, err := s.current()
	if err != nil || !slices.ContainsFunc(e.Voters, func(v Voter) bool { return v.Node == c.Subject }) {
		return err
	}
	e.EndsUnsigned = true
	return s.saveEpoch(e)
}

// EndsUnsigned reports whether an epoch has ended with a removal that a quorum of operators has
// allowed to stay unsigned. recorded is false if the state does not say, because the entry that ended
// the epoch was applied before state-machine version 4. That entry may itself have raised the version.
func EndsUnsigned(tx machine.Tx, epoch uint64) (unsigned, recorded bool, err error) {
	next, err := machine.Load[epochRecord](tx, epochKey(epoch+1))
	switch {
	case err != nil:
		return false, false, err
	case next == nil: // it has not ended
		version, err := FSMVersion(tx)
		return false, version >= feature.UnsignedRemovals, err
	case next.Version < feature.UnsignedRemovals:
		return false, false, nil
	}
	e, err := machine.Load[epochRecord](tx, epochKey(epoch))
	return e != nil && e.EndsUnsigned, true, err
}
