package acp

import (
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
)

// onlyRejection is part of responses, which are replicated. Clients recognize it by "human_override".
const onlyRejection = "A human's approval will not run this tool call: it needs its quorum, and was not submitted with human_override."

// counts reports whether a principal's answer to a proposal counts toward its approval. The
// rule of approval applies only to tool calls; in other proposals everybody counts.
func (s *step) counts(p *record, id string) (bool, error) {
	if p.Approval == nil {
		return true, nil
	}
	return approval.Counts(s.World, p.Author, p.Domain, id)
}

// authorized refuses a response that would fill a tool call's quorum without counting.
func (s *step) authorized(p *record) error {
	counts, err := s.counts(p, s.Actor)
	if err == nil && !counts {
		err = machine.Refuse(CodeNotEligible, "an operator can grant authority with registry.grant", "%s has no authority in %s, and cannot decide on a tool call", s.Actor, p.Domain)
	}
	return err
}

// humanDecides reports whether one human's approval of an escalated tool call is enough: where
// its author has allowed that, or after a tie of the whole quorum.
func (p *record) humanDecides() bool {
	return p.HumanOverride || p.Escalation.Reason == EscalatedByTie && p.Decisions[0].Trigger == ByQuorum
}

// approvalOf completes the record of approval for the decision that ends a tool call. It
// recounts the responses, because a participant or a key may have been revoked since responding.
func (s *step) approvalOf(p *record, d DecisionEvent) (*machine.Approval, error) {
	if p.Approval == nil || d.Outcome == OutcomeEscalated {
		return nil, nil
	}
	var tally Tally
	var yes []string
	err := machine.EachRecord(s.Tx, "r/"+p.ID+nul, "", func(id string, kept *keptResponse[Response]) (bool, error) {
		counts, err := s.counts(p, id)
		if r := kept.Response; counts && r.ResponseType == Endorse { // a challenge stands whatever became of its key
			counts, err = approval.Stands(s.World, kept.KID)
		}
		if r := kept.Response; counts {
			if tally = tally.Add(r.ResponseType, r.Weight); r.ResponseType == Endorse && r.Weight.Sign() > 0 {
				yes = append(yes, id)
			}
		}
		return true, err
	})
	if err != nil {
		return nil, err
	}
	met := p.state().Quorum.IsMet(tally)
	carried := met && tally.Outcome() == Approved
	if d.Actor != "" && d.Outcome == Approved {
		if carried, err = s.counts(p, d.Actor); err != nil {
			return nil, err
		}
		carried, yes = carried && p.humanDecides() && (met || p.HumanOverride), append(yes, d.Actor)
	}
	by, err := approval.Counting(s.World, p.Author, p.Domain, yes)
	return approval.Conclude(p.Approval, carried && d.Outcome == Approved, by), err
}
