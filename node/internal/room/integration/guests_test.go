package integration

import (
	"maps"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/service/coalitionstart"
	"github.com/deliberd/deliberd/internal/service/roomview"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/internal/room"
)

type work = coalitionstart.Job

func TestGuestsAnswerOnce(t *testing.T) {
	shared := newSite(t, 1, func(*node.Config) {})
	for name, test := range map[string]func(*testing.T, *site){
		"a no, a silent guest and a latecomer hold nobody up": potluck,
		"going on without somebody keeps the agreements":      goingOnWithout,
		"another time or job needs the person":                changesNeedThePerson,
		"nothing is signed for who is not counted in":         notCountedIn,
		"a poll keeps its answers and minds if need be":       poll,
		"a cancellation moves the job and not the time":       cancellation,
		"a job with its own time goes to who can do it then":  rota,
		"a phone number reaches the room's people":            phoneNumbers,
		"bad answers and edits change nothing":                badRequests,
		"a latecomer cannot undo the plan":                    latecomersLimits,
		"a no to a new date signs for no job":                 noToANewDate,
		"a no to every date holds up no poll":                 noToEveryDate,
		"shifts do not overlap, and follow the event":         shifts,
		"a price is shown before it is signed":                pricedOffer,
		"an MCP guest can answer about a corrected job":       correctedOverMCP,
		"who has a job but cannot come is asked":              absentHolder,
		"an answer signs only the charter that it names":      unnamedCharter,
		"a room can close when planning starts":               noLateGuests,
		"each family gets only the slot that it chose":        parentTeacherSlots,
		"a carrier does not become the van driver":            move,
		"the auction stays for answers without the mark":      markedAndUnmarked,
		"the eleventh player waits for a place":               matchForTen,
		"a family comes together or waits together":           companions,
		"a poll's limit counts who can make the chosen time":  limitedPoll,
		"companions end no poll, and jump no line":            growingParty,
		"a party that waits does not fill the room":           waitingParty,
		"who gets a place is told, and takes nobody's job":    placeComesFree,
		"silence about a new date frees a place":              silentAboutNewDate,
		"no guest takes over a latecomer's slot":              latecomersSlot,
		"an MCP guest brings others":                          companionsOverMCP,
		"removing a guest frees their companions' places":     removedParty,
		"the owner corrects the note for the guests":          correctedNote,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, &site{t, shared.cluster, shared.url})
		})
	}
}

func potluck(t *testing.T, s *site) {
	mia := s.organize(onDays(9), work{Title: "Main", Places: 2}, work{Title: "Main"}, work{Title: "Ice"}, work{Title: "Drinks", Everybody: true})
	mia.says("yes", words{"Main": "take", "Ice": "refuse"})
	mia.invites("Ann").says("yes", words{"Main": "take", "Ice": "refuse"})
	bob := mia.invites("Bob").says("yes", words{"Ice": "refuse"})
	ned := mia.invites("Ned")
	private := ned.form("no", nil)
	private.Share, private.CountMeIn = nil, nil
	ned.post("/v1/room/answer", private)
	sam := mia.invites("Sam")
	mia.sees("Collecting answers: 4 so far.", "Main: - Ann Mia; Ice: -; Drinks:")

	mia.plansNow()
	mia.sees("Waiting for Bob to agree.", "Main: Ann Bob Mia; Ice: -; Drinks:")
	bob.agrees()
	o := ned.sees(partlyAgreed, "Main: Ann Bob Mia; Ice: -; Drinks:")
	if p := personNamed(o, "Ned"); p.Decides || p.Coming != roomview.No || len(p.Times) > 0 || o.You.Next != "" {
		t.Errorf("who cannot come is %+v, and is to %q", p, o.You.Next)
	}

	door := get[room.Door](s, "", "/v1/door/"+mia.door().Code, nil)
	if !door.Open || door.When == nil || door.Place != "Kitchen" || door.Coming != 3 || door.JobList[0].Places[0].Name != "" {
		t.Errorf("the link shows %+v", door)
	}
	lea := mia.invites("Lea")
	s.refuses(lea.token, "/v1/room/answer", lea.form("yes", words{"Main": "take"}), http.StatusConflict, "job_full")
	lea.says("yes", words{"Ice": "take"})
	sam.says("no", nil)
	o = mia.sees(allAgreed, "Main: Ann Bob Mia; Ice: Lea; Drinks:")
	if p := personNamed(o, "Lea"); p.Decides || p.Coming != roomview.Yes || jobNamed(o, "Ice").Places[0].State != "agreed" {
		t.Errorf("the latecomer is %+v, with %+v", p, o.Jobs)
	}
}

