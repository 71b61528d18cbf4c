package member

import (
	"fmt"
	"testing"
	"time"

	"github.com/deliberd/deliberd/coalition"
)

func TestTheViewFollowsPlansThatItSeesOnlyInPart(t *testing.T) {
	const gone, coming = "2020-01-01T00:00:00Z", "2040-01-01T00:00:00Z"
	plan := func(id string, tasks ...string) coalition.Plan {
		p := coalition.Plan{PlanID: id, Revision: 1}
		for _, task := range tasks {
			p.Assignments = append(p.Assignments, coalition.Assignment{TaskID: task, Assignee: "ada"})
		}
		return p
	}
	propose := func(deadline string, plans ...coalition.Plan) any {
		return coalition.Propose{ProposalSetID: plans[0].PlanID, Plans: plans, DecisionDeadline: deadline}
	}
	decide := func(id string, yes bool) any {
		return coalition.Decide{Subject: coalition.Subject{Kind: coalition.SubjectPlan, ID: id, Revision: 1}, Choice: id, Consent: yes}
	}
	for name, c := range map[string]struct {
		events []any
		want   string // the statuses of tasks A and B, and the open plans
	}{
		"expired":                 {[]any{propose(gone, plan("P", "A"))}, "negotiating open []"},
		"proposed after that":     {[]any{propose(gone, plan("P", "A")), propose(coming, plan("Q", "A"))}, "proposed hidden [Q]"},
		"another plan won":        {[]any{propose(coming, plan("P", "A"), plan("Q", "B")), decide("Q", true)}, "hidden decided []"},
		"decided by hidden votes": {[]any{propose(gone, plan("P", "A", "B")), coalition.Commit{CommitmentID: "C", TaskID: "A", Status: "pending"}}, "decided decided []"},
		"one of two refused":      {[]any{propose(coming, plan("P", "A"), plan("Q")), decide("P", false)}, "negotiating hidden [Q]"},
	} {
		m, v := &Member{seat: seat{Participant: "ada"}}, View{}
		for i, body := range append([]any{coalition.Charter{Deciders: []string{"ada"}}, coalition.Need{NeedID: "A"}, coalition.Need{NeedID: "B"}}, c.events...) {
			v.add(m, Event{Seq: uint64(i + 1), From: "ada", Body: body})
		}
		v.wait(time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC))
		var open []string
		for _, q := range v.Questions {
			if q.Subject.Kind == coalition.SubjectPlan && !q.Closed {
				open = append(open, q.Subject.ID)
			}
		}
		if got := fmt.Sprint(v.Tasks[0].Status, " ", v.Tasks[1].Status, " ", open); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}
