package integration

// Guests who get only the jobs that they chose, and head counts that are limits.

import (
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/internal/service/coalitionstart"
	"github.com/deliberd/deliberd/internal/service/roomview"
	"github.com/deliberd/deliberd/node/internal/room"
)

// taps answers as the page does.
func (g *guest) taps(times string, jobs ...string) *guest {
	g.t.Helper()
	taken := words{}
	for _, title := range jobs {
		taken[title] = "take"
	}
	in := g.form(times, taken)
	in.OnlyChosen = new(true)
	g.post("/v1/room/answer", in)
	return g
}

func (g *guest) comesWith(companions int) *guest {
	g.t.Helper()
	in := g.form("yes", nil)
	in.Brings = &companions
	g.post("/v1/room/answer", in)
	return g
}

// reads waits until the room's text has all these lines.
func (g *guest) reads(lines ...string) {
	g.t.Helper()
	g.until(fmt.Sprint(lines), func(o roomview.Overview) bool {
		return !slices.ContainsFunc(lines, func(line string) bool { return !slices.Contains(o.Text().Lines(), line) })
	})
}

func parentTeacherSlots(_ *testing.T, s *site) {
	var slots []work
	for i := range 8 {
		slots = append(slots, work{Title: fmt.Sprintf("%d:%02d", 4+i/4, i%4*15)})
	}
	mia := s.organize(onDays(9), slots...).taps("yes")
	mia.invites("Ann").taps("yes", "4:00")
	mia.invites("Bob").taps("yes", "4:30")
	mia.invites("Cem").taps("yes", "5:45")
	mia.plansNow()
	mia.sees(partlyAgreed, "4:00: Ann; 4:15: -; 4:30: Bob; 4:45: -; 5:00: -; 5:15: -; 5:30: -; 5:45: Cem")

	mia.post("/v1/room/jobs", object{"title": "6:00"})
	mia.invites("Dee").taps("yes", "4:15")
	mia.reads("Status: "+partlyAgreed, `Job: "4:15": "Dee", confirmed`,
		"Note: Still open: “4:45”, “5:00”, “5:15”, “5:30”, “6:00”.")
}

func move(_ *testing.T, s *site) {
	mia := s.organize(onDays(9), work{Title: "Van"}, work{Title: "Carry", Places: 4}).taps("yes")
	ann := mia.invites("Ann").taps("yes", "Van")
	bob := mia.invites("Bob").taps("yes", "Carry")
	mia.plansNow()
	mia.sees(partlyAgreed, "Van: Ann; Carry: - - - Bob")
	ann.taps("no")
	mia.reads("Status: "+partlyAgreed, "Note: Still open: “Van”, “Carry” (3 places).")
	ann.taps("yes", "Carry")
	mia.sees(partlyAgreed, "Van: -; Carry: - - Ann Bob")
	bob.taps("", "Van")
	mia.sees(partlyAgreed, "Van: Bob; Carry: - - Ann Bob")
}

func markedAndUnmarked(_ *testing.T, s *site) {
	mia := s.organize(onDays(9), work{Title: "Main", Places: 3})
	mia.says("yes", words{"Main": "any"}).taps("yes") // first on an older page
	mia.invites("Ann").says("yes", nil)
	mia.invites("Bob").taps("yes").says("", words{"Main": "any"})
	mia.plansNow()
	mia.sees("Waiting for Ann and Bob to agree.", "Main: - Ann Bob")
}

func matchForTen(t *testing.T, s *site) {
	mia := s.organizeDraft(coalitionstart.Draft{
		Goal: "5-a-side", Times: onDays(9), Jobs: []work{{Title: "Bibs"}, {Title: "Ball"}}, OpenEnded: true, Limit: 10,
	})
	mia.invites("Ann").taps("yes").comesWith(7)
	bob := mia.invites("Bob").taps("yes")
	mia.invites("Kit").taps("yes", "Ball")
	mia.invites("Lea").taps("yes")
	mia.taps("yes", "Bibs").plansNow() // her place was kept
	o := mia.sees(partlyAgreed, "Bibs: Mia; Ball: -")
	if lea := personNamed(o, "Lea"); lea.Waiting != 2 || lea.Decides || mia.door().Coming != 10 {
		t.Errorf("the twelfth is %+v, and the link shows %+v", lea, mia.door())
	}

	bob.taps("no").taps("yes")
	mia.reads(`Coming: "Mia" (you), "Ann" +7, "Kit"`, "Limit: 0 of 10 places free", `Job: "Ball": "Kit", confirmed`)
	mia.post("/v1/room/limit", object{"limit": 11})
	mia.reads(`Waiting list: "Bob"`)
	mia.post("/v1/room/limit", object{"limit": 9})
	mia.reads(`Coming: "Mia" (you), "Ann" +7`, "Note: Still open: “Ball”.")
}

