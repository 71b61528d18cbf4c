package acp

import (
	"github.com/deliberd/deliberd/machine"
)

func (s *step) respond(b RespondBody) (Result, error) {
	p, err := s.touch(b.ProposalID)
	if err != nil {
		return Result{}, err
	}
	again, err := s.hasResponded(p.ID, s.Actor)
	if err != nil {
		return Result{}, err
	}
	// The state machine of §4.1 speaks before the registry: a closed proposal
	// is closed for everybody.
	state := p.state()
	if err := state.Admit(s.Actor, again, b.ResponseType); err != nil {
		return Result{}, err
	}
	r := Response{SchemaVersion: SchemaVersion, ParticipantID: s.Actor, ResponseType: b.ResponseType, Confidence: b.Confidence, Timestamp: At(s.Now)}
	if b.Reason != "" {
		r.Reason = new(b.Reason)
	}
	if err := s.weigh(p, b, &r); err != nil {
		return Result{}, err
	}
	if err := s.checkSeen(p, b.CallSHA256, b.ContentSHA256); err != nil {
		return Result{}, err
	}
	if err := s.countOnce(p); err != nil {
		return Result{}, err
	}
	settled := state.Count(b.ResponseType, r.Weight, r.Timestamp)
	p.count(state.Tally)
	if err := s.putResponse(p, r); err != nil {
		return Result{}, err
	}
	event := responded(p, r, s.ID)
	s.tell(p, "acp.responded", event, []string{p.Author, s.Actor})
	if settled {
		err = s.decide(p, state)
	} else {
		err = s.put(p)
	}
	if err != nil {
		return Result{}, err
	}
	return s.result(p, event.Weight)
}

// weigh admits who may respond, and takes authority and trust from the registry.
func (s *step) weigh(p *record, b RespondBody, r *Response) error {
	grant, err := s.granted(s.Actor, p.Domain)
	if err != nil {
		return err
	}
	if err := s.cleared(p); err != nil {
		return err
	}
	if err := s.authorized(p); err != nil {
		return err
	}
	if p.unanimous() {
		if ok, err := s.eligible(p.ID, s.Actor); err != nil {
			return err
		} else if !ok {
			return machine.Refuse(CodeNotEligible, "only those who held a grant when it was submitted respond", "%s is not among the participants of %s", s.Actor, p.ID)
		}
	}
	if r.DomainAuthority, err = claim("domain_authority", b.DomainAuthority, grant.Authority); err != nil {
		return err
	}
	if r.TrustScore, err = claim("trust_score", b.TrustScore, grant.Trust); err != nil {
		return err
	}
	r.Weight = Weight(r.DomainAuthority, r.Confidence, r.TrustScore)
	return nil
}

// claim is what counts of a factor. A claim above the grant is refused, one
// below it lowers what counts.
func claim(name string, claimed *Decimal, granted string) (Decimal, error) {
	held, err := ParseDecimal(granted)
	if err != nil || !held.InUnit() {
		return Decimal{}, machine.Refuse("bad_grant", "have an operator grant a decimal in [0, 1] of at most 64 digits", "the grant's %s cannot be used", name)
	}
	if claimed == nil {
		return held, nil
	}
	if claimed.Cmp(held) > 0 {
		return Decimal{}, machine.Refuse(machine.CodeGrantExceeded, "claim at most what is granted, or leave the claim out", "%s %s is above the grant of %s", name, claimed, held).
			With("granted", held.String())
	}
	return *claimed, nil
}
