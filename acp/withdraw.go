package acp

import (
	"slices"

	"github.com/deliberd/deliberd/machine"
)

// withdrawSince is the state-machine version from which the author's report ends an open tool call.
const withdrawSince = 4

// withdrawn hears that a requester has reported how its tool call has ended, as it does when a standing
// approval has released the call. No answer could change that, so an open proposal ends. It is rejected
// without an actor, because ACP has no withdrawal, and lets only a timeout expire a proposal.
func (s *step) withdrawn(_ Protocol, e machine.Event) error {
	if s.Version < withdrawSince {
		return nil
	}
	p, err := machine.Load[record](s.Tx, "p/"+e.Subject)
	if p == nil || p.Approval == nil || p.Status != Pending && p.Status != Escalated || !slices.Contains(e.To, p.Author) {
		return err
	}
	if err := s.loadDependencies(p); err != nil {
		return err
	}
	state := p.state()
	state.close(Rejected, ByHand, At(s.Now))
	p.ResolutionNote = "the requester has withdrawn the tool call"
	return s.decide(p, state)
}
