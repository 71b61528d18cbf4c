package agora

import (
	"cmp"
	"encoding/json"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/schema"
)

// The first forms of Agora's actions are those of release 0.1.0. The state machine accepts them from version 2 on, so
// logs hold them, and their results are hashed. Each handler translates the body, lets the current handler decide, and
// translates the result (first_results.go).
var (
	firstTable = table.Former("agora")

	_ = machine.DeclareAction(firstTable, "propose", speakers, "", (*step).firstPropose, machine.Since(feature.RoundIDs))
	_ = machine.DeclareAction(firstTable, "vote", speakers, "", (*step).firstVote, machine.Since(feature.RoundIDs))
	_ = machine.DeclareAction(firstTable, "veto", speakers, "", (*step).firstVeto, machine.Since(feature.RoundIDs))
	_ = machine.DeclareAction(firstTable, "evaluate", speakers, "", (*step).firstEvaluate, machine.Since(feature.RoundIDs))
)

type firstProposeBody struct {
	ID           string          `json:"id,omitempty" minLength:"1" maxLength:"128" pattern:"^[^\\x00-\\x1f\\x7f]*$"`
	Action       json.RawMessage `json:"action" type:"object"`
	Voters       []firstVoter    `json:"voters" minItems:"1" maxItems:"1000" code:"invalid_proposal"`
	Vetoers      []string        `json:"vetoers,omitempty" is:"principal" maxItems:"100" uniqueItems:"true" code:"invalid_proposal"`
	Quorum       firstQuorum     `json:"quorum" code:"invalid_proposal"`
	DeadlineMS   int64           `json:"deadline_ms,omitempty" minimum:"1" maximum:"253402300799000" code:"out_of_range"`
	DeadlineInMS int64           `json:"deadline_in_ms,omitempty" minimum:"1" maximum:"315360000000" code:"out_of_range"`
	AutoEvaluate bool            `json:"auto_evaluate,omitempty"`
	_            struct{}        `atMostOne:"deadline_ms,deadline_in_ms"`
}

// current is the body in the current form, without an absolute deadline.
func (b firstProposeBody) current() ProposeBody {
	out := ProposeBody{ID: b.ID, Action: b.Action, Vetoers: b.Vetoers, Quorum: b.Quorum.Quorum, TimeoutMS: b.DeadlineInMS, AutoEvaluate: b.AutoEvaluate}
	for _, v := range b.Voters {
		out.Voters = append(out.Voters, v.ID)
		if v.Weight > 1 {
			if out.Weights == nil {
				out.Weights = map[string]uint64{}
			}
			out.Weights[v.ID] = v.Weight
		}
	}
	return out
}

// firstQuorum is a quorum whose fraction may also be {"num":2,"den":3}.
type firstQuorum struct{ Quorum }

func (q *firstQuorum) UnmarshalJSON(raw []byte) error {
	var w struct {
		Type  string `json:"type"`
		Value struct {
			Num json.RawMessage `json:"num"`
			Den json.RawMessage `json:"den"`
		} `json:"value"`
	}
	if canon.Decode(raw, &w) != nil || w.Type != "fraction" || w.Value.Num == nil || w.Value.Den == nil {
		return q.Quorum.UnmarshalJSON(raw)
	}
	num, numErr := canon.Integer(w.Value.Num)
	den, denErr := canon.Integer(w.Value.Den)
	if numErr != nil || denErr != nil || num == 0 || num > den {
		return invalid("give a fraction above 0 and at most 1, in whole numbers", "the quorum is %.64s", raw)
	}
	q.Quorum = Rational(num, den)
	return nil
}

func (firstQuorum) JSONSchema() json.RawMessage {
	return json.RawMessage(`{
		"type": "object", "required": ["type", "value"], "additionalProperties": false,
		"properties": {"type": {"enum": ["count", "fraction"]}, "value": {"anyOf": [
			{"type": "number"}, {"type": "string"},
			{"type": "object", "properties": {"num": {"type": "integer"}, "den": {"type": "integer"}}, "required": ["num", "den"]}
		]}}
	}`)
}

