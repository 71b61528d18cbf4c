package integration

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api/mcp/mcptest"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/internal/room"
)

// assistant is an agent that acts over MCP. The test reads the room from its feed.
type assistant struct {
	*person
	session *mcptest.Session
	room    string
}

func (s *site) bringOverMCP(door room.Door, role string) *assistant {
	s.t.Helper()
	at := get[room.Joined](s, "", "/invitations/redeem", object{"code": door.Code})
	session := mcptest.Connect(s.t, mcptest.Over(s.url+"/mcp", at.Token), mcptest.Stateless, func(string) string { return "yes" })
	session.Call("join_coalition", string(must(json.Marshal(object{"invite": door.Link, "roles": []string{role}}))))
	return &assistant{s.follow(at.Participant, at.Token), session, door.CoalitionID}
}

func (a *assistant) does(tool string, arguments object) mcptest.Answer {
	a.t.Helper()
	arguments["coalition_id"] = a.room
	return a.session.Call(tool, string(must(json.Marshal(arguments))))
}

// asked waits for a consent request of a kind.
func (p *person) asked(kind string, revision int) (ask room.Ask) {
	p.t.Helper()
	p.until("a request about a "+kind, func(v room.View) bool {
		i := slices.IndexFunc(v.Mine.Asks, func(a room.Ask) bool {
			return a.Kind == kind && strings.Contains(a.InterruptID, fmt.Sprintf(":%d:", revision)) && (kind != "plan" || a.Subject == v.Plans[0].ID)
		})
		if i >= 0 {
			ask = v.Mine.Asks[i]
		}
		return i >= 0
	})
	return ask
}

func (p *person) seesActivity(seat string, tools ...string) {
	p.t.Helper()
	p.until(fmt.Sprint("the activities ", tools), func(v room.View) bool {
		return !slices.ContainsFunc(tools, func(tool string) bool {
			return !slices.ContainsFunc(v.Activity, func(a room.Activity) bool { return a.Seat == seat && a.Tool == tool && a.Status == "done" })
		})
	})
}

func TestAnAgentOverMCPComparesOffersTalksAndFinishesItsTask(t *testing.T) {
	testmode.E2E(t)
	s := newSite(t, 1, func(*node.Config) {})
	s.install("../testdata/outing")
	mia := s.start("An outing for two people", "outing", "Mia")
	ada := s.bringOverMCP(get[room.Door](s, mia.token, "/v1/coalition/door", nil), "walker")
	sign(mia)
	ada.does("accept_charter", object{})
	mia.consent(mia.asked("charter", 2)) // the first did not name a seat from the short code
	ada.does("accept_charter", object{})

	ada.post("/v1/agent/vault", object{"values": object{
		"brief:times": []string{"s2", "s3"}, "compare:foods": []string{" SOUP ", "canary-ada"}, "compare:sports": []string{"rowing", "hiking"}, "public:town": "Ghent",
	}})
	v := mia.until("the pack's needs", func(v room.View) bool { return v.Phase == room.Brief && len(v.Needs) == 2 })
	s.refuses(ada.token, "/v1/room/brief", object{"skip": true}, 409, "not_open")
	place := needOf(v, "place").ID
	ada.does("make_offer", object{"target": object{"kind": "need", "id": place}, "cost": object{"minutes": 20, "money": 0, "effort": "low"}})
	rash := object{"target": object{"kind": "need", "id": needOf(v, "schedule").ID}, "cost": object{"minutes": 1, "money": 0, "effort": "low"}}
	rash["offer_id"], rash["valid_until"] = ada.does("make_offer", rash).At("offer_id"), "2020-01-01T00:00:00Z"
	ada.does("make_offer", rash) // withdraws it
	ada.does("say", object{"text": "I know a good place."})
	mia.answer("times", []string{"s1", "s2"})
	mia.answer("compare:foods", "soup, canary-mia")
	mia.answer("compare:sports", []string{"hiking"})
	mia.post("/v1/room/say", room.SayRequest{Text: "Welcome!"})
	mia.skip()

	plan := ada.asked("plan", 1)
	v = mia.in(room.Decide)
	if got := fmt.Sprint(v.Common.Slots, v.Sets, " ", v.Seats[1].Kind); got != "[s2] [{foods Foods [soup] 1 1 2} {sports Sports [] 1 1 2}] agent" {
		t.Errorf("the comparisons and the seat's kind are %s", got)
	}
	if offers := needOf(v, "schedule").Offers; len(offers) != 1 {
		t.Errorf("a withdrawn offer is among %v", offers)
	}
	talk := ada.does("read_talk", object{}).Text()
	for _, want := range []string{"I know a good place.", "Town: Ghent", "Welcome!"} {
		if !strings.Contains(talk, want) || strings.Contains(talk, "common") {
			t.Errorf("the talk lacks %q, or has a document: %s", want, talk)
		}
	}
	mia.seesActivity(ada.seat, "mcp:make_offer", "mcp:say", "psi:compare")

	mia.consent(mia.asked("plan", 1))
	ada.does("decide", object{"subject": object{"kind": "plan", "id": plan.Subject, "revision": 1}})
	commitment := ada.does("commit", object{"task_id": place, "status": "pending"}).At("commitment_id")
	ada.does("approve_commitment", object{"commitment_id": commitment})
	ada.does("report_done", object{"task_id": place})
	settled(1, mia)
	mia.seesActivity(ada.seat, "mcp:commit", "mcp:report_done")
	if n := needOf(mia.view(), "place"); n.Status != "done" || n.Assignee != ada.seat || len(n.Offers) != 2 {
		t.Errorf("the agent's task is %+v", n)
	}
	if strings.Contains(mia.heard()+mia.log()+ada.log(), "canary-ada") || strings.Contains(ada.heard()+ada.log(), "canary-mia") {
		t.Error("a value that was not shared has left its vault")
	}
}

