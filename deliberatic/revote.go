package deliberatic

// A vote on a contested winner counts on the evidence it was cast on (§3.1),
// so new evidence makes it stale. Whoever had voted must be able to vote again,
// or the winner's author could void a majority's rejection with the last item.
// So when the evidence window ends and votes are stale, there is a revote
// before the round freezes: one confirm window at most, in which no evidence is
// taken. That bounds the delay.

// EvidenceClosed is the data of deliberatic.evidence_closed: these
// participants may vote again before the round freezes.
type EvidenceClosed struct {
	Round    string        `json:"round"`
	Stale    []string      `json:"stale"`
	Outcome  *OutcomeBrief `json:"outcome"`
	Deadline Stamp         `json:"deadline_ms"`
}

// markStale notes whose votes the evidence of one participant has made stale,
// and who else was done while another position led. Standing confirmations
// renew themselves.
func (s *step) markStale(by, winnerBefore string) error {
	turned := s.state.Outcome.Winner != winnerBefore
	members, err := s.members()
	if err != nil {
		return err
	}
	for _, m := range members {
		voted := m.Vote != nil && (turned || !m.Vote.Standing)
		done := m.Final == PhasePrepare && m.Agent != by
		if m.Stale || m.Declined != "" || !voted && !(done && turned) {
			continue
		}
		m.Stale = true
		if err := s.saveMember(m); err != nil {
			return err
		}
	}
	return nil
}

// closeEvidence ends the evidence window: with a revote if votes are stale,
// else with the freeze.
func (s *step) closeEvidence() error {
	if err := s.useStanding(); err != nil {
		return err
	}
	stale, err := s.staleVoters()
	if err != nil {
		return err
	}
	if len(stale) == 0 {
		return s.freeze()
	}
	s.move(PhaseRevote, s.round.Windows.Confirm)
	s.emit("deliberatic.evidence_closed", EvidenceClosed{Round: s.round.ID, Stale: stale, Outcome: s.brief(), Deadline: s.state.Deadline})
	return nil
}

// waive is for a participant who is done and leaves his stale vote as it is.
func (s *step) waive(agent string) error {
	m, err := s.member(s.round.ID, agent)
	if err != nil || !m.Stale {
		return err
	}
	m.Stale = false
	return s.saveMember(m)
}

// staleVoters lists who may vote again, ascending.
func (s *step) staleVoters() ([]string, error) {
	members, err := s.members()
	var out []string
	for _, m := range members {
		if m.Stale {
			out = append(out, m.Agent)
		}
	}
	return out, err
}

// endRevote freezes the round once no vote is stale any more.
func (s *step) endRevote() error {
	stale, err := s.staleVoters()
	if err != nil || len(stale) > 0 {
		return err
	}
	return s.freeze()
}
