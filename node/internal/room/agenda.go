package room

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/deliberd/deliberd/coalition"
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

// seatStep adds a step unless the log has its event. The room goes on without one that does not fit.
func (a *agenda) seatStep(id string, do func(ctx context.Context, id string) error) {
	if a.logged[id] != nil || a.unfit != nil && a.unfit.Contains(id) {
		return
	}
	a.steps = append(a.steps, func(ctx context.Context) error {
		if err := do(ctx, id); !outOfSpace(err) {
			return err
		}
		a.unfit.Add(id, true)
		return nil
	})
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
	a.until(r.lapses())
	if r.record.Standing {
		a.standing()
	}
	if a.excuse(ctx); !a.idle() { // first, so that one revision of the charter leaves them all out
		return a
	}
	if a.gather(); !a.idle() || a.briefed.IsZero() {
		return a
	}
	a.publishAnswers(ctx)
	a.succeed()
	a.reopen(ctx)
	a.bindTerms(ctx)
	a.keepBookings()
	if a.idle() && a.agreed() && !a.until(a.briefCloses()) && !a.drafting() {
		a.work(ctx)
	}
	if a.idle() {
		a.complete()
	}
	if a.idle() && a.timed(a.now) {
		a.signCovered(coalition.SubjectPlan, coalition.SubjectCommitment)
	}
	a.disclose()
	a.fulfil()
	return a
}

// gather completes the needs, the seats and the charter.
func (a *agenda) gather() {
	if owner := a.member(a.owner()); a.begun || owner != nil && owner.accepted {
		a.addNeeds()
	}
	a.publishPlaces()
	a.moveShifts()
	for _, m := range a.members {
		if (m.kind == kindHelper || m.kind == kindDevice || m.kind == kindHost) && !m.left && !m.accepted && a.maySign(m) {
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
	if due := a.gatherCloses(); !due.IsZero() && !a.until(due) {
		a.seatStep(a.idOf("begin"), func(ctx context.Context, id string) error {
			return a.send(ctx, a.owner(), id, everybody, document{Begin: 1, Status: statusWaited}.observe())
		})
	}
	revised := a.charter
	revised.Deadline = a.deadline()
	if a.begun {
		if next := a.nextDeciders(); len(next) > 0 && (!a.namesDeciders() || len(next) < len(revised.Deciders)) {
			revised.Deciders = next
		}
	}
	returned := slices.ContainsFunc(a.people(), func(m *member) bool { return m.declined }) // a revision takes one answer from each
	if returned || revised.Deadline != a.charter.Deadline || !slices.Equal(revised.Deciders, a.charter.Deciders) {
		a.hostStep(fmt.Sprint("charter/", a.charter.Revision), coalition.TypeCharter, everybody, revised)
	} else {
		a.signCovered(coalition.SubjectCharter)
	}
}

// admits reports whether anybody can still join.
func (s *snapshot) admits() bool {
	gathering := s.tasks.stage == lifecycle.StageGerminate || s.tasks.stage == lifecycle.StageGather
	return !s.head.Ended && (gathering || s.record.LateGuests)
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
	choosing := slices.ContainsFunc(a.openProposals(), func(p *proposal) bool { return len(p.Plans) > 1 })
	if a.offer(ctx); !a.idle() || len(a.unplanned()) > 0 && a.awaitsAgents() {
		return
	}
	if a.compare(ctx); !a.idle() || len(a.unplanned()) == 0 || choosing || !a.timed(a.now) {
		return
	}
	if a.offerHolds(); !a.idle() {
		return
	}
	if a.talk(); a.idle() {
		a.plan()
	}
}

// fulfil takes decided tasks to their commitments and drafts. Only a person finishes one.
func (a *agenda) fulfil() {
	for _, n := range a.needsIn(lifecycle.StatusDecided, lifecycle.StatusCommitted) {
		t := a.tasks.byID[n.NeedID]
		m := a.member(t.Assignee)
		switch {
		case !slices.Contains(a.workers(), m) || a.overtaken(n):
		case t.Commitment == "":
			a.commit(n)
		case t.Status == lifecycle.StatusDecided && m.kind == kindHelper:
			a.approveOwn(n)
		case t.Status == lifecycle.StatusDecided:
		case !n.drafted:
			a.draft(m, n)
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

// done cites the need's result, if it has one, as verified by a seat.
func (n *need) done(by string) coalition.Done {
	done := coalition.Done{TaskID: n.NeedID, Evidence: []coalition.Evidence{}}
	if n.result != nil {
		done.Evidence = append(done.Evidence, coalition.Evidence{Kind: "result", Ref: n.result.id, VerifiedBy: by})
	}
	return done
}
