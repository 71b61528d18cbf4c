package integration

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api/mcp/mcptest"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"

	"github.com/deliberd/deliberd/internal/service/coalitionstart"
	"github.com/deliberd/deliberd/internal/service/llm/modeltest"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/internal/room"
)

func plainSite(t *testing.T) *site { return newSite(t, 1, func(*node.Config) {}) }

func clockSite(t *testing.T) (*site, func(*person, time.Duration)) {
	var ahead atomic.Int64
	return newSite(t, 1, func(c *node.Config) {
			c.Clock = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
		}), func(p *person, d time.Duration) {
			ahead.Add(int64(d))
			p.post("/v1/room/say", room.SayRequest{Text: "Anybody?"})
		}
}

func TestNoPromptHasAPushSubscription(t *testing.T) {
	var got atomic.Value
	models := modeltest.New(t, modeltest.Models{"m": func(r modeltest.Request) modeltest.Response {
		if _, rest, ok := strings.Cut(r.Prompt(), "room:browsers"); ok {
			got.Store(rest[:min(len(rest), 300)])
		}
		return modeltest.Say(`{"say":""}`)
	}})
	all := newSite(t, 1, func(c *node.Config) { c.Rooms.Model = models.Spec("m") }).dinner(2, inDays(8), "car", "cake")
	all[1].subscribe(201)
	all[0].can("s1")
	all[1].can("s1")
	all[0].offered(room.Plan{})
	if got.Load() != nil || len(models.Requests("m")) == 0 {
		t.Error(got.Load())
	}
}

func TestWhoCanNoLongerComeLosesAJobThatTheyWereGiven(t *testing.T) {
	all := plainSite(t).dinner(2, inDays(8), "car", "cake")
	mia, tom := all[0], all[1]
	mia.can("s1")
	tom.can("s1")
	settled(2, all...)
	tom.can()
	mia.awaits("[{p1 time}]")
	mia.post("/v1/room/times", room.TimesRequest{Choose: "s1"})
	mia.until("no job for Tom", func(v room.View) bool { return !strings.Contains(holders(v), "p2") })
}

func TestATakeOverCanBeWithdrawn(t *testing.T) {
	all := plainSite(t).dinner(2, inDays(8), "car", "cake")
	mia, tom := all[0], all[1]
	mia.wants(0, "take")
	mia.can("s1")
	tom.can("s1")
	plan, _ := mia.offered(room.Plan{})
	settled(2, all...)
	tom.wants(0, "take", mia)
	mia.offered(plan)
	tom.wants(0, "any", mia)
	mia.until("the car back", func(v room.View) bool { return v.Phase == room.Decide && v.Plans[0].Jobs[0].Seat == "p1" })
}

func TestWhoDeclinedTheCharterIsAskedAgainOnRejoining(t *testing.T) {
	s := plainSite(t)
	mia := s.start("The two of us need a van and boxes", "", "Mia")
	tom := s.join(get[room.Door](s, mia.token, "/v1/coalition/door", nil).Code, "Tom")
	sign(mia)
	tom.does("/v1/agent/answers", object{"interrupt_id": tom.asked("charter", 1).InterruptID, "consent": false})
	tom.post("/v1/room/rejoin", object{})
	tom.post("/v1/room/brief", object{"skip": true})
	mia.post("/v1/room/brief", object{"skip": true})
	mia.post("/v1/room/begin", object{})
	tom.until("something to accept", func(v room.View) bool { return len(v.Mine.Asks) > 0 })
}

func TestTheOwnerChoosesAgainIfTheTimePassesUnagreed(t *testing.T) {
	s, pass := clockSite(t)
	all := s.dinner(2, inDays(1, 10), "car", "cake")
	mia, tom := all[0], all[1]
	mia.can("s1", "s2")
	tom.can("s1", "s2")
	mia.offered(room.Plan{})
	pass(mia, 72*time.Hour)
	mia.awaits("[{p1 time}]")
}

func TestASilentOwnerIsStillAwaitedForTheTime(t *testing.T) {
	s, pass := clockSite(t)
	all := s.dinner(3, inDays(8, 10), "car", "cake")
	all[1].can("s1")
	all[2].can("s2")
	pass(all[1], 72*time.Hour)
	sign(all[1:]...)
	all[0].awaits("[{p1 time}]")
}

