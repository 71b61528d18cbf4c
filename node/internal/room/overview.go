package room

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/service/phrase"
	"github.com/deliberd/deliberd/internal/service/roomview"
	"github.com/deliberd/deliberd/internal/service/seats"
)

// overview is the description from which every surface shows the room to a member.
func (s *snapshot) overview(m *member, vault seats.Values, now time.Time) *roomview.Overview {
	awaited := s.awaited(now)
	o := &roomview.Overview{
		Title: s.title(), Place: s.place, State: s.progress(now, awaited), When: shownTime(s.eventTime(now)),
		Times: []roomview.Time{}, People: []roomview.Person{}, Jobs: s.shownJobs(m), Notes: []string{},
		Choices: true, Limit: s.guests.limit, Free: s.guests.free(),
		GuestNote: s.guestNote(),
	}
	for _, slot := range s.slots {
		o.Times = append(o.Times, roomview.Time(slot))
	}
	for _, other := range s.members {
		if (other.kind == kindPerson || other.kind == kindAgent) && !other.left && m.sees(other.joined) {
			o.People = append(o.People, s.shownPerson(m, other, o.When, awaited))
		}
	}
	switch {
	case s.head.Ended:
	case s.planning():
		o.Notes = slices.Compact(s.bookingNotes(now))
	default:
		o.Notes = slices.Compact(s.planNotes(m, s.phase(now), now))
	}
	o.Notes = append(o.Notes, slices.Concat(s.afterthoughts(), s.strayShifts(), s.priceNotes(m))...)
	o.Headline = headline(o, s.begun, s.ended)
	o.You = s.you(m, vault, o, now)
	o.Digest = s.digest(m, o)
	return o
}

// afterthoughts name what the owner has stated since the first plan, and nobody was asked about.
func (s *snapshot) afterthoughts() (notes []string) {
	if s.plannedAs != "" && s.plannedAs != s.title() {
		notes = append(notes, "The organizer changed the title from “"+s.plannedAs+"” after the plan was made.")
	}
	if s.newNote != nil && s.newNote.late {
		notes = append(notes, "The organizer changed the note after the plan was made.")
	}
	if s.latePlace {
		notes = append(notes, "The organizer changed the place after the plan was made.")
	}
	for _, j := range s.jobs {
		if j.Everybody && j.late {
			notes = append(notes, "The organizer added "+j.named()+" after the plan was made.")
		}
	}
	return notes
}

// priceNotes show a member what their agent has promised for the jobs that they would agree to.
func (s *snapshot) priceNotes(m *member) (notes []string) {
	for _, n := range s.needs {
		if !n.current() || !slices.Contains(n.priced, m.id) || !n.wantedBy(m.id) && s.holder(n) != m.id {
			continue
		}
		for _, o := range s.tasks.offers[n.NeedID] {
			if cost := o.Offer.Cost; o.By == m.id && (cost.Minutes > 0 || cost.Money > 0) {
				notes = append(notes, "Your offer for "+n.job.named()+": "+phrase.Cost(cost)+".")
			}
		}
	}
	return notes
}

func shownTime(slot *Slot) *roomview.Time { return (*roomview.Time)(slot) }

// eventTime is nil while people still choose it. A time that has had a plan is shown until it moves.
func (s *snapshot) eventTime(now time.Time) *Slot {
	if len(s.slots) == 1 || len(s.proposals) > 0 || s.timeState(now) == timeSet {
		return s.slot(s.when)
	}
	return nil
}

func (s *snapshot) shownPerson(viewer, m *member, when *roomview.Time, awaited []Awaited) roomview.Person {
	p := roomview.Person{
		Seat: m.id, Name: m.label(), Owner: m.id == s.owner(), Answered: !m.silent(),
		Times: s.sharedBallot(m), Coming: s.coming(m, when), Decides: slices.Contains(s.deciders(), m.id),
		Brings: m.brings, Waiting: m.waiting,
	}
	if i := slices.IndexFunc(awaited, func(a Awaited) bool { return a.Seat == m.id }); i >= 0 {
		p.Awaited = awaited[i].For
	}
	if m.contact != nil && viewer.sees(m.contact) {
		p.Phone = clip(m.contact.body.(*document).Text, maxPhone)
	}
	return p
}

// coming is what the whole room knows of whether somebody will be at the event.
func (s *snapshot) coming(m *member, when *roomview.Time) string {
	switch {
	case m.away || m.refused || m.waiting > 0:
		return roomview.No
	case when == nil:
		return ""
	case m.times == nil && s.rsvp && s.fixed() && !s.briefed.IsZero() && !m.out() && slices.Contains(m.considered, when.ID):
		return roomview.Yes // the room would have excused them otherwise
	}
	return s.sharedBallot(m)[when.ID]
}

