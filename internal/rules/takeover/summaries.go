package takeover

import (
	"cmp"
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
)

// A decision's summary is in the state only while that is open.
const bySummary = "g" // + subject, NUL, protocol: the activity.Summary

func summaryKey(e machine.Event) string { return bySummary + name(e.Subject, archive.Protocol(e.Type)) }

// openSummary notes what a new decision is about. A call's offer must be bound by then.
func (s *step) openSummary(a machine.Action, e machine.Event) error {
	if s.Version < feature.Activity {
		return nil
	}
	summary := activity.Opened(s.Version, archive.Protocol(e.Type), a)
	var err error
	if summary.Owner, err = s.ownerOf(a.Actor); err != nil {
		return err
	}
	if summary.ToolCall && summary.Run == "" {
		offer, err := standingFrom(s.Tx, e.Subject, e.Type)
		if err != nil {
			return err
		} else if offer != nil {
			summary.Run = offer.Run
		}
	}
	if summary.ToolCall {
		err = s.Put(waitingKey(e, &summary), []byte{1})
	}
	return cmp.Or(err, machine.Save(s, summaryKey(e), summary), s.awaitPushes(a, e))
}

// closeSummary hears an event that may have ended a decision.
func (s *step) closeSummary(e machine.Event) error {
	summary, err := machine.Load[activity.Summary](s, summaryKey(e))
	if summary == nil {
		return err
	}
	data, err := canon.Marshal(e.Data)
	if err != nil || !summary.Conclude(data) {
		return err
	}
	return s.logSummary(e, summary)
}

// summarizeWithdrawn is closeSummary for the events with which the actor has withdrawn a decision.
func (s *step) summarizeWithdrawn(events []machine.Event) error {
	at := slices.IndexFunc(events, func(e machine.Event) bool { return approval.Decides(e.Type) })
	if at < 0 {
		return nil
	}
	summary, err := machine.Load[activity.Summary](s, summaryKey(events[at]))
	if summary == nil {
		return err
	}
	summary.Result, summary.By = activity.Withdrawn, []string{s.Actor}
	return s.logSummary(events[at], summary)
}

// logSummary moves a summary from the state to the log, for the readers of the event that has ended its decision.
func (s *step) logSummary(end machine.Event, summary *activity.Summary) error {
	s.emitSummary(end.Subject, end.Restricted, summary)
	return cmp.Or(s.Delete(waitingKey(end, summary)), s.Delete([]byte(summaryKey(end))), s.settleAwaited(end, summary))
}

func (s *step) emitSummary(subject string, restricted bool, summary *activity.Summary) {
	s.Events = append(s.Events, machine.Event{
		Type: activity.ConcludedEvent, Subject: subject, To: []string{summary.Actor}, Restricted: restricted, Data: summary,
	})
}

// endStanding removes a standing approval or an offer, and logs that with an event of this type.
func (s *step) endStanding(r *standingRecord, event, by, reason string) error {
	end := revoked{Gate: r.Gate, By: by, Reason: reason}
	owner, err := s.ownerOf(r.Gate)
	if s.Version >= feature.Activity {
		end.Owner, end.Run, end.Project, end.Domain = owner, r.Run, r.Project, r.Terms.Domain
		end.Title = activity.ScopesTitle(r.Tool, r.Scopes)
	}
	s.tell(r, event, end)
	return cmp.Or(err, s.removeStanding(r))
}

// dropStanding removes what has ended without anybody's action. Only the timeline notes that.
func (s *step) dropStanding(r *standingRecord, reason string) error {
	if r.By == nil || s.Version < feature.Activity {
		return s.removeStanding(r)
	}
	return s.endStanding(r, activity.EndedEvent, "", reason)
}
