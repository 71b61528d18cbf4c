package membership

import "slices"

// backersSince is the state-machine version from which an operator withdraws only its own part in a
// change that others have asked for too. Otherwise it could propose any change first, even its own
// expulsion, let the others' proposals count towards that, and withdraw it before the last.
const backersSince = 4

// proposedBy reports whether an operator has proposed a declared change, first or later.
func (c *changeRecord) proposedBy(id string) bool {
	return c.By == id || slices.Contains(c.Backers, id)
}

// back notes that the actor has proposed a pending change too. Beyond its limit of proposals it
// only approves.
func (s *step) back(c *changeRecord) error {
	if s.Version < backersSince || c.proposedBy(s.Actor) {
		return nil
	}
	own, err := s.pendingWhere(func(other *changeRecord) bool { return other.proposedBy(s.Actor) })
	if err != nil || len(own) >= maxProposals {
		return err
	}
	c.Backers = append(c.Backers, s.Actor)
	return s.saveChange(c)
}

// abandon takes back an operator's proposal. The change ends, unless another has proposed it too.
func (s *step) abandon(c *changeRecord, id string) error {
	if len(c.Backers) == 0 {
		return s.withdrawChange(c)
	}
	if c.By == id {
		c.By = c.Backers[0]
	}
	c.Backers = slices.DeleteFunc(c.Backers, func(other string) bool { return other == id || other == c.By })
	return s.leave(c, id)
}

// leave takes back an operator's approval of a change that goes on without it.
func (s *step) leave(c *changeRecord, id string) error {
	c.Approvals = slices.DeleteFunc(c.Approvals, func(other string) bool { return other == id })
	s.Emit("membership.approval_withdrawn", c.Change, struct {
		ExpiredData
		Operator string `json:"operator"`
	}{c.ended(), id})
	return s.saveChange(c)
}
