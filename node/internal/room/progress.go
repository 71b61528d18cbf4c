package room

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/service/roomview"
)

// progress is the state of an overview. Unlike a [Phase], it says whether people or the room must act next.
func (s *snapshot) progress(now time.Time, awaited []Awaited) string {
	waitsFor := func(what ...string) bool {
		return slices.ContainsFunc(awaited, func(a Awaited) bool { return slices.Contains(what, a.For) })
	}
	switch {
	case s.head.Ended:
		return roomview.Ended
	case !s.begun || waitsFor("answer"):
		return roomview.Answering
	case waitsFor("time"):
		return roomview.Choosing
	case !s.namesDeciders():
		return roomview.Planning
	case waitsFor("charter"):
		return roomview.Deciding
	case !s.agreed() || !s.timed(now) || s.planning():
		return roomview.Planning
	case waitsFor("plan", "job") || s.failure == noteRefused:
		return roomview.Deciding
	case len(s.needsIn(lifecycle.StatusProposed, lifecycle.StatusDecided)) > 0:
		return roomview.Planning
	}
	return roomview.Agreed
}

// planning reports whether the room is about to propose or withdraw a plan.
func (s *snapshot) planning() bool {
	if slices.ContainsFunc(s.needs, s.overtaken) {
		return true
	}
	for _, n := range s.needsIn(lifecycle.StatusProposed) {
		if n.proposal != nil && len(n.proposal.Plans) > 1 { // the other jobs wait for this choice
			return false
		}
	}
	return s.failure == "" && slices.ContainsFunc(s.unplanned(), s.expectsOffer)
}

// expectsOffer reports whether a need has an offer, or will get one as far as the log shows.
func (s *snapshot) expectsOffer(n *need) bool {
	return len(s.bids(n)) > 0 || s.rsvp && slices.ContainsFunc(s.workers(), func(m *member) bool {
		able := m.kind == kindPerson && m.sees(n.event) && s.mayWork(m) && m.answers["hours"] != statusAnswered
		return able && n.offered[m.id] == 0 && !s.hasOtherPlace(n, m.id) && s.suits(n, m, m.away)
	})
}

func headline(o *roomview.Overview, begun bool, ended string) string {
	switch o.State {
	case roomview.Ended:
		if ended == "cancelled" {
			return "This was cancelled."
		}
		return "This room has ended."
	case roomview.Choosing:
		return "The organizer has to choose a time."
	case roomview.Planning:
		return "The plan is being worked out."
	case roomview.Agreed:
		return agreedHeadline(o)
	case roomview.Deciding:
		if who := awaitedNames(o, "charter", "plan", "job"); who != "" {
			return "Waiting for " + who + " to agree."
		}
		return "There is no plan that everybody accepts yet."
	}
	if who := awaitedNames(o, "answer"); who != "" && begun {
		return "Waiting for " + who + " to answer."
	}
	answers := slices.DeleteFunc(slices.Clone(o.People), func(p roomview.Person) bool { return !p.Answered })
	return fmt.Sprintf("Collecting answers: %d so far.", len(answers))
}

func agreedHeadline(o *roomview.Overview) string {
	places, open := 0, 0
	for _, j := range o.Jobs {
		for _, p := range j.Places {
			places++
			if p.State == placeOpen || p.State == placeWanted {
				open++
			}
		}
	}
	others := slices.ContainsFunc(o.People, func(p roomview.Person) bool { return !p.Owner && p.Coming != roomview.No })
	switch {
	case len(o.People) > 1 && !others:
		return "None of the guests can come."
	case places == 0 && o.When != nil:
		return "The time is set."
	case open > 0 && open == places:
		return "Nobody has taken a job yet."
	case open > 0:
		return "The plan is agreed, but not every job has somebody."
	}
	return "The plan is agreed."
}

// mostNames bounds the names in a headline.
const mostNames = 4

func awaitedNames(o *roomview.Overview, what ...string) string {
	var names []string
	for _, p := range o.People {
		if slices.Contains(what, p.Awaited) {
			names = append(names, p.Name)
		}
	}
	if len(names) > mostNames {
		names = append(names[:mostNames-1], fmt.Sprint(len(names)-mostNames+1, " others"))
	}
	if last := len(names) - 1; last > 0 {
		return strings.Join(names[:last], ", ") + " and " + names[last]
	}
	return strings.Join(names, "")
}