func (s *snapshot) shownJobs(viewer *member) []roomview.Job {
	all := []roomview.Job{}
	for _, j := range s.jobs {
		if !j.visibleTo(viewer) {
			continue
		}
		out := roomview.Job{ID: j.id, Title: j.Title, Time: shownTime(j.slot()), Everybody: j.Everybody, Places: []roomview.Place{}}
		out.Apart = !s.atEvent(j)
		for _, n := range j.places() {
			out.Detail = s.detail(n)
			out.Places = append(out.Places, s.shownPlace(viewer, n))
		}
		all = append(all, out)
	}
	return all
}

// The states of a [roomview.Place].
const (
	placeOpen     = "open"
	placeWanted   = "wanted"
	placeProposed = "proposed"
	placeAgreed   = "agreed"
	placeDone     = "done"
)

// shownPlace calls a job agreed only once its holder has confirmed it, for the present time.
func (s *snapshot) shownPlace(viewer *member, n *need) roomview.Place {
	p := roomview.Place{NeedID: n.NeedID, State: placeProposed, Seat: s.shownHolder(viewer, n)}
	switch t := s.tasks.byID[n.NeedID]; {
	case s.calledOff(p.Seat):
		p.State, p.Seat = placeOpen, ""
	case t.Status == lifecycle.StatusDone && !s.unbooked(n):
		p.State = placeDone
	case s.holder(n) == "" || s.overtaken(n) || n.finished:
		p.State, p.Seat = placeOpen, ""
		if taker := s.taker(n); taker != nil {
			p.State, p.Seat = placeWanted, taker.id
			if n.inherited {
				p.State = placeProposed
			}
		}
	case t.Commitment != "" && t.Commitment == n.approved:
		p.State = placeAgreed
	}
	if holder := s.member(p.Seat); holder != nil {
		p.Name = holder.label()
		if holder.kind == kindDevice {
			p.Booked = shownTime(s.showBooked(viewer, n))
		}
	}
	return p
}

func (s *snapshot) you(m *member, vault seats.Values, o *roomview.Overview, now time.Time) roomview.You {
	you := roomview.You{
		Seat: m.id, Times: s.ownBallot(m, vault), Jobs: map[string]string{},
		Shares: m.times != nil, CountedIn: m.terms.Standing, OnlyChosen: m.onlyChosen, Signs: []roomview.Subject{},
	}
	for _, j := range s.jobs {
		if want := j.wishOf(m); want != "" {
			you.Jobs[j.id] = want
		}
	}
	for _, c := range s.signable(m, now) {
		you.Signs = append(you.Signs, roomview.Subject{Kind: string(c.Kind), ID: c.ID, Revision: c.Revision})
	}
	switch {
	case s.head.Ended:
	case s.owesAnswer(m):
		you.Next = "answer"
	case o.State == roomview.Choosing && m.id == s.owner():
		you.Next = "choose"
	case len(you.Signs) > 0 && o.State != roomview.Planning && !m.out():
		you.Next = "agree"
	}
	return you
}

// owesAnswer reports whether a member has not said anything yet about the room, or about a time that matters.
func (s *snapshot) owesAnswer(m *member) bool {
	open := s.slotIDs()
	if s.fixed() {
		open = []string{s.when}
	}
	unconsidered := slices.ContainsFunc(open, func(id string) bool { return !slices.Contains(m.considered, id) })
	if m.kind == kindAgent {
		return m.silent() || unconsidered && len(s.proposals) == 0
	}
	return m.silent() || s.isAsked(m) && (len(s.unanswered(m)) > 0 || unconsidered && m.answers[questionTimes] != statusSkipped)
}

// signable are the requests that agreeing to the overview answers. Nobody is asked to agree to a time that is in doubt.
func (s *snapshot) signable(m *member, now time.Time) []lifecycle.Subject {
	return slices.DeleteFunc(s.unsigned(m), func(c lifecycle.Subject) bool {
		switch c.Kind {
		case coalition.SubjectCharter:
			return false
		case coalition.SubjectPlan:
			return !s.timed(now) || s.need(c.Tasks[0]).proposal.Plans[0].PlanID != c.ID
		}
		return c.Kind != coalition.SubjectCommitment
	})
}

// digest leaves out how far the agreement has come, so that one person's yes does not void another's.
func (s *snapshot) digest(m *member, o *roomview.Overview) string {
	facts := []any{s.id, s.charter.Revision, o.Place, o.When, s.priceNotes(m)}
	if s.newTitle != "" {
		facts = append(facts, s.newTitle)
	}
	if s.newNote != nil {
		facts = append(facts, o.GuestNote)
	}
	for _, j := range o.Jobs {
		facts = append(facts, j.ID)
		for _, p := range j.Places {
			facts = append(facts, p.NeedID, p.Seat, p.Booked, p.State == placeOpen)
		}
	}
	sum := sha256.Sum256(canon.MustMarshal(facts))
	return hex.EncodeToString(sum[:])
}
