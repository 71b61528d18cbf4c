package conform

import (
	"time"

	"github.com/deliberd/deliberd/internal/sys/sleep"
)

// decisions is C-15.
func decisions(r *run) {
	p, other := r.people[0], r.people[1]
	p.refused("bad_signature", p.decision(p.agent, "charter", r.coalition, 1, true, ""))
	p.refused("stale_subject", p.decision(p.owner, "charter", r.coalition, 2, true, ""))
	p.refused("not_authorized", p.yes("charter", r.coalition))

	task := r.task()
	plan := r.plan(task, never)
	p.refused("stale_subject", p.decision(p.owner, "plan", plan, 2, true, ""))
	p.send(p.yes("plan", plan))
	p.refused("not_authorized", p.yes("plan", plan))
	other.send(other.yes("plan", plan))
	id := newID()
	p.send(p.commit(id, task))
	p.send(p.decision(p.owner, "commitment", id, 1, false, ""))
	p.refused("stage_mismatch", p.done(task))

	r.split(task)
	r.late(task)
	r.replanned(r.task())
}

// split: two deciders choose different options, and nothing is decided.
func (r *run) split(task string) {
	p, other := r.people[0], r.people[1]
	tension := text(r.emit("tension", object{
		"task_ids": []string{task}, "options": []object{{"option_id": "o1", "summary": "First"}, {"option_id": "o2", "summary": "Second"}},
		"tradeoffs": []any{}, "deciders": []string{p.id, other.id}, "decision_deadline": never,
	}, public), "payload", "tension_id")
	together(
		func() { p.send(p.decision(p.owner, "tension_option", tension, 1, true, "o1")) },
		func() { other.send(other.decision(other.owner, "tension_option", tension, 1, true, "o2")) },
	)
	p.refused("stage_mismatch", p.commit(newID(), task))
}

// late: a decision after its deadline does not count, and the task can be planned again.
func (r *run) late(task string) {
	p := r.people[0]
	deadline := time.Now().Add(time.Second)
	plan := r.plan(task, deadline.UTC().Format("2006-01-02T15:04:05.000000+00:00"))
	_ = sleep.For(r.ctx, time.Until(deadline)+50*time.Millisecond)
	p.refused("deadline_exceeded", p.yes("plan", plan))
	r.query(task)
}

// replanned: a ripple opens a committed task again, and the new plan needs a new
// commitment with a new consent.
func (r *run) replanned(task string) {
	p, other := r.people[0], r.people[1]
	plan := r.plan(task, never)
	p.send(p.yes("plan", plan))
	p.refused("stage_mismatch", p.commit(newID(), task))
	r.calls.client.CloseIdleConnections() // consents outlive connections
	other.send(other.yes("plan", plan))
	old, fresh := newID(), newID()
	p.send(p.commit(old, task))
	p.send(p.yes("commitment", old))
	p.send(p.event("ripple", object{"change": "Update", "invalidates": []string{task}}))
	p.refused("stage_mismatch", p.done(task))
	r.agree("plan", r.plan(task, never))
	p.refused("stale_subject", p.yes("commitment", old))
	p.send(p.commit(fresh, task))
	p.refused("stage_mismatch", p.done(task))
	p.send(p.yes("commitment", fresh))
	p.send(p.done(task))
}

// charterRevision is C-21.
func charterRevision(r *run) {
	p, other := r.people[0], r.people[1]
	task := r.task()
	r.query(task)
	r.committed(task)
	r.emit("charter", charter(p.id, other.id), public)
	p.refused("not_authorized", p.done(task))
	for _, m := range r.people {
		m.send(m.decision(m.owner, "charter", r.coalition, 2, true, ""))
	}
	p.send(p.done(task))
}
