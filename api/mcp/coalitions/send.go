package coalitions

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
)

// message is a payload with what decides who sees it.
type message struct {
	body  any
	tasks []string // that it is about
	only  []string // participants whom the caller has named
}

// accepted is where a message stands in the log.
type accepted struct {
	EventID string `json:"event_id"`
	Seq     uint64 `json:"seq"`

	body any // as it was sent, with its ids
}

func (a accepted) summary() string { return fmt.Sprintf("Accepted, as event %d of the log.", a.Seq) }

// send sends what compose makes of the seat as it is now. A message whose answer was
// lost goes out first, and is not sent twice when the caller repeats it.
func (c *call) send(ctx context.Context, coalitionID string, compose func(*seat) (message, error)) (accepted, error) {
	all, err := c.sendAll(ctx, coalitionID, func(_ context.Context, s *seat) ([]message, error) {
		m, err := compose(s)
		return []message{m}, err
	})
	if err != nil {
		return accepted{}, err
	}
	return all[0], nil
}

// sendAll is [call.send] for several messages. It stops at the first that is refused.
func (c *call) sendAll(
	ctx context.Context, coalitionID string, compose func(context.Context, *seat) ([]message, error),
) (out []accepted, err error) {
	err = c.signing(ctx, coalitionID, func(ctx context.Context, s *seat) error {
		if err := s.Resume(ctx); err != nil {
			return err
		}
		if err := s.look(ctx); err != nil {
			return err
		}
		all, err := compose(ctx, s)
		if err != nil {
			return err
		}
		for _, m := range all {
			at, err := c.deliver(ctx, s, m)
			if err != nil {
				return err
			}
			out = append(out, at)
		}
		return nil
	})
	return out, err
}

func (c *call) deliver(ctx context.Context, s *seat, m message) (accepted, error) {
	scope := s.scope(m)
	body, at, err := s.RepeatScoped(ctx, scope, m.body)
	if is(err, coalition.ScopeViolation) && len(m.only) == 0 { // it concerns something whose scope the member was not shown
		scope = coalition.Scope{Audience: coalition.Self}
		body, at, err = s.RepeatScoped(ctx, scope, m.body)
	}
	if err == nil && scope.Audience == coalition.Everybody {
		c.record(ctx, s, "", "accepted", at.EventID)
	}
	return accepted{at.EventID, at.Seq, body}, s.explainStatus(err, m.tasks)
}

// scope lets those see a message who see its tasks; where they differ, only the sender.
func (s *seat) scope(m message) coalition.Scope {
	if len(m.only) > 0 {
		return coalition.Scope{Audience: coalition.Participants, Participants: slices.Compact(slices.Sorted(slices.Values(append(m.only, s.Participant()))))}
	}
	scope := coalition.Scope{Audience: coalition.Everybody}
	for _, id := range m.tasks {
		t := s.view.Task(id)
		if t == nil || !restricted(*t) {
			continue
		}
		if scope.Audience != coalition.Everybody && !reflect.DeepEqual(scope, t.Scope) {
			return coalition.Scope{Audience: coalition.Self}
		}
		scope = t.Scope
	}
	scope.Participants = slices.DeleteFunc(slices.Clone(scope.Participants), func(p string) bool { return !slices.Contains(s.view.Members, p) })
	return scope
}

// restricted reports whether a task is known to be for some members only.
func restricted(t member.Task) bool {
	return t.Scope.Audience != "" && t.Scope.Audience != coalition.Everybody
}

// explainStatus adds to a stage_mismatch where things stand.
func (s *seat) explainStatus(err error, tasks []string) error {
	if s.view.Ended != "" {
		return advise(err, coalition.StageMismatch, "tell your user that the Coalition has ended")
	}
	if len(tasks) != 1 {
		return err
	}
	if t := s.view.Task(tasks[0]); t != nil && t.Waits != "" {
		return advise(err, coalition.StageMismatch, fmt.Sprintf("the task is %s and waits for %s; %s", t.Status, member.Printable(t.Waits, 200), lookAgain))
	}
	return err
}

// fixed composes a message that does not depend on the seat.
func fixed(m message) func(*seat) (message, error) {
	return func(*seat) (message, error) { return m, nil }
}

type answerArgs struct {
	CoalitionID string           `json:"coalition_id" is:"id26"`
	QueryID     string           `json:"query_id" minLength:"1" maxLength:"128" doc:"From pending_questions."`
	Result      coalition.Result `json:"result" doc:"yes, no, or a cost."`
}

func (c *call) answer(ctx context.Context, in answerArgs) (accepted, error) {
	return c.send(ctx, in.CoalitionID, func(s *seat) (message, error) {
		return message{body: coalition.Answer{QueryID: in.QueryID, Result: in.Result}, only: []string{s.Participant()}}, nil
	})
}

