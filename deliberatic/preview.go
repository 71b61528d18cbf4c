package deliberatic

// What an argument does to a round is hard to foresee: more evidence can even weaken it (§2.3). A preview runs the
// actions' own handlers on a draft of the state, and ranks the positions before and after.

import (
	"encoding/json"

	"github.com/deliberd/deliberd/machine"
)

// previewParams describes what the reader considers sending: one addition, withdrawals, or both in that order.
type previewParams struct {
	Round    string          `json:"round" is:"ulid" doc:"The round's id."`
	Add      string          `json:"add,omitempty" enum:"position,support,challenge,evidence" doc:"What you would add."`
	Target   string          `json:"target,omitempty" is:"ulid" doc:"The argument that a support, a challenge or evidence is about."`
	Answer   json.RawMessage `json:"answer,omitempty" maxBytes:"16384" doc:"The answer of a position."`
	Facts    json.RawMessage `json:"facts,omitempty" type:"object" maxBytes:"16384" doc:"The facts of a position."`
	Evidence []Evidence      `json:"evidence,omitempty" maxItems:"64" doc:"The addition's evidence. Quotations count as unchecked."`
	Withdraw []string        `json:"withdraw,omitempty" is:"ulid" maxItems:"16" uniqueItems:"true" doc:"Arguments of yours to withdraw after the addition."`

	_ struct{} `atLeastOne:"add,withdraw"`
}

// rankings are a round's positions, the leading one first, without and with a change.
type rankings struct {
	Before []Strength `json:"before"`
	After  []Strength `json:"after" doc:"A new position has an id that is not in before."`
}

// preview errs with the refusal that the reader's first refused action would get.
func (s *step) preview(p previewParams) (rankings, error) {
	before, err := s.ranking(p.Round)
	if err != nil {
		return rankings{}, err
	}
	draft := machine.NewDraft(s.Tx)
	trial := &step{Step: &machine.Step{Tx: draft, Ctx: s.Ctx, Actor: s.Actor, ID: previewID},
		book: book{draft}, voters: s.voters, library: s.library}
	if err := p.addTo(trial); err != nil {
		return rankings{}, err
	}
	for _, id := range p.Withdraw {
		if _, err := trial.withdraw(WithdrawBody{Round: p.Round, Argument: id}); err != nil {
			return rankings{}, err
		}
	}
	after, err := trial.ranking(p.Round)
	return rankings{before, after}, err
}

// previewID sorts last, as a new action's id would. No real action can have it, since its time is far ahead.
const previewID = "7ZZZZZZZZZZZZZZZZZZZZZZZZZ"

func (p previewParams) addTo(s *step) (err error) {
	switch p.Add {
	case "position":
		_, err = s.position(PositionBody{Round: p.Round, Answer: p.Answer, Facts: p.Facts, Evidence: p.Evidence})
	case "support":
		_, err = s.support(ArgueBody{Round: p.Round, Target: p.Target, Evidence: p.Evidence})
	case "challenge":
		_, err = s.challenge(ArgueBody{Round: p.Round, Target: p.Target, Evidence: p.Evidence})
	case "evidence":
		_, err = s.addEvidence(EvidenceBody{Round: p.Round, Argument: p.Target, Evidence: p.Evidence})
	}
	return err
}

// ranking grades a round as it is stored, and stores nothing.
func (s *step) ranking(round string) ([]Strength, error) {
	if err := s.open(round); err != nil {
		return nil, err
	}
	if s.state.Positions == 0 {
		return []Strength{}, nil
	}
	if _, err := s.shownBalance(); err != nil { // it brings the round's credit up to date, as in an explanation
		return nil, err
	}
	if err := s.evaluate(); err != nil {
		return nil, err
	}
	return s.state.Outcome.Strengths, nil
}
