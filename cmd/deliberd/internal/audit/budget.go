package audit

import (
	"context"

	"github.com/deliberd/deliberd/coalition/steward"
	"github.com/deliberd/deliberd/internal/base/canon"
)

// budgetHeader is how a node says whether the Coalition's model budget is open or exhausted.
// Nodes that do not send it refuse an answer with a cost.
const budgetHeader = "Coalition-Budget"

type chargedAnswer struct {
	steward.Answer
	ModelCost *uint64 `json:"model_cost,omitempty"`
}

// charged judges a message within a budget. Each model call is reported once, to the
// first node that gets its verdict.
func (s *service) charged(ctx context.Context, q steward.Question, budget string) (out chargedAnswer, err error) {
	out.EventID = q.EventID
	key, _ := canon.HexHash(q) // verdict refuses what has no hash
	if s.Cost > 0 && budget == "exhausted" && !s.verdicts.Contains(key) {
		out.Verdict.Action = steward.Allow
		return out, nil
	}
	if out.Verdict, err = s.verdict(ctx, q); err == nil && budget != "" && s.unreported.Remove(key) {
		out.ModelCost = &s.Cost
	}
	return out, err
}
