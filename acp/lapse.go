package acp

import (
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
)

// lapses reports whether a proposal keeps its expiry when it is escalated. A tool call
// does, because the gate executes nothing that is approved later.
func (s *step) lapses(p *record) (bool, error) {
	if s.Version < feature.EscalatedCallsExpire || p.Expires == 0 {
		return false, nil
	}
	payload, err := s.payload(p.ID)
	_, isCall := toolcall.Read(payload)
	return isCall, err
}

// lapsed reports whether an escalated proposal has kept its expiry, and that has passed.
func (s *step) lapsed(p *record) (bool, error) {
	if p.Status != Escalated || p.Expires+p.Grace >= s.Now {
		return false, nil
	}
	return s.lapses(p)
}

// lapse ends an escalated tool call that nobody has resolved in time. With responses it is
// rejected instead, because ACP expires only a proposal that has none.
func (s *step) lapse(p *record) error {
	if lapsed, err := s.lapsed(p); err != nil || !lapsed {
		return err
	}
	state := p.state()
	if state.close(OutcomeExpired, ByTimeout, At(s.Now)); p.Responses > 0 {
		state.close(Rejected, ByHand, At(s.Now))
	}
	p.ResolutionNote = "the tool call expired before a human answered"
	return s.decide(p, state)
}

// unschedule removes the expiry of a proposal that moves to a status in which it has none.
func (s *step) unschedule(p *record, to Status) error {
	if p.Expires == 0 {
		return nil
	}
	if p.Status == Escalated || to == Escalated {
		if lapses, err := s.lapses(p); err != nil || lapses == (to == Escalated) {
			return err
		}
	}
	return s.Delete(expiries.Key(p.Expires+p.Grace, p.ID))
}
