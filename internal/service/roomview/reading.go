package roomview

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
)

// Reading is what a member sees of a Coalition: the signed log, and the host's overview if it fits the log.
type Reading struct {
	View member.View
	Room *Overview // nil outside rooms, and if there is a Doubt
	// Doubt says that the host's overview is missing, or how it contradicts the log.
	Doubt string
}

// Source is a [member.Member].
type Source interface {
	Participant() string
	View(context.Context) (member.View, error)
	RoomOverview(context.Context) (json.RawMessage, error)
}

// attempts allows for a room that moves on between reading its overview and reading its log.
const attempts = 4

// Read fetches the overview and the log, and checks one against the other.
func Read(ctx context.Context, m Source) (r Reading, err error) {
	if r.View, err = m.View(ctx); err != nil || !r.View.InRoom || !slices.Contains(r.View.Members, m.Participant()) {
		return r, err
	}
	for range attempts {
		if r.Room = fetch(ctx, m); r.Room == nil {
			r.Doubt = "the host did not send it, so the event's time and the names are unknown"
			return r, ctx.Err()
		}
		if r.View, err = m.View(ctx); err != nil {
			return r, err
		}
		if r.Doubt = r.contradiction(m.Participant()); r.Doubt == "" {
			return r, nil
		}
	}
	r.Room = nil
	return r, nil
}

// fetchTime leaves a caller time to continue with the log alone.
const fetchTime = 20 * time.Second

func fetch(ctx context.Context, m Source) *Overview {
	ctx, cancel := context.WithTimeout(ctx, fetchTime)
	defer cancel()
	text, _ := m.RoomOverview(ctx) // after an error there is none
	return Parse(text)
}

// Parse is nil unless the text is an overview.
func Parse(text json.RawMessage) *Overview {
	o := new(Overview)
	if json.Unmarshal(text, o) != nil || o.Digest == "" {
		return nil
	}
	return o
}

// contradiction compares what the log tells a member: the open subjects, the jobs' titles, their own
// assignments and everybody's commitments.
func (r Reading) contradiction(me string) string {
	if r.Room.You.Seat != me {
		return "it is for another member"
	}
	asked := r.Asked()
	if len(asked) != len(r.Room.You.Signs) {
		return "it asks for a signature that the log does not"
	}
	shownAsMine := map[string]bool{}
	for _, job := range r.Room.Jobs {
		for _, place := range job.Places {
			task := r.View.Task(place.NeedID)
			mine := place.Seat == me
			switch {
			case place.State == "open" || place.State == "wanted":
				continue
			case place.State == "proposed" && task != nil && (task.Status == "open" || task.Status == "negotiating"):
				continue // a corrected job is kept for its taker until it has a plan
			case task == nil || task.What != job.Title:
				return "it shows a job that the log does not have"
			// An event that the member cannot see may have ended a commitment, and led to a new proposal.
			case place.State != "proposed" && place.Seat != "" && task.Commitment != "" && task.Assignee != place.Seat:
				return "it gives a job to somebody other than the member who has committed to it"
			case mine && task.Assignee != me && task.Status != "proposed":
				return "it gives you a job that no plan gives you"
			}
			shownAsMine[place.NeedID] = mine
		}
	}
	for _, q := range asked {
		if slices.ContainsFunc(q.Tasks, func(id string) bool { return !shownAsMine[id] }) {
			return "it leaves out a job that you would sign for"
		}
	}
	return ""
}

// Asked are the log's open questions that agreeing to the overview answers, the charter first.
func (r Reading) Asked() (all []member.Question) {
	for _, q := range r.View.Questions {
		switch {
		case !r.Shows(q) || !slices.Contains(q.Waits, q.Participant):
		case q.Subject.Kind == coalition.SubjectCharter:
			all = slices.Insert(all, 0, q)
		case q.Subject.Kind == coalition.SubjectPlan || q.Subject.Kind == coalition.SubjectCommitment:
			all = append(all, q)
		}
	}
	return all
}

// Shows reports whether a question is about the overview, and not for example about an alternative plan.
func (r Reading) Shows(q member.Question) bool {
	subject := Subject{string(q.Subject.Kind), q.Subject.ID, q.Subject.Revision}
	return r.Room != nil && slices.Contains(r.Room.You.Signs, subject)
}
