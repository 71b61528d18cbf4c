package acp

import (
	"github.com/deliberd/deliberd/internal/rules/moves"
	"github.com/deliberd/deliberd/machine"
)

var _ = machine.DeclareQuery(table, "moves", moves.Summary, (*step).moves)

// moves tries every action on a proposal.
func (s *step) moves(p moves.Params) (moves.List, error) {
	if _, err := s.load(p.Subject); err != nil {
		return moves.List{}, err
	}
	respond := func(response ResponseType) moves.Candidate {
		body := moves.Fields{"proposal_id": p.Subject, "response_type": response}
		return moves.Of(KindRespond, body).As(string(response)).With(moves.Fields{"confidence": 1})
	}
	resolve := func(outcome Outcome) moves.Candidate {
		body := moves.Fields{"proposal_id": p.Subject, "outcome": outcome}
		return moves.Of(KindResolve, body).As(string(outcome)).With(nil, moves.Fields{"note": moves.Text})
	}
	return moves.Accepted(s.Step, p.KID,
		respond(Endorse), respond(Challenge),
		resolve(Approved), resolve(Rejected),
		moves.Of(KindEscalate, moves.Fields{"proposal_id": p.Subject}))
}
