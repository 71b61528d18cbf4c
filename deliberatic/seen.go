package deliberatic

import (
	"github.com/deliberd/deliberd/machine"
)

// checkSeenAnswer refuses a confirmation or a review that states the answer "allow" for a winner
// with another. Only a node says which answer belongs to a position's id, so a yes that is to hold
// without the nodes must state it.
func (s *step) checkSeenAnswer(winner, answer string) error {
	if answer == "" {
		return nil
	}
	want, _ := AnswerHash([]byte(allow)) // a constant
	if arg, err := s.argument(s.round.ID, winner); err != nil || arg.canWin() && arg.AnswerHash == want {
		return err
	}
	return machine.Refuse(CodeOtherWinner, "read the round again, from a node that you trust",
		"round %s has no position %q with the answer %s", s.round.ID, winner, allow)
}
