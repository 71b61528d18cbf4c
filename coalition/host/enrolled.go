package host

import (
	"slices"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/machine"
)

// The rules of enrolled participants: businesses, machines and edges. A scope that names them or
// their role reaches them as it reaches a member. The audience coalition does not, except for the
// events that they need for their own tasks. Those are marked when they are accepted, so that what
// a participant has once been shown never changes.

// applyEnrolled applies an event, and then the rules of enrolled participants, which are part of step 9.
func (s *step) applyEnrolled(r *roomRecord, e lifecycle.Event) (*lifecycle.View, error) {
	if r.Enrolled == 0 {
		return s.life(r.ID).ApplyAndView(e)
	}
	before, err := s.life(r.ID).View(s.Now)
	if err != nil {
		return nil, err
	}
	concerned, err := s.concerned(r, before, e) // a ripple clears the assignees
	if err != nil {
		return nil, err
	}
	view, err := s.life(r.ID).ApplyAndView(e)
	if err == nil {
		err = s.checkEnrolled(r, view, e)
	}
	if err == nil && e.Scope.Audience == coalition.Everybody {
		err = s.markEnrolled(r, "shown/"+e.ID, concerned...)
	}
	return view, err
}

// markEnrolled marks those of the participants who are enrolled.
func (s *step) markEnrolled(r *roomRecord, what string, participants ...string) error {
	s.Work.Spend(len(participants))
	for _, p := range participants {
		enrolled, err := machine.Has(s.Tx, enrolledKey(r.ID, "seat", p))
		if err == nil && enrolled {
			err = s.Put([]byte(enrolledKey(r.ID, what, p)), []byte{1})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// concerned lists those whom an event concerns. The parties to a task follow its planning, since
// they must learn whether it is theirs. Only its assignee hears of a change.
func (s *step) concerned(r *roomRecord, view *lifecycle.View, e lifecycle.Event) (who []string, err error) {
	var planned []string
	switch p := e.Payload.(type) {
	case coalition.Say:
		return []string{p.To}, nil
	case coalition.Ripple:
		return assignees(view, p.Invalidates)
	case coalition.Offer:
		return nil, s.markEnrolled(r, "party/"+p.Target.ID, e.From)
	case coalition.Propose:
		for _, plan := range p.Plans {
			for _, a := range plan.Assignments {
				if err := s.markEnrolled(r, "party/"+a.TaskID, a.Assignee); err != nil {
					return nil, err
				}
				planned = append(planned, a.TaskID)
			}
		}
	case coalition.Tension:
		planned = p.TaskIDs
	case coalition.Decide:
		if planned, err = plannedBy(view, p.Subject); err != nil {
			return nil, err
		}
	}
	for _, task := range slices.Compact(slices.Sorted(slices.Values(planned))) {
		parties, _, err := machine.Page(s.Tx, enrolledKey(r.ID, "party/"+task, ""), "", MaxInvitations)
		if err != nil {
			return nil, err
		}
		who = append(who, parties...)
	}
	return slices.Compact(slices.Sorted(slices.Values(who))), nil
}

func assignees(view *lifecycle.View, tasks []string) (who []string, err error) {
	for _, id := range tasks {
		t, err := view.Task(id)
		if err != nil {
			return nil, err
		}
		if t != nil && t.Assignee != "" {
			who = append(who, t.Assignee)
		}
	}
	return who, nil
}

// plannedBy lists the tasks of a plan or a tension, and none for any other subject.
func plannedBy(view *lifecycle.View, subject coalition.Subject) ([]string, error) {
	if subject.Kind != coalition.SubjectPlan && subject.Kind != coalition.SubjectTension {
		return nil, nil
	}
	found, err := view.Subject(subject.Kind, subject.ID)
	if err != nil || found == nil {
		return nil, err
	}
	return found.Tasks, nil
}

func (s *step) checkEnrolled(r *roomRecord, view *lifecycle.View, e lifecycle.Event) error {
	switch p := e.Payload.(type) {
	case coalition.Charter:
		return s.checkDeciders(r, p.Deciders)
	case coalition.Tension:
		return s.checkDeciders(r, p.Deciders)
	}
	as, err := enrollment(s.Tx, r.ID, e.From)
	if err != nil || as == nil {
		return err
	}
	if !as.sends(e.Payload) {
		return refuse(coalition.NotAuthorized, "this "+string(e.Type)+" is not for a participant enrolled as "+as.Kind+" to send")
	}
	if as.Scope == nil || e.Type != coalition.TypeObserve {
		return nil
	}
	within, err := view.Within(e, lifecycle.Source{From: e.From, Scope: *as.Scope})
	if err == nil && !within && e.Scope.Audience != coalition.Self {
		return refuse(coalition.ScopeViolation, "the scope is wider than who may see this edge's sources")
	}
	return err
}

func (s *step) checkDeciders(r *roomRecord, deciders []string) error {
	for _, p := range deciders {
		if as, err := enrollment(s.Tx, r.ID, p); err != nil {
			return err
		} else if as != nil {
			return refuse(coalition.NotAuthorized, p+" is enrolled as "+as.Kind+", and only members decide")
		}
	}
	return nil
}

// sends reports whether a payload is for this kind of participant to send.
func (as *Enrollment) sends(payload any) bool {
	switch p := payload.(type) {
	case coalition.Join:
		return !slices.ContainsFunc(p.RolesRequested, func(role string) bool { return !slices.Contains(as.Roles, role) })
	case coalition.Leave, coalition.Decide:
		return true
	case coalition.Observe:
		return (as.Kind != "machine" || p.Source == "device") && (len(as.Sources) == 0 || slices.Contains(as.Sources, p.Source))
	case coalition.Say, coalition.Match:
		return as.Kind == "business"
	}
	return as.Kind != "edge"
}

// viewer is somebody who reads a log.
type viewer struct {
	coalition.Viewer
	enrolled *Enrollment // nil for a member
}

// form is how a viewer gets an event.
func (r Reader) form(e logged, v viewer) (coalition.Form, error) {
	form := e.FormFor(v.Viewer)
	if v.enrolled == nil || e.Scope.Audience != coalition.Everybody || e.OnBehalfOf == v.ID {
		return form, nil
	}
	switch e.Type {
	case coalition.TypeCharter, coalition.TypeDissolve:
		return form, nil
	case coalition.TypeNeed:
		if v.enrolled.Kind != "edge" {
			return form, nil
		}
	}
	if shown, err := machine.Has(r.Tx, enrolledKey(e.CoalitionID, "shown/"+e.EventID, v.ID)); err != nil || !shown {
		return coalition.FormNone, err
	}
	return form, nil
}
