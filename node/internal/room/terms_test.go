package room

import (
	"slices"
	"testing"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/service/coalitionstart"
)

// inOrder numbers the events from 5, after those that replayed adds.
func inOrder(events ...*event) *snapshot {
	for i, e := range events {
		e.seq = uint64(5 + i)
	}
	return replayed(events...)
}

func states(seat string, d document) *event { return &event{from: seat, body: &d} }

func proposes(assignee string) *event {
	plan := coalition.Plan{PlanID: "plan", Assignments: []coalition.Assignment{{TaskID: "n", Assignee: assignee}}}
	return &event{from: "host", body: coalition.Propose{ProposalSetID: "after-4", Plans: []coalition.Plan{plan}}}
}

func schedules(hours ...int64) *event {
	d := document{Schedule: 1, Keeps: true}
	for _, hour := range hours {
		d.Times = append(d.Times, coalitionstart.Time{Start: stamp(time.Unix(1e9+3600*hour, 0))})
	}
	return states("p1", d)
}

func TestTermsCoverOnlyWhatThePersonHasSaidYesTo(t *testing.T) {
	t.Parallel()
	counted := terms{Standing: true, When: timeNone, Needs: []string{"n"}}
	priced := coalition.Offer{Target: coalition.Target{ID: "n"}, Cost: coalition.Cost{Money: 1}}
	revised := func(goal string) *event {
		return &event{from: "host", body: coalition.Charter{Revision: 2, Goal: goal, Deciders: []string{"p1", "p2", "p3"}}}
	}
	for name, c := range map[string]struct {
		terms terms
		then  *event
		want  []coalition.SubjectKind
	}{
		"further deciders":      {counted, revised(""), []coalition.SubjectKind{"charter", "plan", "commitment"}},
		"another goal":          {counted, revised("Pay"), nil},
		"another time":          {counted, schedules(1), []coalition.SubjectKind{"charter"}},
		"the job refused":       {counted, states("p2", document{Job: 1, NeedID: "n", Want: wishRefuse}), []coalition.SubjectKind{"charter"}},
		"a change to the job":   {counted, &event{from: "p1", body: coalition.Ripple{Change: "More", Invalidates: []string{"n"}}}, []coalition.SubjectKind{"charter"}},
		"an offer with a price": {counted, &event{from: "p2", body: priced}, []coalition.SubjectKind{"charter"}},
		"a no":                  {counted, &event{from: "p2", body: coalition.Decide{Subject: coalition.Subject{Kind: "plan", ID: "plan"}}}, nil},
		"released":              {counted, states("p1", document{Release: 1, To: "p2"}), nil},
		"a job not taken":       {terms{Standing: true, When: timeNone}, revised(""), []coalition.SubjectKind{"charter"}},
		"agreed to this plan":   {terms{When: timeNone, Needs: []string{"n"}, Agreed: 5}, revised(""), []coalition.SubjectKind{"commitment"}},
		"agreed to an earlier":  {terms{When: timeNone, Needs: []string{"n"}, Agreed: 5}, proposes("p2"), nil},
		"a binding too late":    {terms{Standing: true, Needs: []string{"n"}}, states("p2", document{Counted: 1, Choose: timeNone, Basis: 5}), []coalition.SubjectKind{"charter"}},
	} {
		s := inOrder(proposes("p2"), states("p2", document{Counted: 1, Terms: &c.terms}), c.then)
		s.tasks.byID = map[string]lifecycle.Task{"n": {Status: lifecycle.StatusProposed}}
		got := slices.DeleteFunc([]coalition.SubjectKind{"charter", "plan", "commitment", "tension_option"}, func(kind coalition.SubjectKind) bool {
			return !s.covers(s.member("p2"), lifecycle.Subject{Subject: coalition.Subject{Kind: kind, ID: "plan"}, Tasks: []string{"n"}})
		})
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the room signs %v, want %v", name, got, c.want)
		}
	}
}

