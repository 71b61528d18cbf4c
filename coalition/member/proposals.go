package member

import (
	"slices"
	"time"

	"github.com/deliberd/deliberd/coalition"
)

// proposal is a plan or a tension with the answers to it, as far as the member sees
// them ("Lifecycle rules and ordering", rules 5 and 9).
type proposal struct {
	subject     coalition.Subject
	set         string // of a plan
	assignments []coalition.Assignment
	tasks       []string
	deciders    []string
	deadline    string
	seq         uint64 // of a plan; a tension hides no task

	choice   string // that the consents so far agree on
	consents int
	state    proposalState
}

type proposalState int

const (
	proposalPending proposalState = iota
	proposalDecided
	proposalOver // refused, superseded or expired
)

func assigned(p coalition.Plan) (tasks []string) {
	for _, a := range p.Assignments {
		tasks = append(tasks, a.TaskID)
	}
	return tasks
}

// proposal is the latest revision of a plan or a tension; nil if the member saw none.
func (v *View) proposal(id string) *proposal {
	for _, p := range slices.Backward(v.proposals) {
		if p.subject.ID == id {
			return p
		}
	}
	return nil
}

// Alternatives reports whether two plans were proposed together, so that at most one of them is adopted.
func (v *View) Alternatives(planID, otherID string) bool {
	p, other := v.proposal(planID), v.proposal(otherID)
	return p != nil && other != nil && p != other && p.set != "" && p.set == other.set
}

func (v *View) proposed(seq uint64, said coalition.Propose) {
	for _, p := range said.Plans {
		v.reopen(seq, assigned(p)...) // whatever held them before is over, seen or not
	}
	for _, p := range said.Plans {
		v.submit(&proposal{
			subject: coalition.Subject{Kind: coalition.SubjectPlan, ID: p.PlanID, Revision: p.Revision}, set: said.ProposalSetID,
			assignments: p.Assignments, tasks: assigned(p), deciders: v.Charter.Deciders, deadline: said.DecisionDeadline, seq: seq,
		})
	}
}

// raised notes a tension. The plans that its options name differ on its tasks, so they
// hold them, also where the member was not shown that.
func (v *View) raised(t coalition.Tension) {
	for _, o := range t.Options {
		if plan := v.proposal(o.OptionID); plan != nil {
			plan.tasks = slices.Concat(plan.tasks, t.TaskIDs)
		}
	}
	subject := coalition.Subject{Kind: coalition.SubjectTension, ID: t.TensionID, Revision: t.Revision}
	v.submit(&proposal{subject: subject, tasks: t.TaskIDs, deciders: t.Deciders, deadline: t.DecisionDeadline})
}

func (v *View) submit(p *proposal) {
	v.supersede(func(old *proposal) bool { return old.subject.ID == p.subject.ID })
	v.proposals = append(v.proposals, p)
	for _, id := range p.tasks {
		v.update(id, func(t *Task) {
			t.beginPlanning()
			t.move(taskProposed, "")
		})
	}
}

// supersede ends the pending proposals that fit, and returns their tasks.
func (v *View) supersede(fits func(*proposal) bool) (tasks []string) {
	for _, p := range v.proposals {
		if p.state == proposalPending && fits(p) {
			p.state = proposalOver
			tasks = append(tasks, p.tasks...)
		}
	}
	return tasks
}

func holding(task string) func(*proposal) bool {
	return func(p *proposal) bool { return slices.Contains(p.tasks, task) }
}

// reopen sends tasks back to be planned anew, which ends the proposals about them.
func (v *View) reopen(seq uint64, tasks ...string) {
	for _, id := range tasks {
		v.update(id, func(t *Task) {
			t.seen = max(t.seen, seq)
			if t.Status != taskOpen {
				t.move(taskNegotiating, "")
			}
		})
		v.supersede(holding(id))
	}
}

func (v *View) expire(now time.Time) {
	v.reopen(0, v.supersede(func(p *proposal) bool { return past(p.deadline, now) })...)
}

// count notes an answer to a plan or a tension.
func (v *View) count(seq uint64, d coalition.Decide) {
	p := v.proposal(d.Subject.ID)
	if p == nil || p.subject != d.Subject {
		return
	}
	if !d.Consent || p.consents > 0 && p.choice != d.Choice {
		p.state = proposalOver
		v.reopen(seq, p.tasks...)
		return
	}
	p.choice = d.Choice
	if p.consents++; p.consents < len(p.deciders) {
		return
	}
	plan := v.proposal(d.Choice) // p itself, or the plan that a tension's option names
	if plan == nil || plan.state != proposalPending {
		plan = &proposal{}
	}
	p.state = proposalDecided
	for _, id := range p.tasks {
		v.assign(id, "")
	}
	v.adopt(plan)
}

// adopt puts a plan into force.
func (v *View) adopt(plan *proposal) {
	plan.state = proposalDecided
	v.supersede(func(other *proposal) bool { return plan.set != "" && other.set == plan.set })
	for _, a := range plan.assignments {
		v.assign(a.TaskID, a.Assignee)
	}
}

// assign notes that a task is decided; assignee is "" where the member cannot see who.
func (v *View) assign(task, assignee string) {
	v.supersede(holding(task))
	v.update(task, func(t *Task) { t.move(taskDecided, assignee) })
}

// infer learns from a commitment that its task was decided. If a plan still seems to be
// pending, some answers were hidden; where only one fits, it is the one that won.
func (v *View) infer(a coalition.Assignment) {
	fit := slices.DeleteFunc(slices.Clone(v.proposals), func(p *proposal) bool { return p.state != proposalPending || !slices.Contains(p.assignments, a) })
	if len(fit) == 1 {
		v.adopt(fit[0])
	}
	v.assign(a.TaskID, a.Assignee)
}
