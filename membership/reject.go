package membership

import (
	"slices"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// An operator can say no to a pending change. That gives it no more power than its silence: the change ends only
// when the others could no longer make it.

// KindReject says no to a pending change.
var KindReject = machine.DeclareAction(table, "reject", operators, "Say no to a pending change; it ends once the others cannot approve it.",
	(*step).reject, machine.Binding, machine.Since(feature.ChangeQuorums))

// Reject is the body of membership.reject.
type Reject struct {
	Change string `json:"change" is:"ulid" doc:"Id of the change, from membership.changes."`
}

// Rejected is the result of membership.reject and the data of membership.rejected.
type Rejected struct {
	Change   string `json:"change"`
	What     string `json:"what"`
	Subject  string `json:"subject"`
	Operator string `json:"operator" doc:"Who said no."`
	Ended    bool   `json:"ended" doc:"The change has ended. Otherwise the other operators can still approve it."`
}

func (s *step) reject(b Reject) (Rejected, error) {
	c, err := s.answerable(b.Change)
	if err != nil {
		return Rejected{}, err
	}
	c.dropAnswer(s.Actor)
	c.Rejections = including(c.Rejections, s.Actor)
	defeated, err := s.defeated(c)
	if err != nil {
		return Rejected{}, err
	}
	out := Rejected{Change: c.Change, What: string(c.What), Subject: c.Subject, Operator: s.Actor}
	out.Ended = defeated || len(c.Approvals) == 0
	s.Emit("membership.rejected", c.Change, out)
	if out.Ended {
		return out, s.withdrawChange(c)
	}
	return out, s.saveChange(c)
}

// defeated reports whether a change would lack approvals even if all operators gave theirs that have not said no.
func (s state) defeated(c *changeRecord) (bool, error) {
	ids, err := s.operatorIDs()
	if err != nil {
		return false, err
	}
	best := *c
	best.Forced = false
	best.Approvals = slices.DeleteFunc(ids, func(id string) bool { return slices.Contains(c.Rejections, id) })
	a, err := s.weigh(&best)
	return !a.approved(), err
}

// endDefeated withdraws the changes that have lost their last way to a quorum with an operator's retirement.
// The same change could otherwise not be proposed anew.
func (s *step) endDefeated() error {
	if s.Version < feature.ChangeQuorums {
		return nil
	}
	pending, err := s.pendingWhere(func(*changeRecord) bool { return true })
	if err != nil {
		return err
	}
	for _, c := range pending {
		defeated, err := s.defeated(c)
		if err == nil && defeated {
			err = s.withdrawChange(c)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
