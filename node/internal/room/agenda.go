package room

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/gardener"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/lifecycle"
)

// agenda is what a room does next: steps that do not depend on each other.
type agenda struct {
	*room
	steps []func(context.Context) error
	due   time.Time // when time alone gives it something to do
	err   error
}

// seatStep adds a step unless the log has its event.
func (a *agenda) seatStep(id string, do func(ctx context.Context, id string) error) {
	if a.logged[id] == nil {
		a.steps = append(a.steps, func(ctx context.Context) error { return do(ctx, id) })
	}
}

// hostStep adds a message of the host's unless its key is taken.
func (a *agenda) hostStep(key string, t coalition.Type, scope coalition.Scope, payload any) {
	if !a.taken(key) {
		a.steps = append(a.steps, func(ctx context.Context) error { return a.originate(ctx, key, t, scope, payload) })
	}
}

// until reports whether a time is still ahead, and if so has the room wake then.
func (a *agenda) until(t time.Time) bool {
	ahead := t.After(a.now)
	if ahead && (a.due.IsZero() || t.Before(a.due)) {
		a.due = t
	}
	return ahead
}

func (a *agenda) idle() bool { return len(a.steps) == 0 && a.err == nil }

func (r *room) agenda(ctx context.Context) *agenda {
	a := &agenda{room: r}
	a.until(r.tasks.expires.Add(time.Millisecond)) // a deadline is inclusive
	if r.record.Standing {
		a.standing()
	}
	if a.gather(); !a.idle() || !r.begun || !r.agreed() {
		return a
	}
	a.publishAnswers(ctx)
	a.succeed()
	if a.idle() && !a.until(r.briefCloses()) && !a.drafting() {
		a.freeStranded()
		a.keepBookings()
		a.work(ctx)
		a.fulfil()
	}
	return a
}

// gather completes the needs, the seats and the charter.
func (a *agenda) gather() {
	if owner := a.member(a.owner()); a.begun || owner != nil && owner.accepted {
		a.addNeeds()
	}
	for _, m := range a.members {
		if (m.kind == kindHelper || m.kind == kindDevice || m.kind == kindHost) && !m.accepted && a.maySign(m) {
			a.seatStep(a.idOf("accept", m.id, a.charter.Revision), func(ctx context.Context, id string) error {
				return a.consent(ctx, m.id, id, everybody, coalition.Subject{Kind: coalition.SubjectCharter, ID: a.id, Revision: a.charter.Revision})
			})
		}
	}
	for i := range a.helpers {
		if name := fmt.Sprint("helper-", i+1); a.member(name) == nil && a.admits() {
			a.steps = append(a.steps, func(ctx context.Context) error { return a.seatAgent(ctx, name, a.settings.visitorRoles()[0]) })
		}
	}
	if revised := a.charter; a.begun && !a.agreed() {
		if revised.Deciders = a.nextDeciders(); len(revised.Deciders) > 0 {
			a.hostStep(fmt.Sprint("charter/", a.charter.Revision), coalition.TypeCharter, everybody, revised)
		}
	}
}

// nextDeciders are whom a revision of the charter should name now: the seated people, or once
// their time is up those of them who have accepted it.
func (a *agenda) nextDeciders() []string {
	switch {
	case !a.namesDeciders():
		return a.deciders()
	case !a.briefed.IsZero() || a.until(a.asked.Add(signTime)):
		return nil
	}
	return slices.DeleteFunc(a.deciders(), func(id string) bool { return !a.member(id).accepted })
}

// admits reports whether anybody can still join.
func (s *snapshot) admits() bool {
	return !s.head.Ended && (s.tasks.stage == lifecycle.StageGerminate || s.tasks.stage == lifecycle.StageGather)
}

// drafting reports whether the host may have a pack's needs still to sign.
func (a *agenda) drafting() bool {
	var next *host.Pending
	if a.pack != nil && len(a.proposals) == 0 && len(a.needs) < len(a.pack.RoomTemplates()) {
		a.err = a.cfg.Read(func(r host.Reader) error {
			head, err := r.Head(a.id)
			if next, _ = r.Next(a.id); next == nil && head != nil && head.Size != a.head.Size {
				next = new(host.Pending) // signed since the snapshot
			}
			return err
		})
	}
	return a.err != nil || next != nil && a.until(a.now.Add(time.Second))
}

