package takeover

// A ticket has no text, because it outlives an erasure. What the timeline will say of its use is kept beside it, and
// leaves the state with the ticket or with the round, whichever goes first.

import (
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/handover"
	"github.com/deliberd/deliberd/machine"
)

const byAwaited = "A" // + the subject of an Agora round: the activity.Awaited

func (s *step) mayAwait(e machine.Event) bool {
	return s.Version >= feature.Changes && archive.Protocol(e.Type) == "agora"
}

// awaitPushes hears the opening of a decision, since its end has only hashes.
func (s *step) awaitPushes(a machine.Action, e machine.Event) error {
	if !s.mayAwait(e) {
		return nil
	}
	if awaited := activity.Await(a); awaited != nil {
		return machine.Save(s, byAwaited+e.Subject, awaited)
	}
	return nil
}

// settleAwaited hears the end of a decision, whose ticket must be issued by then.
func (s *step) settleAwaited(end machine.Event, summary *activity.Summary) error {
	if !s.mayAwait(end) {
		return nil
	}
	key := byAwaited + end.Subject
	awaited, err := machine.Load[activity.Awaited](s, key)
	if awaited == nil {
		return err
	}
	if t, err := s.ticket(end.Subject); err != nil {
		return err
	} else if t == nil {
		return s.Delete([]byte(key))
	}
	awaited.Summary = *summary
	return machine.Save(s, key, awaited)
}

func (s *step) logArrival(t *ticket, at handover.Target, w roundWithdrawals) error {
	awaited, err := machine.Load[activity.Awaited](s, byAwaited+t.Subject)
	if awaited != nil {
		awaited.Summary.By = w.remaining(awaited.Summary.By)
		s.emitSummary(t.Subject, t.Restricted, awaited.Arrival(at))
	}
	return err
}

// saveRetraction stores a ticket from which the actor has taken something back. The timeline hears if that has ended it.
func (s *step) saveRetraction(t *ticket) error {
	if err := s.changeTicket(t, retractedEvent, ""); err != nil || t.RetractedBy == "" {
		return err
	}
	awaited, err := machine.Load[activity.Awaited](s, byAwaited+t.Subject)
	if awaited != nil {
		s.emitSummary(t.Subject, t.Restricted, awaited.Retraction(s.Actor))
	}
	return err
}
