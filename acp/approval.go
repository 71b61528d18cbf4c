package acp

import (
	"slices"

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
	if panel := p.panel(); panel != nil {
		return panel.Keeps(s.World, id)
	}
	return approval.Counts(s.World, p.Author, p.Domain, id)
}

// authorized refuses an actor whose answer to a tool call does not count.
func (s *step) authorized(p *record) error {
	counts, err := s.counts(p, s.Actor)
	if err == nil && !counts {
		err = machine.Refuse(CodeNotEligible, "an operator can grant authority with registry.grant", "%s has no authority in %s, and cannot decide on a tool call", s.Actor, p.Domain)
	}
	return err
}

// countOnce refuses a second response to a tool call for which the same party stands, by having
// installed the keys after the opening. A challenge is refused too, because it fills the quorum.
func (s *step) countOnce(p *record) error {
	if p.Opening == nil || p.Approval == nil {
		return nil
	}
	parties, err := p.Opening.Parties(s.World, s.Actor, s.KID)
	if err != nil {
		return err
	}
	for _, party := range parties {
		responded, err := s.hasResponded(p.ID, party)
		if err != nil {
			return err
		}
		if responded || slices.Contains(p.Installers, party) {
			return approval.LateKey(party)
		}
	}
	p.Installers = append(p.Installers, parties.Installers()...)
	return nil
}

// humanDecides reports whether one human's approval of an escalated tool call is enough: where
// its author has allowed that, or after a tie of the whole quorum.
func (p *record) humanDecides() bool {
	return p.HumanOverride || p.Escalation.Reason == EscalatedByTie && p.Decisions[0].Trigger == ByQuorum
}

// carries reports whether the responses are enough for a tool call, by themselves or with a human who decides.
func (p *record) carries(t Tally, human bool) bool {
	met := p.state().Quorum.IsMet(t)
	if human {
		return met || p.HumanOverride
	}
	return met && t.Outcome() == Approved
}

// approvalOf completes the record of approval for the decision that ends a tool call.
func (s *step) approvalOf(p *record, d DecisionEvent) (*machine.Approval, error) {
	if p.Approval == nil || d.Outcome == OutcomeEscalated {
		return nil, nil
	}
	tally, yes, err := s.recount(p)
	if err != nil {
		return nil, err
	}
	carried := p.carries(tally, false)
	if d.Actor != "" && d.Outcome == Approved {
		if carried, err = s.counts(p, d.Actor); err != nil {
			return nil, err
		}
		carried = carried && p.humanDecides() && p.carries(tally, true)
		yes = slices.DeleteFunc(yes, func(a approval.Answer) bool { return a.ID == d.Actor })
		yes = append(yes, approval.Answer{ID: d.Actor, KID: s.KID, Signed: s.Signed})
	}
	approvers, err := p.Opening.Approvers(s.World, p.Author, p.Domain, yes)
	if err != nil {
		return nil, err
	}
	return p.Opening.Conclude(s.World, p.Approval, carried && d.Outcome == Approved, approvers)
}

// recount adds up the responses to a tool call that count now, since a participant or a key may
// have been revoked after responding. It also returns the endorsements that have weight.
func (s *step) recount(p *record) (tally Tally, yes []approval.Answer, err error) {
	var heard []string
	err = machine.EachRecord(s.Tx, "r/"+p.ID+nul, "", func(id string, kept *keptResponse[Response]) (bool, error) {
		r := kept.Response
		counts, err := s.counts(p, id)
		if counts && r.ResponseType == Endorse { // a challenge stands whatever became of its key
			counts, err = approval.Stands(s.World, kept.KID)
		}
		if err != nil || !counts {
			return true, err
		}
		parties, err := p.Opening.Parties(s.World, id, kept.KID)
		if err != nil || parties.Among(heard) != "" { // one installer may have succeeded another
			return true, err
		}
		heard = append(heard, parties...)
		if tally = tally.Add(r.ResponseType, r.Weight); r.approves() {
			yes = append(yes, approval.Answer{ID: id, KID: kept.KID, Signed: kept.Signed})
		}
		return true, nil
	})
	return tally, yes, err
}

func (r Response) approves() bool { return r.ResponseType == Endorse && r.Weight.Sign() > 0 }

// withApprovers is a copy of a record of approval, which may be nil, with other signed answers.
func withApprovers(a *machine.Approval, approvers []machine.Approver) *machine.Approval {
	if a == nil {
		return nil
	}
	changed := *a
	changed.Approvers = approvers
	return &changed
}

// checkSeen refuses an answer that names another call than the proposal's.
func (s *step) checkSeen(p *record, callSHA256, contentSHA256 string) error {
	request := p.Approval
	if request == nil && callSHA256+contentSHA256 != "" { // a proposal without a record is named by its payload too
		payload, err := s.payload(p.ID)
		if err != nil {
			return err
		}
		request = approval.Request(p.Author, payload, 0)
	}
	return approval.CheckSeen(request, callSHA256, contentSHA256)
}