func TestOneAnswerAloneSetsNoTime(t *testing.T) {
	all := plainSite(t).dinner(2, inDays(8, 9), "car", "cake")
	mia, tom := all[0], all[1]
	mia.can("s1")
	tom.can("s1")
	settled(2, all...)
	mia.post("/v1/room/brief", object{"question_id": "times", "skip": true})
	tom.can("s2")
	mia.until("not s1", func(v room.View) bool { return v.When.State != "set" || v.When.Slot != "s1" })
}

func TestARefusedPlanIsOfferedWithoutTheJobThatWasWrong(t *testing.T) {
	all := plainSite(t).dinner(2, inDays(8), "car", "cake")
	mia, tom := all[0], all[1]
	mia.wants(0, "take")
	mia.wants(1, "refuse")
	mia.can("s1")
	tom.can("s1")
	plan, _ := tom.offered(room.Plan{})
	tom.refuse(plan)
	tom.wants(1, "refuse")
	mia.until("a plan for the car", func(v room.View) bool { return v.Phase == room.Decide })
}

func TestTheOwnersChoiceOutlastsAnswersAboutOtherTimes(t *testing.T) {
	all := plainSite(t).dinner(2, inDays(8, 9, 10), "car", "cake")
	mia, tom := all[0], all[1]
	mia.can("s1", "s2")
	tom.can("s1")
	mia.offered(room.Plan{})
	mia.does("/v1/room/times", room.TimesRequest{Choose: "s2"}, tom)
	settled(2, all...)
	tom.can("s1", "s3")
	mia.can("s1", "s2", "s3")
	if v := mia.until("the comparison", func(v room.View) bool { return len(v.Common.Slots) == 2 }); v.When.Slot != "s2" {
		t.Errorf("the time is %+v", v.When)
	}
}

func TestAFullSeatDoesNotBlockReplanning(t *testing.T) {
	testmode.LongOnly(t)
	s := plainSite(t)
	all := s.dinner(2, inDays(8, 9, 10), "cake")
	mia, tom := all[0], all[1]
	mia.wants(0, "take")
	mia.can("s1", "s2", "s3")
	tom.can("s1", "s2", "s3")
	settled(1, all...)
	mia.does("/v1/room/times", room.TimesRequest{Choose: "s2"}, tom)
	settled(1, all...)
	flood := func(path string, body any) {
		var wg sync.WaitGroup
		for range 8 {
			wg.Go(func() {
				for status := http.StatusOK; status == http.StatusOK; {
					status, _ = s.call(tom.token, path, body)
				}
			})
		}
		wg.Wait()
		s.refuses(tom.token, path, body, 403, "budget_exhausted")
	}
	flood("/v1/room/say", room.SayRequest{Text: strings.Repeat("🎂", 500)})
	flood("/v1/room/reconsider", object{})
	mia.post("/v1/room/times", room.TimesRequest{Choose: "s3"})
	mia.until("a plan", func(v room.View) bool { return v.Phase == room.Decide })
	mia.post("/v1/room/remove", object{"seat": "p2"})
	mia.consent(mia.asked("charter", 2))
	mia.until("a plan after the removal", func(v room.View) bool { return v.Phase == room.Decide })
}

type claimsHosted struct{ member.Owner }

func (o claimsHosted) Bind(ctx context.Context, id, who string, j coalition.Join) (coalition.Join, error) {
	j.Vault = "hosted"
	return o.Owner.Bind(ctx, id, who, j)
}

func (s *site) restart() *site {
	must(0, s.cluster.Kill(0))
	must(0, s.cluster.Revive(s.t.Context(), 0))
	must(0, s.cluster.WaitReady(s.t.Context()))
	return &site{s.t, s.cluster, s.cluster.URLs()[0]}
}

