package lifecycle

import (
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/machine"
)

// View shows a Coalition at one time. Its errors are corruption.
type View struct {
	s   *state
	now machine.Stamp
}

// Stage is where the Coalition stands.
func (v *View) Stage() Stage { return v.s.head.Stage }

// Charter is the current charter; nil before the first.
func (v *View) Charter() (*coalition.Charter, error) { return v.s.loadCharter() }

// MissingRoles lists the required roles that nobody holds.
func (v *View) MissingRoles() ([]string, error) {
	c, err := v.s.loadCharter()
	if err != nil || c == nil {
		return nil, err
	}
	return v.s.missing(c)
}

// Ending is the reason for which the host should dissolve the Coalition now:
// completed when all its tasks are done, or deadline; "" when there is none.
func (v *View) Ending() string {
	n := 0
	for _, k := range v.s.head.Tasks { // order: a sum
		n += k
	}
	switch {
	case v.s.head.Stage == StageDissolve || v.s.head.Charter == 0:
		return ""
	case n > 0 && n == v.s.head.Tasks[StatusDone]:
		return "completed"
	case v.now > v.s.head.Deadline:
		return "deadline"
	}
	return ""
}

// Member is somebody who is in the Coalition.
type Member struct {
	ID       string
	Roles    []string
	Joined   uint64 // seq
	Accepted bool   // the current charter, so offers and commitments count
}

// Member is nil for somebody who has not joined or has left.
func (v *View) Member(id string) (*Member, error) {
	m, err := v.s.member(id)
	if err != nil || m == nil {
		return nil, err
	}
	return &Member{id, m.Roles, m.Joined, m.Accepted == v.s.head.Charter}, nil
}

// Members lists everybody who is present, by id.
func (v *View) Members() (list []Member, err error) {
	err = machine.EachRecord(v.s.tx, v.s.key(keyMember), "", func(id string, m *member) (bool, error) {
		if m.Left == 0 {
			list = append(list, Member{id, m.Roles, m.Joined, m.Accepted == v.s.head.Charter})
		}
		return true, nil
	})
	return list, err
}

// Sees reports whether a participant is a member and in an event's scope.
func (v *View) Sees(participant string, event Source) (bool, error) {
	return v.s.sees(participant, event)
}

// Within reports whether an event reaches nobody who cannot see a source.
func (v *View) Within(e Event, from Source) (bool, error) { return v.s.within(&e, from) }

// Task is one task as it stands.
type Task struct {
	ID         string
	Status     Status
	Revision   uint64
	Assignee   string          // "" before it is decided
	Commitment string          // the active one
	Scope      coalition.Scope // of its need
	Event      string          // the need's
}

func (v *View) show(t *task) Task {
	out := Task{t.ID, t.Status, t.Revision, t.Assignee, t.Commitment, t.Scope, t.Event}
	if v.s.head.Stage == StageDissolve && t.Status != StatusDone && t.Status != StatusWithdrawn {
		out.Status = StatusWithdrawn
		out.Revision++
	}
	return out
}

// Task is nil when there is none of this id.
func (v *View) Task(id string) (*Task, error) {
	t, err := v.s.task(id)
	if err != nil || t == nil {
		return nil, err
	}
	out := v.show(t)
	return &out, nil
}

// Tasks visits the tasks behind an id, ascending, until f returns false or errs.
func (v *View) Tasks(after string, f func(Task) (bool, error)) error {
	return machine.EachRecord(v.s.tx, v.s.key(keyTask), after, func(_ string, t *task) (bool, error) { return f(v.show(t)) })
}

// MayPlan reports whether there is a task that the host may query, propose or
// raise a tension about.
func (v *View) MayPlan() bool {
	n := v.s.head.Tasks
	return v.s.head.Stage != StageDissolve && n[StatusOpen]+n[StatusNegotiating] > 0
}

// ToPlan lists up to limit open and negotiating tasks behind an id, ascending.
func (v *View) ToPlan(after string, limit int) ([]Task, error) {
	if !v.MayPlan() {
		return nil, nil
	}
	ids, _, err := machine.Page(v.s.tx, v.s.key(keyToPlan), after, limit)
	if err != nil {
		return nil, err
	}
	list := make([]Task, len(ids))
	for i, id := range ids {
		t, err := v.s.task(id)
		if err != nil {
			return nil, err
		}
		list[i] = v.show(t)
	}
	return list, nil
}

// Offer is a member's offer for a task.
type Offer struct {
	By     string
	Seq    uint64
	Event  string
	Scope  coalition.Scope
	Offer  coalition.Offer
	Counts bool // still valid, from a member who has accepted the charter
}

// Offers lists the offers for a task, by offer_id.
func (v *View) Offers(task string) ([]Offer, error) {
	ids, err := v.s.marked(keyTaskOff, task)
	if err != nil {
		return nil, err
	}
	list := make([]Offer, 0, len(ids))
	for _, id := range ids {
		o, err := machine.Load[offer](v.s.tx, v.s.key(keyOffer, id))
		if err != nil {
			return nil, err
		}
		m, err := v.Member(o.By)
		if err != nil {
			return nil, err
		}
		until, err := instant(o.Offer.ValidUntil)
		if err != nil {
			return nil, err
		}
		list = append(list, Offer{o.By, o.Seq, o.Event, o.Scope, o.Offer, m != nil && m.Accepted && v.now <= until})
	}
	return list, nil
}

// Query is a question that waits for a member's vault.
type Query struct {
	ID       string
	Task     string // "" when it is about none
	Deadline machine.Stamp
	Event    string
}

// Queries lists the open queries to a participant, by id.
func (v *View) Queries(participant string) ([]Query, error) {
	if v.s.head.Stage == StageDissolve {
		return nil, nil
	}
	ids, err := v.s.marked(keyAsked, sized(participant))
	if err != nil {
		return nil, err
	}
	list := make([]Query, len(ids))
	for i, id := range ids {
		q, err := v.s.loadQuery(id)
		if err != nil {
			return nil, err
		}
		list[i] = Query{id, q.Task, q.Deadline, q.Event}
	}
	return list, nil
}
