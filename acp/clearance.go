package acp

import "github.com/deliberd/deliberd/machine"

// clearance is the highest classification that a principal may read.
func (s *step) clearance(c Config, id string) (uint64, error) {
	who, _, err := s.World.Principal(id)
	if err != nil {
		return 0, err
	}
	level := uint64(0)
	for _, e := range c.Clearances {
		switch {
		case e.Principal == id:
			return *e.Level, nil
		case e.Principal == "" && e.Kind == who.Kind:
			level = *e.Level
		}
	}
	return level, nil
}

// cleared refuses with no_clearance if the actor is below the proposal's
// classification.
func (s *step) cleared(p *record) error {
	if p.Classification == 0 {
		return nil
	}
	config, err := s.config()
	if err != nil {
		return err
	}
	level, err := s.clearance(config, s.Actor)
	if err == nil && level < p.Classification {
		err = machine.Refuse(CodeNoClearance, "ask an operator for the clearance; acp.configure sets it", "the proposal is classified %d, %s is cleared up to %d", p.Classification, s.Actor, level)
	}
	return err
}

// mayRead reports whether the actor may know a proposal's payload and the
// reasons and notes about it (§14.5): with the clearance, as its author, and
// as one who has responded to it, has resolved it or may resolve it.
func (s *step) mayRead(p *record) (bool, error) {
	if p.Classification == 0 || s.Actor == p.Author {
		return true, nil
	}
	if p.resolvedBy(s.Actor) { // a human without authority can resolve a tool call, but is not shown it
		if counts, err := s.counts(p, s.Actor); err != nil || counts {
			return counts, err
		}
	}
	if responded, err := s.hasResponded(p.ID, s.Actor); err != nil || responded {
		return responded, err
	}
	if p.Escalation != nil {
		if may, err := s.mayResolve(p, s.Actor); err != nil || may {
			return may, err
		}
	}
	err := s.cleared(p)
	if _, refused := machine.IsRefusal(err); refused {
		return false, nil
	}
	return err == nil, err
}

// readable refuses with no_clearance unless the actor may read the proposal.
func (s *step) readable(p *record) error {
	if may, err := s.mayRead(p); err != nil || may {
		return err
	}
	return s.cleared(p)
}

// withhold takes out what only those may know who may read the proposal.
func (v *View) withhold() {
	v.Withheld, v.Payload, v.ResolutionNote = true, []byte("{}"), ""
	for i := range v.Responses {
		v.Responses[i].Reason = nil
	}
	v.DerivedFrom, v.Requires = nil, nil
	for i, d := range v.Decisions {
		v.Decisions[i] = *d.withoutLinks()
	}
	if v.Escalation != nil {
		v.Escalation.Note = ""
	}
}

// withoutLinks leaves out the lineage, which tells what a proposal is about.
func (e DecisionEvent) withoutLinks() *DecisionEvent {
	if len(e.Requires) > 0 {
		e.ActionID = "" // it may be the action that ended a requirement
	}
	e.DerivedFrom, e.Requires = nil, nil
	return &e
}
