package integration

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/service/coalitionstart"
	"github.com/deliberd/deliberd/internal/service/llm/modeltest"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/internal/room"
)

func inDays(days ...int) []coalitionstart.Time {
	times := []coalitionstart.Time{}
	for _, n := range days {
		times = append(times, coalitionstart.Time{Start: time.Now().UTC().AddDate(0, 0, n).Format(time.RFC3339)})
	}
	return times
}

// dinner is a room whose people, p1 to pN, have joined and accepted the charter.
func (s *site) dinner(people int, times []coalitionstart.Time, jobs ...string) []*person {
	s.t.Helper()
	draft := object{"goal": "Dinner", "times": times, "needs": jobs, "roles": []object{{"id": "member", "count": people}}}
	started := get[coalitionstart.Started](s, "", "/v1/genesis/start", object{"draft": draft})
	all := []*person{s.follow("p1", started.Owner.Token)}
	for _, i := range started.Invitations {
		all = append(all, s.follow(i.Participant, get[room.Joined](s, "", "/v1/invitations/accept", object{"invitation": i.Invitation}).Token))
	}
	sign(all...)
	return all
}

func (p *person) can(slots ...string) {
	p.t.Helper()
	p.post("/v1/room/brief", object{"question_id": "times", "value": append([]string{}, slots...)})
	p.post("/v1/room/brief", object{"skip": true})
}

func (p *person) wants(job int, want string, others ...*person) {
	p.t.Helper()
	p.does("/v1/room/job", room.JobRequest{NeedID: p.view().Needs[job].ID, Want: want}, others...)
}

// offered waits for a whole plan other than the one given, and lists its seats in the order of the jobs.
func (p *person) offered(not room.Plan) (plan room.Plan, seats string) {
	p.t.Helper()
	p.until("a whole plan", func(v room.View) bool {
		if v.Phase != room.Decide || v.Plans[0].ID == not.ID {
			return false
		}
		plan, seats = v.Plans[0], ""
		for _, job := range plan.Jobs {
			seats += job.Seat
		}
		return len(seats) == 2*len(v.Needs)
	})
	return plan, seats
}

func (p *person) refuse(plan room.Plan) {
	p.t.Helper()
	p.does("/v1/agent/answers", object{"interrupt_id": "plan:" + plan.ID + ":1:" + p.seat, "consent": false})
}

func (p *person) awaits(want string) room.View {
	p.t.Helper()
	return p.until("the wait for "+want, func(v room.View) bool { return fmt.Sprint(v.Awaited) == want })
}

func holders(v room.View) (seats string) {
	for _, n := range v.Needs {
		seats += n.Assignee
	}
	return seats
}

func TestPeopleTakeSwapAndGiveUpJobsAndTalkChangesNothing(t *testing.T) {
	testmode.E2E(t)
	s := newSite(t, 1, func(*node.Config) {})
	all := s.dinner(2, inDays(8), "sort out a car", "cake", "drinks")
	mia, tom := all[0], all[1]
	tom.wants(0, "take")
	tom.wants(1, "refuse")
	mia.wants(2, "take")
	mia.can("s1")
	tom.can("s1")
	plan, seats := tom.offered(room.Plan{})
	if seats != "p2p1p1" || len(plan.Parts) != 2 || plan.Minutes != 0 {
		t.Fatalf("the plan is %+v", plan)
	}
	for _, ask := range tom.view().Mine.Asks {
		tom.consent(ask)
	}
	tom.awaits("[{p1 plan}]")
	v := settled(3, all...)
	tom.does("/v1/room/say", room.SayRequest{Text: "I can't wait, the car has changed my life"})
	if now := tom.view(); now.Phase != room.Live || holders(now) != seats || len(now.Results) != 0 || now.Change != nil {
		t.Fatalf("after small talk: %+v", now)
	}

	s.refuses(mia.token, "/v1/room/job", room.JobRequest{NeedID: v.Needs[1].ID, Want: "swap", For: v.Needs[0].ID}, 409, "not_open")
	s.refuses(mia.token, "/v1/room/job", room.JobRequest{NeedID: v.Needs[1].ID, Want: "take_over"}, 422, "malformed")
	s.refuses(mia.token, "/v1/room/result", room.ResultRequest{TaskID: v.Needs[0].ID, Text: "Mine"}, 409, "not_open")
	s.refuses(mia.token, "/v1/room/done", room.DoneRequest{TaskID: v.Needs[0].ID}, 409, "not_open")
	mia.does("/v1/room/job", room.JobRequest{NeedID: v.Needs[2].ID, Want: "swap", For: v.Needs[0].ID}, tom)
	if plan, seats = tom.offered(plan); seats != "p1p1p2" {
		t.Fatalf("the swap is %s", seats)
	}
	tom.refuse(plan)
	if plan, seats = tom.offered(plan); seats != "p2p1p1" {
		t.Fatalf("after the swap is refused the plan is %s", seats)
	}
	s.refuses(mia.token, "/v1/room/job", room.JobRequest{NeedID: v.Needs[2].ID, Want: "swap", For: v.Needs[0].ID}, 409, "not_open")
	tom.wants(2, "take", mia)
	if _, seats = tom.offered(plan); seats != "p2p1p2" {
		t.Fatalf("after a take-over the plan is %s", seats)
	}
	settled(3, all...)
	mia.wants(1, "refuse")
	mia.until("the cake without anybody", func(v room.View) bool { return v.Phase == room.Live && len(v.PlanNotes) == 1 && holders(v) == "p2p2" })
	s.refuses(tom.token, "/v1/room/jobs", object{"title": "music"}, 403, "not_your_request")
	mia.post("/v1/room/jobs", object{"title": "music"})
	if v = settled(3, all...); v.Needs[3].Assignee != "p1" {
		t.Errorf("the added job is %+v", v.Needs[3])
	}
}