// work leads unplanned needs to a proposal: offers, comparisons, holds, talk, plans.
func (a *agenda) work(ctx context.Context) {
	if len(a.unplanned()) == 0 || len(a.needsIn(lifecycle.StatusProposed)) > 0 {
		return
	}
	if a.offer(); !a.idle() || a.awaitsAgents() {
		return
	}
	if a.compare(ctx); !a.idle() {
		return
	}
	if a.offerHolds(); !a.idle() {
		return
	}
	if a.talk(); a.idle() {
		a.plan()
	}
}

const toolPlan = "plan:auction"

// plan proposes. If no plan can be made, it says so once, and waits for other offers.
func (a *agenda) plan() {
	key := fmt.Sprint("plan/", len(a.proposals))
	failed := fmt.Sprint(key, "/failed/", a.inputs, "/", len(a.changes))
	wait := a.timeToDecide()
	if wait < time.Second || a.taken(failed) || !slices.ContainsFunc(a.unplanned(), func(n *need) bool { return len(a.tasks.offers[n.NeedID]) > 0 }) {
		return
	}
	plan := &host.Plan{Coalition: a.id, DecisionMS: wait.Milliseconds()}
	for _, n := range latest(a.unplanned(), gardener.MaxTasks) { // not one that is reopened meanwhile: its offers may have to change
		plan.Tasks = append(plan.Tasks, n.NeedID)
	}
	a.steps = append(a.steps, func(ctx context.Context) error {
		_, err := a.cfg.Host.RoomStep(ctx, host.RoomStep{Coalition: a.id, Key: key, Plan: plan})
		why := "The offers allow no plan that every decider may see."
		if policy := heldBy(err); policy != "" {
			why = clip("The policy "+policy+" refuses the plans.", 200)
		} else if codeOf(err) != host.CodeNoPlan {
			return err
		}
		return a.originate(ctx, failed, coalition.TypeTool, everybody, coalition.Tool{Seat: coalition.HostParticipant, Agent: "gardener", Tool: toolPlan, Result: why, Status: "failed", Refs: []string{}})
	})
}

// fulfil takes decided tasks to their results. Only helpers approve and finish by themselves.
func (a *agenda) fulfil() {
	for _, n := range a.needsIn(lifecycle.StatusDecided, lifecycle.StatusCommitted) {
		t := a.tasks.byID[n.NeedID]
		m := a.member(t.Assignee)
		switch {
		case !slices.Contains(a.workers(), m):
		case t.Commitment == "":
			a.commit(n)
		case t.Status == lifecycle.StatusDecided && m.kind == kindHelper:
			a.approveOwn(n)
		case t.Status == lifecycle.StatusDecided:
		case n.result == nil:
			a.draft(m, n)
		case m.kind == kindHelper:
			a.seatStep(a.idOf("done", t.Commitment), func(ctx context.Context, id string) error { return a.send(ctx, m.id, id, n.scope, n.done()) })
		}
	}
}

// commit has the assignee's agent commit to a task that is decided.
func (a *agenda) commit(n *need) {
	t := a.tasks.byID[n.NeedID]
	a.seatStep(a.idOf("commit", t.ID, t.Revision), func(ctx context.Context, id string) error {
		return a.send(ctx, t.Assignee, id, n.scope, coalition.Commit{CommitmentID: a.idOf("commitment", t.ID, t.Revision), TaskID: t.ID, Status: "pending"})
	})
}

// approveOwn has a seat without a person approve its commitment.
func (a *agenda) approveOwn(n *need) {
	t := a.tasks.byID[n.NeedID]
	a.seatStep(a.idOf("approve", t.Commitment), func(ctx context.Context, id string) error {
		return a.consent(ctx, t.Assignee, id, n.scope, coalition.Subject{Kind: coalition.SubjectCommitment, ID: t.Commitment, Revision: 1})
	})
}

func (n *need) done() coalition.Done {
	return coalition.Done{TaskID: n.NeedID, Evidence: []coalition.Evidence{{Kind: "result", Ref: n.result.id, VerifiedBy: n.committer}}}
}
