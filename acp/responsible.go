package acp

import (
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/machine"
)

// Party is the human or team responsible for the escalations of some domains
// (§10.3), whether a tie, a policy or a participant brought them about.
type Party struct {
	Name   string   `json:"name" is:"line" minLength:"1" maxLength:"128"`
	Domain string   `json:"domain" is:"domain-pattern"`
	Humans []string `json:"humans,omitempty" is:"principal" maxItems:"32" uniqueItems:"true" doc:"If set, only these humans are asked and may resolve the escalation."`
}

// partyOf is the first party that covers a domain, or the zero Party.
func partyOf(parties []Party, domain string) Party {
	for _, p := range parties {
		if covers(p.Domain, domain) {
			return p
		}
	}
	return Party{}
}

func (p Party) includes(human string) bool {
	return len(p.Humans) == 0 || slices.Contains(p.Humans, human)
}

func (p Party) admit(human string) error {
	if p.includes(human) {
		return nil
	}
	return machine.Refuse(CodeNotResponsible, "leave it to them, or have an operator change the party with acp.configure", "%s is responsible in %s, and %s is not a member", p.Name, p.Domain, human)
}

// party is looked up at each use, so that operators can replace members who have left.
func (s *step) party(p *record) (Party, error) {
	c, err := s.config()
	return partyOf(c.Responsible, p.Domain), err
}

// checkParties refuses members who could never resolve anything.
func (s *step) checkParties(parties []Party) error {
	for _, p := range parties {
		for _, id := range p.Humans {
			if who, _, err := s.World.Principal(id); err != nil {
				return err
			} else if who.Kind != machine.Human {
				return machine.Refuse(machine.CodeNotFound, "name registered humans; registry.list shows them", "%s of %s is not a registered human", id, p.Name)
			}
		}
	}
	return nil
}

// mayResolve reports whether somebody could resolve an escalation of the proposal:
// a human of the responsible party with a grant in its domain who is not the author.
func (s *step) mayResolve(p *record, id string) (bool, error) {
	who, ok, err := s.World.Principal(id)
	if err != nil || !ok || who.Kind != machine.Human || id == p.Author {
		return false, err
	}
	if party, err := s.party(p); err != nil || !party.includes(id) {
		return false, err
	}
	if _, ok, err = s.World.Grant(id, p.Domain); err != nil || !ok {
		return false, err
	}
	return s.counts(p, id)
}

// resolvers lists who may resolve an escalated proposal, ascending.
func (s *step) resolvers(p *record) ([]string, error) {
	holders, err := s.World.Holders(p.Domain)
	if err != nil {
		return nil, err
	}
	out := []string{}
	for _, id := range holders {
		if may, err := s.mayResolve(p, id); err != nil {
			return nil, err
		} else if may {
			out = append(out, id)
		}
	}
	return out, nil
}

// These notes are part of answers, which are replicated: another wording is
// another state.
const (
	nobodyResolves = "Nobody can resolve it: no human but the author holds a grant in the domain. An operator can give one with registry.grant."
	nobodyInParty  = "Nobody can resolve it: no member of %s but the author holds a grant in the domain. An operator can give one with registry.grant, or change the party with acp.configure."
	stillRequired  = "It cannot be approved until all that it requires is met; acp.get shows what is open."
)

// waiting says whom or what a proposal waits for, other than responses.
func (s *step) waiting(p *record) (Waiting, error) {
	if p.Status == Pending && unmet(p.dependencies) == Open {
		return Waiting{Note: stillRequired}, nil
	}
	if p.Status != Escalated {
		return Waiting{}, nil
	}
	all, err := s.resolvers(p)
	if p.Approval != nil && !p.humanDecides() {
		return Waiting{all, onlyRejection}, err
	}
	if err != nil || len(all) > 0 {
		return Waiting{WaitsFor: all}, err
	}
	party, err := s.party(p)
	if len(party.Humans) > 0 {
		return Waiting{all, fmt.Sprintf(nobodyInParty, party.Name)}, err
	}
	return Waiting{all, nobodyResolves}, err
}
