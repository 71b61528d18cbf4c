package takeover

import (
	"cmp"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
)

// replace ends the decision that a covered call waits for, consumes its hold and drops its offer.
// A refusal undoes the whole action, so the call is either released or still decided as before.
func (s *step) replace(b UseBody, by *standingRecord) error {
	w := approval.Withdrawal{
		Subject:    b.InsteadOf,
		CallSHA256: approval.Request(s.Actor, b.Call, 0).CallSHA256,
		Reason:     "the standing approval " + by.Subject + " covers the call",
	}
	protocol, p, err := findProposal(s.Tx, s.Actor, w.Subject)
	switch {
	case err != nil:
		return err
	case p.Terms != b.Terms:
		return w.Refuse(approval.OtherCall)
	}
	if err := s.withdrawDecision(protocol, w); err != nil {
		return err
	}
	return s.consumeReplaced(b)
}

// withdrawDecision ends a decision of the actor, logs its summary and drops its offer, because a machine
// does not hear the events of its own actions.
func (s *step) withdrawDecision(protocol string, w approval.Withdrawal) error {
	world, able := s.World.(approval.Withdrawer)
	if !able {
		return w.Refuse(approval.NoWayOut)
	}
	before := len(s.Events)
	if err := world.Withdraw(s.Step, protocol, w); err != nil {
		return err
	}
	if err := s.summarizeWithdrawn(s.Events[before:]); err != nil {
		return err
	}
	offer, err := standingFrom(s.Tx, w.Subject, protocol)
	if offer == nil {
		return err
	}
	return s.removeStanding(offer)
}

func (s *step) consumeReplaced(b UseBody) error {
	h, err := holdOf(s.Tx, s.Actor, b.InsteadOf)
	switch {
	case err != nil, h == nil && b.Attempt == "":
		return err
	case h == nil:
		return machine.Refuse(machine.CodeNotFound, "make the call again", "%s holds no call for %s, or it has expired", s.Actor, b.InsteadOf)
	}
	_, err = s.consume(ConsumeBody{AttemptBody{h.Call, b.Attempt}, true})
	return err
}

// releasing lists the actor's standing approvals that together would release a waiting call.
func (s *step) releasing(m Match) (StandingList, error) {
	list := StandingList{Standing: []Standing{}}
	if s.Version < feature.StandingRelease {
		return list, nil
	}
	all, unread := s.standingOf(s.Actor)
	covering, err := s.covering(all, m)
	for _, r := range covering {
		list.Standing = append(list.Standing, r.Standing)
	}
	return list, cmp.Or(unread, err)
}
