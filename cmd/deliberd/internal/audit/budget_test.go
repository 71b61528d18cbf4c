package audit

import (
	"fmt"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/steward"
	"github.com/deliberd/deliberd/internal/service/llm/modeltest"
)

func TestACallIsChargedOnceAndNoneIsMadeBeyondTheBudget(t *testing.T) {
	t.Parallel()
	s, server := start(t, modeltest.Always(modeltest.Say(`{"broken":[{"rule":"rude"}]}`)))
	for _, c := range []struct {
		cost                uint64
		event, budget, want string
	}{
		{7, "A", "open", "block 7, 1 calls"},
		{7, "A", "open", "block -, 1 calls"},
		{7, "A", "exhausted", "block -, 1 calls"},
		{7, "B", "exhausted", "allow -, 1 calls"},
		{7, "C", "", "block -, 2 calls"},
		{0, "D", "exhausted", "block 0, 3 calls"},
	} {
		s.Cost = c.cost
		got, err := s.charged(t.Context(), steward.Question{EventID: c.event, Message: steward.Message{Type: coalition.TypeObserve, Payload: []byte(chat)}}, c.budget)
		cost := "-"
		if got.ModelCost != nil {
			cost = fmt.Sprint(*got.ModelCost)
		}
		if text := fmt.Sprintf("%s %s, %d calls", got.Verdict.Action, cost, len(server.Requests("m"))); text != c.want || err != nil {
			t.Errorf("%+v: %s, %v", c, text, err)
		}
	}
}
