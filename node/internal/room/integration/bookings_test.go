//go:build e2e

package integration

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/card"
	keys "github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/service/coalitionstart"
	"github.com/deliberd/deliberd/internal/service/mint"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/internal/room"
)

func resource(name string, minutes, limit int, more string) string {
	return fmt.Sprintf(`{"template": "resource", "name": %q, "windows": [{"start": 960, "end": 1320}], "duration": %d, "limit": %d%s}`, name, minutes, limit, more)
}

// mint mints a thing, and waits until the feed shows that it is tested.
func (p *person) mint(fields ...string) string {
	p.t.Helper()
	var out room.Minted
	if status, text := p.call(p.token, "/v1/room/mint", form(fields...)); status != 202 || json.Unmarshal(text, &out) != nil || out.State != "minting" {
		p.t.Fatalf("minting: %d %s", status, text)
	}
	p.until("the tested device", func(v room.View) bool {
		return slices.ContainsFunc(v.Devices, func(d room.Device) bool { return d.Device == out.Device && d.State == "tested" })
	})
	return out.Device
}

// approve goes by the feed, since a request that had to be repeated is refused the second time.
func (p *person) approve(device string) {
	p.t.Helper()
	if status, text := p.call(p.token, "/v1/room/mint/approve", room.ApproveRequest{Device: device}); !strings.Contains(string(text), `"seated"`) && !strings.Contains(string(text), "approved already") {
		p.t.Fatalf("approving: %d %s", status, text)
	}
	p.until("the seated device", func(v room.View) bool {
		return slices.ContainsFunc(v.Devices, func(d room.Device) bool { return d.Device == device && d.State == "seated" })
	})
}

// sentBy lists the payloads of a seat in the order of the log, each under its type.
func (p *person) sentBy(seat string) (all []struct {
	Type    coalition.Type
	Payload json.RawMessage
}) {
	p.mu.Lock()
	defer p.mu.Unlock()
	var events []object
	for _, e := range p.state.(object)["events"].(object) {
		if e.(object)["on_behalf_of"] == seat {
			events = append(events, e.(object))
		}
	}
	slices.SortFunc(events, func(a, b object) int { return int(a["seq"].(float64) - b["seq"].(float64)) })
	if err := json.Unmarshal(must(json.Marshal(events)), &all); err != nil {
		p.t.Fatal(err)
	}
	return all
}

func (p *person) joinOf(seat string) (join coalition.Join) {
	if err := json.Unmarshal(p.sentBy(seat)[0].Payload, &join); err != nil {
		p.t.Fatal(err)
	}
	return join
}

// deeds tells what a resource's seat has sent, and checks each signature under its owner's key.
func (p *person) deeds(d room.Device) string {
	p.t.Helper()
	var all []string
	for _, e := range p.sentBy(d.Seat) {
		var payload struct {
			Content    string
			ValidUntil time.Time `json:"valid_until"`
		}
		var content struct {
			Result, Part int
			Hold         mint.Hold
			Signed       *mint.Operation
			Signature    string
		}
		_ = json.Unmarshal(e.Payload, &payload)
		_ = json.Unmarshal([]byte(payload.Content), &content) // most have none
		deed := strings.TrimPrefix(string(e.Type), "coalition.")
		switch {
		case content.Part == 1:
			continue
		case content.Result == 1:
			deed = "result"
		case e.Type == coalition.TypeOffer && payload.ValidUntil.Before(time.Now()):
			deed = "withdraw"
		case content.Hold.ID != "":
			deed = content.Hold.Status
		}
		if content.Signed != nil {
			deed += "(" + content.Signed.Action + ")"
			owner := p.joinOf(d.Owner).OwnerKey
			if err := must(keys.ParseX(owner.X)).VerifyDetachedAs(owner.KID, keys.TypJOSE, content.Signed.Payload(), content.Signature); err != nil {
				p.t.Errorf("%s lacks the owner's signature: %v", deed, err)
			}
		}
		all = append(all, deed)
	}
	return strings.Join(all, " ")
}

// booked waits until a need is done by a seat.
func (p *person) booked(kind, seat string) room.View {
	p.t.Helper()
	return p.until("the booking", func(v room.View) bool { n := needOf(v, kind); return n.Status == "done" && n.Assignee == seat })
}

func (p *person) checkCard(seat, name string) {
	p.t.Helper()
	url := p.joinOf(seat).CardURL
	_, path, _ := strings.Cut(url, "/cards/")
	text := get[json.RawMessage](p.site, "", "/cards/"+path, nil)
	c := must(card.Parse(text))
	var fields struct{ Name, Description string }
	if _, err := c.Verify(c.Keys(), time.Now()); err != nil || json.Unmarshal(text, &fields) != nil || fields.Name != name || !strings.Contains(fields.Description, "not a person") {
		p.t.Errorf("the card at %s is %s: %v", url, text, err)
	}
	id, _, _ := strings.Cut(path, "/")
	if own := get[object](p.site, "", "/cards/"+id+"/"+p.seat, nil); own["name"] != "deliberd member" {
		p.t.Errorf("a person's card is %v", own)
	}
	p.refuses("", "/cards/"+id+"/nobody", nil, 404, "not_found")
	p.refuses("", "/cards/"+id[1:]+"/"+seat, nil, 404, "not_found")
}

