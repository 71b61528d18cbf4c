package deliberatic

import (
	"encoding/json"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/reputation"
)

// RoundParams names a round.
type RoundParams struct {
	Round string `json:"round" is:"ulid" doc:"The round's id."`
}

// View is a round as readers see it.
type View struct {
	Round     *Round           `json:"round"`
	State     *State           `json:"state"`
	Moderator string           `json:"moderator,omitempty"` // while collecting
	Waiting   []string         `json:"waiting"`             // those from whom the phase still awaits something
	Members   []*Member        `json:"members"`             // participants that have acted
	Arguments []ArgumentRecord `json:"arguments"`           // ascending by id
	Verdict   *Verdict         `json:"verdict"`             // null while the round goes on
}

func (s *step) show(p RoundParams) (View, error) {
	return s.view(p.Round, func(string) bool { return true })
}

// view is a round with the arguments that wanted accepts; nil wants none.
func (s *step) view(round string, wanted func(argument string) bool) (_ View, err error) {
	if err := s.open(round); err != nil {
		return View{}, err
	}
	v := View{Round: s.round, State: s.state, Members: []*Member{}, Arguments: []ArgumentRecord{}}
	var args []*Argument
	if wanted != nil {
		if args, err = s.record(); err != nil {
			return View{}, err
		}
	}
	for _, a := range args {
		if !wanted(a.ID) {
			continue
		}
		c, err := s.content(round, a.ID, a.Author)
		if err != nil {
			return View{}, err
		}
		v.Arguments = append(v.Arguments, ArgumentRecord{*a, *c})
	}
	members, err := s.members()
	if err != nil {
		return View{}, err
	}
	v.Members = append(v.Members, members...)
	if v.Waiting, err = s.waiting(members); err != nil {
		return View{}, err
	}
	if s.state.Phase == PhaseCollecting {
		v.Moderator = s.round.Moderator(withPosition(members))
	}
	v.Verdict, err = s.verdict(round)
	return v, err
}

// waiting lists the participants and witnesses from whom the phase still awaits something.
func (s *step) waiting(members []*Member) ([]string, error) {
	byAgent := map[string]*Member{}
	for _, m := range members {
		byAgent[m.Agent] = m
	}
	out := []string{}
	for _, id := range s.round.IDs() {
		m := byAgent[id]
		if m == nil {
			m = &Member{}
		}
		if m.Declined != "" {
			continue
		}
		switch s.state.Phase {
		case PhaseCollecting, PhasePrepare:
			if m.Final != s.state.Phase {
				out = append(out, id)
			}
		case PhaseRevote:
			if m.Stale {
				out = append(out, id)
			}
		case PhaseFast, PhaseCertified:
			if !s.speaksTo(m.Vote) {
				out = append(out, id)
			}
		}
	}
	witnesses, err := s.awaitedWitnesses()
	return append(out, witnesses...), err
}

func (s *step) export(p RoundParams) (json.RawMessage, error) {
	if err := s.open(p.Round); err != nil {
		return nil, err
	}
	chain, err := s.sealed()
	if err != nil {
		return nil, err
	}
	if chain == nil {
		return nil, machine.Refuse(CodeNotEnded, "wait for the verdict", "round %s has no evidence chain yet", p.Round).With("phase", s.state.Phase)
	}
	return chain.Encode(), nil
}

// ReputationParams names an agent and perhaps a domain.
type ReputationParams struct {
	Agent  string `json:"agent" is:"principal"`
	Domain string `json:"domain,omitempty" is:"domain" doc:"Show the rating in this domain; the overall rating by default."`
}

// Reputation is an agent's record as readers see it.
type Reputation struct {
	Agent       string             `json:"agent"`
	Domain      string             `json:"domain,omitempty"`
	Known       bool               `json:"known"`        // false: the start, or in a domain the global prior
	RatingMicro int64              `json:"rating_micro"` // ELO, 1e-6 points
	Rating      float64            `json:"rating"`       // the same in points
	Rounds      int                `json:"rounds"`
	Rho         float64            `json:"rho"` // factor in [0.5, 2]
	Calibration reputation.Metrics `json:"calibration"`
	Claims      Claims             `json:"claims,omitzero"`
	Updated     Stamp              `json:"updated_ms,omitempty"`

	// The agent's weight under merit and track-record in millionths, and the reported outcomes behind it.
	// Only deliberatic.reputation gives them, from the first such outcome on.
	VoiceMicro int64 `json:"voice_micro,omitempty"`
	Outcomes   int   `json:"outcomes,omitempty"`
}

func (s *step) reputation(p ReputationParams) (Reputation, error) {
	if err := s.registered(p.Agent); err != nil {
		return Reputation{}, err
	}
	r, err := s.standing(p.Agent, p.Domain)
	if err != nil {
		return r, err
	}
	overall, offset, err := s.tracks(p.Agent, p.Domain)
	if overall.Outcomes > 0 {
		r.VoiceMicro, r.Outcomes = reputation.Voice(overall, offset), overall.Outcomes
	}
	return r, err
}

func (s *step) registered(id string) error {
	_, ok, err := s.World.Principal(id)
	if err == nil && !ok {
		return machine.Refuse(machine.CodeNotFound, "list principals with registry.list", "%q is not registered", id)
	}
	return err
}

// standing is an agent's record as readers see it.
func (s *step) standing(agent, domain string) (Reputation, error) {
	r, known, err := s.rating(agent, domain)
	if err != nil {
		return Reputation{}, err
	}
	discount, err := s.discount()
	if err != nil {
		return Reputation{}, err
	}
	part, err := s.entrant(domain, machine.Principal{ID: agent}, discount)
	if err != nil {
		return Reputation{}, err
	}
	return Reputation{Agent: agent, Domain: domain, Known: known, RatingMicro: int64(r.Standing.Rating), Rating: r.Standing.Rating.Points(),
		Rounds: r.Standing.Rounds, Rho: part.Rho, Calibration: r.Calibration.Metrics(), Claims: r.Claims, Updated: r.Updated}, nil
}
