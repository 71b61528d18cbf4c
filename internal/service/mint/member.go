package mint

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/rules/mintconfig"
)

// OwnOwner is the owner of a seat's membership: a key of the seat's own that signs the charter and
// the seat's commitments, and nothing else. A person's key serves one participant in a Coalition,
// so the thing's owner signs holds instead.
func OwnOwner(key coalition.Key) member.Owner {
	return member.NewOwner(key, func(_ context.Context, q member.Question) (member.Reply, error) {
		if q.Subject.Kind == coalition.SubjectCharter || q.Subject.Kind == coalition.SubjectCommitment {
			return member.Yes, nil
		}
		return member.Undecided, nil
	})
}

// Sync takes one [Seat.Step] as a member whose owner is [OwnOwner]. It sets Participant, Send and
// Consent. Once the Coalition has ended it calls [Seat.Finish] instead, and reports that.
func (s *Seat) Sync(ctx context.Context, m *member.Member) (ended bool, err error) {
	s.Participant = m.Participant()
	s.Send = func(ctx context.Context, scope coalition.Scope, body any) error {
		_, err := m.SendScoped(ctx, scope, body)
		if err == nil && s.Sent != nil {
			s.Sent(body)
		}
		return err
	}
	s.Consent = func(ctx context.Context, commitment string) error {
		_, err := m.Decide(ctx, commitment)
		return err
	}
	view, err := m.View(ctx)
	if err != nil {
		return false, err
	}
	if view.Ended != "" {
		return true, s.Finish(ctx)
	}
	// Only offers and commitments need the charter accepted.
	if s.config.Template == mintconfig.Resource && slices.ContainsFunc(view.Questions, func(q member.Question) bool {
		return q.Subject.Kind == coalition.SubjectCharter && q.Answer == ""
	}) {
		_, err = m.AcceptCharter(ctx)
	}
	return false, errors.Join(err, s.Step(ctx, tasksOf(view)))
}

// Interval is how often a seat should take a step.
func (s *Seat) Interval() time.Duration {
	if s.config.Template == mintconfig.Device {
		return time.Duration(s.config.IntervalSeconds) * time.Second
	}
	return time.Second
}

func tasksOf(view member.View) (tasks []Task) {
	// A member is not shown others' assignments: a hidden task is theirs once no plan is open.
	hidden := lifecycle.StatusDecided
	if slices.ContainsFunc(view.Questions, func(q member.Question) bool { return q.Subject.Kind == coalition.SubjectPlan && !q.Closed }) {
		hidden = lifecycle.StatusProposed
	}
	for i, t := range view.Tasks {
		task := Task{Need: view.Needs[i], Scope: t.Scope, Status: lifecycle.Status(t.Status), Assignee: t.Assignee, Commitment: t.Commitment}
		if t.Status == "hidden" {
			task.Status = hidden
		}
		tasks = append(tasks, task)
	}
	return tasks
}