func TestAResourceHoldsOffersAndIsBookedAgainAfterAChange(t *testing.T) {
	s := newSite(t, 1, func(*node.Config) {})
	mia := s.start("Three people need a venue and a budget in two weeks", "", "Mia")
	tom := s.join(get[room.Door](s, mia.token, "/v1/coalition/door", nil).Code, "Tom")
	venue := needOf(tom.until("the needs", func(v room.View) bool { return len(v.Needs) == 2 }), "place").ID
	bench := tom.mint("template", resource("Bench", 20, 1, `, "prerequisites": ["The key is back"]`), "needs", venue)
	barn := mia.mint("template", strings.Replace(resource("Barn", 180, 2, ""), "960", `"18:00"`, 1), "label", "Old barn", "needs", venue)
	mia.mint("template", resource("Shed", 10, 1, ""), "needs", venue)
	s.refuses(mia.token, "/v1/room/mint/approve", room.ApproveRequest{Device: bench}, 403, "not_your_request")
	tom.approve(bench)
	mia.approve(barn)
	s.refuses(mia.token, "/v1/room/mint/frame", form("device", barn, "values", `{"temperature": 1}`), 422, "malformed")
	mia.post("/v1/room/begin", room.BeginRequest{Helpers: true})
	for _, p := range []*person{mia, tom} {
		p.consent(p.until("the revised charter", func(v room.View) bool {
			return len(v.Mine.Asks) > 0 && strings.Contains(v.Mine.Asks[0].InterruptID, ":2:")
		}).Mine.Asks[0])
	}
	mia.answer("times", []string{"s1", "s3"})
	tom.answer("times", []string{"s2", "s3"})
	mia.skip()
	tom.skip()

	v := mia.in(room.Decide)
	common := v.Slots[2].Start
	for _, d := range v.Devices[:2] {
		if len(d.Holds) != 1 || d.Holds[0].Status != "held" || d.Holds[0].Start != common {
			t.Fatalf("before the decision, with the common time %s: %+v", common, d)
		}
	}
	if offers := fmt.Sprint(needOf(v, "place").Offers[:2], needOf(v, "budget").Offers[0].Seat, v.Devices[2].State); offers != "[{device-1 120 low} {device-2 180 low}]p1tested" {
		t.Errorf("the offers, and the state of the device that was not approved, are %s", offers)
	}
	mia.checkCard("device-2", "deliberd device")
	mia.checkCard("helper-1", "deliberd agent")
	if !slices.ContainsFunc(v.Seats, func(s room.Seat) bool { return s.Label == "Old barn (device)" && s.Kind == "device" }) {
		t.Errorf("the seats are %v", v.Seats)
	}

	settled(2, mia, tom)
	v = mia.booked("place", "device-1")
	checkTrees(t, v)
	if result := v.Results[slices.IndexFunc(v.Results, func(r room.Result) bool { return r.NeedID == venue })]; !strings.Contains(string(result.Data), common) {
		t.Errorf("the result is %s", result.Data)
	}

	mia.post("/v1/room/say", room.SayRequest{Text: "The venue has moved to a later time", Needs: []string{venue}})
	settled(3, mia, tom)
	v = mia.until("the second booking", func(v room.View) bool { return needOf(v, "place").ID != venue && needOf(v, "place").Status == "done" })
	if h := v.Devices[0].Holds; len(h) != 1 || h[0].Status != "confirmed" || h[0].Start != common {
		t.Errorf("after the change the holds are %v", h)
	}

	tom.post("/v1/room/say", room.SayRequest{Text: "The bench is broken", Needs: []string{needOf(v, "place").ID}})
	settled(4, mia, tom)
	v = mia.booked("place", "device-2")
	const round = " held(hold_slot) offer confirmed(confirm) commit decide result done cancelled(cancel)"
	if got, want := mia.deeds(v.Devices[0]), round+round; !strings.HasSuffix(got, "decide"+want) {
		t.Errorf("the bench has sent %q, want %q", got, want)
	}
	if got, want := mia.deeds(v.Devices[1]), strings.Repeat(" held offer cancelled(cancel)", 2)+" held offer confirmed(confirm) commit decide result done"; !strings.HasSuffix(got, "decide"+want) {
		t.Errorf("the barn has sent %q, want %q", got, want)
	}
}

