package acp

import (
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
)

// withdraw ends a tool call for its author. ACP has no withdrawal, and lets only a timeout expire a
// proposal, so it is rejected with the author as the actor.
func withdraw(by *machine.Step, w approval.Withdrawal) error {
	s := newStep(by)
	p, err := machine.Load[record](s.Tx, "p/"+w.Subject)
	switch {
	case err != nil:
		return err
	case p == nil || !w.Names(p.Approval, s.Actor):
		return w.Refuse(approval.OtherCall)
	case p.Status != Pending && p.Status != Escalated, !w.Always && p.Expires != 0 && p.Expires <= s.Now:
		return w.Refuse(approval.NotOpen)
	}
	if opposed, err := s.opposed(p); err != nil {
		return err
	} else if opposed && !w.Always {
		return w.Refuse(approval.Opposed)
	}
	if err := s.loadDependencies(p); err != nil {
		return err
	}
	return s.reject(p, w.Reason)
}

// reject ends an open proposal whatever its responses.
func (s *step) reject(p *record, note string) error {
	state := p.state()
	state.close(Rejected, ByHand, At(s.Now))
	p.ResolutionNote = note
	return s.decide(p, state)
}

// opposed reports whether somebody has challenged a proposal, or anybody but its author has escalated it.
func (s *step) opposed(p *record) (opposed bool, err error) {
	if e := p.Escalation; e != nil && e.By != "" && e.By != p.Author {
		return true, nil
	}
	s.Work.Spend(10 * int(p.Responses))
	err = machine.EachRecord(s.Tx, "r/"+p.ID+nul, "", func(_ string, kept *keptResponse[Response]) (bool, error) {
		opposed = kept.Response.ResponseType == Challenge
		return !opposed, nil
	})
	return opposed, err
}
