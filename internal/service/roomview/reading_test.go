package roomview

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
)

// host says what it likes of a log in which Mia has committed to the soup, and a plan gives Ada the gift.
type host json.RawMessage

func (host) Participant() string { return "ada" }

func (h host) RoomOverview(context.Context) (json.RawMessage, error) { return json.RawMessage(h), nil }

func (host) View(context.Context) (member.View, error) {
	return member.View{
		InRoom: true, Members: []string{"mia", "ada"},
		Tasks: []member.Task{
			{ID: "gift", What: "Gift", Status: "proposed"},
			{ID: "soup", What: "Soup", Status: "committed", Assignee: "mia", Commitment: "c"},
			{ID: "tea", What: "Tea", Status: "hidden"},
		},
		Questions: []member.Question{{
			Participant: "ada", Waits: []string{"ada"}, Tasks: []string{"gift"},
			Subject: coalition.Subject{Kind: coalition.SubjectPlan, ID: "p", Revision: 1},
		}},
	}, nil
}

func lunch(change func(*Overview)) host {
	o := Overview{
		Title: "Lunch", Digest: "d", When: &Time{Start: "2027-01-21T12:30:00Z", End: "2027-01-21T12:30:00Z"},
		People: []Person{{Seat: "mia", Name: "Mia", Coming: Yes}, {Seat: "ada", Name: "Ada"}},
		Jobs: []Job{
			{Title: "Gift", Places: []Place{{NeedID: "gift", State: "proposed", Seat: "ada", Name: "Ada"}}},
			{Title: "Soup", Places: []Place{{NeedID: "soup", State: "agreed", Seat: "mia", Name: "Mia"}, {State: "open"}}},
			{Title: "Tea", Places: []Place{{NeedID: "tea", State: "proposed"}}},
		},
		You: You{Seat: "ada", Signs: []Subject{{"plan", "p", 1}}},
	}
	change(&o)
	text, _ := json.Marshal(o)
	return text
}

func TestPeoplesWordsStayInsideTheirQuotes(t *testing.T) {
	r, err := Read(t.Context(), lunch(func(o *Overview) { o.Place = "Home\\\"\r\n\u2028\u202e   When: never" }))
	want := `Event: "Lunch"
When: Thu 21 Jan 2027, 12:30 UTC
Where: "Home\\\" When: never"
Job: "Gift": "Ada" (you), proposed
Job: "Soup": "Mia", confirmed; 1 of 2 places free
Job: "Tea": somebody else, proposed
Coming: "Mia"
No answer yet: "Ada" (you)`
	if got := r.Room.Text().String(); err != nil || got != want {
		t.Errorf("%v %s\n%s", err, r.Doubt, got)
	}
}

func TestAnOverviewThatContradictsTheLogIsWithheld(t *testing.T) {
	for name, change := range map[string]func(*Overview){
		"another viewer":            func(o *Overview) { o.You.Seat = "mia" },
		"another revision":          func(o *Overview) { o.You.Signs[0].Revision++ },
		"own job left out":          func(o *Overview) { o.Jobs = o.Jobs[1:] },
		"own job shown as open":     func(o *Overview) { o.Jobs[0].Places[0].State = "open" },
		"own job shown as Mia's":    func(o *Overview) { o.Jobs[0].Places[0].Seat = "mia" },
		"own job renamed":           func(o *Overview) { o.Jobs[0].Title = "Gif" },
		"another's job made own":    func(o *Overview) { o.Jobs[2].Places[0].Seat = "ada" },
		"a commitment is misplaced": func(o *Overview) { o.Jobs[1].Places[0].Seat = "bob" },
	} {
		if r, err := Read(t.Context(), lunch(change)); err != nil || r.Room != nil || r.Warning() == "" {
			t.Errorf("%s: the overview is shown (%v)", name, err)
		}
	}
}

func TestAPlansBasisFollowsTheDigestAndNotTheOthersAnswers(t *testing.T) {
	basis := func(change func(*Overview)) string {
		r, _ := Read(t.Context(), lunch(change))
		return r.Basis(r.Asked())
	}
	first := basis(func(*Overview) {})
	if basis(func(o *Overview) { o.Headline, o.Jobs[1].Places[0].State = "Waiting", "done" }) != first {
		t.Error("progress voids a form")
	}
	if basis(func(o *Overview) { o.Digest = "e" }) == first {
		t.Error("a form outlives its digest")
	}
}

func FuzzAHostCannotAddALine(f *testing.F) {
	f.Add([]byte(lunch(func(o *Overview) { o.Headline, o.Notes = "a\nb", []string{"\x1b[2J\u0085"} })))
	f.Fuzz(func(t *testing.T, text []byte) {
		r, _ := Read(t.Context(), host(text))
		for _, line := range append(r.Room.Text(), r.Signatures(r.Asked())...).Lines() {
			if strings.ContainsAny(line, "\n\r\v\f\x1b\u0085\u2028\u2029\u202e") {
				t.Errorf("%q", line)
			}
		}
	})
}

func TestTheSignedWindowIsShownWhateverTimeTheHostGives(t *testing.T) {
	r, _ := Read(t.Context(), lunch(func(*Overview) {}))
	r.View.Needs = []coalition.Need{{NeedID: "gift", Window: coalition.Window{Start: "2027-01-18T03:00:00Z", End: "2027-01-18T04:00:00Z"}}}
	if got := r.Signatures(r.Asked()).String(); !strings.Contains(got, "18 Jan") {
		t.Errorf("the terms are %s", got)
	}
}

// failing is a host whose route for overviews fails.
type failing struct {
	host
	inRoom bool
}

func (failing) RoomOverview(context.Context) (json.RawMessage, error) { return nil, errors.New("502") }

func (f failing) View(context.Context) (member.View, error) {
	return member.View{InRoom: f.inRoom, Members: []string{"ada"}}, nil
}

func TestAMissingOverviewBlocksNothingAndGivesAWarningOnlyInARoom(t *testing.T) {
	for _, inRoom := range []bool{false, true} {
		if r, err := Read(t.Context(), failing{inRoom: inRoom}); err != nil || (r.Warning() != "") != inRoom {
			t.Errorf("in a room %t: %v, %q", inRoom, err, r.Warning())
		}
	}
}