// tennis is a room of two for an evening next week. move gives it other hours on that day.
func tennis(t *testing.T) (mia, tom *person, move func(from, until string) coalitionstart.Time) {
	s := newSite(t, 1, func(*node.Config) {})
	mia = s.start("Two people need a venue and a budget in two weeks", "", "Mia")
	tom = s.join(get[room.Door](s, mia.token, "/v1/coalition/door", nil).Code, "Tom")
	mia.until("the needs", func(v room.View) bool { return len(v.Needs) == 2 })
	day := time.Now().AddDate(0, 0, 7).Format("2006-01-02T")
	return mia, tom, func(from, until string) coalitionstart.Time {
		at := coalitionstart.Time{Start: day + from + ":00+09:00", End: day + until + ":00+09:00"}
		mia.post("/v1/room/times", room.TimesRequest{Times: []coalitionstart.Time{at}})
		for _, p := range []*person{mia, tom} {
			v := p.until("the new time", func(v room.View) bool { return len(v.Slots) == 1 && v.Slots[0].Start == at.Start })
			p.answer("times", []string{v.Slots[0].ID})
			p.post("/v1/room/brief", object{"skip": true})
		}
		return at
	}
}

func (p *person) mintCourt() {
	venue := needOf(p.view(), "place").ID
	p.approve(p.mint("template", resource("Court", 60, 1, ""), "needs", venue, "time_zone", "Asia/Tokyo"))
}

func TestALateCourtsBookingFollowsTheEventOrTheRoomSaysWhatIsFree(t *testing.T) {
	mia, tom, move := tennis(t)
	sign(mia, tom)
	for i, hours := range [][2]string{{"19:00", "21:00"}, {"17:00", "20:00"}} {
		at := move(hours[0], hours[1])
		if i == 0 {
			mia.in(room.Decide)
			mia.mintCourt()
		}
		tom.until("the held time in the plan", func(v room.View) bool {
			held := needOf(v, "place").Booked
			return held != nil && held.Start == at.Start && held.End == at.End
		})
		settled(2+i, mia, tom)
		v := tom.booked("place", "device-1")
		named := func(r room.Result) bool {
			return r.ReplacedBy == "" && strings.Contains(r.Text, hours[0]+" to "+hours[1])
		}
		if !slices.ContainsFunc(v.Results, named) || len(v.PlanNotes) > 0 {
			t.Errorf("the results are %+v, and the notes %q", v.Results, v.PlanNotes)
		}
	}
	move("21:00", "23:00")
	v := tom.until("a plan without the court", func(v room.View) bool { return needOf(v, "place").Status == "proposed" })
	free := strings.Contains(fmt.Sprint(v.PlanNotes), "(Asia/Tokyo): 16:00-22:00")
	if n := needOf(v, "place"); n.Booked != nil || v.Devices[0].Holds[0].Status != "cancelled" || !free {
		t.Errorf("after closing: %+v, %+v, %q", n, v.Devices[0].Holds, v.PlanNotes)
	}
}

func TestAResourceIsBookedOnceThoughItsLeaderIsLost(t *testing.T) {
	s := newSite(t, 4, func(*node.Config) {})
	s.install("../testdata/workshop")
	doomed := -1
	for doomed < 0 {
		doomed = s.cluster.Leader(t.Context())
	}
	s.url = s.cluster.URLs()[(doomed+1)%4]
	mia := s.start("Something for two people in two weeks", "workshop", "Mia")
	tom := s.join(get[room.Door](s, mia.token, "/v1/coalition/door", nil).Code, "Tom")
	mia.approve(mia.mint("template", resource("Lathe", 10, 2, "")))
	sign(mia, tom)
	mia.skip()
	tom.skip()
	mia.until("a hold", func(v room.View) bool { return len(v.Devices[0].Holds) > 0 })
	if err := s.cluster.Kill(doomed); err != nil {
		t.Fatal(err)
	}
	v := mia.in(room.Decide)
	if h := v.Devices[0].Holds; len(h) != 2 || h[0].Start == h[1].Start || len(v.Devices[0].Needs) != 3 {
		t.Fatalf("three needs and a limit of two give %+v", v.Devices[0])
	}
	mia.post("/v1/room/say", room.SayRequest{Text: "It is another wood", Needs: []string{v.Needs[0].ID}})
	for _, p := range []*person{mia, tom} {
		p.until("new plans", func(now room.View) bool { return len(now.Plans) > 0 && now.Plans[0].ID != v.Plans[0].ID })
	}
	settled(4, mia, tom)
	v = mia.until("both bookings", func(v room.View) bool { return v.Needs[0].Status == "done" && v.Needs[1].Status == "done" })
	deeds := mia.deeds(v.Devices[0])
	for deed, want := range map[string]int{"held": 3, "offer": 3, "withdraw": 1, "cancelled": 1, "confirmed": 2, "commit": 2, "result": 2, "done": 2} {
		if strings.Count(deeds, deed) != want || !strings.Contains(deeds, "withdraw cancelled") {
			t.Errorf("want %s %d times, and the withdrawal before the cancellation, in %q", deed, want, deeds)
		}
	}
}