func TestOnlyACurrentNoticeOfTheirOwnExcusesAGuest(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		from    string
		notice  document
		decides bool
	}{
		"their own":           {"p2", document{To: "p2", Choose: "s7", Basis: 6}, false},
		"the owner's":         {"p1", document{To: "p2", Choose: "s7", Basis: 6}, true},
		"before their answer": {"p2", document{To: "p2", Choose: "s7", Basis: 5}, true},
		"for another time":    {"p2", document{To: "p2", Choose: "s1", Basis: 6}, true},
		"about the owner":     {"p1", document{To: "p1", Choose: "s7", Basis: 6}, true},
	} {
		c.notice.Away = 1
		answer := states("p2", document{Brief: 1, Questions: []string{questionTimes}, Status: statusAnswered})
		s := inOrder(schedules(1), answer, states(c.from, c.notice))
		if decides := slices.Contains(s.deciders(), c.notice.To); decides != c.decides {
			t.Errorf("%s: the deciders are %v", name, s.deciders())
		}
	}
}

func TestAGuestReturnsToTheDecidersOnlyAFewTimes(t *testing.T) {
	t.Parallel()
	events := []*event{states("p1", document{RSVP: 1})}
	for returns := 1; returns <= maxReturns+1; returns++ {
		events = append(events, states("p1", document{Release: 1, To: "p2"}), states("p2", document{Rejoin: 1}))
		if s := inOrder(events...); slices.Contains(s.deciders(), "p2") != (returns <= maxReturns) || s.member("p2").out() {
			t.Errorf("after %d returns the deciders are %v", returns, s.deciders())
		}
	}
}

func TestTheLinkTakesAnswersUntilTheEventIsOver(t *testing.T) {
	t.Parallel()
	s := inOrder(schedules(1, 100), states("p1", document{Schedule: 1, Choose: "s7"}), states("p1", document{Describe: 1, For: "n", Status: statusRemoved}))
	for hours, want := range map[int64]bool{0: false, 6: false, 8: true} {
		if got := s.over(time.Unix(1e9+3600*hours, 0)); got != want {
			t.Errorf("after %d hours over is %t", hours, got)
		}
	}
}

func TestTheLastPlaceGoesToWhoeverTookItFirst(t *testing.T) {
	t.Parallel()
	take := document{Job: 1, NeedID: "n", Needs: []string{"n"}, Want: wishTake}
	if n := inOrder(states("p2", take), states("p1", take)).need("n"); !n.wantedBy("p2") || n.wantedBy("p1") {
		t.Errorf("the wishes are %v", n.wishes)
	}
}

func TestALateAgentCannotSignUpForSomebodysJob(t *testing.T) {
	t.Parallel()
	joins := &event{from: "guest-1", ownKeys: true, body: coalition.Join{RolesRequested: []string{"member"}}}
	takes := states("guest-1", document{Job: 1, NeedID: "n", Want: wishTake})
	for late, events := range map[bool][]*event{true: {proposes("p2"), joins, takes}, false: {joins, proposes("p2"), takes}} {
		s := inOrder(events...)
		s.settings.Upgraded = true
		if s.replay(); s.need("n").wantedBy("guest-1") == late {
			t.Errorf("late %t: the wishes are %v", late, s.need("n").wishes)
		}
	}
}

func TestALatecomerWhoKeepsGivingJobsBackGetsNoMore(t *testing.T) {
	t.Parallel()
	join := coalition.Join{RolesRequested: []string{"member"}, Surfaces: []string{surfaceRoom}}
	events := []*event{proposes("p2"), {from: "guest-1", body: join}, states("guest-1", document{RSVP: 1})}
	for round := 1; round <= maxGivenBack; round++ {
		events = append(events, proposes("guest-1"),
			states("guest-1", document{Job: 1, NeedID: "n", Want: wishRefuse}),
			states("guest-1", document{Job: 1, NeedID: "n", Want: wishAny}))
		if s := inOrder(events...); s.suits(s.need("n"), s.member("guest-1"), false) != (round < maxGivenBack) {
			t.Errorf("round %d goes wrong", round)
		}
	}
}

func TestOneGuestReopensTheTimeOnlyAFewTimes(t *testing.T) {
	t.Parallel()
	events := []*event{schedules(1, 2), states("p1", document{RSVP: 1})}
	for round := 1; round <= maxReturns+1; round++ {
		events = append(events, states("p1", document{Schedule: 1, Choose: "s7"}),
			states("p2", document{Brief: 1, Questions: []string{questionTimes}, Status: statusAnswered, Drops: true}))
		if fixed := inOrder(events...).fixed(); fixed != (round > maxReturns) {
			t.Errorf("after %d changes fixed is %t", round, fixed)
		}
	}
}
