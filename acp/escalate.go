package acp

import (
	"cmp"
	"slices"

	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
)

func (s *step) escalate(b EscalateBody) (Result, error) {
	p, err := s.touch(b.ProposalID)
	if err != nil {
		return Result{}, err
	}
	if err := s.mayEscalate(p); err != nil {
		return Result{}, err
	}
	reason := EscalatedByHand
	if b.Policy != "" {
		reason = EscalatedByPolicy
	}
	state := p.state()
	if err := state.Escalate(reason, At(s.Now)); err != nil {
		return Result{}, err
	}
	p.Escalation = &Escalation{Policy: b.Policy, By: s.Actor, Note: b.Note, Responsible: b.Responsible}
	if err := s.decide(p, state); err != nil {
		return Result{}, err
	}
	return s.result(p, "")
}

// mayEscalate admits the author, the operators that oversee the proposal, and whoever holds a
// grant in the domain (§10.1). Who may not read a proposal does not pass it on to others.
func (s *step) mayEscalate(p *record) error {
	if s.Actor == p.Author {
		return nil
	}
	who, _, err := s.World.Principal(s.Actor)
	if err != nil || who.Kind == machine.Operator && p.Opening == nil {
		return err
	}
	if oversees, err := authority.Oversees(s.World, s.Actor, p.Domain, p.opened(), p.Author); err != nil || oversees {
		return err
	}
	_, err = s.granted(s.Actor, p.Domain)
	if _, refused := machine.IsRefusal(err); refused && who.Kind == machine.Operator {
		return machine.Refuse(machine.CodeNotAuthorized, "leave it to the author, its operator or the domain's owners",
			"%s does not answer for %s, and holds no grant in %s", s.Actor, p.Author, p.Domain)
	}
	if err != nil {
		return err
	}
	if err := s.readable(p); err != nil || p.Opening == nil {
		return err
	}
	return s.authorized(p) // an escalation can fail a tool call
}

func (s *step) resolve(b ResolveBody) (Result, error) {
	p, err := s.touch(b.ProposalID)
	if err != nil {
		return Result{}, err
	}
	if err := s.admitResolver(p, s.Actor); err != nil {
		return Result{}, err
	}
	if p.Opening != nil {
		if err := s.authorized(p); err != nil {
			return Result{}, err
		}
	}
	if err := s.followsRule(p, b); err != nil {
		return Result{}, err
	}
	if err := s.checkSeen(p, b.CallSHA256, b.ContentSHA256); err != nil {
		return Result{}, err
	}
	state := p.state()
	if err := state.Resolve(b.Outcome, At(s.Now)); err != nil {
		return Result{}, err
	}
	p.ResolutionNote = b.Note
	if err := s.decide(p, state); err != nil {
		return Result{}, err
	}
	return s.result(p, "")
}

// decide records a resolution that the state machine has made: the Decision
// Event, and the new status in record and indexes.
func (s *step) decide(p *record, state *State) error {
	d := state.Decision(p.ID, p.Domain, len(p.Decisions))
	d.ActionID, d.PayloadHash = s.ID, p.PayloadHash
	d.DerivedFrom, d.Requires = p.DerivedFrom, p.dependencies
	if d.Trigger == ByHand && d.Unmet == "" {
		d.Actor = s.Actor
	}
	if n := len(p.Decisions); n > 0 {
		d.Supersedes = p.Decisions[n-1].EventID
	}
	if state.Status == Escalated {
		if p.Escalation == nil {
			p.Escalation = &Escalation{}
		}
		p.Escalation.Reason, p.Escalation.At = state.Escalation, s.Now
		c, err := s.settingsOf(p)
		if err != nil {
			return err
		}
		p.Escalation.Responsible = cmp.Or(c.party.Name, p.Escalation.Responsible, p.Responsible)
	}
	if p.Escalation != nil {
		d.Policy, d.Responsible = p.Escalation.Policy, p.Escalation.Responsible
	}
	var err error
	if d.Approval, err = s.approvalOf(p, d); err != nil {
		return err
	}
	if err := s.addDecision(p, d); err != nil {
		return err
	}
	if err := s.move(p, state.Status); err != nil {
		return err
	}
	to, err := s.concerned(p)
	s.tell(p, "acp.decided", d, to)
	if err != nil || p.Status == Escalated {
		return err
	}
	s.Ended(p.Author)
	if !p.Awaited {
		return nil
	}
	return s.conclude(ACP, p.ID, proposalSubject(p.Author, p.Decisions))
}

// concerned lists who hears of a decision: author, responders, and for an
// escalation the humans who may resolve it.
func (s *step) concerned(p *record) ([]string, error) {
	to := []string{p.Author}
	err := machine.Each(s.Tx, "r/"+p.ID+nul, "", func(participant string, _ []byte) (bool, error) {
		to = append(to, participant)
		return true, nil
	})
	if err != nil {
		return nil, err
	}
	if p.Status == Escalated {
		resolvers, err := s.resolvers(p)
		if err != nil {
			return nil, err
		}
		to = append(to, resolvers...)
	}
	slices.Sort(to)
	return slices.Compact(to), nil
}

// result is the answer of an action on a proposal.
func (s *step) result(p *record, weight string) (Result, error) {
	r := Result{ProposalID: p.ID, Status: p.Status, Responses: p.Responses, Weight: weight}
	decisions, err := s.decisions(p)
	if err != nil {
		return Result{}, err
	}
	if n := len(decisions); n > 0 {
		r.Decision = &decisions[n-1]
		if p.restricted() { // an operator may escalate what it may not read
			r.Decision = r.Decision.public()
		}
	}
	r.Waiting, err = s.waiting(p)
	return r, err
}
