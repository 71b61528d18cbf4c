package member

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/machine"
)

// View is what a member sees of its Coalition at one moment.
type View struct {
	Charter   coalition.Charter `json:"charter"`
	Members   []string          `json:"members"` // who joined and has not left
	Needs     []coalition.Need  `json:"needs"`
	Tasks     []Task            `json:"tasks"`     // what has become of the needs, in their order
	Offers    []coalition.Offer `json:"offers"`    // of all members, withdrawn ones included
	Questions []Question        `json:"questions"` // what the owner can decide, decided or not
	Ended     string            `json:"ended,omitempty"`
	Events    int               `json:"events"`
	Roles     []string          `json:"roles,omitempty"`   // that this member holds
	Queries   []Query           `json:"queries,omitempty"` // that wait for this member's answer
	InRoom    bool              `json:"-"`                 // the log shows that the Coalition is a room

	timeless  []string // see [View.StatedWindow]
	recent    []Event
	proposals []*proposal
	held      []heldTime
	costs     map[string]coalition.Cost // by task and who offered
}

// recentEvents is how many events a View keeps.
const recentEvents = 50

// Recent lists the last 50 events that the member sees, the oldest first.
func (v View) Recent() []Event { return slices.Clone(v.recent) }

// Query is a coalition.query with the time at which it expires.
type Query struct {
	coalition.Query
	Until time.Time `json:"until"`
}

// View reads the Coalition as it is now, from its log: so the owner decides about
// what the host has signed. Where a host does not hand out logs it reads the feed,
// which is checked as in [Member.Events].
func (m *Member) View(ctx context.Context) (View, error) {
	r := reader{m: m, places: map[uint64]string{}}
	for {
		begun := time.Now()
		v := View{Members: []string{}, Needs: []coalition.Need{}, Tasks: []Task{}, costs: map[string]coalition.Cost{}, Offers: []coalition.Offer{}, Questions: []Question{}}
		log, err := m.currentLog(ctx)
		if err == nil {
			log.replay(func(e Event) { v.add(m, e) })
			if slices.Contains(v.Members, m.seat.Participant) { // others see stubs, which a join turns into events
				m.cache.put(m, log)
			}
		}
		if no, ok := machine.IsRefusal(err); ok && no.Code == CodeNotServed {
			var events []Event
			events, err = r.snapshot(ctx)
			for _, e := range events {
				v.add(m, e)
			}
		}
		if err == nil {
			v.wait(time.Now())
			return v, nil
		}
		if err := r.goOn(ctx, begun, err); err != nil {
			return View{}, m.blame(err)
		}
	}
}

func (r *reader) snapshot(ctx context.Context) ([]Event, error) {
	f, err := r.m.door.listen(ctx)
	if err != nil {
		return nil, err
	}
	defer f.close()
	n, err := f.snapshot()
	if err != nil {
		return nil, err
	}
	return n.events, r.check(n)
}

// snapshot reads on to the first message that shows all events.
func (f *feed) snapshot() (news, error) {
	for {
		text, err := f.next()
		if err != nil {
			return news{}, err
		}
		n, err := readNews(text)
		if err == nil && n.over {
			err = errFeedEnds
		}
		if err != nil || n.whole {
			return n, err
		}
	}
}

// add takes in the next event.
func (v *View) add(m *Member, e Event) {
	v.Events++
	v.recent = append(v.recent[max(0, len(v.recent)+1-recentEvents):], e)
	v.follow(e)
	v.InRoom = v.InRoom || namesSeat(e)
	mine := e.From == m.seat.Participant
	switch said := e.Body.(type) {
	case coalition.Charter:
		v.Charter = said
		v.ask(m, Question{Subject: coalition.Subject{Kind: coalition.SubjectCharter, ID: m.seat.Coalition, Revision: said.Revision}, About: said.Goal, Terms: charterTerms(said)})
	case coalition.Join:
		v.Members = append(v.Members, e.From)
		if mine {
			v.Roles = said.RolesRequested
		}
	case coalition.Leave:
		v.Members = slices.DeleteFunc(v.Members, func(p string) bool { return p == e.From })
	case coalition.Need:
		v.Needs = append(v.Needs, said)
		v.noteWindow(said)
	case coalition.Offer:
		v.Offers = append(v.Offers, said)
		v.forgetHeld(said.Target.ID, e.From)
	case coalition.Observe:
		v.noteHeld(e)
	case coalition.Query:
		if slices.Contains(v.Members, m.seat.Participant) { // an earlier one was for somebody else
			v.Queries = append(v.Queries, Query{said, cmp.Or(e.at, madeAt(e.ID)).Add(deadline(said)).UTC()})
		}
	case coalition.Answer:
		v.Queries = slices.DeleteFunc(v.Queries, func(q Query) bool { return q.QueryID == said.QueryID })
	case coalition.Propose:
		for _, p := range said.Plans {
			v.ask(m, Question{Subject: v.proposal(p.PlanID).subject, About: v.about(p), Deadline: said.DecisionDeadline, Terms: v.withHeld(v.Terms(p.Assignments...)), Tasks: assigned(p)})
		}
	case coalition.Tension:
		v.ask(m, Question{Subject: v.proposal(said.TensionID).subject, About: options(said), Deadline: said.DecisionDeadline, Terms: v.withHeld(said.Tradeoffs), Options: said.Options, Tasks: said.TaskIDs})
	case coalition.Commit:
		if mine {
			v.committed(m, said)
		}
	case coalition.Decide:
		v.answered(m, e.From, said)
	case coalition.Dissolve:
		v.Ended = said.Reason
	}
}

