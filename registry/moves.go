package registry

import (
	"github.com/deliberd/deliberd/internal/rules/moves"
	"github.com/deliberd/deliberd/machine"
)

var _ = machine.DeclareQuery(table, "moves", moves.Summary, (*step).moves)

// moves tries every answer to a pending reset, which its claim names, or to a pending change of a record.
func (s *step) moves(p moves.Params) (moves.List, error) {
	reset, err := s.pendingReset(p.Subject)
	if err != nil {
		return moves.List{}, err
	}
	if reset != nil {
		return moves.Accepted(s.Step, p.KID,
			moves.Of(KindAgreeReset, moves.Fields{"claim": reset.Claim, "owners": reset.Owners, "at_ms": reset.At}),
			moves.Of(KindWithdrawDomain, moves.Fields{"reset": reset.Claim}))
	}
	c, err := s.openedChange(p.Subject)
	if err != nil {
		return moves.List{}, err
	}
	change, err := s.compared(DomainChange{Domain: c.Domain, SHA256: c.SHA256})
	if err != nil {
		return moves.List{}, err
	}
	return moves.Accepted(s.Step, p.KID,
		moves.Of(KindSetDomain, moves.Fields{"record": change.Record, "previous": change.Previous}),
		moves.Of(KindWithdrawDomain, moves.Fields{"change": c.SHA256}))
}
