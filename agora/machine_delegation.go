package agora

import "cmp"

func (s *step) delegate(b DelegateBody) (Result, error) {
	return s.changeDelegation(b.RoundID, "agora.delegated", func(r *Round) error { return r.Delegate(s.Actor, b.To) })
}

func (s *step) revoke(b RevokeBody) (Result, error) {
	return s.changeDelegation(b.RoundID, "agora.revoked", func(r *Round) error { return r.Revoke(s.Actor) })
}

// changeDelegation applies a change of the actor's delegation and counts again. A voter
// is asked to vote while it has neither a vote nor a delegate.
func (s *step) changeDelegation(id, eventType string, change func(*Round) error) (Result, error) {
	r, err := s.pending(id)
	if err != nil {
		return Result{}, err
	}
	id = r.id()
	seat, err := s.seat(id)
	if err != nil {
		return Result{}, err
	}
	round, err := s.toRecount(r)
	if err != nil {
		return Result{}, err
	}
	if err := change(round); err != nil {
		return Result{}, err
	}
	r.Tally = round.Tally()
	event := delegationEvent{Origin: r.origin(), AgentID: s.Actor, To: round.delegations[s.Actor], Before: seat.Delegate, Tally: r.Tally, ActionID: s.ID}
	seat.Delegate = event.To
	if seat.Vote == nil && seat.Delegate != "" {
		if err := s.claimParty(r, seat, ""); err != nil {
			return Result{}, err
		}
	}
	if err := s.putVoter(id, s.Actor, seat); err != nil {
		return Result{}, err
	}
	if seat.Vote == nil && seat.Delegate == "" {
		if err := s.mark(keyToVote + s.Actor + nul + id); err != nil {
			return Result{}, err
		}
	}
	// The quorum may be lost now. If it is not, settle asks for the evaluation again.
	if err := s.Delete([]byte(keyToEvaluate + r.Proposal.ProposerID + nul + id)); err != nil {
		return Result{}, err
	}
	s.emit(r, eventType, event, r.Proposal.ProposerID, s.Actor, cmp.Or(event.To, event.Before))
	return s.settle(r, r.AutoEvaluate)
}

// toRecount reads a whole round and charges the entry for it: with delegation, one
// action can change what counts for any voter.
func (s *step) toRecount(r *record) (*Round, error) {
	if err := s.Work.Busy(); err != nil {
		return nil, err
	}
	s.Work.Spend(5 * int(r.Tally.VotersRegistered))
	round, _, err := s.everybody(r)
	return round, err
}
