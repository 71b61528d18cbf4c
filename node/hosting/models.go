package hosting

import (
	"context"
	"encoding/json"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// modelCall is the body of POST /admin/coalitions/{id}/model-calls.
type modelCall struct {
	Seat    string `json:"seat,omitempty" minLength:"1" maxLength:"128"`
	Name    string `json:"name" pattern:"^[a-z0-9_.-]+$" maxLength:"58"`
	Status  string `json:"status" enum:"started,done,failed"`
	Args    string `json:"args,omitempty" is:"line" maxLength:"200"`
	Result  string `json:"result,omitempty" is:"line" maxLength:"200"`
	MS      uint64 `json:"ms,omitempty"`
	Started string `json:"started,omitempty" is:"id26"`
	Cost    uint64 `json:"cost,omitempty" maximum:"1000000000000"`
}

// ModelCall records the start or the end of a model call that the operator's own program
// makes for a Coalition. It refuses a start with budget_exhausted once the budget is spent.
func (s *Service) ModelCall(ctx context.Context, id string, body json.RawMessage) (host.Metered, error) {
	call := modelCall{}
	if err := coalition.Decode(body, &call); err != nil {
		return host.Metered{}, err
	}
	if call.Status == "started" && (call.Cost > 0 || call.Started != "" || call.MS > 0) {
		return host.Metered{}, machine.Refuse(machine.CodeMalformed, "report them with the status done or failed", "a start has no cost, ms or started")
	}
	if _, err := s.Coalitions(ctx, id); err != nil { // the action would take any voter's word
		return host.Metered{}, err
	}
	activity := screened(coalition.Tool{Seat: call.Seat, Agent: "hosted", Tool: "model:" + call.Name, Args: call.Args, Result: call.Result, Status: call.Status, MS: call.MS})
	if call.Seat == "" {
		activity.Seat, activity.Agent = coalition.HostParticipant, "gardener"
	}
	out, err := act(ctx, s, host.KindModelCall, host.ModelCall{Coalition: id, Activity: &activity, Started: call.Started, Cost: call.Cost})
	if err == nil && out.Event != "" {
		_, _ = s.speak(ctx, id, out.Event) // the cost is counted; the leader signs what is left
	}
	return out, err
}

// budgetHeader tells the Steward whether it may call a model: open or exhausted. A Steward
// that sees it may add "model_cost" to its answer, in the unit of [host.ModelCall].
const budgetHeader = "Coalition-Budget"

func budgetState(r host.Reader, id string) (string, error) {
	spending, err := r.Spending(id)
	if spending.Exhausted {
		return "exhausted", err
	}
	return "open", err
}

// cutModelCost takes model_cost out of a Steward's answer. What it cannot read it leaves to the strict reader.
func cutModelCost(answer []byte) (rest []byte, cost *uint64) {
	var fields map[string]json.RawMessage
	if canon.Decode(answer, &fields) != nil || json.Unmarshal(fields["model_cost"], &cost) != nil {
		return answer, nil
	}
	delete(fields, "model_cost")
	return canon.MustMarshal(fields), cost
}

// audited charges the Steward's model call. The leader signs its activity: doing so here
// would first ask the Steward about the host's message that is being judged.
func (s *Service) audited(ctx context.Context, m coalition.Message, cost uint64, begun time.Time) {
	call := host.ModelCall{Coalition: m.CoalitionID, Cost: cost}
	if watched, _ := s.watched(m.CoalitionID, ""); watched && m.Type != coalition.TypeTool && m.Scope.Audience == coalition.Everybody && s.mayRecord(m.CoalitionID) {
		call.Activity = &coalition.Tool{Seat: coalition.HostParticipant, Agent: "steward", Tool: "model:audit", Status: "done", MS: uint64(time.Since(begun).Milliseconds()), Refs: []string{}}
	}
	if call.Activity == nil && cost == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, recordTime)
	defer cancel()
	if _, err := act(ctx, s, host.KindModelCall, call); err != nil {
		s.cfg.Log.Debug("the Steward's model call was not charged", "coalition", m.CoalitionID, "err", err)
	}
}
