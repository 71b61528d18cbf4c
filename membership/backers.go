package membership

import (
	"slices"

	"github.com/deliberd/deliberd/internal/base/feature"
)

// From [feature.Backers] on, an operator withdraws only its own part in a change that others have asked for too.
// Otherwise it could propose any change first, even its own expulsion, let the others' proposals count towards
// that, and withdraw it before the last.

// proposedBy reports whether an operator has proposed a declared change, first or later.
func (c *changeRecord) proposedBy(id string) bool {
	return c.By == id || slices.Contains(c.Backers, id)
}

// back notes that the actor has proposed a pending change too. Beyond its limit of proposals it
// only approves.
func (s *step) back(c *changeRecord) error {
	if s.Version < feature.Backers || c.proposedBy(s.Actor) {
		return nil
	}
	own, err := s.proposals()
	if err != nil || len(own) >= maxProposals {
		return err
	}
	c.Backers = append(c.Backers, s.Actor)
	return s.saveChange(c)
}

// abandon takes back an operator's proposal. The change ends, unless it has an heir.
func (s *step) abandon(c *changeRecord, id string) (remains bool, err error) {
	heirs, err := s.heirs(c, id)
	if err != nil {
		return false, err
	}
	if len(heirs) == 0 {
		return false, s.withdrawChange(c)
	}
	c.By, c.Backers = heirs[0], heirs[1:]
	return true, s.leave(c, id)
}

// heirs lists the proposers of a change once an operator has left it: the others that have proposed
// it, or else, if the change is against that operator, the others that have approved it.
func (s *step) heirs(c *changeRecord, id string) ([]string, error) {
	leaves := func(other string) bool { return other == id }
	proposers := slices.DeleteFunc(append([]string{c.By}, c.Backers...), leaves)
	if len(proposers) > 0 || s.Version < feature.Backers {
		return proposers, nil
	}
	if against, err := s.against(c, id); err != nil || !against {
		return nil, err
	}
	return slices.DeleteFunc(slices.Clone(c.Approvals), leaves), nil
}

// against reports whether a change ends an operator, its key, or one of its invitations, or limits it or its node.
func (s *step) against(c *changeRecord, id string) (bool, error) {
	switch c.What {
	case changeRetire, changeRekey, changeQuota:
		return c.Subject == id, nil
	case changeLimit:
		p, _, err := s.World.Principal(c.Subject)
		return p.Operator == id, err
	case changeRevokeInvitation:
		i, err := s.invitation(c.Subject)
		return i != nil && (i.By == id || i.Operator == id), err
	}
	return false, nil
}

// leave takes back an operator's approval of a change that goes on without it.
func (s *step) leave(c *changeRecord, id string) error {
	c.Approvals = excluding(c.Approvals, id)
	s.Emit("membership.approval_withdrawn", c.Change, struct {
		ExpiredData
		Operator string `json:"operator"`
	}{c.ended(), id})
	return s.saveChange(c)
}