func goingOnWithout(_ *testing.T, s *site) {
	mia := s.organize(onDays(9), work{Title: "Main", Places: 3}).says("yes", words{"Main": "take"})
	ann, bob := mia.invites("Ann").says("yes", nil), mia.invites("Bob").says("yes", nil)
	mia.plansNow()
	ann.sees("Waiting for Ann and Bob to agree.", "Main: Ann Bob Mia")
	ann.agrees()
	mia.post("/v1/room/release", object{"seat": bob.seat})
	o := mia.sees(partlyAgreed, "Main: - Ann Mia")
	mia.post("/v1/room/jobs", object{"job_id": o.Jobs[0].ID, "title": "Main", "places": 2})
	mia.sees(allAgreed, "Main: Ann Mia")
	mia.post("/v1/room/jobs", object{"job_id": o.Jobs[0].ID, "remove": true})
	mia.sees("The time is set.", "")
}

func changesNeedThePerson(_ *testing.T, s *site) {
	mia := s.organize(onDays(9, 10), work{Title: "Ice"}).says("yes yes", nil)
	ann := mia.invites("Ann").says("yes yes", words{"Ice": "take"})
	mia.plansNow()
	o := ann.sees(allAgreed, "Ice: Ann")

	stale := ann.form("", words{"Ice": "take"})
	mia.post("/v1/room/jobs", object{"job_id": o.Jobs[0].ID, "title": "Pay for all"})
	s.refuses(ann.token, "/v1/room/answer", stale, http.StatusNotFound, "not_found")
	ann.sees("Waiting for Ann to agree.", "Pay for all: Ann")
	s.refuses(ann.token, "/v1/room/agree", roomview.Agreement{Digest: o.Digest}, http.StatusConflict, "stale_subject")
	ann.says("yes yes", nil) // which says nothing about the job
	ann.agrees()
	o = ann.sees(allAgreed, "Pay for all: Ann")

	mia.post("/v1/room/times", object{"choose": o.Times[1].ID})
	ann.sees("Waiting for Mia and Ann to agree.", "Pay for all: Ann")
	s.refuses(ann.token, "/v1/room/agree", roomview.Agreement{Digest: o.Digest}, http.StatusConflict, "stale_subject")
	mia.agrees()
	ann.agrees()
	ann.sees(allAgreed, "Pay for all: Ann")

	mia.post("/v1/room/job", object{"need_id": o.Jobs[0].Places[0].NeedID, "want": "take"})
	ann.sees("Waiting for Mia and Ann to agree.", "Pay for all: Mia")
}

func notCountedIn(_ *testing.T, s *site) {
	mia := s.organize(onDays(9), work{Title: "Ice"}).says("yes", nil)
	ann := mia.invites("Ann").says("yes", words{"Ice": "take"})
	ann.post("/v1/room/answer", object{"count_me_in": false})
	mia.invites("Bob").says("yes", nil)
	mia.plansNow()
	ann.agrees() // to the charter that names Bob
	ann.until("the plan", func(o roomview.Overview) bool { return len(o.You.Signs) == 1 && o.You.Signs[0].Kind == "plan" })
	ann.agrees() // to the plan, and to the commitment that follows
	ann.sees(allAgreed, "Ice: Ann")
}

