package roomview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/service/phrase"
)

// HostsWord tells a member with their own keys how far [Read] has checked an overview.
const HostsWord = "Your own jobs match the signed log. The time, the place, the names and the jobs proposed for " +
	"others are the host's word."

// Warning is empty unless the overview is withheld.
func (r Reading) Warning() string {
	if r.Doubt == "" {
		return ""
	}
	return "Warning: the host's description of this room is not shown, because " + r.Doubt + "."
}

// Covered are the questions that one yes to q answers. A room's plan may have several parts, and is agreed as a whole.
func (r Reading) Covered(q member.Question) []member.Question {
	if q.Subject.Kind == coalition.SubjectCharter || !r.Shows(q) {
		return []member.Question{q}
	}
	return r.Asked()
}

// Agreed is the member's recent yes to a subject in a room, or nil. It serves programs that ask about
// each part of a plan in turn, although the first answer has covered them all.
func (r Reading) Agreed(subjectID string) *member.Event {
	i := slices.IndexFunc(r.View.Questions, func(q member.Question) bool { return q.Subject.ID == subjectID })
	if r.Room == nil || i < 0 || r.View.Questions[i].Subject.Kind == coalition.SubjectTension {
		return nil
	}
	q := r.View.Questions[i]
	for _, e := range r.View.Recent() {
		if d, ok := e.Body.(coalition.Decide); ok && d.Consent && e.From == q.Participant && d.Subject == q.Subject {
			return &e
		}
	}
	return nil
}

// Background is what a person reads of the room before answering q.
func (r Reading) Background(q member.Question) Facts {
	switch {
	case r.Room == nil:
		return nil
	case r.Shows(q) || q.Subject.Kind == coalition.SubjectCharter || q.Subject.Kind == coalition.SubjectCommitment:
		return r.Room.Plan()
	}
	f := append(r.Room.Event(), r.Room.attendance()...)
	f.add("Note", "this is not the plan that the room shows, so the others' jobs are not listed")
	return f
}

// Reword puts a question of the log in a room's terms: people have names, and a job's window is left
// out if it is only the room's lifetime.
func (r Reading) Reword(q member.Question) member.Question {
	if r.Room == nil || q.Subject.Kind == coalition.SubjectTension {
		return q
	}
	if q.Subject.Kind == coalition.SubjectCharter {
		q.Terms = slices.Clone(q.Terms)
		if i := slices.Index(q.Terms, "decided by "+strings.Join(r.View.Charter.Deciders, ", ")); i >= 0 {
			q.Terms[i] = oneLine("decided by " + r.deciders())
		}
		return q
	}
	if q.Subject.Kind == coalition.SubjectPlan {
		q.About = oneLine("who does what at " + quote(r.Room.Title))
	}
	q.Terms = nil
	for _, id := range q.Tasks {
		term := "you do " + quote(cmp.Or(r.View.Task(id), &member.Task{What: id}).What)
		if w := r.View.StatedWindow(id); w != nil {
			term += ", " + phrase.Period(w.Start, w.End, false)
		}
		if cost := r.View.Offered(id, q.Participant); cost != nil && (cost.Minutes > 0 || cost.Money > 0) {
			term += " (" + phrase.Cost(*cost) + ")"
		}
		q.Terms = append(q.Terms, oneLine(term))
	}
	return q
}

func (r Reading) deciders() string {
	var names []string
	absent := 0
	for _, seat := range r.View.Charter.Deciders {
		if slices.Contains(r.View.Members, seat) {
			names = append(names, cmp.Or(r.Room.namesOf(func(p Person) bool { return p.Seat == seat }), quote(seat)))
		} else {
			absent++
		}
	}
	if absent > 0 {
		names = append(names, fmt.Sprintf("%d not in the room", absent))
	}
	return strings.Join(names, ", ")
}

// Signatures names each subject with its revision, and with its terms as the signed log has them.
func (r Reading) Signatures(questions []member.Question) (f Facts) {
	for _, q := range questions {
		f.add("A yes signs", fmt.Sprintf("%s %s, revision %d", q.Subject.Kind, q.Subject.ID, q.Subject.Revision))
		if q.Subject.Kind == coalition.SubjectCharter {
			f.add("- Goal", quote(q.About))
		}
		for _, term := range r.Reword(q).Terms {
			f.add("- Term", term)
		}
		if q.Deadline != "" {
			f.add("- Answer by", phrase.Instant(q.Deadline))
		}
	}
	return f
}

// Basis changes when a person's yes to these questions no longer holds. Other people's answers leave it
// as it is, and a charter does not depend on who signs up for a job.
func (r Reading) Basis(questions []member.Question) string {
	if r.Room == nil {
		return ""
	}
	basis := r.Room.Event().String()
	for _, q := range questions {
		basis += fmt.Sprintf("\n%v %q", q.Subject, q.Terms)
		if q.Subject.Kind != coalition.SubjectCharter {
			basis += r.Room.Digest
		}
	}
	return basis
}