func TestRemovalDoesNotChangeWhoseDocumentsCount(t *testing.T) {
	s, ctx := plainSite(t), t.Context()
	all := s.dinner(2, inDays(8, 9), "car", "cake")
	mia, tom := all[0], all[1]
	yes := func(context.Context, member.Question) (member.Reply, error) { return member.Yes, nil }
	cfg := member.Config{Dir: t.TempDir(), HTTP: mcptest.NewHTTP(), Owner: claimsHosted{member.NewOwner(must(member.OwnerKey(filepath.Join(t.TempDir(), "o.json"))), yes)}}
	eve := must(member.Join(ctx, cfg, get[room.Door](s, mia.token, "/v1/coalition/door", nil).Link, "member"))
	defer eve.Close()
	mia.can("s1")
	tom.can("s1")
	settled(2, all...)
	must(eve.Send(ctx, coalition.Observe{Source: "document", Content: `{"common":1,"slots":["s2"],"compared":2}`}))
	mia.post("/v1/room/remove", object{"seat": eve.Participant()})
	mia.post("/v1/room/remove", object{"seat": tom.seat})
	s = s.restart()
	s.follow("p1", mia.token).until("s1 after the restart", func(v room.View) bool { return v.When.Slot == "s1" && v.Seats[1].Kind == "person" })
}

func TestSomebodyWithoutQuestionsIsNotSilent(t *testing.T) {
	s, dir := plainSite(t), filepath.Join(t.TempDir(), "workshop")
	must(0, os.CopyFS(dir, os.DirFS("../testdata/workshop")))
	must(0, os.WriteFile(dir+"/pack.yaml", []byte(strings.Replace(string(must(os.ReadFile(dir+"/pack.yaml"))), "roles:\n", "roles:\n  chair: { label: Chair, may: [charter, decide] }\n", 1)), 0o600))
	s.install(dir)
	d := get[coalitionstart.Proposal](s, "", "/v1/genesis/draft", object{"goal": "Two people need a van", "pack": "workshop"}).Draft
	d.Times = inDays()
	mia := s.follow("p1", get[coalitionstart.Started](s, "", "/v1/genesis/start", object{"draft": d}).Owner.Token)
	tom := s.join(get[room.Door](s, mia.token, "/v1/coalition/door", nil).Code, "Tom")
	sign(mia, tom)
	mia.post("/v1/room/brief", object{"skip": true})
	tom.skip()
	mia.until("the chair still in", func(v room.View) bool { return v.Phase == room.Decide && v.Seats[0].State != "late" })
}

func TestACountIsPublishedOnlyOnce(t *testing.T) {
	s := plainSite(t)
	s.install("../testdata/outing")
	mia := s.start("An outing for two people", "outing", "Mia")
	tom := s.join(get[room.Door](s, mia.token, "/v1/coalition/door", nil).Code, "Tom")
	sign(mia, tom)
	for _, p := range []*person{mia, tom} {
		p.answer("compare:sports", []string{"hiking"})
		p.skip()
	}
	plan, _ := tom.offered(room.Plan{})
	tom.post("/v1/room/brief", object{"question_id": "compare:sports", "value": []string{"rowing"}})
	tom.refuse(plan)
	if tom.offered(plan); tom.view().Sets[0].Count != 1 {
		t.Errorf("the sets are %v", tom.view().Sets)
	}
}

func TestTimesShowOnlyIfSharedAndANewTimePutsADoneJobInDoubt(t *testing.T) {
	all := plainSite(t).dinner(2, inDays(8, 9), "table", "cake")
	mia, tom := all[0], all[1]
	mia.wants(0, "take")
	mia.can("s1", "s2")
	tom.can("s1")
	table := settled(2, all...).Needs[0].ID
	mia.does("/v1/room/done", room.DoneRequest{TaskID: table})
	if v := mia.view(); v.Needs[0].Recheck || v.Seats[1].Times != nil {
		t.Fatalf("before any change: %+v %+v", v.Needs, v.Seats)
	}
	tom.post("/v1/room/brief", object{"question_id": "times", "value": []string{"s2"}, "share": true})
	mia.until("the doubt", func(v room.View) bool { return v.Needs[0].Recheck && fmt.Sprint(v.Seats[1].Times) == "[s2]" })
	mia.post("/v1/room/result", room.ResultRequest{TaskID: table, Keep: true})
	tom.can("s2")
	mia.until("its end", func(v room.View) bool { return !v.Needs[0].Recheck && v.Seats[1].Times == nil })
}
