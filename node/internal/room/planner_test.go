package room

import (
	"testing"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
)

func TestWhoGetsAJobThatTwoOfferAlike(t *testing.T) {
	t.Parallel()
	refuse := func(when string) func(*snapshot) {
		return func(s *snapshot) { s.refusals = []refusal{{s.members[1], when, allocation{"n": "p1"}}} }
	}
	for name, c := range map[string]struct {
		change func(*snapshot)
		want   string
	}{
		"the first":                      {func(*snapshot) {}, "p1"},
		"not who was released":           {func(s *snapshot) { s.members[0].late = true }, "p2"},
		"not by a private offer":         {func(s *snapshot) { s.logged["p1"].scope = self }, "p2"},
		"who had it before":              {func(s *snapshot) { s.needs[0].committer = "p2" }, "p2"},
		"not by a refused plan":          {refuse(""), "p2"},
		"by one refused for another day": {refuse("s2"), "p1"},
	} {
		s := replayed()
		s.tasks = taskState{byID: map[string]lifecycle.Task{"n": {Status: lifecycle.StatusOpen}}, offers: map[string][]lifecycle.Offer{}}
		for _, seat := range []string{"p1", "p2"} {
			s.logged[seat] = &event{from: seat, scope: everybody}
			s.tasks.offers["n"] = append(s.tasks.offers["n"], lifecycle.Offer{By: seat, Event: seat, Offer: coalition.Offer{ValidUntil: s.charter.Deadline}})
		}
		c.change(s)
		if plans, _ := s.planner(time.Unix(1e9, 0)).next(); len(plans) != 1 || plans[0].Assignments[0].Assignee != c.want {
			t.Errorf("%s: the plans are %v", name, plans)
		}
	}
}

func TestAnotherSeatsJobShowsOnlyOnceItHasDisclosedIt(t *testing.T) {
	t.Parallel()
	proposed := &event{id: "e", from: "host", body: coalition.Propose{Plans: []coalition.Plan{{Assignments: []coalition.Assignment{{TaskID: "n", Assignee: "p2"}}}}}}
	for from, want := range map[string]string{"p1": "", "p2": "p2"} {
		s := replayed(proposed, &event{from: from, body: &document{Part: 1, For: "e"}})
		s.tasks.byID = map[string]lifecycle.Task{"n": {Status: lifecycle.StatusProposed}}
		if got := s.shownHolder(s.members[0], s.needs[0]); got != want {
			t.Errorf("after %s has disclosed its part, p1 sees %q", from, got)
		}
	}
}

func TestNoWaitLeavesOutSomebodyWhoHasAnswered(t *testing.T) {
	t.Parallel()
	s := replayed(accepts("p1"), answers("p1"), answers("p2"), &event{from: "p1", body: &document{Begin: 1}})
	if a := (&agenda{room: &room{snapshot: s, now: time.Unix(1e9+7200, 0)}}); len(a.nextDeciders()) != 2 {
		t.Errorf("the deciders are %v", a.nextDeciders())
	}
}

func TestFinishedJobsDoNotEndARoomEarly(t *testing.T) {
	t.Parallel()
	a := &agenda{room: &room{snapshot: replayed(), now: time.Unix(1e9, 0)}}
	a.tasks.byID = map[string]lifecycle.Task{"n": {Status: lifecycle.StatusDone}}
	if a.complete(); len(a.steps) > 0 || a.due.Sub(a.now) != 4*time.Hour-time.Minute {
		t.Errorf("it takes %d steps, and wakes at %v", len(a.steps), a.due)
	}
}