func TestARefusedPlanComesBackOnlyIfItsRefuserAsks(t *testing.T) {
	all := newSite(t, 1, func(*node.Config) {}).dinner(2, inDays(), "car", "cake", "drinks")
	mia, tom := all[0], all[1]
	mia.wants(0, "take")
	mia.skip()
	tom.skip()
	var plan room.Plan
	var seen []string
	for range 4 {
		var seats string
		if plan, seats = tom.offered(plan); slices.Contains(seen, seats) || !strings.HasPrefix(seats, "p1") {
			t.Fatalf("%s follows %v", seats, seen)
		}
		seen = append(seen, seats)
		tom.refuse(plan)
	}
	tom.until("that there is no other", func(v room.View) bool {
		return v.Phase == room.Work && v.Mine.Objects && strings.Contains(fmt.Sprint(v.PlanNotes), "No other plan")
	})
	tom.post("/v1/room/reconsider", object{})
	if _, seats := tom.offered(plan); seats != seen[0] {
		t.Errorf("the plan is %s, and the first was %s", seats, seen[0])
	}
}

func TestTheTimeFollowsTheAnswersAndTheOwnersNewDates(t *testing.T) {
	s := newSite(t, 1, func(*node.Config) {})
	all := s.dinner(2, inDays(2, 3, 4), "table", "cake")
	mia, tom := all[0], all[1]
	agreed := func(slot string) room.View {
		t.Helper()
		for _, p := range all {
			p.until("a plan for "+slot, func(v room.View) bool { return v.Phase == room.Decide && v.When.State == "set" && v.When.Slot == slot })
		}
		return settled(2, all...)
	}
	mia.can("s1", "s2", "s3")
	tom.can()
	if v := mia.awaits("[{p1 time}]"); v.When.State != "clash" || len(v.Plans) != 0 {
		t.Fatalf("without a common time: %+v %+v", v.When, v.Plans)
	}
	tom.wants(0, "take")
	tom.can("s2")
	first := agreed("s2")
	tom.post("/v1/room/result", room.ResultRequest{TaskID: first.Needs[0].ID, Text: "At Rosa's"})
	tom.can("s1", "s2")
	if v := tom.until("both times", func(v room.View) bool { return len(v.Common.Slots) == 2 }); v.When != first.When || v.Phase != room.Live {
		t.Fatalf("a further time has undone the plan: %+v", v.When)
	}
	tom.can("s3")
	if v := agreed("s3"); holders(v) != holders(first) || v.Results[0].Text != "At Rosa's" || v.Results[0].ReplacedBy != "" || v.Results[0].Draft {
		t.Errorf("the new time has changed the jobs %+v or their results", v.Needs)
	}

	later := inDays(30)
	s.refuses(tom.token, "/v1/room/times", room.TimesRequest{Times: later}, 403, "not_your_request")
	s.refuses(mia.token, "/v1/room/times", room.TimesRequest{Choose: "s9"}, 409, "not_open")
	mia.post("/v1/room/times", room.TimesRequest{Times: later})
	slot := mia.awaits("[{p1 answer} {p2 answer}]").Slots[0].ID
	s.refuses(tom.token, "/v1/room/brief", object{"question_id": "times", "value": []string{"s3"}}, 422, "schema_invalid")
	sign(all...)
	mia.can()
	tom.can(slot)
	mia.awaits("[{p1 time}]")
	mia.post("/v1/room/times", room.TimesRequest{Choose: slot})
	if v := agreed(slot); v.Closes <= later[0].Start || holders(v) != "p2p2" {
		t.Errorf("the room closes at %s, and the jobs are with %s", v.Closes, holders(v))
	}
	tom.can()
	mia.awaits("[{p1 time}]")
}

