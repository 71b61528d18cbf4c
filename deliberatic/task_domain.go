package deliberatic

import (
	"cmp"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/schema"
)

// ratedDomain is the domain whose reputation the round uses and moves; empty if only the global one.
// Who takes part, reviews and reports depends on [Round.Domain] alone.
func (s *step) ratedDomain() string { return cmp.Or(s.round.Domain, s.state.TaskDomain) }

// adoptTaskDomain lets the task's domain count in a new round that has none of its own, or says why it
// does not. It refuses nothing, because earlier versions accept any task.
func (s *step) adoptTaskDomain(participants []string) (notes []string, err error) {
	if s.Version < feature.TaskDomain || s.round.Task == nil {
		return nil, nil
	}
	s.Work.Spend(len(s.round.Task) / 50)
	var task map[string]any // as a constitution reads it
	if canon.Decode(s.round.Task, &task) != nil || task["domain"] == nil || task["domain"] == s.round.Domain {
		return nil, nil
	}
	domain, _ := task["domain"].(string)
	why, err := s.barsTaskDomain(domain, participants)
	if err != nil {
		return nil, err
	}
	if why != "" {
		return []string{"task.domain does not count for reputation: " + why}, nil
	}
	s.state.TaskDomain = domain
	return nil, nil
}

// barsTaskDomain says why the round may not use a domain's ratings, if it may not. It demands at
// least what an opening in that domain does, so that a task is no way around grants, claims and rules.
func (s *step) barsTaskDomain(domain string, participants []string) (why string, err error) {
	switch {
	case s.round.Domain != "":
		return "the round has another domain", nil
	case !schema.Domain.Match(domain):
		return "it is no domain such as risk.credit", nil
	}
	claim, err := authority.Of(s.World).Owning(domain)
	if err != nil {
		return "", err
	}
	if claim != nil {
		return "it is claimed, so name it as the round's domain (--domain)", nil
	}
	opener, err := s.active(s.round.Opener)
	if err != nil {
		return "", err
	}
	if opener.Kind != machine.Operator {
		participants = append([]string{opener.ID}, participants...)
	}
	for _, id := range participants {
		_, granted, err := s.World.Grant(id, domain)
		if err != nil {
			return "", err
		}
		if !granted {
			return id + " holds no grant there, which --domain needs too", nil
		}
	}
	return "", nil
}