func companions(_ *testing.T, s *site) {
	mia := s.organize(onDays(9)).comesWith(1)
	mia.post("/v1/room/limit", object{"limit": 5})
	ann := mia.invites("Ann").comesWith(3)
	bob := mia.invites("Bob").comesWith(0)
	mia.reads(`Coming: "Mia" (you) +1, "Bob"`, `Waiting list: "Ann" +3`, "Limit: 2 of 5 places free")

	s.refuses(bob.token, "/v1/room/answer", object{"brings": 3}, http.StatusConflict, "not_open")
	s.refuses(bob.token, "/v1/room/answer", object{"brings": -1}, http.StatusUnprocessableEntity, "malformed")
	s.refuses(bob.token, "/v1/room/limit", object{"limit": 9}, http.StatusForbidden, "not_your_request")
	s.refuses(mia.token, "/v1/room/limit", object{"limit": -1}, http.StatusUnprocessableEntity, "malformed")

	ann.comesWith(2)
	private := bob.form("no", nil)
	private.Share = new(false)
	bob.post("/v1/room/answer", private)
	mia.reads(`Coming: "Mia" (you) +1, "Ann" +2`, `Cannot come: "Bob"`)
}

func limitedPoll(_ *testing.T, s *site) {
	mia := s.organize(onDays(9, 10)).taps("yes yes")
	mia.post("/v1/room/limit", object{"limit": 2})
	mia.invites("Ann").taps("yes no")
	bob := mia.invites("Bob")
	mia.invites("Cem").taps("no yes")
	bob.taps("yes yes")
	mia.post("/v1/room/times", object{"choose": mia.looks().Times[1].ID})
	mia.plansNow()
	mia.reads(`Coming: "Mia" (you), "Cem"`, `Waiting list: "Bob"`, `Cannot come: "Ann"`, "Status: The time is set.")
}

func (s *site) tableForFour(days ...int) *guest {
	return s.organizeDraft(coalitionstart.Draft{
		Goal: "Dinner", Times: onDays(days...), Jobs: []work{{Title: "Cake"}}, Limit: 4,
		Roles: []coalitionstart.Role{{ID: "member", Label: "Member", Count: 4}},
	})
}

func (g *guest) stillInvites(seats int) {
	g.t.Helper()
	g.follow(g.seat, g.token).until("open seats", func(v room.View) bool {
		return v.Begin.Can && v.Begin.OpenSeats == seats
	})
}

func growingParty(_ *testing.T, s *site) {
	mia := s.tableForFour(9, 10).taps("yes yes")
	ann := mia.invites("Ann").taps("yes yes")
	mia.invites("Bob").taps("yes yes")
	ann.comesWith(2)
	mia.stillInvites(1)
	mia.plansNow()
	mia.reads(`Coming: "Mia" (you), "Bob"`, `Waiting list: "Ann" +2`)
}

func waitingParty(_ *testing.T, s *site) {
	mia := s.tableForFour(9).comesWith(1)
	mia.invites("Ann").comesWith(20)
	mia.stillInvites(1)
}

func placeComesFree(t *testing.T, s *site) {
	mia := s.organize(onDays(9), work{Title: "Ball"}).taps("yes")
	mia.post("/v1/room/limit", object{"limit": 2})
	kit := mia.invites("Kit")
	bob := mia.invites("Bob").taps("yes")
	kit.taps("yes", "Ball")
	bob.taps("", "Ball")
	page := s.follow(kit.seat, kit.token)
	phone := page.subscribe(http.StatusCreated)
	mia.post("/v1/room/limit", object{"limit": 3})
	page.pushed(phone, "news:waiting_list")
	if plan := planOf(mia.looks()); plan != "Ball: Bob" {
		t.Errorf("once Kit has a place, the plan is %s", plan)
	}
	mia.post("/v1/room/limit", object{"limit": 2})
	page.pushed(phone, "news:waiting_list")
}

