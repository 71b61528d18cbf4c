package agora

import (
	"encoding/json"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// A proposal, a list, the inbox and an agent's dissents are requested alike in both releases,
// by JSON-RPC or on the command line. From version 2 on their answers therefore carry
// the first release's fields too. Where both have a field, it has the current value.

// Apply implements machine.Machine.
func (m Machine) Apply(tx machine.Tx, ctx machine.Ctx, c machine.Call) (any, []machine.Event, error) {
	answer, events, err := m.Base.Apply(tx, ctx, c)
	if b, proposed := c.Body.(ProposeBody); proposed && err == nil && ctx.Version >= feature.RoundIDs {
		answer, err = (&step{&machine.Step{Tx: tx, Ctx: ctx}}).proposedInBothForms(answer.(Result), len(b.Weights) > 0)
	}
	return answer, events, err
}

// Queries implements machine.Machine.
func (m Machine) Queries() []machine.Query {
	queries := m.Base.Queries()
	for i, q := range queries {
		queries[i].Run = func(tx machine.Tx, ctx machine.Ctx, reader string, params json.RawMessage) (any, error) {
			answer, err := q.Run(tx, ctx, reader, params)
			if err != nil || ctx.Version < feature.RoundIDs {
				return answer, err
			}
			s := &step{&machine.Step{Tx: tx, Ctx: ctx}}
			switch p, _ := q.Decode(params); answer := answer.(type) {
			case Page:
				if p := p.(ListParams); p.Status == "" && p.Outcome == "" {
					return s.pageInBothForms(answer)
				}
			case DissentPage:
				if p.(DissentsParams).AgentID != "" {
					return s.dissentsInBothForms(answer)
				}
			}
			return answer, nil
		}
	}
	return queries
}

type bothTally struct {
	Tally
	firstTally
}

type bothResult struct {
	Result
	ID    string    `json:"round_id"`
	Tally bothTally `json:"tally"`
}

func (s *step) proposedInBothForms(result Result, weighted bool) (bothResult, error) {
	row, err := s.firstRow(result.RoundID, weighted)
	return bothResult{result, row.ID, bothTally{result.Tally, row.Tally}}, err
}

type bothRow struct {
	Row
	firstRowFields
	Tally bothTally `json:"tally"`
}

type bothPage struct {
	Page
	Rounds []bothRow `json:"rounds"`
}

func (s *step) pageInBothForms(page Page) (bothPage, error) {
	out := bothPage{page, []bothRow{}}
	for _, current := range page.Rounds {
		row, err := s.firstRow(current.RoundID, false)
		if err != nil {
			return out, err
		}
		out.Rounds = append(out.Rounds, bothRow{current, row.firstRowFields, bothTally{current.Tally, row.Tally}})
	}
	return out, nil
}

type bothDissent struct {
	DissentRecord
	ID       string `json:"round_id"`
	Agent    string `json:"agent_id"`
	Resolved int64  `json:"resolved_at_ms"`
}

type bothDissentPage struct {
	DissentPage
	Dissents []bothDissent `json:"dissents"`
}

func (s *step) dissentsInBothForms(page DissentPage) (bothDissentPage, error) {
	first, err := s.firstDissentPage(page)
	out := bothDissentPage{page, []bothDissent{}}
	for i, d := range first.Dissents {
		out.Dissents = append(out.Dissents, bothDissent{page.Dissents[i], d.RoundID, d.AgentID, d.ResolvedAt})
	}
	return out, err
}

type bothContext struct {
	askContext
	Proposer string     `json:"proposer_id"`
	Hash     string     `json:"action_hash"`
	Tally    bothTally  `json:"tally"`
	Vetoed   *firstVeto `json:"vetoed,omitempty"`
}

func (s *step) contextInBothForms(r *record, c askContext) (bothContext, error) {
	tally, err := s.firstTally(r, false)
	both := bothContext{askContext: c, Proposer: c.ProposerID, Hash: c.ActionHash, Tally: bothTally{c.Tally, tally}}
	if c.Veto != nil {
		both.Vetoed = &firstVeto{c.Veto.AgentID, c.Veto.Reason}
	}
	return both, err
}
