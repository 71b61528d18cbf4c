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

// admit refuses a human who is not a member. remedy says how the party is changed.
func (p Party) admit(human, remedy string) error {
	if p.includes(human) {
		return nil
	}
	return machine.Refuse(CodeNotResponsible, "leave it to them, or "+remedy, "%s is responsible in %s, and %s is not a member", p.Name, p.Domain, human)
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

// admitResolver refuses a human who has no part in the proposal's escalation.
func (s *step) admitResolver(p *record, id string) error {
	panel := p.panel()
	if panel == nil {
		if _, err := s.granted(id, p.Domain); err != nil {
			return err
		}
	}
	if id == p.Author {
		return machine.Refuse(CodeSelfResolution, "let another human with a grant in the domain resolve it", "%s is the author", id)
	}
	c, err := s.settingsOf(p)
	if err != nil {
		return err
	}
	if err := c.party.admit(id, c.remedy()); err != nil {
		return err
	}
	if panel == nil {
		return s.admitOutsider(p, c, id)
	}
	if _, seated := panel.Seats[id]; !seated {
		return machine.Refuse(CodeNotResponsible, "leave it to the rule's members; registry.domain lists them",
			"the rule of %s does not let %s decide this call", p.Approval.Rule.Domain, id)
	}
	return nil
}

// admitOutsider refuses another operator's human for a classified proposal, unless the settings
// name them in the party. A clearance is enough too, except for a tool call.
func (s *step) admitOutsider(p *record, c *settings, id string) error {
	if p.Classification == 0 {
		return nil
	}
	who, _, err := s.World.Principal(id)
	if err != nil || c.insider(who) {
		return err
	}
	if len(c.party.Humans) > 0 && (c.named || !c.sealed) || !c.sealed && c.clearance(who) >= p.Classification {
		return nil
	}
	return machine.Refuse(CodeNotResponsible, "have "+c.operator+" name you in a responsible party with acp.configure",
		"the proposal is classified, and %s belongs to another operator than its author", id)
}

// mayResolve reports whether somebody is a human whose resolution of the proposal would count.
func (s *step) mayResolve(p *record, id string) (bool, error) {
	who, ok, err := s.World.Principal(id)
	if err != nil || !ok || who.Kind != machine.Human {
		return false, err
	}
	err = s.admitResolver(p, id)
	if _, refused := machine.IsRefusal(err); refused {
		return false, nil
	} else if err != nil {
		return false, err
	}
	return s.counts(p, id)
}

// candidates lists those among whom a proposal's responders and resolvers are, ascending.
func (s *step) candidates(p *record) ([]string, error) {
	if panel := p.panel(); panel != nil {
		return panel.Members(), nil
	}
	return s.World.Holders(p.Domain)
}

// resolvers lists who may resolve an escalated proposal, ascending.
func (s *step) resolvers(p *record) ([]string, error) {
	holders, err := s.candidates(p)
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
	nobodyAdmitted = "Nobody can resolve it: it is classified, and no human of %s but the author holds a grant in the domain. That operator can give one with registry.grant, or name other operators' humans as a party with acp.configure."
	nobodyOnPanel  = "Nobody can resolve it: no member of the domain's rule is left who may. Submit it again once the domain's record has been changed."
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
	note, err := s.whyNobody(p)
	return Waiting{all, note}, err
}

// whyNobody is the note for an escalation that has no resolvers.
func (s *step) whyNobody(p *record) (string, error) {
	c, err := s.settingsOf(p)
	switch {
	case err != nil:
		return "", err
	case p.panel() != nil:
		return nobodyOnPanel, nil
	case len(c.party.Humans) > 0:
		return fmt.Sprintf(nobodyInParty, c.party.Name), nil
	case p.Opening == nil || p.Classification == 0 || c.claim != nil:
		return nobodyResolves, nil
	}
	if sole, err := s.soleOperator(); err != nil || sole {
		return nobodyResolves, err
	}
	return fmt.Sprintf(nobodyAdmitted, c.operator), nil
}
