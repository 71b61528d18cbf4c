package deliberatic

import (
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
)

// checkSeen refuses an answer that names another task than the round's.
func (s *step) checkSeen(callSHA256, contentSHA256 string) error {
	request := s.state.Approval
	if request == nil && callSHA256+contentSHA256 != "" {
		task := s.round.Task
		if len(task) == 0 {
			task = []byte(approval.NoAction)
		}
		request = approval.Request(s.round.Opener, task, 0)
		if request.CallSHA256 != callSHA256 && s.Version >= feature.CanonicalTasks {
			s.Work.Spend(len(task) / 50)
			text, err := canon.Canonicalize(task)
			if err != nil {
				return err
			}
			request = approval.Request(s.round.Opener, text, 0)
		}
	}
	return approval.CheckSeen(request, callSHA256, contentSHA256)
}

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
