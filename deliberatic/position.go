package deliberatic

import (
	"encoding/json"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/spare"
	"github.com/deliberd/deliberd/machine"
)

// PositionBody states a position: the one answer an agent stands for.
type PositionBody struct {
	Round       string          `json:"round" is:"ulid" doc:"The round's id."`
	Answer      json.RawMessage `json:"answer" maxBytes:"16384" doc:"Any JSON value. Equal canonical JSON is an equal answer."`
	Text        string          `json:"text,omitempty" maxBytes:"65536" doc:"Reasons, as free text."`
	Facts       json.RawMessage `json:"facts,omitempty" type:"object" maxBytes:"16384" doc:"Facts that the constitution's rules refer to, such as {\"pii_access\": false}."`
	Evidence    []Evidence      `json:"evidence,omitempty" maxItems:"64"`
	Probability *float64        `json:"probability,omitempty" minimum:"0" maximum:"1" doc:"Your probability that the answer is correct; scored later for calibration."`
	Final       bool            `json:"final,omitempty" doc:"Also declare that you have nothing more to add in this phase."`
}

// ArgumentAdded is the data of deliberatic.positioned, .challenged and .supported.
type ArgumentAdded struct {
	Round    string          `json:"round"`
	Argument string          `json:"argument"`
	Agent    string          `json:"agent"`
	Target   string          `json:"target,omitempty"`
	Answer   json.RawMessage `json:"answer,omitempty"`
}

// position takes one position an agent; an equal answer is refused with the
// position to support instead, since two would make the gap 0.
func (s *step) position(body PositionBody) (Answer, error) {
	if err := s.enterWithArgument(body.Round); err != nil {
		return Answer{}, err
	}
	m, err := s.member(s.round.ID, s.Actor)
	if err != nil {
		return Answer{}, err
	}
	if m.Position != "" {
		return Answer{}, machine.Refuse(CodePositionExists, "add evidence to it, or take it back with deliberatic.withdraw", "%s has position %s in this round", s.Actor, m.Position).With("position", m.Position)
	}
	if err := s.observed(body.Evidence); err != nil {
		return Answer{}, err
	}
	hash, err := s.fresh(body.Answer)
	if err != nil {
		return Answer{}, err
	}
	upheld, err := s.uphold(m, hash, body.Facts)
	if err != nil {
		return Answer{}, err
	}
	m.Position = s.ID
	arg := body.record(s.ID, s.Actor, hash, s.Now)
	arg.Constitution = upheld
	if err := s.add(m, arg); err != nil {
		return Answer{}, err
	}
	if err := s.Put(key('h', s.round.ID, hash), []byte(s.ID)); err != nil {
		return Answer{}, err
	}
	s.state.Positions++
	s.emit("deliberatic.positioned", ArgumentAdded{Round: s.round.ID, Argument: s.ID, Agent: s.Actor, Answer: body.Answer})
	if err := s.acted(s.Actor, body.Final); err != nil {
		return Answer{}, err
	}
	return s.answer(s.ID)
}

// record is the argument that a position makes.
func (b PositionBody) record(id, author, hash string, at Stamp) *ArgumentRecord {
	return &ArgumentRecord{
		Argument{ID: id, Kind: PositionKind, Author: author, AnswerHash: hash, Evidence: b.Evidence, Probability: b.Probability, At: at},
		Content{Answer: b.Answer, Text: b.Text, Facts: b.Facts},
	}
}

// fresh refuses an answer outside the options and one that is there already.
func (s *step) fresh(answer json.RawMessage) (string, error) {
	hash, err := AnswerHash(answer)
	if err != nil {
		return "", err
	}
	if err := s.round.allows(hash); err != nil {
		return "", s.quoting(err)
	}
	same, err := s.text(key('h', s.round.ID, hash))
	if err != nil {
		return "", err
	}
	if same != "" {
		return "", machine.Refuse(CodeSameAnswer, "support that position with deliberatic.support", "position %s gives the same answer", same).With("support", same)
	}
	return hash, nil
}

// allows refuses an answer that is none of the round's options, if it has any.
func (r *Round) allows(hash string) error {
	for _, o := range r.Options {
		if h, err := AnswerHash(o); err != nil || h == hash {
			return err
		}
	}
	if len(r.Options) == 0 {
		return nil
	}
	return machine.Refuse(CodeUnknownOption, "answer with one of the options", "the round has %d options and this is none", len(r.Options)).With("options", r.Options)
}

// enterWithArgument enters a round for an action that adds an argument. The id is checked first,
// because the other checks would mistake another participant's argument under it for this one.
func (s *step) enterWithArgument(round string) error {
	if err := s.enter(round, PhaseCollecting); err != nil || s.Version < feature.SpareIDs {
		return err
	}
	return s.checkUnusedID()
}

// checkUnusedID refuses an action whose id names an argument or a rejected position of the round.
func (s *step) checkUnusedID() error {
	there, err := s.argument(s.round.ID, s.ID)
	taken := there != nil
	if err == nil && !taken && s.Version >= feature.SpareIDs {
		taken, err = machine.Has(s.Tx, string(key('x', s.round.ID, s.ID)))
	}
	if err != nil || !taken {
		return err
	}
	return spare.Offer(s.Step, machine.Refuse(machine.CodeAlreadyExists, "make a new id", "argument %s is there already", s.ID))
}

// add stores a new argument, as it was signed, and counts it.
func (s *step) add(m *Member, arg *ArgumentRecord) error {
	if s.state.Arguments >= MaxArguments {
		return tooMany("arguments in one round", MaxArguments)
	}
	if share := s.round.Share(MaxArguments); m.Arguments >= share {
		return tooMany("arguments of one participant in this round", share)
	}
	if s.Version < feature.SpareIDs { // later versions have checked it in enterWithArgument
		if err := s.checkUnusedID(); err != nil {
			return err
		}
	}
	if err := s.admitQuotations(m, arg.Evidence); err != nil {
		return err
	}
	if err := s.grow(m, len(arg.Text)+len(arg.Answer)+len(arg.Facts)+evidenceBytes(arg.Evidence)+256); err != nil {
		return err
	}
	m.Arguments++
	s.state.Arguments++
	s.state.Evidence += s.round.weighing(arg.Evidence)
	if err := s.saveMember(m); err != nil {
		return err
	}
	if err := s.saveArgument(&arg.Argument); err != nil {
		return err
	}
	return s.keep(arg.ID)
}
