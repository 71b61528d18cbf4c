package member

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/service/phrase"
)

// Task is a need with what has become of it, as far as the member sees: plans show
// it its own tasks only, so another's is hidden until he commits to it.
type Task struct {
	ID       string `json:"task"`
	What     string `json:"description"`
	Status   string `json:"status"` // open, negotiating, proposed, decided, committed, done or hidden
	Assignee string `json:"assignee,omitempty"`
	Offers   int    `json:"offers"`
	Waits    string `json:"waits_for,omitempty"`
	// Commitment is the id of the active one.
	Commitment string `json:"commitment,omitempty"`
	// Revision counts the changes of status that the member saw. The host's is higher
	// if a plan has held the task for somebody else.
	Revision uint64 `json:"revision"`
	// Scope is that of the need, where the member was shown it.
	Scope coalition.Scope `json:"-"`

	seen uint64 // seq of the last event that said something of its status
}

const (
	taskOpen        = "open"
	taskNegotiating = "negotiating"
	taskProposed    = "proposed"
	taskDecided     = "decided"
	taskCommitted   = "committed"
	taskDone        = "done"
	taskHidden      = "hidden" // a plan may hold it for somebody else
)

// follow notes what an event does to tasks.
func (v *View) follow(e Event) {
	v.expire(e.at)
	switch said := e.Body.(type) {
	case coalition.Need:
		v.Tasks = append(v.Tasks, Task{ID: said.NeedID, What: said.Description, Status: taskOpen, Revision: 1, Scope: e.scope, seen: e.Seq})
	case coalition.Offer:
		v.costs[said.Target.ID+" "+e.From] = said.Cost
		v.update(said.Target.ID, func(t *Task) { t.Offers++ })
	case coalition.Query:
		v.update(said.TaskID, (*Task).beginPlanning)
	case coalition.Propose:
		v.proposed(e.Seq, said)
	case coalition.Tension:
		v.raised(said)
	case coalition.Commit:
		if said.Status == "withdrawn" {
			v.reopen(e.Seq, said.TaskID)
			return
		}
		v.infer(coalition.Assignment{TaskID: said.TaskID, Assignee: e.From})
		v.update(said.TaskID, func(t *Task) { t.Commitment = said.CommitmentID })
	case coalition.Ripple:
		v.reopen(e.Seq, said.Invalidates...)
	case coalition.Done:
		v.update(said.TaskID, func(t *Task) { t.move(taskDone, e.From) })
	case coalition.Decide:
		v.decided(e.Seq, said)
	}
}

func (v *View) decided(seq uint64, d coalition.Decide) {
	switch d.Subject.Kind {
	case coalition.SubjectPlan, coalition.SubjectTension:
		v.count(seq, d)
	case coalition.SubjectTask:
		if !d.Consent {
			v.reopen(seq, d.Subject.ID)
		}
	case coalition.SubjectCommitment:
		if t := v.committedBy(d.Subject.ID); t != nil && d.Consent {
			t.move(taskCommitted, t.Assignee)
		} else if t != nil {
			v.reopen(seq, t.ID)
		}
	}
}

// committedBy is the task whose active commitment has this id; nil if there is none.
func (v *View) committedBy(commitment string) *Task {
	if i := slices.IndexFunc(v.Tasks, func(t Task) bool { return t.Commitment == commitment }); i >= 0 {
		return &v.Tasks[i]
	}
	return nil
}

// Task is the task with this id; nil if the member sees none.
func (v *View) Task(id string) *Task {
	if i := slices.IndexFunc(v.Tasks, func(t Task) bool { return t.ID == id }); i >= 0 {
		return &v.Tasks[i]
	}
	return nil
}

func (v *View) update(task string, f func(*Task)) {
	if t := v.Task(task); t != nil {
		f(t)
	}
}

func (t *Task) beginPlanning() {
	if t.Status == taskOpen {
		t.move(taskNegotiating, "")
	}
}

// move changes a task's status and who does it.
func (t *Task) move(status, assignee string) {
	if t.Status != status {
		t.Revision++
	}
	t.Status, t.Assignee = status, assignee
	if assignee == "" {
		t.Commitment = ""
	}
}

