package roomview

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/service/phrase"
)

// Fact is one line of a room's text. Its label is always ours, and its value has no line break,
// so nothing that people wrote can pose as a line.
type Fact struct{ Label, Value string }

// Facts are the one text rendering of a room, or of a part of it.
type Facts []Fact

func (f *Facts) add(label, value string) {
	if value != "" {
		*f = append(*f, Fact{label, oneLine(value)})
	}
}

func (f Facts) String() string { return strings.Join(f.Lines(), "\n") }

// Lines has one line for each fact.
func (f Facts) Lines() (lines []string) {
	for _, fact := range f {
		lines = append(lines, fact.Label+": "+fact.Value)
	}
	return lines
}

// oneLine also shortens runs of spaces, which could push words to the start of a wrapped line.
func oneLine(text string) string {
	return strings.Join(strings.Fields(member.Printable(text, math.MaxInt)), " ")
}

// quote marks where somebody's text ends. Unlike %q, it keeps the joiners that scripts and emoji need.
func quote(text string) string {
	return `"` + strings.ReplaceAll(strings.ReplaceAll(text, `\`, `\\`), `"`, `\"`) + `"`
}

func (t Time) words() string { return phrase.Period(t.Start, t.End, t.AllDay) }

// Text is the whole room: the plan, the note, and who is awaited. It is empty for nil.
func (o *Overview) Text() Facts {
	if o == nil {
		return nil
	}
	f := o.Plan()
	if note := o.GuestNote; note != nil {
		label := "Note from the invitation"
		if note.Outdated {
			label += ", before the date changed"
		}
		f.add(label, quote(note.Text))
	}
	f.add("Status", o.Headline)
	if o.You.CountedIn {
		f.add("Counted in", "the room signs for you unless the time or your job changes")
	}
	return f
}

// Plan is the event, who does what, and who comes.
func (o *Overview) Plan() Facts {
	f := o.Event()
	if o.eventTime() == nil {
		for _, t := range o.Times {
			f.add("Possible time", t.words()+o.votes(t))
		}
	}
	for _, job := range o.Jobs {
		f.add("Job", job.Words()+": "+o.holders(job))
	}
	for _, note := range o.Notes {
		f.add("Note", note)
	}
	return append(f, o.attendance()...)
}

// Event is the title, the time and the place.
func (o *Overview) Event() (f Facts) {
	f.add("Event", quote(o.Title))
	switch t := o.eventTime(); {
	case t != nil:
		f.add("When", t.words())
	case len(o.Times) == 0 && slices.ContainsFunc(o.Jobs, func(j Job) bool { return j.Time != nil }):
		f.add("When", "on the dates of the jobs")
	case len(o.Times) == 0:
		f.add("When", "no fixed time")
	default:
		f.add("When", "not chosen yet")
	}
	if o.Place != "" {
		f.add("Where", quote(o.Place))
	}
	return f
}

// eventTime lets the only time on offer stand for the event's, as the web page does.
func (o *Overview) eventTime() *Time {
	if o.When == nil && len(o.Times) == 1 {
		return &o.Times[0]
	}
	return o.When
}

// Words names a job with its time, since the turns of a rota share a title.
func (j Job) Words() string {
	if j.Time == nil {
		return quote(j.Title)
	}
	return quote(j.Title) + " on " + j.Time.words()
}

func (o *Overview) holders(job Job) string {
	if job.Everybody {
		return "everybody"
	}
	states := map[string]string{"wanted": "signed up", "agreed": "confirmed", "done": "done"}
	var all []string
	for _, place := range job.Places {
		if place.State == "open" {
			continue
		}
		holder := o.name(place.Seat, place.Name) + ", " + cmp.Or(states[place.State], "proposed")
		if place.Booked != nil {
			holder += ", for " + place.Booked.words()
		}
		all = append(all, holder)
	}
	switch free := len(job.Places) - len(all); {
	case free == 0:
	case len(job.Places) == 1:
		return "nobody yet"
	default:
		all = append(all, fmt.Sprintf("%d of %d places free", free, len(job.Places)))
	}
	return strings.Join(all, "; ")
}

func (o *Overview) name(seat, name string) string {
	switch seat {
	case "":
		return "somebody else"
	case o.You.Seat:
		return quote(name) + " (you)"
	}
	return quote(name)
}

func (o *Overview) namesOf(fits func(Person) bool) string {
	var names []string
	for _, p := range o.People {
		switch {
		case !fits(p):
		case p.Brings > 0:
			names = append(names, fmt.Sprintf("%s +%d", o.name(p.Seat, p.Name), p.Brings))
		default:
			names = append(names, o.name(p.Seat, p.Name))
		}
	}
	return strings.Join(names, ", ")
}

func (o *Overview) votes(t Time) (words string) {
	for _, vote := range []string{Yes, IfNeedBe, No} {
		if names := o.namesOf(func(p Person) bool { return p.Times[t.ID] == vote }); names != "" {
			words += "; " + strings.ReplaceAll(vote, "_", " ") + ": " + names
		}
	}
	return words
}

func (o *Overview) attendance() (f Facts) {
	const silent, waiting = "No answer yet", "Waiting list"
	timeID, unknown := "", "People"
	if t := o.eventTime(); t != nil {
		timeID, unknown = t.ID, "Answered privately"
	}
	labels := map[string]string{Yes: "Coming", IfNeedBe: "If need be", No: "Cannot come"}
	groupOf := func(p Person) string {
		if p.Waiting > 0 {
			return waiting
		}
		label := labels[cmp.Or(p.Coming, p.Times[timeID])]
		if p.Answered {
			return cmp.Or(label, unknown)
		}
		return cmp.Or(label, silent)
	}
	for _, label := range []string{labels[Yes], labels[IfNeedBe], waiting, labels[No], unknown, silent} {
		f.add(label, o.namesOf(func(p Person) bool { return groupOf(p) == label }))
	}
	if o.Limit > 0 {
		f.add("Limit", fmt.Sprintf("%d of %d places free", o.Free, o.Limit))
	}
	return f
}

// Recite is all that the viewer will have said once an answer is added to their earlier ones.
func (o *Overview) Recite(a Answer) (f Facts) {
	labels := map[string]string{
		Yes: "You can come", IfNeedBe: "You can come if need be", No: "You cannot come",
		"take": "You will do", "any": "You could do", "refuse": "You will not do",
	}
	const unanswered = "You have not answered about"
	for _, t := range o.Times {
		f.add(cmp.Or(labels[cmp.Or(a.Times[t.ID], o.You.Times[t.ID])], unanswered), t.words())
	}
	for _, job := range slices.DeleteFunc(slices.Clone(o.Jobs), func(j Job) bool { return j.Everybody }) {
		f.add(cmp.Or(labels[cmp.Or(a.Jobs[job.ID], o.You.Jobs[job.ID])], unanswered), job.Words())
	}
	if *cmp.Or(a.OnlyChosen, &o.You.OnlyChosen) {
		f.add("Other jobs", "you get none that you have not chosen")
	} else if o.You.OnlyChosen {
		f.add("Other jobs", "a plan may give you any that you have not refused")
	}
	if a.Brings != nil {
		f.add("People you bring", fmt.Sprint(*a.Brings))
	}
	switch {
	case len(o.Times) == 0:
	case *cmp.Or(a.Share, &o.You.Shares):
		f.add("Your times", "the whole room sees them")
	default:
		f.add("Your times", "private, but the others learn it if you cannot come at the chosen time")
	}
	return f
}