type offerArgs struct {
	CoalitionID string           `json:"coalition_id" is:"id26"`
	Target      coalition.Target `json:"target" doc:"A need and its task have the same id; my_view lists them."`
	Capacity    uint64           `json:"capacity,omitempty" minimum:"1" doc:"1 by default."`
	Cost        coalition.Cost   `json:"cost" doc:"What it would cost your user; money in minor units, such as cents."`
	ValidUntil  string           `json:"valid_until,omitempty" is:"rfc3339" maxLength:"40" doc:"24 hours from now by default."`
	Ext         json.RawMessage  `json:"ext,omitempty" type:"object" doc:"Fields that the Coalition's pack adds to offers."`
	OfferID     string           `json:"offer_id,omitempty" minLength:"1" maxLength:"128" doc:"Of an earlier offer of yours, to replace it. With a valid_until in the past, this withdraws it."`
}

type offered struct {
	accepted
	OfferID string `json:"offer_id"`
	Counts  bool   `json:"counts"` // the current charter is accepted
}

func (o offered) summary() string {
	if !o.Counts {
		return "Offer " + o.OfferID + " is recorded, but counts only after accept_charter."
	}
	return "Offer " + o.OfferID + " is recorded. The host plans from the offers."
}

func (c *call) offer(ctx context.Context, in offerArgs) (out offered, err error) {
	out.accepted, err = c.send(ctx, in.CoalitionID, func(s *seat) (message, error) {
		out.Counts = s.charterAccepted()
		return message{body: coalition.Offer{OfferID: in.OfferID, Target: in.Target, Capacity: in.Capacity, Cost: in.Cost, ValidUntil: in.ValidUntil, Ext: in.Ext}, tasks: []string{in.Target.ID}}, nil
	})
	if err == nil {
		out.OfferID = out.body.(coalition.Offer).OfferID
	}
	return out, err
}

type commitArgs struct {
	CoalitionID  string `json:"coalition_id" is:"id26"`
	TaskID       string `json:"task_id" is:"id26"`
	Status       string `json:"status" enum:"pending,withdrawn" doc:"pending makes a commitment, withdrawn takes one back."`
	CommitmentID string `json:"commitment_id,omitempty" is:"id26" doc:"With withdrawn only."`
	Revision     uint64 `json:"revision,omitempty" minimum:"1" doc:"With withdrawn only; the current one by default."`
}

type committed struct {
	accepted
	CommitmentID string `json:"commitment_id"`
	Status       string `json:"status"`
}

func (c committed) summary() string {
	next := map[string]string{"pending": "Ask your user with approve_commitment.", "approved": "Call report_done when the task is done."}
	return fmt.Sprintf("Commitment %s is %s. %s", c.CommitmentID, c.Status, cmp.Or(next[c.Status], "The task is planned anew."))
}

func (c *call) commit(ctx context.Context, in commitArgs) (committed, error) {
	withdraws := in.Status == "withdrawn"
	if withdraws != (in.CommitmentID != "") {
		return committed{}, refuse(coalition.SchemaInvalid, "status withdrawn needs a commitment_id, and status pending takes none")
	}
	at, err := c.send(ctx, in.CoalitionID, func(s *seat) (message, error) {
		if withdraws {
			q, _ := s.asked(in.CommitmentID) // the host refuses one that is not the caller's
			in.Revision = cmp.Or(in.Revision, q.Subject.Revision, 1)
		}
		return message{body: coalition.Commit{CommitmentID: in.CommitmentID, TaskID: in.TaskID, Status: in.Status, Revision: in.Revision}, tasks: []string{in.TaskID}}, nil
	})
	if err != nil {
		return committed{}, err
	}
	return committed{at, at.body.(coalition.Commit).CommitmentID, in.Status}, nil
}

type rippleArgs struct {
	CoalitionID string   `json:"coalition_id" is:"id26"`
	Change      string   `json:"change" minLength:"1" maxLength:"4000" doc:"What has changed."`
	Invalidates []string `json:"invalidates" is:"id26" maxItems:"256" uniqueItems:"true" doc:"The tasks that must be planned anew."`
	Only        []string `json:"only,omitempty" minLength:"1" maxLength:"128" maxItems:"64" doc:"Who sees it besides you; by default all who see the tasks."`
}

func (c *call) ripple(ctx context.Context, in rippleArgs) (accepted, error) {
	return c.send(ctx, in.CoalitionID, fixed(message{coalition.Ripple{Change: in.Change, Invalidates: in.Invalidates}, in.Invalidates, in.Only}))
}

type doneArgs struct {
	CoalitionID string               `json:"coalition_id" is:"id26"`
	TaskID      string               `json:"task_id" is:"id26"`
	Evidence    []coalition.Evidence `json:"evidence,omitempty" maxItems:"32" doc:"What shows that it was done."`
	Only        []string             `json:"only,omitempty" minLength:"1" maxLength:"128" maxItems:"64" doc:"Who sees it besides you; by default all who see the task."`
}

func (c *call) done(ctx context.Context, in doneArgs) (accepted, error) {
	return c.send(ctx, in.CoalitionID, fixed(message{coalition.Done{TaskID: in.TaskID, Evidence: in.Evidence}, []string{in.TaskID}, in.Only}))
}
