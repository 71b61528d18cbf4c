package deliberatic

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
)

// mayOpen wants a registered opener with a grant in the domain, or an operator, which in a claim
// must be an owner. A domain with a rule has no rounds.
func (s *step) mayOpen(domain string) error {
	p, err := s.active(s.Actor)
	if err != nil {
		return err
	}
	claim, err := s.governing(domain)
	switch {
	case err != nil:
		return err
	case claim.Rule() != nil:
		return authority.RuleRequired(claim, domain)
	case claim != nil && !claim.Owns(p.Operator):
		return machine.Refuse(machine.CodeNoGrant, "have a principal of "+strings.Join(claim.Owners, ", ")+" open it, or choose another domain",
			"%s is claimed, and %s does not belong to its owners", claim.Claim, p.ID).With("principal", p.ID)
	case p.Kind == machine.Operator:
		return nil
	}
	if p.Kind == machine.Node {
		return machine.Refuse(machine.CodeNotAuthorized, "agents, humans and operators open rounds", "%s is a node", p.ID)
	}
	if domain == "" {
		return nil
	}
	return s.granted(p.ID, domain)
}

func (s *step) active(id string) (machine.Principal, error) {
	p, ok, err := s.World.Principal(id)
	switch {
	case err != nil:
		return p, err
	case !ok:
		return p, machine.Refuse(machine.CodeUnknownActor, "register it first", "%q is not registered", id).With("principal", id)
	case !p.Active:
		return p, machine.Refuse(machine.CodeRevoked, "name somebody else", "%s has been revoked", id).With("principal", id)
	}
	return p, nil
}

func (s *step) granted(id, domain string) error {
	_, ok, err := s.World.Grant(id, domain)
	if err == nil && !ok {
		return machine.Refuse(machine.CodeNoGrant, "an operator can give one that covers the domain: registry.grant", "%s holds no grant in %s", id, domain).With("principal", id)
	}
	return err
}

// electorate freezes who takes part, with the ratings before the round.
func (s *step) electorate(r *Round, ids []string) error {
	if err := r.checkSize(len(ids)); err != nil {
		return err
	}
	discount, err := s.discount()
	if err != nil {
		return err
	}
	for _, id := range ids {
		p, err := s.active(id)
		if err != nil {
			return err
		}
		part, err := s.entrant(s.ratedDomain(), p, discount)
		if err != nil {
			return err
		}
		r.Participants = append(r.Participants, part)
	}
	return s.freezeVoices(r)
}

// checkSize refuses a number of participants that the round cannot have.
func (r *Round) checkSize(n int) error {
	if n > MaxParticipants {
		return tooMany("participants in one round", MaxParticipants)
	}
	if n < r.Minimum {
		return machine.Refuse(CodeQuorumTooSmall, r.fixTooFew(),
			"%d participants, quorum.minimum is %d", n, r.Minimum).With("participants", n).With("minimum", r.Minimum)
	}
	if most := max(r.MinTurnout, r.MinConfirmations); n < most {
		return machine.Refuse(CodeQuorumTooSmall, "name more participants, or lower min_turnout and min_confirmations",
			"%d participants cannot reach a minimum of %d", n, most).With("participants", n).With("minimum", most)
	}
	return nil
}

// fixTooFew is the remedy for a round with fewer participants than its minimum.
func (r *Round) fixTooFew() string {
	switch {
	case r.Quorum == nil || r.Minimum > r.Quorum.Minimum:
		return "name more participants, grant the domain to more agents, or lower minimum"
	case r.elected():
		return "grant authority in the domain to more agents or humans; the constitution sets this minimum"
	}
	return "name more participants, or grant the domain to more agents; the constitution sets this minimum"
}

// candidates are the ids named, or the domain's agents and humans; ascending.
func (s *step) candidates(r *Round, named []string) ([]string, error) {
	if named == nil {
		holders, err := s.holders(r)
		if err != nil {
			return nil, err
		}
		return s.voices(holders)
	}
	ids := slices.Sorted(slices.Values(named))
	for _, id := range ids {
		p, err := s.active(id)
		if err != nil {
			return nil, err
		}
		if p.Kind != machine.Agent && p.Kind != machine.Human {
			return nil, machine.Refuse(machine.CodeNotAuthorized, "name agents and humans", "%s is a %s", id, p.Kind).With("principal", id)
		}
		if r.Domain != "" {
			if err := cmp.Or(s.owned(p), s.granted(id, r.Domain), s.authorized(r, id)); err != nil {
				return nil, err
			}
		}
	}
	return ids, nil
}

// voices keeps the agents and humans.
func (s *step) voices(ids []string) ([]string, error) {
	var out []string
	for _, id := range ids {
		p, ok, err := s.World.Principal(id)
		if err != nil {
			return nil, err
		}
		if ok && (p.Kind == machine.Agent || p.Kind == machine.Human) {
			out = append(out, id)
		}
	}
	return out, nil
}

// reviewers freezes the humans who may be asked, none of them a participant;
// for operators see mayReview. The constitution may ask for them too.
func (s *step) reviewers(r *Round, named []string, asked bool) error {
	if r.OnRejected != EndHuman && !asked {
		if named != nil {
			return machine.Refuse(machine.CodeMalformed, "set on_rejected to human", "reviewers are named and nothing is escalated to them")
		}
		return nil
	}
	for _, id := range named {
		p, err := s.active(id)
		if err != nil {
			return err
		}
		if p.Kind != machine.Human {
			return machine.Refuse(machine.CodeNotAuthorized, "name humans", "reviewer %s is a %s", id, p.Kind).With("principal", id)
		}
		if err := cmp.Or(s.impartial(id), s.owned(p)); err != nil {
			return err
		}
	}
	r.Reviewers = slices.Sorted(slices.Values(named))
	if named != nil || r.Domain == "" {
		return nil
	}
	holders, err := s.holders(r)
	if err != nil {
		return err
	}
	for _, id := range holders { // active, ascending
		if p, ok, err := s.World.Principal(id); err != nil {
			return err
		} else if ok && p.Kind == machine.Human && s.impartial(id) == nil {
			r.Reviewers = append(r.Reviewers, id)
		}
	}
	return nil
}
