package host

import (
	"errors"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// prefixSpent begins the key of a Coalition's [Spending]; its id follows.
const prefixSpent = "spent/"

// KindModelCall meters the model calls that are made for a Coalition. The calls themselves happen outside the state machine.
var KindModelCall = machine.DeclareAction(table, "model_call", openers, "Record the start or the end of a model call, and charge its cost to a Coalition's budget.",
	(*step).modelCall, machine.Since(feature.ModelBudget))

// ModelCall is the body of coalition.model_call.
type ModelCall struct {
	Coalition string          `json:"coalition" is:"ulid"`
	Activity  *coalition.Tool `json:"activity,omitempty" doc:"What members are shown. A start is refused once the budget is spent."`
	Started   string          `json:"started,omitempty" is:"id26" doc:"With an end: the event of the start."`
	Cost      uint64          `json:"cost,omitempty" maximum:"1000000000000" doc:"In millionths of the budget's minor unit."`
}

// Spending is what a Coalition's model calls have cost, in millionths of the minor unit of
// its budget: one call may cost much less than a cent.
type Spending struct {
	Spent uint64 `json:"spent"`
	Calls uint64 `json:"calls"` // that have ended
	// Exhausted says that the charter has a budget, and that Spent has reached it.
	Exhausted bool `json:"exhausted"`
}

// Metered is the answer of coalition.model_call.
type Metered struct {
	Spending
	Event string `json:"event,omitempty"` // of the activity; "": the host leaves it out
}

// Spending judges by the present charter, so a revision with a larger budget allows calls again.
func (r Reader) Spending(id string) (out Spending, err error) {
	if _, err := machine.Read(r.Tx, prefixSpent+id, &out); err != nil {
		return out, err
	}
	view, err := r.View(id)
	if err != nil {
		return out, err
	}
	charter, err := view.Charter()
	out.Exhausted = charter != nil && charter.Budget != nil && out.Spent/1_000_000 >= charter.Budget.Amount
	return out, err
}

// modelCall may come from any voter too, since each asks the Steward for itself.
func (s *step) modelCall(b ModelCall) (out Metered, err error) {
	r, err := s.room(b.Coalition)
	if _, notVoter := s.voters(); err == nil && (notVoter != nil || r == nil) {
		r, err = s.directed(b.Coalition)
	}
	if err != nil {
		return out, err
	}
	if r.Ended {
		return out, machine.Refuse(CodeEnded, "make no more calls for it", "the Coalition is dissolved")
	}
	read := Reader{Tx: s.Tx, Now: s.Now}
	before, err := read.Spending(r.ID)
	if err != nil {
		return out, err
	}
	if out.Spending = before; b.Activity != nil && b.Activity.Status == "started" {
		if before.Exhausted {
			return out, machine.Refuse(string(coalition.BudgetExhausted), "continue without the model, or revise the charter's budget", "the Coalition's model budget is spent")
		}
	} else { // a call that was under way counts, even beyond the budget
		if err := machine.Save(s.Tx, prefixSpent+r.ID, Spending{Spent: min(before.Spent+b.Cost, canon.MaxInteger), Calls: before.Calls + 1}); err != nil {
			return out, err
		}
		if out.Spending, err = read.Spending(r.ID); err != nil {
			return out, err
		}
	}
	if b.Activity != nil {
		if out.Event, err = s.noteActivity(r, *b.Activity, b.Started); err != nil {
			return out, err
		}
	}
	if out.Exhausted && !before.Exhausted {
		_, err = s.noteActivity(r, coalition.Tool{Seat: coalition.HostParticipant, Agent: "host", Tool: "model:budget", Result: string(coalition.BudgetExhausted), Status: "failed", Refs: []string{}}, "")
	}
	return out, errors.Join(err, s.reschedule(r), s.saveRoom(r))
}

// noteActivity has the host announce an activity, unless that would crowd out its other messages.
func (s *step) noteActivity(r *roomRecord, activity coalition.Tool, cause string) (event string, err error) {
	if waiting, err := machine.Count(s.Tx, prefixPending+r.ID+"/", MaxPending/2); err != nil || waiting == MaxPending/2 {
		return "", err
	}
	m, err := s.note(r, &utterance{Until: s.Now + SignWithin, Envelope: coalition.Envelope{
		Type: coalition.TypeTool, Scope: coalition.Scope{Audience: coalition.Everybody}, CausationID: cause, Payload: canon.MustMarshal(activity),
	}})
	return m.EventID, err
}
