package agora

import (
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
)

// withdraw ends the round of a tool call with its proposer's veto. The proposer becomes a vetoer if it
// is none, so that the round's state stays one that [FromState] accepts.
func withdraw(by *machine.Step, w approval.Withdrawal) error {
	s := &step{by}
	r, err := machine.Load[record](s.Tx, keyRound+w.Subject)
	if err != nil {
		return err
	}
	if r == nil || !w.Names(r.Approval, s.Actor) {
		return w.Refuse(approval.OtherCall)
	}
	if r.Resolution != nil || r.decidable() || r.Proposal.timedOut(int64(s.Now)) {
		return w.Refuse(approval.NotOpen)
	}
	s.Work.Spend(10 * int(r.Tally.VotersRegistered))
	round, vetoes, err := s.everybody(r)
	if err != nil {
		return err
	}
	if len(dissentOf(round.votes, vetoes)) > 0 {
		return w.Refuse(approval.Opposed)
	}
	if err := s.castVeto(r, w.Reason); err != nil {
		return err
	}
	_, err = s.settle(r, true)
	return err
}