// committed asks the owner about a commitment of the member's, or no longer.
func (v *View) committed(m *Member, c coalition.Commit) {
	v.drop(c.CommitmentID)
	if c.Status == "pending" {
		v.ask(m, Question{
			Subject: coalition.Subject{Kind: coalition.SubjectCommitment, ID: c.CommitmentID, Revision: cmp.Or(c.Revision, 1)},
			About:   "to do: " + v.task(c.TaskID), Terms: v.Terms(coalition.Assignment{TaskID: c.TaskID, Assignee: m.seat.Participant}), Tasks: []string{c.TaskID},
		})
	}
}

// ask adds a question, or renews it at a later revision.
func (v *View) ask(m *Member, q Question) {
	v.drop(q.Subject.ID)
	q.CoalitionID, q.Participant, q.Choice = m.seat.Coalition, m.seat.Participant, q.Subject.ID
	v.Questions = append(v.Questions, q)
}

func (v *View) drop(subject string) {
	v.Questions = slices.DeleteFunc(v.Questions, func(q Question) bool { return q.Subject.ID == subject })
}

// answered notes who has decided already, at the present revision.
func (v *View) answered(m *Member, from string, d coalition.Decide) {
	for i := range v.Questions {
		q := &v.Questions[i]
		if q.Subject != d.Subject {
			continue
		}
		q.Decided = append(q.Decided, from)
		if from == m.seat.Participant {
			q.Answer = "no"
			if d.Consent {
				q.Answer = "yes"
			}
		}
	}
}

// task is a task's description, as far as the member sees it.
func (v *View) task(id string) string {
	for _, n := range v.Needs {
		if n.NeedID == id {
			return n.Description
		}
	}
	return id
}

// about is a plan's assignments in words. A member sees its own only.
func (v *View) about(p coalition.Plan) string {
	out := []string{}
	for _, a := range p.Assignments {
		out = append(out, fmt.Sprintf("%s does %q", a.Assignee, v.task(a.TaskID)))
	}
	if len(out) == 0 {
		return "a plan without a task for you"
	}
	return strings.Join(out, "; ")
}

func options(t coalition.Tension) string {
	out := []string{}
	for _, o := range t.Options {
		out = append(out, o.OptionID+": "+o.Summary)
	}
	return strings.Join(out, "; ")
}

// Decide asks the owner about a plan, a tension, a commitment or the charter (whose
// id is the Coalition's), at its present revision, and sends what the owner signed.
// A tension needs the option that is put to the owner.
func (m *Member) Decide(ctx context.Context, id string, option ...string) (Accepted, error) {
	v, err := m.View(ctx)
	if err != nil {
		return Accepted{}, err
	}
	at := slices.IndexFunc(v.Questions, func(q Question) bool { return q.Subject.ID == id })
	if at < 0 {
		return Accepted{}, machine.Refuse(machine.CodeNotFound, "take an id from the Coalition's questions", "there is nothing to decide under the id %.40q", id)
	}
	q := v.Questions[at]
	if (q.Subject.Kind == coalition.SubjectTension) != (len(option) == 1) {
		return Accepted{}, machine.Refuse(machine.CodeMalformed, "name one option of a tension, and none of anything else", "a decision about a %s has %d options", q.Subject.Kind, len(option))
	}
	if len(option) == 1 {
		q.Choice = option[0]
	}
	if q.Answer != "" {
		return m.answeredBefore(q)
	}
	d, err := m.cfg.Owner.Decide(ctx, q)
	if err != nil {
		return Accepted{}, err
	}
	if d.Subject != q.Subject || d.Choice != q.Choice {
		return Accepted{}, machine.Refuse(CodeUndecided, "ask again", "the owner signed for something else than was asked")
	}
	done, err := m.Send(ctx, d)
	if no := (*coalition.Refusal)(nil); errors.As(err, &no) && no.Code == coalition.ScopeViolation {
		// Not every member sees what it is about, and the feed does not say who does.
		return m.SendScoped(ctx, coalition.Scope{Audience: coalition.Self}, d)
	}
	return done, err
}

// CodeAnswered is the code of a question that the owner has answered before: an
// answer stands until there is a new revision.
const CodeAnswered = "answered"

// answeredBefore returns an answer that [Member.Resume] has just delivered, and
// refuses to ask again after any other.
func (m *Member) answeredBefore(q Question) (Accepted, error) {
	if r := m.take(func(r Resent) bool {
		d, ok := r.Message.Body().(coalition.Decide)
		return ok && d.Subject == q.Subject && r.Refused == nil
	}); r != nil {
		return r.Accepted, nil
	}
	return Accepted{}, machine.Refuse(CodeAnswered, "nothing: the answer stands until there is a new revision", "the owner has said %s to this %s already, at revision %d", q.Answer, q.Subject.Kind, q.Subject.Revision)
}

// AcceptCharter is [Member.Decide] about the charter. Offers and commitments count
// after it only, and anew after each revision.
func (m *Member) AcceptCharter(ctx context.Context) (Accepted, error) {
	return m.Decide(ctx, m.seat.Coalition)
}
