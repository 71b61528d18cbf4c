package deliberatic

import (
	"strings"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
)

// claim has the owners of the domain of the round that is being opened, without its record; nil outside every claim.
func (s *step) claim() (*authority.Domain, error) {
	if s.Version < feature.Authority {
		return nil, nil
	}
	return authority.Of(s.World).Owning(s.round.Domain)
}

// governing is [step.claim] with the record.
func (s *step) governing(domain string) (*authority.Domain, error) {
	if s.Version < feature.Authority {
		return nil, nil
	}
	return authority.Governing(s.Step, domain)
}

// owned refuses a principal that the opener names, if it does not belong to the owners of the round's domain.
func (s *step) owned(p machine.Principal) error {
	d, err := s.claim()
	if err != nil || d == nil || d.Owns(p.Operator) {
		return err
	}
	return machine.Refuse(machine.CodeNotAuthorized, "name principals of "+strings.Join(d.Owners, ", "),
		"%s belongs to %s, which is no owner of %s", p.ID, p.Operator, d.Claim).With("principal", p.ID)
}

// oversees reports whether the actor is an operator that may step in for these parties of the round.
// In a round that was opened before state-machine version 4, every operator may.
func (s *step) oversees(parties ...string) (bool, error) {
	if s.state.Version >= feature.Authority {
		return authority.Oversees(s.World, s.Actor, s.round.Domain, s.state.OpenedInClaim, parties...)
	}
	p, _, err := s.World.Principal(s.Actor)
	return p.Kind == machine.Operator, err
}

// parties lists the opener and the participants.
func (r *Round) parties() []string { return append([]string{r.Opener}, r.IDs()...) }