func silentAboutNewDate(_ *testing.T, s *site) {
	mia := s.organize(onDays(9)).taps("yes")
	mia.post("/v1/room/limit", object{"limit": 2})
	mia.invites("Ann").taps("yes")
	mia.post("/v1/room/times", object{"times": onDays(10)})
	mia.invites("Bob").taps("yes")
	mia.reads(`Waiting list: "Bob"`)
	mia.taps("yes").plansNow()
	mia.reads(`Coming: "Mia" (you), "Bob"`)
}

func latecomersSlot(_ *testing.T, s *site) {
	mia := s.organize(onDays(9), work{Title: "4:00"}, work{Title: "4:15"}).taps("yes")
	ann := mia.invites("Ann").taps("yes", "4:00")
	mia.plansNow()
	mia.sees(partlyAgreed, "4:00: Ann; 4:15: -")
	mia.invites("Dee").taps("yes", "4:15")
	place := jobNamed(mia.sees(allAgreed, "4:00: Ann; 4:15: Dee"), "4:15").Places[0]
	takeOver := object{"need_id": place.NeedID, "want": "take"}
	s.refuses(ann.token, "/v1/room/job", takeOver, http.StatusConflict, "not_open")
	mia.post("/v1/room/job", takeOver)
}

func companionsOverMCP(t *testing.T, s *site) {
	for _, ownKeys := range []bool{false, true} {
		mia := s.tableForFour(9).taps("yes")
		ada := mia.invitesOverMCP("Ada", ownKeys)
		ada.calls("", "answer_room", object{"times": ada.form("yes", nil).Times, "brings": 1})
		mentions(t, ada.forms[0], "People you bring: 1")
		ada.calls("not_open", "answer_room", object{"brings": 3})
		mia.reads(`Coming: "Mia" (you), "Ada" +1`, "Limit: 1 of 4 places free")
	}
}

func correctedNote(t *testing.T, s *site) {
	mia := s.organizeDraft(coalitionstart.Draft{
		Title: "Dinner", Goal: "No nuts", Times: onDays(9), Jobs: []work{}, OpenEnded: true,
	})
	ann := mia.invites("Ann")
	ann.reads(`Note from the invitation: "No nuts"`)
	mia.post("/v1/room/times", object{"times": onDays(10)})
	ann.reads(`Note from the invitation, before the date changed: "No nuts"`)

	s.refuses(ann.token, "/v1/room/note", object{"note": "Nuts"}, http.StatusForbidden, "not_your_request")
	s.refuses(mia.token, "/v1/room/note", object{}, http.StatusUnprocessableEntity, "malformed")
	s.refuses(mia.token, "/v1/room/note", object{"note": "\a"}, http.StatusUnprocessableEntity, "malformed")
	before := ann.looks().Digest
	mia.post("/v1/room/note", object{"note": "No\nsesame"})
	ann.reads(`Note from the invitation: "No sesame"`)
	s.refuses(ann.token, "/v1/room/agree", object{"digest": before}, http.StatusConflict, "stale_subject")
	if note := mia.door().GuestNote; note == nil || note.Text != "No sesame" {
		t.Errorf("the link shows %+v", note)
	}
	mia.post("/v1/room/note", object{"note": ""})
	ann.until("no note", func(o roomview.Overview) bool { return o.GuestNote == nil })
}

func removedParty(_ *testing.T, s *site) {
	mia := s.tableForFour(9).taps("yes")
	ann := mia.invites("Ann").comesWith(2)
	mia.invites("Bob").comesWith(1)
	mia.reads(`Waiting list: "Bob" +1`)
	mia.post("/v1/room/remove", object{"seat": ann.seat})
	mia.reads(`Coming: "Mia" (you), "Bob" +1`, "Limit: 1 of 4 places free")
}