// wait says what everything waits for at a time.
func (v *View) wait(now time.Time) {
	v.expire(now)
	v.Queries = slices.DeleteFunc(v.Queries, func(q Query) bool { return v.Ended != "" || q.Until.Before(now) })
	for i := range v.Questions {
		q := &v.Questions[i]
		deciders, open := v.deciders(q)
		if q.Closed = !open || v.Ended != ""; !q.Closed {
			q.Waits = slices.DeleteFunc(slices.Clone(deciders), func(d string) bool { return slices.Contains(q.Decided, d) })
		}
	}
	for i := range v.Tasks {
		t := &v.Tasks[i]
		if v.hides(t) {
			t.Status = taskHidden
		}
		if v.Ended == "" {
			t.Waits = t.waitsFor()
		}
	}
}

// deciders are who is asked a question, and whether it still takes answers.
func (v *View) deciders(q *Question) (who []string, open bool) {
	switch q.Subject.Kind {
	case coalition.SubjectCharter:
		return v.Members, true
	case coalition.SubjectCommitment:
		return []string{q.Participant}, q.Answer == "" && v.committedBy(q.Subject.ID) != nil
	}
	p := v.proposal(q.Subject.ID)
	return p.deciders, p.state == proposalPending
}

// hides reports whether a plan may hold a task for somebody else.
func (v *View) hides(t *Task) bool {
	switch t.Status {
	case taskOpen, taskNegotiating:
		return slices.ContainsFunc(v.proposals, func(p *proposal) bool { return p.state != proposalOver && t.seen < p.seq })
	case taskProposed: // by a plan that has lost to another
		return !slices.ContainsFunc(v.proposals, func(p *proposal) bool { return p.state == proposalPending && holding(t.ID)(p) })
	}
	return t.Assignee == ""
}

func (t *Task) waitsFor() string {
	switch {
	case t.Status == taskOpen && t.Offers == 0:
		return "offers"
	case t.Status == taskOpen || t.Status == taskNegotiating:
		return "a plan"
	case t.Status == taskProposed:
		return "the deciders"
	case t.Status == taskDecided && t.Commitment == "":
		return t.Assignee + " to commit"
	case t.Status == taskDecided:
		return "the owner of " + t.Assignee + " to approve"
	case t.Status == taskCommitted:
		return t.Assignee + " to do it"
	}
	return ""
}

func past(deadline string, now time.Time) bool {
	at, err := coalition.ParseTime(deadline)
	return err == nil && at.Before(now)
}

// charterTerms are what a member accepts with the charter besides its goal.
func charterTerms(c coalition.Charter) []string {
	var out []string
	for _, r := range c.Rules {
		out = append(out, "rule: "+r)
	}
	if c.Budget != nil {
		out = append(out, fmt.Sprintf("budget: %d %s, in hundredths", c.Budget.Amount, c.Budget.Currency))
	}
	if len(c.CountTrusted) > 0 {
		out = append(out, "trusted to count what private sets share: "+strings.Join(c.CountTrusted, ", "))
	}
	return append(out, "decided by "+strings.Join(c.Deciders, ", "), "ends on "+phrase.Instant(c.Deadline))
}

// Terms say for people when tasks are to be done, and at what cost.
func (v *View) Terms(assignments ...coalition.Assignment) []string {
	var out []string
	for _, a := range assignments {
		text := a.Assignee + ": " + v.task(a.TaskID)
		for _, n := range v.Needs {
			if n.NeedID == a.TaskID {
				text += ", " + phrase.Period(n.Window.Start, n.Window.End, false)
			}
		}
		if c := v.Offered(a.TaskID, a.Assignee); c != nil {
			text += " (" + phrase.Cost(*c) + ")"
		}
		out = append(out, text)
	}
	return out
}

// Offered is the cost in a participant's latest offer for a task; nil if the member saw none.
func (v *View) Offered(task, participant string) *coalition.Cost {
	if c, ok := v.costs[task+" "+participant]; ok {
		return &c
	}
	return nil
}