// throughTheDoor sends a member's redemption to the room's own route.
type throughTheDoor struct{}

func (throughTheDoor) RoundTrip(r *http.Request) (*http.Response, error) {
	if r = r.Clone(r.Context()); strings.HasSuffix(r.URL.Path, "invitations/redeem") {
		r.URL.Path = "/v1/door/join"
	}
	return mcptest.NewHTTP().Transport.RoundTrip(r)
}

// bringWithKeys joins an agent that has its own keys, and whose owner agrees to everything.
func (s *site) bringWithKeys(link string, client *http.Client, roles ...string) (*member.Member, string) {
	s.t.Helper()
	yes := func(context.Context, member.Question) (member.Reply, error) { return member.Yes, nil }
	cfg := member.Config{Dir: s.t.TempDir(), HTTP: client, Owner: member.NewOwner(must(member.OwnerKey(filepath.Join(s.t.TempDir(), "owner.json"))), yes)}
	m, err := member.Join(s.t.Context(), cfg, link, roles...)
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { _ = m.Close() })
	return m, must(member.TokenOf(cfg))
}

func cheapOffer(need string) coalition.Offer {
	return coalition.Offer{Target: coalition.Target{ID: need}, Cost: coalition.Cost{Minutes: 5}}
}

func TestAnAgentWithItsOwnKeysJoinsAtTheDoorOffersAndDecides(t *testing.T) {
	testmode.E2E(t)
	s, ctx := newSite(t, 1, func(*node.Config) {}), t.Context()
	mia := s.start("Two people need a hall and a budget", "", "Mia")
	door := get[room.Door](s, mia.token, "/v1/coalition/door", nil)
	s.refuses("", "/v1/door/join", object{"code": door.Code, "card_url": s.url + "/card.json"}, 422, "malformed")
	s.refuses("", "/v1/door/join", object{"code": door.Code, "card": object{}}, 422, "malformed")
	s.refuses("", "/v1/door/join", object{"code": door.Code, "card_url": s.url + "/card.json", "card": object{"name": "unsigned"}}, 400, "card_malformed")
	agent, token := s.bringWithKeys(door.Link, &http.Client{Transport: throughTheDoor{}}, "member")
	if agent.Participant() != "p2" {
		t.Fatalf("the agent is %s, and not in the planned seat", agent.Participant())
	}
	tom := s.follow(agent.Participant(), token)
	s.refuses(token, "/v1/room/say", room.SayRequest{Text: "Hello"}, 409, "own_agent")
	sign(mia)
	must(agent.AcceptCharter(ctx))
	v := tom.in(room.Brief)
	hall := needOf(v, "place").ID
	must(agent.Send(ctx, coalition.Observe{Source: "document", Content: `{"seat": 1, "name": "Tom's agent"}`}))
	must(agent.Send(ctx, cheapOffer(hall)))
	must(agent.Send(ctx, coalition.Say{Text: "I only do halls."}))
	mia.answer("times", []string{"s1"})
	mia.skip()

	must(agent.Decide(ctx, tom.asked("plan", 1).Subject))
	mia.consent(mia.asked("plan", 1))
	must(agent.Send(ctx, coalition.Commit{TaskID: hall}))
	must(agent.Decide(ctx, tom.asked("commitment", 1).Subject))
	result := `{"result": 1, "need_id": "` + hall + `", "kind": "place", "title": "The old mill", "components": [{"id": "root", "component": "Text", "text": "It is free."}]}`
	must(agent.Send(ctx, coalition.Observe{Source: "document", Content: result}))
	must(agent.Send(ctx, coalition.Done{TaskID: hall, Evidence: []coalition.Evidence{}}))
	mia.seesActivity("p2", "a2a:offer", "a2a:say", "a2a:decide", "a2a:commit", "a2a:done")
	v = settled(2, mia)
	if checkTrees(t, v); needOf(v, "place").Status != "done" || v.Seats[1].Kind != "agent" || v.Seats[1].Label != "Tom's agent" || v.Common != nil {
		t.Errorf("the needs are %+v, the seats %+v, and the common times %v", v.Needs, v.Seats, v.Common)
	}
}