func poll(t *testing.T, s *site) {
	mia := s.organize(onDays(9, 10, 11)).says("yes yes yes", nil)
	ann := mia.invites("Ann").says("if_need_be no yes", nil)
	before := personNamed(mia.looks(), "Ann").Times
	mia.post("/v1/room/times", object{"times": onDays(9, 10, 11, 12)})
	o := ann.looks()
	if after := personNamed(o, "Ann").Times; len(before) != 3 || !maps.Equal(after, before) || !maps.Equal(o.You.Times, before) {
		t.Fatalf("a further date has turned %v into %v", before, after)
	}
	if o.You.Next != "answer" || o.When != nil {
		t.Errorf("she is to %q, and the time is %v", o.You.Next, o.When)
	}
	mia.plansNow()
	if o = ann.sees("The time is set.", ""); o.When.ID != o.Times[2].ID || o.You.Next != "" {
		t.Errorf("the time is %v, and she is to %q", o.When, o.You.Next)
	}
	mia.invites("Lea").says("yes no no", nil)
	if o = ann.sees("The time is set.", ""); o.When.ID != o.Times[2].ID {
		t.Errorf("a latecomer has moved the time to %v", o.When)
	}
}

func cancellation(t *testing.T, s *site) {
	mia := s.organize(onDays(9, 10), work{Title: "Ice"}).says("yes yes", words{"Ice": "refuse"})
	ann, bob := mia.invites("Ann").says("yes yes", words{"Ice": "take"}), mia.invites("Bob").says("yes yes", nil)
	mia.plansNow()
	mia.sees(allAgreed, "Ice: Ann")
	ann.says("no yes", words{"Ice": "any"})
	bob.sees("Waiting for Bob to agree.", "Ice: Bob")
	bob.agrees()
	if o := mia.sees(allAgreed, "Ice: Bob"); o.When.ID != o.Times[0].ID {
		t.Errorf("the time has moved to %v", o.When)
	}
}

func rota(t *testing.T, s *site) {
	evenings := onDays(9, 23, 37)
	mia := s.organize(nil, work{Title: "First", Time: &evenings[0]}, work{Title: "Second", Time: &evenings[1]})
	mia.says("", words{"First": "refuse", "Second": "take"})
	ann := mia.invites("Ann").says("", words{"First": "any"})
	mia.post("/v1/room/jobs", object{"title": "Third", "time": evenings[2]})
	mia.plansNow()
	ann.sees("Waiting for Ann to agree.", "First: Ann; Second: Mia; Third: -")
	ann.agrees()
	if o := ann.sees(partlyAgreed, "First: Ann; Second: Mia; Third: -"); o.Jobs[1].Time.Start != evenings[1].Start {
		t.Errorf("the second evening is %v", o.Jobs[1].Time)
	}
}

func phoneNumbers(t *testing.T, s *site) {
	const number = "+1 202 555 0123"
	mia := s.organize(onDays(9))
	if said := get[room.Said](s, mia.token, "/v1/room/say", object{"text": "Call " + number}); said.Route != "stopped" {
		t.Errorf("without share the line goes to %s", said.Route)
	}
	mia.post("/v1/room/say", object{"text": "Call " + number, "share": true})
	mia.post("/v1/room/phone", object{"phone": "\u202a" + number + "\u202c"})
	s.refuses(mia.token, "/v1/room/place", object{"place": number}, http.StatusConflict, "no-contact-details-in-room")

	ann := mia.invites("Ann")
	if _, log := s.call(ann.token, "/v1/log", nil); !strings.Contains(string(log), "Call "+number) || ann.looks().People[0].Phone != number {
		t.Error("a later guest does not see the number")
	}
	invited := get[room.Invitations](s, mia.token, "/v1/invitations", object{"kind": "business"})
	business := get[room.Joined](s, "", "/v1/invitations/accept", object{"invitation": invited.Invitations[0].Invitation})
	if status, log := s.call(business.Token, "/v1/log", nil); status != http.StatusOK || strings.Contains(string(log), number) {
		t.Errorf("a business gets %d, or sees the number", status)
	}
	s.refuses(business.Token, "/v1/room/overview", nil, http.StatusConflict, "not_open")
	s.refuses(business.Token, "/v1/room/answer", object{}, http.StatusForbidden, "not_your_request")
}

