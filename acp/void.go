package acp

import (
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/rules/voiding"
)

// sweepVoided does this entry's share of voiding.
func (s *step) sweepVoided() error {
	return voiding.Continue(s.Tx, s.Work, func(id string) error {
		p, err := s.load(id)
		if err != nil {
			return err
		}
		if voided, err := s.voided(p); err != nil || !voided {
			return err
		}
		return s.review(id)
	}, "s/"+string(Escalated)+nul, "s/"+string(Pending)+nul)
}

// voided reports whether a proposal is an open tool call from before a restore or a recovery.
func (s *step) voided(p *record) (bool, error) {
	if p.Status != Pending && p.Status != Escalated {
		return false, nil
	}
	if covered, err := voiding.Covers(s.Tx, p.Opening.Entry()); err != nil || !covered {
		return false, err
	}
	payload, err := s.payload(p.ID)
	s.Work.Spend(len(payload) / 50)
	_, isCall := toolcall.Read(payload)
	return isCall, err
}