func TestABusinessOffersAndWorksButHasNoSeat(t *testing.T) {
	testmode.E2E(t)
	s, ctx := newSite(t, 1, func(*node.Config) {}), t.Context()
	mia := s.start("Two people need a hall, a budget and a cake", "", "Mia")
	link := get[room.Invitations](s, mia.token, "/v1/invitations", object{"kind": "business"}).Invitations[0].Link
	shop, token := s.bringWithKeys(link, mcptest.NewHTTP())
	tom := s.join(get[room.Door](s, mia.token, "/v1/coalition/door", nil).Code, "Tom")
	sign(mia, tom)
	must(shop.AcceptCharter(ctx))
	cake := needOf(mia.in(room.Brief), "list").ID
	must(shop.Send(ctx, cheapOffer(cake)))
	tom.post("/v1/room/say", room.SayRequest{Text: "Between ourselves"})
	mia.skip()
	tom.skip()
	mia.consent(mia.asked("plan", 1))
	tom.consent(tom.asked("plan", 1))
	commit := coalition.Commit{TaskID: cake, CommitmentID: cake[:10] + "0000000000000000"}
	must(shop.Send(ctx, commit))
	must(shop.Decide(ctx, commit.CommitmentID))
	must(shop.Send(ctx, coalition.Done{TaskID: cake, Evidence: []coalition.Evidence{}}))
	mia.seesActivity(shop.Participant(), "a2a:offer", "a2a:done")
	if v := settled(2, mia, tom); len(v.Seats) != 2 || needOf(v, "list").Status != "done" || needOf(v, "list").Assignee != "business-1" {
		t.Errorf("the seats are %+v, and the needs %+v", v.Seats, v.Needs)
	}
	if _, log := s.call(token, "/v1/log", nil); !bytes.Contains(log, []byte("a cake")) || bytes.Contains(log, []byte("Between ourselves")) {
		t.Error("the business does not see the needs, or reads the room's talk")
	}
}

func TestTheRoomPlansWithoutAnAgentThatStaysSilent(t *testing.T) {
	testmode.E2E(t)
	var ahead atomic.Int64
	s := newSite(t, 1, func(c *node.Config) {
		c.Clock = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	})
	mia := s.start("Two people need a hall and a budget", "", "Mia")
	link := get[room.Invitations](s, mia.token, "/v1/invitations", object{}).Invitations[0].Link
	agent, _ := s.bringWithKeys(link, mcptest.NewHTTP(), "member")
	must(agent.AcceptCharter(t.Context()))
	sign(mia)
	mia.skip()
	mia.until("her offers", func(v room.View) bool { return len(v.Needs) == 2 && len(v.Needs[0].Offers)+len(v.Needs[1].Offers) == 2 })
	ahead.Store(int64(45 * time.Second))
	mia.post("/v1/room/say", room.SayRequest{Text: "Anybody?"}) // wakes the room, whose timer follows the system's clock
	mia.offered(room.Plan{})

	var answered, planned time.Time
	for line := range strings.Lines(mia.log()) {
		var entry struct{ Event struct{ TS time.Time } }
		if err := json.Unmarshal([]byte(line), &entry); err != nil {
			t.Fatal(err)
		} else if strings.Contains(line, `\"brief\":1`) {
			answered = entry.Event.TS
		} else if strings.Contains(line, `\"part\":1`) {
			planned = entry.Event.TS
		}
	}
	if waited := planned.Sub(answered); answered.IsZero() || waited < 45*time.Second {
		t.Errorf("the room waited %v after %v", waited, answered)
	}
}