func badRequests(t *testing.T, s *site) {
	mia := s.organize(onDays(9), work{Title: "Ice"})
	ann := mia.invites("Ann")
	o := ann.looks()
	slot, job := o.Times[0].ID, o.Jobs[0].ID
	for _, c := range []struct {
		from       *guest
		path, code string
		body       object
	}{
		{ann, "answer", "not_found", object{"times": words{"s99": "yes"}}},
		{ann, "answer", "malformed", object{"times": words{slot: "perhaps"}, "jobs": words{job: "take"}}},
		{ann, "answer", "malformed", object{"times": words{slot: "yes"}, "jobs": words{job: "swap"}}},
		{ann, "answer", "stale_subject", object{"charter": 2}},
		{ann, "phone", "malformed", object{"phone": "javascript:1"}},
		{ann, "jobs", "not_your_request", object{"job_id": job, "remove": true}},
		{ann, "place", "not_your_request", object{"place": "Mine"}},
		{ann, "begin", "not_your_request", object{"now": true}},
		{mia, "begin", "not_open", object{"now": true}},
		{mia, "jobs", "not_open", object{"title": "Ice", "places": 2}},
		{mia, "jobs", "out_of_range", object{"title": "Chairs", "places": coalitionstart.MaxPlaces}},
		{mia, "jobs", "not_found", object{"remove": true}},
	} {
		if _, text := s.call(c.from.token, "/v1/room/"+c.path, c.body); !strings.Contains(string(text), `"`+c.code+`"`) {
			t.Errorf("%s %v: got %s, want %s", c.path, c.body, text, c.code)
		}
	}
	if after := ann.looks(); after.Digest != o.Digest || len(after.You.Times) > 0 {
		t.Errorf("the room is now %+v", after)
	}
}

func noLateGuests(_ *testing.T, s *site) {
	mia := s.organizeDraft(coalitionstart.Draft{Goal: "Lunch", Times: onDays(9), Needs: []string{"Ice"}, NoLateGuests: true})
	mia.says("yes", words{"Ice": "take"}).invites("Ann").says("yes", nil)
	mia.sees(allAgreed, "Ice: Mia")
	s.refuses("", "/v1/door/join", room.JoinRequest{Code: mia.door().Code}, http.StatusNotFound, "not_found")
	if door := get[room.Door](s, "", "/v1/door/"+mia.door().Code, nil); door.Open || door.When == nil {
		s.t.Errorf("the link shows %+v", door)
	}
}

func latecomersLimits(t *testing.T, s *site) {
	mia := s.organize(onDays(9, 10), work{Title: "Ice"}).says("yes yes", words{"Ice": "take"})
	mia.invites("Ann").says("yes yes", nil)
	mia.plansNow()
	before := mia.sees(allAgreed, "Ice: Mia")
	need := before.Jobs[0].Places[0].NeedID

	lea := mia.invites("Lea").says("yes yes", nil)
	lea.post("/v1/room/rejoin", object{})
	s.refuses(lea.token, "/v1/room/say", object{"text": "Again", "needs": []string{need}}, http.StatusConflict, "not_open")
	s.refuses(lea.token, "/v1/room/job", object{"need_id": need, "want": "take"}, http.StatusConflict, "not_open")
	s.refuses(lea.token, "/v1/room/mint", form("template", "{}"), http.StatusConflict, "not_open")
	if o := mia.looks(); o.Digest != before.Digest || personNamed(o, "Lea").Decides {
		t.Errorf("the room is now %+v", o)
	}
	mia.post("/v1/room/place", object{"place": "Roof"})
	mia.post("/v1/room/times", object{"choose": before.Times[1].ID})
	if o := mia.sees("Waiting for Mia and Ann to agree.", "Ice: Mia"); len(o.Notes) != 1 {
		t.Errorf("after a change of the place the notes are %q", o.Notes)
	}
}

func noToANewDate(_ *testing.T, s *site) {
	mia := s.organize(onDays(9), work{Title: "Ice"}).says("yes", nil)
	ann := mia.invites("Ann").says("yes", words{"Ice": "take"})
	mia.plansNow()
	mia.sees(allAgreed, "Ice: Ann")
	mia.post("/v1/room/times", object{"times": onDays(10)})
	mia.says("yes", nil)
	ann.says("no", nil)
	mia.sees("Waiting for Mia to agree.", "Ice: Mia")
}

