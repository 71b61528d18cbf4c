package deliberatic

import (
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// ArgueBody challenges or supports an earlier argument, position or not.
type ArgueBody struct {
	Round    string     `json:"round" is:"ulid" doc:"The round's id."`
	Target   string     `json:"target" is:"ulid" doc:"Id of the argument that this one is about."`
	Text     string     `json:"text,omitempty" maxBytes:"65536" doc:"Reasons, as free text."`
	Evidence []Evidence `json:"evidence,omitempty" maxItems:"64"`
	Final    bool       `json:"final,omitempty" doc:"Also declare that you have nothing more to add in this phase."`

	Probability *float64 `json:"probability,omitempty" minimum:"0" maximum:"1" doc:"Only when supporting a position: your probability that its answer is correct; scored later for calibration."`
}

// RelateBody adds an edge from an argument of one's own to any other: a
// cross-reference, which may close a cycle.
type RelateBody struct {
	Round    string   `json:"round" is:"ulid" doc:"The round's id."`
	From     string   `json:"from" is:"ulid" doc:"Id of an argument of one's own."`
	To       string   `json:"to" is:"ulid" doc:"Id of any other argument."`
	Relation Relation `json:"relation" enum:"attack,support"`
	Final    bool     `json:"final,omitempty" doc:"Also declare that you have nothing more to add in this phase."`
}

// Related is the data of deliberatic.related.
type Related struct {
	Round          string   `json:"round"`
	From           string   `json:"from"`
	To             string   `json:"to"`
	Relation       Relation `json:"relation"`
	Agent          string   `json:"agent"`
	CrossReference bool     `json:"cross_reference"` // always true
}

func (s *step) challenge(body ArgueBody) (Answer, error) {
	return s.argue(body, ChallengeKind, Attack, "deliberatic.challenged")
}

func (s *step) support(body ArgueBody) (Answer, error) {
	return s.argue(body, SupportKind, Support, "deliberatic.supported")
}

func (s *step) argue(body ArgueBody, kind ArgumentKind, rel Relation, event string) (Answer, error) {
	if err := s.enterWithArgument(body.Round); err != nil {
		return Answer{}, err
	}
	if body.Target == s.ID {
		return Answer{}, selfRefusal(rel)
	}
	if err := s.observed(body.Evidence); err != nil {
		return Answer{}, err
	}
	if err := s.mayPredict(body, kind); err != nil {
		return Answer{}, err
	}
	if err := s.edge(s.ID, body.Target, rel); err != nil {
		return Answer{}, err
	}
	m, err := s.member(s.round.ID, s.Actor)
	if err != nil {
		return Answer{}, err
	}
	if err := s.add(m, body.record(s.ID, s.Actor, kind, s.Now)); err != nil {
		return Answer{}, err
	}
	s.emit(event, ArgumentAdded{Round: s.round.ID, Argument: s.ID, Agent: s.Actor, Target: body.Target})
	if err := s.acted(s.Actor, body.Final); err != nil {
		return Answer{}, err
	}
	return s.answer(s.ID)
}

// mayPredict refuses a probability that no outcome could score.
func (s *step) mayPredict(body ArgueBody, kind ArgumentKind) error {
	if body.Probability == nil {
		return nil
	}
	target, err := s.present(body.Target)
	switch {
	case err != nil:
		return err
	case kind != SupportKind || target.Kind != PositionKind:
		return machine.Refuse(machine.CodeMalformed, "leave probability out", "only a position, or the support of one, has a probability")
	case s.round.Rules < feature.SharedWeight:
		return machine.Refuse(CodeOldRules, "leave probability out", "round %s was opened under state-machine version 1, where supports have no probability", s.round.ID)
	}
	return nil
}

// record is the argument that a challenge or support makes.
func (b ArgueBody) record(id, author string, kind ArgumentKind, at Stamp) *ArgumentRecord {
	return &ArgumentRecord{Argument{ID: id, Kind: kind, Author: author, Target: b.Target, Evidence: b.Evidence, Probability: b.Probability, At: at}, Content{Text: b.Text}}
}

// edge checks the target of a new edge and notes that its author has made it.
func (s *step) edge(from, to string, rel Relation) error {
	target, err := s.present(to)
	if err != nil {
		return err
	}
	if target.Author == s.Actor {
		return selfRefusal(rel)
	}
	k := s.said(target, rel)
	there, err := s.text(k)
	if err != nil {
		return err
	}
	if there != "" {
		return machine.Refuse(CodeAlreadyArgued, "add evidence to that argument instead", "argument %s of %s says so already", there, s.Actor).With("argument", there)
	}
	return s.Put(k, []byte(from))
}

func selfRefusal(rel Relation) *machine.Refusal {
	if rel == Attack {
		return machine.Refuse(CodeSelfAttack, "challenge what others say", "nobody attacks his own argument")
	}
	return machine.Refuse(CodeSelfSupport, "add evidence to the argument instead", "nobody supports his own argument")
}

func (s *step) ownArgument(id string) (*Argument, error) {
	arg, err := s.present(id)
	if err != nil {
		return nil, err
	}
	if arg.Author != s.Actor {
		return nil, machine.Refuse(CodeNotYours, "support or challenge it with an argument of your own", "argument %s is by %s", id, arg.Author)
	}
	return arg, nil
}

// relate adds a cross-reference. Such edges alone can make the graph cyclic.
func (s *step) relate(body RelateBody) (Answer, error) {
	if err := s.enter(body.Round, PhaseCollecting); err != nil {
		return Answer{}, err
	}
	if body.From == body.To {
		return Answer{}, selfRefusal(body.Relation)
	}
	arg, err := s.ownArgument(body.From)
	if err != nil {
		return Answer{}, err
	}
	if err := s.edge(arg.ID, body.To, body.Relation); err != nil {
		return Answer{}, err
	}
	if s.state.CrossRefs >= MaxCrossRefs {
		return Answer{}, tooMany("cross-references in one round", MaxCrossRefs)
	}
	m, err := s.member(s.round.ID, s.Actor)
	if err != nil {
		return Answer{}, err
	}
	if share := s.round.Share(MaxCrossRefs); m.CrossRefs >= share {
		return Answer{}, tooMany("cross-references of one participant in this round", share)
	}
	if err := s.grow(m, 96); err != nil {
		return Answer{}, err
	}
	if err := s.chargeEdges(); err != nil {
		return Answer{}, err
	}
	m.CrossRefs++
	s.state.CrossRefs++
	arg.Refs = append(arg.Refs, CrossRef{To: body.To, Relation: body.Relation, At: s.Now})
	if err := s.amend(arg); err != nil {
		return Answer{}, err
	}
	if err := s.saveMember(m); err != nil {
		return Answer{}, err
	}
	s.emit("deliberatic.related", Related{Round: s.round.ID, From: body.From, To: body.To, Relation: body.Relation, Agent: s.Actor, CrossReference: true})
	if err := s.acted(s.Actor, body.Final); err != nil {
		return Answer{}, err
	}
	return s.answer(arg.ID)
}

// DoneBody says that its sender has nothing more to add in this phase.
type DoneBody struct {
	Round string `json:"round" is:"ulid" doc:"The round's id."`
}

// Finished is the data of deliberatic.finished.
type Finished struct {
	Round string `json:"round"`
	Agent string `json:"agent"`
	Phase Phase  `json:"phase"`
}

func (s *step) done(body DoneBody) (Answer, error) {
	if err := s.enter(body.Round, PhaseCollecting, PhasePrepare, PhaseRevote); err != nil {
		return Answer{}, err
	}
	if err := s.waive(s.Actor); err != nil {
		return Answer{}, err
	}
	s.emit("deliberatic.finished", Finished{Round: s.round.ID, Agent: s.Actor, Phase: s.state.Phase})
	if err := s.acted(s.Actor, true); err != nil {
		return Answer{}, err
	}
	return s.answer("")
}
