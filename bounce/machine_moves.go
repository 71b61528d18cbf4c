package bounce

import (
	"github.com/deliberd/deliberd/internal/rules/moves"
	"github.com/deliberd/deliberd/machine"
)

var _ = machine.DeclareQuery(table, "moves", moves.Summary, (*step).moves)

// moves tries every action in a run.
func (s *step) moves(p moves.Params) (moves.List, error) {
	h, err := s.readable(p.Subject)
	if err != nil {
		return moves.List{}, err
	}
	return moves.Accepted(s.Step, p.KID,
		moves.Of(KindPass, moves.Fields{"run": h.Run, "previous": h.Previous}).With(moves.Fields{"output": moves.Text}),
		moves.Of(KindAbort, moves.Fields{"run": h.Run}).With(moves.Fields{"reason": moves.Text}))
}