func TestTheRoomGoesOnWithoutSilentPeopleAndEndsAfterItsEvent(t *testing.T) {
	var ahead atomic.Int64
	s := newSite(t, 1, func(c *node.Config) {
		c.Clock = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	})
	all := s.dinner(3, inDays(4), "car", "cake", "drinks")
	mia, tom, zoe := all[0], all[1], all[2]
	pass := func(d time.Duration) {
		ahead.Add(int64(d))
		// This wakes the room, whose timer follows the system's clock. A room that was awake may have ended already.
		if status, text := s.call(mia.token, "/v1/room/say", room.SayRequest{Text: "Anybody?"}); status >= 300 && status != 409 {
			t.Fatalf("%d %s", status, text)
		}
	}
	mia.can("s1")
	tom.can("s1")
	mia.awaits("[{p3 answer}]")
	pass(48 * time.Hour)
	sign(mia, tom)
	plan, seats := mia.offered(room.Plan{})
	if v := mia.view(); strings.Contains(seats+fmt.Sprint(v.Needs), "p3") || v.Seats[2].State != "late" {
		t.Fatalf("the silent person is in %+v", v.Needs)
	}

	zoe.post("/v1/room/rejoin", object{})
	zoe.can("s1")
	for _, p := range all {
		p.consent(p.asked("charter", 3))
	}
	if _, seats = mia.offered(plan); !strings.Contains(seats, "p3") {
		t.Fatalf("after she has come back the plan is %s", seats)
	}
	settled(3, all...)
	s.refuses(tom.token, "/v1/room/release", object{"seat": "p3"}, 403, "not_your_request")
	s.refuses(mia.token, "/v1/room/release", object{"seat": "p1"}, 409, "not_open")
	mia.does("/v1/room/release", object{"seat": "p2"}, zoe)
	v := settled(3, mia, zoe)
	for _, n := range v.Needs {
		map[string]*person{"p1": mia, "p3": zoe}[n.Assignee].post("/v1/room/done", room.DoneRequest{TaskID: n.ID})
	}
	pass(73 * time.Hour)
	if v = mia.in(room.Ended); v.Ended != "completed" || v.When.Slot != "s1" {
		t.Errorf("it has ended as %s, with the time %+v", v.Ended, v.When)
	}
}

func TestAModelOnlyDraftsAndSuggestsAndAHelperFinishesNothing(t *testing.T) {
	models := modeltest.New(t, modeltest.Models{"m": func(modeltest.Request) modeltest.Response {
		return modeltest.Say(`{"want": "refuse", "job": "Carry the sofa", "body": "Come along", "items": [{"label": "All carried"}]}`)
	}})
	s := newSite(t, 1, func(c *node.Config) { c.Rooms.Model = models.Spec("m") })
	mia := s.start("We need to carry the sofa and an invitation", "", "Mia")
	mia.post("/v1/room/brief", object{"skip": true}) // on joining
	mia.post("/v1/room/begin", room.BeginRequest{Helpers: true})
	mia.consent(mia.asked("charter", 2))
	if _, seats := mia.offered(room.Plan{}); seats != "p1p1" {
		t.Fatalf("the plan is %s", seats)
	}
	v := settled(2, mia)
	sofa, invitation := v.Needs[0].ID, v.Needs[1].ID
	if got := get[room.Suggested](s, mia.token, "/v1/room/suggest", object{"text": "My back hurts"}).Suggestion; got == nil || got.NeedID != sofa || got.Want != "refuse" {
		t.Errorf("the suggestion is %+v", got)
	}
	mia.wants(1, "helper")
	v = settled(2, mia)
	if holders(v) != "p1helper-1" || v.Needs[1].Status != "committed" || slices.ContainsFunc(v.Results, func(r room.Result) bool { return !r.Draft }) {
		t.Fatalf("the needs are %+v, and the results %+v", v.Needs, v.Results)
	}
	mia.does("/v1/room/result", room.ResultRequest{TaskID: sofa, Discard: true})
	s.refuses(mia.token, "/v1/room/result", room.ResultRequest{TaskID: sofa, Keep: true}, 409, "not_open")
	mia.does("/v1/room/done", room.DoneRequest{TaskID: invitation})
	if v = mia.view(); v.Needs[0].Result != "" || v.Needs[1].Status != "done" || v.Results[2].Draft || v.Results[2].Text != "Come along" {
		t.Errorf("the needs are %+v, and the results %+v", v.Needs, v.Results)
	}
}
