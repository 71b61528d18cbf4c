package deliberatic

import (
	"cmp"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/rules/voiding"
	"github.com/deliberd/deliberd/machine"
)

// sweepVoided does this entry's share of voiding. It visits ended rounds too, because the indexes
// of open ones are by time, and a round moves in them.
func (m *Machine) sweepVoided(all *machine.Step) error {
	return voiding.Continue(all.Tx, all.Work, func(id string) error {
		s := m.step(all)
		if err := s.openStored(id); err != nil {
			return err
		}
		s.Work.Spend(len(s.round.Task) / 50)
		if voided, err := s.voided(); err != nil || !voided {
			return err
		}
		return s.void(id)
	}, "s")
}

// voided reports whether the round is an open tool call from before a restore or a recovery.
func (s *step) voided() (bool, error) {
	if s.state.Phase.Ended() {
		return false, nil
	}
	if covered, err := voiding.Covers(s.Tx, s.state.Opening.counting().Entry()); err != nil || !covered {
		return false, err
	}
	_, isCall := toolcall.Read(s.round.Task)
	return isCall, nil
}

// void ends a round without a verdict, in any phase.
func (s *step) void(id string) error {
	if err := s.openStored(id); err != nil {
		return err
	}
	s.spendOnPhase()
	s.state.ClosedBy = cmp.Or(s.state.ClosedBy, ClosedWindow) // nobody has signed the end of the collecting
	if s.state.Phase == PhaseFrozen {
		if err := s.Delete(s.state.Freeze.key(id)); err != nil {
			return err
		}
	}
	if err := s.end(&Verdict{Status: PhaseNoVerdict, Reason: ReasonVoided}); err != nil {
		return corrupt(err)
	}
	return s.store()
}