// firstTerms are what only a round that was proposed in the first form can have.
type firstTerms struct {
	FreeID        string `json:"freeId,omitempty"`        // the id it was given, if that cannot be part of a name
	DeadlineFirst bool   `json:"deadlineFirst,omitempty"` // it times out at its deadline even if its quorum is met
}

// firstPropose keeps the first release's rule that an id is unique in the cluster.
func (s *step) firstPropose(b firstProposeBody) (any, error) {
	body, id := b.current(), cmp.Or(b.ID, s.ID)
	switch _, err := s.findFirst(id); codeOf(err) {
	case machine.CodeNotFound:
	case CodeAmbiguousID:
		return nil, idTaken(id)
	default:
		return nil, cmp.Or(err, idTaken(id))
	}
	if b.DeadlineMS != 0 {
		if body.TimeoutMS = b.DeadlineMS - int64(s.Now); body.TimeoutMS <= 0 {
			return nil, machine.Refuse(machine.CodeOutOfRange, "give a time that is still to come", "the deadline is %d, it is %d now", b.DeadlineMS, s.Now)
		}
	}
	terms := firstTerms{DeadlineFirst: body.TimeoutMS != 0}
	if !schema.Name.Match(id) {
		body.ID, terms.FreeID = "", id
	}
	result, err := s.open(body, terms)
	if err != nil {
		return nil, err
	}
	if terms.FreeID != "" && len(body.Weights) == 0 && !b.AutoEvaluate && body.TimeoutMS == 0 {
		return s.proposedInBothForms(result, false) // only the id kept the body from the current form
	}
	return s.firstResult(id, result)
}

func idTaken(id string) error {
	return machine.Refuse(machine.CodeAlreadyExists, "give the round another id", "there is a round %q", id)
}

// codeOf is the code of a refusal, and "" for any other error or none.
func codeOf(err error) string {
	if r, ok := machine.IsRefusal(err); ok {
		return r.Code
	}
	return ""
}

// findFirst is find for a request in the first form, whose ids may hold slashes.
func (s *step) findFirst(id string) (*record, error) {
	reserved, err := s.reserved(id)
	if err != nil {
		return nil, err
	}
	if r, err := machine.Load[record](s.Tx, keyRound+cmp.Or(reserved, id)); err != nil || r != nil {
		return r, err
	}
	return s.onlyRoundWith(id)
}

// firstRound names a round by its id, or by its name as the inbox and events give it.
type firstRound struct {
	RoundID string `json:"round_id" minLength:"1" maxLength:"257" pattern:"^[^\\x00-\\x1f\\x7f]*$"`
}

type firstVoteBody struct {
	firstRound
	Choice Choice `json:"choice" enum:"yes,no,abstain" code:"invalid_choice"`
	Reason string `json:"reason,omitempty" maxLength:"1024"`
}

type firstVetoBody struct {
	firstRound
	Reason string `json:"reason" maxLength:"1024" code:"veto_reason_required"`
}

func (b firstVetoBody) Check() error { return checkReason(b.Reason) }

func (s *step) firstVote(b firstVoteBody) (firstResult, error) {
	return s.firstAction(b.RoundID, func(name string) (Result, error) {
		return s.vote(VoteBody{RoundID: name, Choice: b.Choice, Reason: b.Reason})
	})
}

func (s *step) firstVeto(b firstVetoBody) (firstResult, error) {
	return s.firstAction(b.RoundID, func(name string) (Result, error) { return s.veto(VetoBody{RoundID: name, Reason: b.Reason}) })
}

func (s *step) firstEvaluate(b firstRound) (firstResult, error) {
	return s.firstAction(b.RoundID, func(name string) (Result, error) { return s.evaluate(EvaluateBody{RoundID: name}) })
}

func (s *step) firstAction(id string, do func(name string) (Result, error)) (firstResult, error) {
	r, err := s.findFirst(id)
	if err != nil {
		return firstResult{}, err
	}
	result, err := do(r.id())
	if err != nil {
		return firstResult{}, err
	}
	return s.firstResult(id, result)
}
