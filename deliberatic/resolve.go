package deliberatic

import (
	"maps"
	"slices"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/semantics"
)

// ResolveBody ends collecting. The moderator sends it (§3.3).
type ResolveBody struct {
	Round string `json:"round" is:"ulid" doc:"The round's id."`
}

// resolve is the moderator's action: it ends collecting before all are done.
func (s *step) resolve(body ResolveBody) (Answer, error) {
	if err := s.enter(body.Round, PhaseCollecting); err != nil {
		return Answer{}, err
	}
	who, err := s.moderator()
	if err != nil {
		return Answer{}, err
	}
	if who != s.Actor {
		return Answer{}, machine.Refuse(CodeNotModerator, "say deliberatic.done when you have nothing to add", "%s moderates round %s now", who, s.round.ID).With("moderator", who)
	}
	if err := s.keep(slotResolve); err != nil {
		return Answer{}, err
	}
	if s.state.ShutOut, err = s.mayResolve(); err != nil {
		return Answer{}, err
	}
	if err := s.acted(s.Actor, false); err != nil {
		return Answer{}, err
	}
	if err := s.decide(s.Actor); err != nil {
		return Answer{}, err
	}
	return s.answer("")
}

const fixTooEarly = "wait for more participants, or for the window to end"

// mayResolve refuses with too_early while the moderator, who is the actor, must wait. Otherwise
// it lists whom resolving shuts out, if the round was opened under version 3 or later.
func (s *step) mayResolve() (shutOut []string, err error) {
	m, err := s.member(s.round.ID, s.Actor)
	if err != nil {
		return nil, err
	}
	acted := s.state.Acted
	if !m.Acted {
		acted++
	}
	if acted < s.round.Minimum || s.state.Positions == 0 {
		return nil, machine.Refuse(CodeTooEarly, fixTooEarly,
			"participants that have acted: %d of at least %d; positions: %d of at least 1", acted, s.round.Minimum, s.state.Positions).
			With("acted", acted).With("minimum", s.round.Minimum)
	}
	if low, err := s.lowTurnout(); err != nil {
		return nil, err
	} else if low {
		return nil, machine.Refuse(CodeTooEarly, fixTooEarly, "fewer than %d participants have submitted an argument", s.round.MinTurnout)
	}
	if s.state.Version < feature.OneVote {
		return nil, nil
	}
	if s.round.Method == Merit {
		return nil, s.allHeard()
	}
	if shutOut, err = s.unheard(); err != nil || len(shutOut) == 0 || s.round.Influence != OneVote {
		return shutOut, err
	}
	return shutOut, s.outOfReach(shutOut)
}

// allHeard refuses with too_early while a participant or a witness has not spoken. The credit bounds the loss
// against a head count, so a moderator must not be able to choose whose heads count.
func (s *step) allHeard() error {
	unheard, err := s.unheard()
	if err != nil {
		return err
	}
	awaited, err := s.awaitedWitnesses()
	waiting := union(unheard, awaited)
	if err != nil || len(waiting) == 0 {
		return err
	}
	return machine.Refuse(CodeTooEarly, fixTooEarly, "under merit everybody is heard, and the round waits for %d more", len(waiting)).With("waiting", waiting)
}

// voiced lists the authors of the arguments that count. Under [OneVote] those are the ones with a
// weight, for which it grades the round, and under [Merit] those with which they hold an answer.
func (s *step) voiced() (authors []string, _ error) {
	if s.round.Method == Merit {
		args, err := s.arguments()
		return slices.Sorted(maps.Keys(meritsOf(s.round, args).held)), err
	}
	if s.round.Influence != OneVote {
		args, err := s.arguments()
		return tookPart(args), err
	}
	if err := s.regrade(); err != nil {
		return nil, err
	}
	for _, a := range s.graded.Arguments {
		if a.WeightNano > 0 {
			authors = append(authors, s.authors[a.ID])
		}
	}
	return authors, nil
}

// unheard lists the participants, besides the actor, that have no argument that counts and have neither
// declined nor said that they are done. A confirmation in advance casts no vote, so it does not count.
func (s *step) unheard() ([]string, error) {
	heard, err := s.voiced()
	if err != nil {
		return nil, err
	}
	heard = append(heard, s.Actor)
	members, err := s.members()
	for _, m := range members {
		if m.Declined != "" || m.Final == PhaseCollecting {
			heard = append(heard, m.Agent)
		}
	}
	return slices.DeleteFunc(s.round.IDs(), func(id string) bool { return slices.Contains(heard, id) }), err
}

// outOfReach refuses with too_early unless the lead exceeds the votes of these participants.
// The round has just been graded.
func (s *step) outOfReach(unheard []string) error {
	preferred, err := s.mostPreferred()
	if err != nil {
		return err
	}
	var votes int64
	for _, id := range unheard {
		p, _ := s.round.Participant(id)
		votes += semantics.Nano(float64(s.round.GammaPlus * p.Rho))
	}
	lead := s.round.lead(s.graded, preferred)
	if lead > votes {
		return nil
	}
	return machine.Refuse(CodeTooEarly, fixTooEarly, "the participants that have not acted (%d) could still overturn the lead", len(unheard)).
		With("waiting", unheard).With("lead_nano", lead).With("votes_nano", votes)
}

// mostPreferred is the most by which the round's constitution can raise a position.
func (s *step) mostPreferred() (nano int64, _ error) {
	if s.round.Constitution == nil {
		return 0, nil
	}
	c, err := s.charter(s.round.Constitution)
	if err != nil {
		return 0, err
	}
	for _, p := range c.Preferences {
		nano += p.Delta
	}
	return nano, nil
}

// keepsWinner refuses late evidence that has changed the winner of a [OneVote] round which the
// moderator closed on some participants: they were left out because they could not change it.
func (s *step) keepsWinner(before string) error {
	if s.round.Influence != OneVote || len(s.state.ShutOut) == 0 || s.state.Outcome.Winner == before {
		return nil
	}
	return machine.Refuse(CodeWrongPhase, "reject the winner instead, and open a new round",
		"this evidence would change the winner, and the round was resolved without some participants (%d)", len(s.state.ShutOut)).With("shut_out", s.state.ShutOut)
}

// lead is how far the winner is ahead of every other answer. One that nobody has stated yet
// starts with what the preferences can give it, which may be above the second position.
func (r *Round) lead(g *Graded, preferred int64) int64 {
	sigma := g.Arguments[slices.IndexFunc(g.Arguments, func(a GradedArgument) bool { return a.ID == g.Winner })].SigmaNano - preferred
	switch {
	case g.GapNano == nil:
		return sigma
	case len(g.Ranking) == len(r.Options):
		return *g.GapNano
	}
	return min(sigma, *g.GapNano)
}

// moderator is who moderates the round as it stands.
func (s *step) moderator() (string, error) {
	members, err := s.members()
	if err != nil {
		return "", err
	}
	return s.round.Moderator(withPosition(members)), nil
}

func withPosition(members []*Member) func(string) bool {
	has := map[string]bool{}
	for _, m := range members {
		has[m.Agent] = m.Position != "" || m.Withdrew || m.Declined != ""
	}
	return func(agent string) bool { return has[agent] }
}
