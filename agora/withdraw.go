package agora

import (
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
)

// withdraw ends the round of a tool call for its proposer.
func withdraw(by *machine.Step, w approval.Withdrawal) error {
	s := &step{by}
	r, err := machine.Load[record](s.Tx, keyRound+w.Subject)
	switch {
	case err != nil:
		return err
	case r == nil || !w.Names(r.Approval, s.Actor):
		return w.Refuse(approval.OtherCall)
	case r.Resolution != nil:
		return w.Refuse(approval.NotOpen)
	}
	if !w.Always {
		if err := s.checkUnopposed(r, w); err != nil {
			return err
		}
	}
	return s.endWithdrawn(r, w.Reason)
}

// checkUnopposed refuses unless a pending round still waits for answers, and has had none but yes.
func (s *step) checkUnopposed(r *record, w approval.Withdrawal) error {
	if r.decidable() || r.Proposal.timedOut(int64(s.Now)) {
		return w.Refuse(approval.NotOpen)
	}
	round, vetoes, err := s.everybody(r)
	if err == nil && len(dissentOf(round.votes, vetoes)) > 0 {
		return w.Refuse(approval.Opposed)
	}
	return err
}

// endWithdrawn ends a pending round undecided. Its dissent is logged as for any other outcome.
func (s *step) endWithdrawn(r *record, reason string) error {
	s.Work.Spend(10 * int(r.Tally.VotersRegistered))
	r.Resolution = &Resolution{
		Outcome: Withdrawn, Tally: new(r.Tally), ResolvedAt: int64(s.Now),
		Withdrawal: &Withdrawal{AgentID: s.Actor, Reason: reason},
	}
	if err := s.close(r); err != nil {
		return err
	}
	return s.put(r)
}
