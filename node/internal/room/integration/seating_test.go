//go:build e2e

package integration

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api/mcp/mcptest"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/internal/room"
)

// shutOut checks that a token has ended, and that its open feed does not get what a member says next.
func (p *person) shutOut(by *person) {
	p.t.Helper()
	by.post("/v1/room/say", room.SayRequest{Text: "Just between us"})
	p.until("the end of the feed", func(room.View) bool { return strings.Contains(p.heard(), "RUN_ERROR") })
	if strings.Contains(p.heard(), "between us") {
		p.t.Errorf("the feed of %s has gone on", p.seat)
	}
	for path, body := range map[string]any{"/v1/feed": nil, "/v1/log": nil, "/v1/agent/vault": nil, "/v1/room/say": object{"text": "Hello"}} {
		p.refuses(p.token, path, body, 401, "unauthenticated")
	}
}

func TestTheOwnerRemovesAnyKindOfGuestAndTheRoomGoesOn(t *testing.T) {
	s := newSite(t, 1, func(*node.Config) {})
	all := s.dinner(4, inDays(), "car", "cake", "drinks", "music")
	mia, tom, zoe, guests := all[0], all[1], all[2], all[3:]
	for kind, roles := range map[string][]string{"member": {"member"}, "business": nil} {
		agent, token := s.bringWithKeys(get[room.Invitations](s, mia.token, "/v1/invitations", object{"kind": kind}).Invitations[0].Link, mcptest.NewHTTP(), roles...)
		p := s.follow(agent.Participant(), token)
		p.until("its feed", func(room.View) bool { return strings.Contains(p.heard(), "STATE_SNAPSHOT") })
		guests = append(guests, p)
	}
	device := tom.mint("template", resource("Bench", 20, 1, ""), "needs", tom.view().Needs[0].ID)
	tom.approve(device)
	mia.post("/v1/room/remove", object{"seat": "device-1"})
	for _, p := range all {
		p.skip()
	}
	settled(4, all...)

	s.refuses(tom.token, "/v1/room/remove", object{"seat": zoe.seat}, 403, "not_your_request")
	s.refuses(mia.token, "/v1/room/remove", object{"seat": mia.seat}, 409, "not_open")
	s.refuses(mia.token, "/v1/room/remove", object{}, 404, "not_found")
	s.refuses(mia.token, "/v1/room/reissue", object{"seat": guests[1].seat}, 409, "not_open")
	for _, p := range append(guests, guests[0]) { // a request can be repeated
		mia.post("/v1/room/remove", object{"seat": p.seat})
	}
	for _, p := range guests {
		p.shutOut(mia)
	}
	s.refuses(mia.token, "/v1/room/leave", object{}, 409, "not_open")
	tom.asked("charter", 2)
	zoe.post("/v1/room/leave", object{})
	s.refuses(zoe.token, "/v1/agent/vault", nil, 401, "unauthenticated")
	mia.consent(mia.asked("charter", 3))
	tom.consent(tom.asked("charter", 3))
	mia.offered(room.Plan{})
	if v := settled(4, mia, tom); strings.ContainsAny(holders(v), "34") || v.Seats[2].Removed || !v.Seats[3].Removed || len(v.Devices) > 0 {
		t.Errorf("the jobs are with %s, of %+v and %+v", holders(v), v.Seats, v.Devices)
	}
}

func TestAReissuedSeatKeepsItsJobAndItsAnswersButDoesNotShowThem(t *testing.T) {
	s := newSite(t, 1, func(*node.Config) {})
	all := s.dinner(2, inDays(8, 9, 10), "car", "cake")
	mia, lost := all[0], all[1]
	mia.can("s1")
	lost.can("s1", "s3")
	settled(2, all...)
	s.refuses(lost.token, "/v1/room/reissue", object{"seat": mia.seat}, 403, "not_your_request")
	mia.post("/v1/room/reissue", object{"seat": lost.seat}) // its response is lost
	tom := s.follow(lost.seat, get[room.Reissued](s, mia.token, "/v1/room/reissue", object{"seat": lost.seat}).Token)
	lost.shutOut(mia)
	v := tom.in(room.Live)
	stored := get[object](s, tom.token, "/v1/agent/vault", nil)
	if q := v.Mine.Brief[0]; q.Status != "answered" || strings.Contains(string(q.Answer), "s") || v.Seats[1].Reissued != 2 || fmt.Sprint(stored["keys"]) != "[]" {
		t.Errorf("the new holder has the answer %s, the vault %v and the seat %+v", q.Answer, stored, v.Seats[1])
	}
	tom.post("/v1/room/done", room.DoneRequest{TaskID: v.Mine.Tasks[0].TaskID})
	mia.can("s2", "s3")
	mia.until("the time that fits the earlier answer", func(v room.View) bool { return v.When.Slot == "s3" })
	tom.can("s2")
	tom.until("the new answer", func(v room.View) bool { return v.When.Slot == "s2" && string(v.Mine.Brief[0].Answer) == `["s2"]` })
}

func TestANewCodeReplacesTheOldOneAtEveryNode(t *testing.T) {
	s := newSite(t, 2, func(*node.Config) {})
	all := s.dinner(2, inDays(8), "car", "cake")
	mia := all[0]
	other := &site{t: t, url: s.cluster.URLs()[1]}
	old := get[room.Door](other, mia.token, "/v1/coalition/door", nil)
	s.refuses(all[1].token, "/v1/room/code", object{}, 403, "not_your_request")
	next := get[room.Door](s, mia.token, "/v1/room/code", object{})
	for _, at := range []*site{other, s} {
		at.refuses("", "/v1/door/"+old.Code, nil, 404, "not_found")
		at.refuses("", "/v1/door/join", object{"code": old.Code}, 404, "not_found")
		at.refuses("", "/v1/invitations/accept", object{"invitation": old.Link}, 404, "not_found")
		at.refuses("", "/invitations/redeem", object{"code": old.Code}, 400, "bad_invitation")
		if d := get[room.Door](at, "", "/v1/door/"+next.Code, nil); d.Link != next.Link || d.Title != "Dinner" || len(d.Slots) != 1 || !slices.Equal(d.Jobs, []string{"car", "cake"}) {
			t.Errorf("a visitor sees %+v", d)
		}
		get[room.Joined](at, "", "/v1/door/join", object{"code": next.Code})
	}
}

func TestAMemberWhoLeavesDoesNotCountAsReissued(t *testing.T) {
	all := newSite(t, 1, func(*node.Config) {}).dinner(2, inDays(), "car")
	all[1].post("/v1/room/leave", object{})
	all[0].until("him leave", func(v room.View) bool { return v.Seats[1].State == "left" && v.Seats[1].Reissued == 0 })
}
