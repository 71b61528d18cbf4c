package coalitions

import (
	"context"
	"fmt"

	"github.com/deliberd/deliberd/api/mcp/elicit"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/service/roomview"
)

// answerForm confirms a guest's answer, together with the charter if that is open.
func (c *call) answerForm(s *seat, a roomview.Answer) elicit.Form {
	room, charter := s.reading.Room, s.openCharter()
	said := room.Recite(a).String()
	form := elicit.Form{Basis: s.reading.Basis(charter) + said, Box: c.countMeInBox(room)}
	form.Subject = "the room " + s.Coalition()
	form.Message = paragraphs(
		"Is this your answer?", said, room.Plan().String(), c.inRoom(s).Caveat, s.reading.Signatures(charter).String(),
		staysCountedIn(room), "A no sends and signs nothing.",
	)
	return form
}

// consentForm asks about q. In a room it shows the overview, and covers all parts of its plan.
func (c *call) consentForm(s *seat, q member.Question) (form elicit.Form) {
	form.Subject, form.Revision = string(q.Subject.Kind)+" "+q.Subject.ID, q.Subject.Revision
	room, covered := s.reading.Room, s.reading.Covered(q)
	background := paragraphs(s.reading.Background(q).String(), c.inRoom(s).Caveat)
	form.Basis = s.reading.Basis(covered)
	heading := map[coalition.SubjectKind]string{
		coalition.SubjectCharter:    "Do you accept this room's charter?",
		coalition.SubjectPlan:       "Do you agree to this plan?",
		coalition.SubjectCommitment: "Will you do your job in this plan?",
	}[q.Subject.Kind]
	if room == nil || heading == "" {
		form.Message = paragraphs(background, s.prompt(q))
		return form
	}
	form.Message = paragraphs(heading, background, s.reading.Signatures(covered).String(), fmt.Sprintf(
		"A no refuses %s. Either is signed in your name and is final for this revision. "+
			"Decline or cancel to decide later.", member.Printable(form.Subject, 200)))
	// The box is a yes to the whole overview, and rests on the person's answer.
	whole := s.reading.Shows(q) && len(covered) == len(room.You.Signs)
	if whole && len(room.You.Times)+len(room.You.Jobs) > 0 {
		form.Box = c.countMeInBox(room)
		form.Basis += room.Digest
		form.Message = paragraphs(form.Message, staysCountedIn(room))
	}
	return form
}

// countMeInBox is nil where the room cannot sign for the person.
func (c *call) countMeInBox(room *roomview.Overview) *elicit.Box {
	if !c.roomActs() {
		return nil
	}
	return &elicit.Box{
		Name: "count_me_in", Title: "Count me in unless the time or my job changes", Checked: room.You.CountedIn,
		Description: "The cluster's voters hold your key. They then sign later charters, plans and the commitments " +
			"to your jobs without asking you again.",
	}
}

// staysCountedIn is in the message because a client may show no box.
func staysCountedIn(room *roomview.Overview) string {
	if !room.You.CountedIn {
		return ""
	}
	return `You have said "count me in". Unless you clear that box, a yes lets the room sign for these times and jobs too.`
}

// applyBox records the box of a consent form. Without a tick the room gets no agreement, because it would
// then sign commitments that the form could not name.
func (c *call) applyBox(ctx context.Context, s *seat, reply elicit.Reply) (err error) {
	ctx, cancel := context.WithTimeout(ctx, callTime)
	defer cancel()
	switch room := s.reading.Room; {
	case reply.Checked == nil:
	case *reply.Checked && reply.Yes:
		agreement := roomview.Agreement{Digest: room.Digest, CountMeIn: reply.Checked}
		_, err = c.rooms.Agree(ctx, s.Coalition(), s.Participant(), agreement)
	case !*reply.Checked && room.You.CountedIn:
		_, err = c.rooms.Answer(ctx, s.Coalition(), s.Participant(), roomview.Answer{CountMeIn: reply.Checked})
	}
	return advise(err, coalition.StaleSubject, "call my_view: the answer is signed, but count_me_in is as it was")
}