func shifts(t *testing.T, s *site) {
	before := func(day int) *coalitionstart.Time {
		return &coalitionstart.Time{Start: testStart.AddDate(0, 0, day).Add(-time.Hour).Format(time.RFC3339)}
	}
	mia := s.organize(onDays(9), work{Title: "Gate", Time: before(9)}, work{Title: "Grill", Time: before(9)}, work{Title: "Shop", Time: before(7)})
	mia.says("yes", words{"Shop": "take"})
	ann := mia.invites("Ann").says("yes", words{"Gate": "any", "Grill": "any"})
	mia.invites("Bob").says("no", words{"Grill": "any"})
	mia.plansNow()
	ann.agrees()
	ann.sees(partlyAgreed, "Gate: Ann; Grill: -; Shop: Mia")
	ann.says("no", nil)
	ann.sees("None of the guests can come.", "Gate: -; Grill: -; Shop: Mia")

	mia.post("/v1/room/times", object{"times": onDays(16)})
	o := mia.until("the shift moved", func(o roomview.Overview) bool { return o.Jobs[0].Time.Start == before(16).Start })
	if o.Jobs[2].Time.Start != before(7).Start {
		t.Errorf("a job two days earlier has moved to %v", o.Jobs[2].Time)
	}
}

func pricedOffer(t *testing.T, s *site) {
	mia := s.organize(onDays(9), work{Title: "Ice"}).says("yes", words{"Ice": "take"})
	before := mia.looks()
	mia.post("/v1/agent/offer", object{"need_id": before.Jobs[0].Places[0].NeedID, "cost": object{"minutes": 0, "money": 500, "effort": "low"}})
	s.refuses(mia.token, "/v1/room/agree", roomview.Agreement{Digest: before.Digest}, http.StatusConflict, "stale_subject")
	mia.says("yes", words{"Ice": "take"}).plansNow()
	if o := mia.sees("Waiting for Mia to agree.", "Ice: Mia"); len(o.Notes) != 1 || !strings.Contains(o.Notes[0], "Your offer") {
		t.Errorf("the notes are %q", o.Notes)
	}
}

func correctedOverMCP(_ *testing.T, s *site) {
	mia := s.organize(nil, work{Title: "Ice"})
	ada := s.bringOverMCP(mia.door(), "member")
	ada.does("answer_room", object{"jobs": words{mia.looks().Jobs[0].ID: "take"}})
	mia.post("/v1/room/jobs", object{"job_id": mia.looks().Jobs[0].ID, "title": "Rice"})
	ada.does("answer_room", object{"jobs": words{mia.looks().Jobs[0].ID: "take"}})
	mia.until("the job taken again", func(o roomview.Overview) bool { return o.Jobs[0].Places[0].State == "wanted" })
}

func absentHolder(t *testing.T, s *site) {
	mia := s.organize(onDays(9, 10), work{Title: "Shop", Time: &onDays(5)[0]}).says("yes yes", nil)
	ann := mia.invites("Ann").says("yes no", words{"Shop": "take"})
	mia.post("/v1/room/times", object{"choose": mia.looks().Times[1].ID})
	mia.plansNow()
	if p := personNamed(mia.sees("Waiting for Ann to agree.", "Shop: Ann"), "Ann"); !p.Decides {
		t.Errorf("she is %+v", p)
	}
	ann.agrees()
	mia.sees("None of the guests can come.", "Shop: Ann")
	mia.post("/v1/room/times", object{"times": onDays(11)})
	mia.says("yes", nil)
	ann.says("no", nil)
	mia.sees("Waiting for Ann to agree.", "Shop: Ann")
}

func unnamedCharter(t *testing.T, s *site) {
	mia := s.organize(onDays(9))
	in := mia.form("yes", nil)
	in.Charter = 0
	if o := get[roomview.Overview](s, mia.token, "/v1/room/answer", in); len(o.You.Signs) != 1 {
		t.Errorf("her open requests are %v", o.You.Signs)
	}
}

func noToEveryDate(_ *testing.T, s *site) {
	mia := s.organize(onDays(9, 10), work{Title: "Gate", Time: &onDays(10)[0]}).says("yes yes", nil)
	mia.invites("Ann").says("no yes", words{"Gate": "take"})
	mia.invites("Ned").says("no no", words{"Gate": "any"}).post("/v1/room/answer", object{"count_me_in": false})
	mia.plansNow()
	mia.sees(allAgreed, "Gate: Ann")
}
