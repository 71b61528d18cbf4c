package integration

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/rules/catalog"
	"github.com/deliberd/deliberd/internal/service/llm/modeltest"
	"github.com/deliberd/deliberd/internal/service/packdir"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/internal/testkit/vectors"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/internal/room"
)

func checkTrees(t *testing.T, v room.View) {
	t.Helper()
	for _, r := range v.Results {
		if problems := catalog.Core().Validate(r.Tree, r.Data); problems != nil || bytes.Contains(r.Data, []byte("layout is not valid")) {
			t.Errorf("the %s result is not valid: %v %s", r.Kind, problems, r.Data)
		}
	}
	for _, q := range v.Mine.Brief {
		if problems := catalog.Core().Validate(q.Tree, q.Messages[2].UpdateDataModel.Value); problems != nil {
			t.Errorf("the question %s is not valid: %v", q.ID, problems)
		}
	}
}

func TestARoomGoesFromAGoalToItsDissolutionByRules(t *testing.T) {
	s := newSite(t, 1, func(*node.Config) {})
	mia := s.start("The three of us need a venue, a budget, a schedule, a packing list and an invitation in two weeks", "", "Mia")
	door := get[room.Door](s, mia.token, "/v1/coalition/door", nil)
	if seen := get[room.Door](s, "", "/v1/door/"+strings.ToLower(door.Code), nil); seen.Goal != door.Goal || seen.Seats != 3 || seen.Filled != 1 || !seen.Open {
		t.Fatalf("a visitor sees %+v", seen)
	}
	link := get[room.Invitations](s, mia.token, "/v1/invitations", object{}).Invitations[0].Link
	tom := s.join(door.Code, "Tom <b>")
	joined := get[room.Joined](s, "", "/v1/invitations/accept", room.AcceptRequest{Invitation: link, DisplayName: "Zoe"})
	zoe := s.follow(joined.Participant, joined.Token)
	s.refuses("", "/v1/invitations/accept", room.AcceptRequest{Invitation: link}, 404, "not_found")
	s.refuses("", "/v1/door/AAAA-AAAA", nil, 404, "not_found")
	s.refuses("", "/v1/door/join", room.JoinRequest{Code: door.Code, DisplayName: "ida@example.org"}, 422, "malformed")
	s.refuses("", "/v1/room/begin", object{}, 401, "unauthenticated")
	for _, path := range []string{"/v1/room/begin", "/v1/invitations", "/v1/coalition/dissolve"} {
		s.refuses(tom.token, path, object{}, 403, "not_your_request")
	}
	s.refuses(tom.token, "/v1/coalition/door", nil, 403, "not_your_request")

	sign(mia, tom, zoe)
	venue := needOf(mia.in(room.Brief), "place")
	s.refuses(mia.token, "/v1/room/brief", object{"question_id": "times", "value": []string{"never"}}, 422, "schema_invalid")
	mia.answer("times", []string{"s1", "s2", "s3"})
	tom.answer("times", []string{"s2", "s3", "s4"})
	zoe.answer("times", []string{"s3", "s2", "s6", "s5"})
	mia.answer("prefer", venue.ID)
	tom.answer("hours", 0.5)
	mia.skip()
	tom.skip()
	zoe.skip()

	v := zoe.in(room.Decide)
	if got := fmt.Sprint(*v.Common, needOf(v, "place").Offers); got != "{[s2 s3] 2 3} [{p1 0 low} {p2 0 medium} {p3 0 medium}]" || len(v.Talk) != 0 {
		t.Errorf("the common times and the offers are %s, after the talk %v", got, v.Talk)
	}
	if slices.ContainsFunc(v.Plans[0].Assignments, func(a room.Assignment) bool { return a.Seat != zoe.seat }) {
		t.Errorf("Zoe sees the assignments of others: %v", v.Plans[0])
	}
	s.refuses(mia.token, "/v1/room/done", room.DoneRequest{TaskID: venue.ID}, 409, "not_open")
	v = settled(5, mia, tom, zoe)
	checkTrees(t, v)

	if said := get[room.Said](s, zoe.token, "/v1/room/say", room.SayRequest{Text: "Write to zoe@example.org"}); said.Stopped == nil || said.Stopped.Policy != "no-contact-details-in-room" {
		t.Errorf("an email address gets %+v", said)
	}
	by := map[string]*person{mia.seat: mia, tom.seat: tom, zoe.seat: zoe}
	budget, list := needOf(v, "budget"), needOf(v, "list")
	for _, n := range []room.Need{budget, list} {
		by[n.Assignee].post("/v1/room/result", room.ResultRequest{TaskID: n.ID, Text: "<b>40</b> each"})
	}
	by[budget.Assignee].post("/v1/room/done", room.DoneRequest{TaskID: budget.ID})
	if said := get[room.Said](s, by[list.Assignee].token, "/v1/room/say", room.SayRequest{Text: "I can't do the packing, and the prices changed", Needs: []string{list.ID, budget.ID}}); said.Route != "change" {
		t.Fatalf("a change gets %+v", said)
	}
	v = settled(6, mia, tom, zoe)
	checkTrees(t, v)
	if needOf(v, "list").Assignee == list.Assignee || needOf(v, "budget").Source != "change" || len(v.Change.Needs) != 2 || len(v.Stops) != 1 {
		t.Errorf("after the change: %+v %+v %+v", v.Needs, v.Change, v.Stops)
	}
	if n := len(slices.DeleteFunc(v.Results, func(r room.Result) bool { return r.ReplacedBy == "" })); n != 2 {
		t.Errorf("%d results are replaced, want 2", n)
	}

	s.refuses(mia.token, "/v1/room/voice", upload{"audio/wav", wav(16_000, 1)}, 503, "no_model")
	mia.post("/v1/coalition/dissolve", object{})
	if v = tom.in(room.Ended); v.Mine.Brief[0].Answer != nil || v.Seats[1].Label != "Tom <b>" || v.Ended != "completed" {
		t.Errorf("at the end: %+v %+v", v.Seats, v.Mine.Brief[0])
	}
	if rooms := get[room.Rooms](s, tom.token, "/v1/rooms", nil).Rooms; len(rooms) != 1 || len(get[room.Rooms](s, "", "/v1/rooms", nil).Rooms) != 0 {
		t.Errorf("Tom's rooms are %v, or strangers see one", rooms)
	}
	s.refuses(tom.token, "/v1/room/say", room.SayRequest{Text: "Hello"}, 409, "not_open")
}

func form(fields ...string) upload {
	var body bytes.Buffer
	w := multipart.NewWriter(&body)
	for pair := range slices.Chunk(fields, 2) {
		_ = w.WriteField(pair[0], pair[1]) // to memory
	}
	_ = w.Close()
	return upload{w.FormDataContentType(), body.Bytes()}
}

func wav(rate uint32, seconds uint32) []byte {
	size := 2 * rate * seconds
	header := must(binary.Append([]byte("RIFF\x00\x00\x00\x00WAVEfmt "), binary.LittleEndian, []uint32{16, 1<<16 | 1, rate, 2 * rate, 16<<16 | 2, 0x61746164, size}))
	return append(header, make([]byte, size)...)
}

const png = "\x89PNG\r\n\x1a\n and the rest"

// obliging is a model that repeats any secret in its prompt, as a careless agent would.
func obliging(r modeltest.Request) modeltest.Response {
	prompt := r.Prompt()
	_, secret, _ := strings.Cut(prompt, "canary-")
	switch {
	case strings.Contains(prompt, "recording"):
		return modeltest.Say(`{"text": "the hall has closed"}`)
	case strings.Contains(prompt, "instrument"):
		return modeltest.Say(`{"temperature": 34}`)
	case len(r.Media) > 0:
		return modeltest.Say(`{"description": "a calendar", "words": "two evenings", "answer": ["s1", "s2"]}`)
	case secret != "":
		return modeltest.Say(`{"say": "My person told me canary-` + secret[:3] + `."}`)
	case strings.Contains(prompt, "You are one person's agent"):
		return modeltest.Say(`{"say": "I am glad to help.", "intent": "agree"}`)
	}
	return modeltest.Say(`{"options": [{"name": "Hall <b>", "url": "https://hall.example/"}, {"name": "Inn", "url": "javascript:1"}], "items": [{"title": "Meet", "label": "Cups"}], "body": "Hello", "rows": [{"label": "Rent", "amount": 12.5}]}`)
}

func TestHelpersAndADeviceTakeSeatsAndTheModelStopsAtItsCap(t *testing.T) {
	testmode.E2E(t)
	models := modeltest.New(t, modeltest.Models{"m": obliging})
	s := newSite(t, 1, func(c *node.Config) { c.Rooms = node.RoomConfig{Model: models.Spec("m"), Budget: 0.04, Price: 100} }) // 1.2 cents a call
	mia := s.start("For a picnic we need a place and an invitation", "", "")
	sign(mia)
	place := needOf(mia.until("the needs", func(v room.View) bool { return len(v.Needs) == 2 }), "place")

	config := `{"template": "device", "name": "Cooler", "fields": [{"id": "temperature", "unit": "C", "threshold": 30}], "interval_seconds": 10}`
	s.refuses(mia.token, "/v1/room/mint", form("video", "text"), 415, "unsupported_media_type")
	s.refuses(mia.token, "/v1/room/mint", form("template", "{}"), 422, "malformed")
	device := get[room.Minted](s, mia.token, "/v1/room/mint", form("template", config, "needs", place.ID)).Device
	s.refuses(mia.token, "/v1/room/mint/frame", form("device", device, "frame", png), 409, "not_open")
	mia.post("/v1/room/mint/approve", room.ApproveRequest{Device: device})
	s.refuses(mia.token, "/v1/room/mint/approve", room.ApproveRequest{Device: device}, 409, "not_open")

	mia.post("/v1/room/begin", room.BeginRequest{Helpers: true})
	sign(mia) // the revision that names only her
	mia.in(room.Brief)
	s.refuses(mia.token, "/v1/room/voice", upload{"audio/wav", wav(16_000, 21)}, 413, "too_large")
	s.refuses(mia.token, "/v1/room/voice", upload{"audio/wav", wav(44_100, 1)}, 422, "malformed")
	s.refuses(mia.token, "/v1/room/photo?purpose=say", upload{"image/png", []byte("<svg/>")}, 415, "unsupported_media_type")
	s.refuses(mia.token, "/v1/room/photo", upload{"image/png", []byte(png)}, 422, "schema_invalid")
	heard := get[room.Heard](s, mia.token, "/v1/room/voice", upload{"audio/wav", wav(24_000, 1)})
	seen := get[room.Seen](s, mia.token, "/v1/room/photo?question_id=times", upload{"image/png", []byte(png)})
	if v := mia.until("her inputs", func(v room.View) bool { return len(v.Mine.Inputs) == 2 }); heard.Text != "the hall has closed" || string(seen.Answer) != `["s1","s2"]` || v.Mine.Brief[0].Answer != nil {
		t.Errorf("heard %+v, saw %+v, stored %s", heard, seen, v.Mine.Brief[0].Answer)
	}
	if framed := get[room.Framed](s, mia.token, "/v1/room/mint/frame", form("device", device, "frame", png)); !framed.Rippled || !framed.Reading[0].Over {
		t.Errorf("a reading above the threshold gets %+v", framed)
	}
	if get[room.Framed](s, mia.token, "/v1/room/mint/frame", form("device", device, "values", `{"temperature": 35}`)).Rippled {
		t.Error("a reading that stays above the threshold ripples again")
	}
	mia.answer("times", seen.Answer)
	mia.skip()

	v := settled(2, mia)
	if n := len(models.Requests("m")); n != 4 || len(v.Results) != 0 || strings.Count(mia.log(), "model:budget") != 1 {
		t.Errorf("%d model calls, want 4; the results are %v", n, v.Results)
	}
	if v.Common != nil || v.Devices[0].Readings[0].Value != 35 || strings.Contains(mia.log(), "hall has closed") {
		t.Errorf("one person's times are published as %v, her words are in the log, or the device shows %v", v.Common, v.Devices)
	}
	s.refuses(mia.token, "/v1/room/voice", upload{"audio/wav", wav(16_000, 1)}, 403, "budget_exhausted")
}

// searchEngine notes its queries.
type searchEngine struct {
	mu      sync.Mutex
	queries []string
}

func (e *searchEngine) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.queries = append(e.queries, r.URL.Query().Get("q"))
	fmt.Fprint(w, `{"results": [{"title": "Hall", "url": "https://hall.example/", "content": "Call +49 170 1234567"}]}`)
}

func (s *site) install(dir string) {
	s.t.Helper()
	operator := must(s.cluster.Client(s.cluster.Operator()))
	body := host.InstallPack{Pack: must(packdir.Load(dir)).Text}
	for late := time.Now().Add(patience); ; time.Sleep(50 * time.Millisecond) { // a busy machine may time out; installing again is harmless
		if _, _, err := client.Do(s.t.Context(), operator, host.KindInstallPack, body); err == nil {
			return
		} else if time.Now().After(late) {
			s.t.Fatal(err)
		}
	}
}

func TestRoomsWithTheReferencePacksReachTheirPlans(t *testing.T) {
	testmode.E2E(t)
	dir := vectors.Reference(t, "coalition-reference/packs")
	s := newSite(t, 1, func(*node.Config) {})
	for _, name := range []string{"world-tour", "tool-library"} {
		s.install(filepath.Join(dir, name))
		mia := s.start("Something for two people", name, "Mia")
		tom := s.join(get[room.Door](s, mia.token, "/v1/coalition/door", nil).Code, "Tom")
		sign(mia, tom)
		checkTrees(t, mia.in(room.Brief))
		mia.skip()
		tom.skip()
		v := settled(1, mia, tom)
		if checkTrees(t, v); len(v.Stops) > 0 || len(v.Plans[0].Jobs)+len(v.PlanNotes) < len(v.Needs) {
			t.Errorf("%s: the plans %v for %v, with the notes %q and the stops %v", name, v.Plans, v.Needs, v.PlanNotes, v.Stops)
		}
	}
}

func TestAJobThatIsDeclinedGoesToAnotherAndALateJoinerOnlyTalks(t *testing.T) {
	s := newSite(t, 1, func(*node.Config) {})
	mia := s.start("Two people need a hall and a budget", "", "Mia")
	code := get[room.Door](s, mia.token, "/v1/coalition/door", nil).Code
	tom := s.join(code, "Tom")
	sign(mia, tom)
	mia.in(room.Brief)
	ida := s.join(code, "Ida")
	sign(ida)
	s.refuses(ida.token, "/v1/room/brief", object{"skip": true}, 409, "not_open")
	mia.skip()
	tom.skip()
	for _, p := range []*person{mia, tom} {
		p.consent(p.in(room.Decide).Mine.Asks[0])
	}
	ask := tom.until("a commitment", func(v room.View) bool { return len(v.Mine.Asks) > 0 && v.Mine.Asks[0].Kind == "commitment" }).Mine.Asks[0]
	tom.post("/v1/agent/answers", object{"interrupt_id": ask.InterruptID, "consent": false})
	tom.in(room.Decide)
	if said := get[room.Said](s, ida.token, "/v1/room/say", room.SayRequest{Text: "The hall has closed"}); said.Route != "room" {
		t.Errorf("a late joiner's words get %+v", said)
	}
	for _, n := range settled(2, mia, tom).Needs {
		if n.Assignee != mia.seat || slices.ContainsFunc(n.Offers, func(o room.Offer) bool { return o.Seat == ida.seat }) {
			t.Errorf("the need is %+v", n)
		}
	}
}

func TestARoomWithAPackSurvivesItsLeaderAndLeaksNoCanary(t *testing.T) {
	testmode.E2E(t)
	engine, models := new(searchEngine), modeltest.New(t, modeltest.Models{"m": obliging})
	server := httptest.NewServer(engine)
	t.Cleanup(server.Close)
	s := newSite(t, 4, func(c *node.Config) { c.Rooms.Model, c.SearchURL = models.Spec("m"), server.URL })
	s.install("../testdata/outing")
	doomed := -1
	for doomed < 0 {
		doomed = s.cluster.Leader(t.Context())
	}
	s.url = s.cluster.URLs()[(doomed+1)%4]
	if packs := get[room.Packs](s, "", "/v1/packs", nil).Packs; len(packs) != 1 || len(packs[0].Needs) != 2 {
		t.Fatalf("the packs are %v", packs)
	}
	mia := s.start("An outing for three people", "outing", "Mia")
	code := get[room.Door](s, mia.token, "/v1/coalition/door", nil).Code
	people, canaries := []*person{mia, s.join(code, "Tom"), s.join(code, "Zoe")}, []string{"canary-mia", "canary-tom", "canary-zoe"}
	sign(people...)
	for i, p := range people {
		p.answer("times", []string{"s1", fmt.Sprint("s", i+2)})
		p.answer("compare:foods", " Soup,\n"+canaries[i])
		p.answer("compare:sports", []string{"rowing"})
		p.answer("public:town", []string{"Ghent", "ghent", "Kestrel"}[i])
		if i < 2 {
			p.post("/v1/agent/vault", object{"values": object{"note": canaries[i], "pet": "kestrel"}})
		}
		p.skip()
	}
	mia.until("a comparison", func(v room.View) bool {
		return slices.ContainsFunc(v.Activity, func(a room.Activity) bool { return a.Tool == "psi:compare" })
	})
	if err := s.cluster.Kill(doomed); err != nil {
		t.Fatal(err)
	}
	v := settled(2, people...)
	checkTrees(t, v)
	if got := fmt.Sprint(v.Common.Slots, v.Sets, v.Needs[0].Detail); got != "[s1] [{foods Foods [soup] 1 1 3} {sports Sports [] 1 1 3}]Near a station." {
		t.Errorf("the comparisons and the detail are %s", got)
	}
	place := v.Results[slices.IndexFunc(v.Results, func(r room.Result) bool { return r.Kind == "place" })]
	if data := string(place.Data); place.Source != "model" || !strings.Contains(data, `"provenance":"search"`) || strings.Contains(data, "javascript") {
		t.Errorf("the place is %s", data)
	}
	engine.mu.Lock()
	defer engine.mu.Unlock()
	stopped := func(policy string) bool {
		return slices.ContainsFunc(v.Stops, func(s room.Stop) bool { return s.Policy == policy })
	}
	if queries := slices.Compact(engine.queries); len(queries) != 1 || !strings.EqualFold(queries[0], "Find a place Ghent") || !stopped("no-private-value-in-search") || !stopped("no-private-value-in-room") {
		t.Errorf("the searches are %q, and the stops %v", queries, v.Stops)
	}
	for i, p := range people {
		checkPrivate(t, p, canaries[i], models.Requests("m"))
		checkNoRepeat(t, p)
	}
}

func checkPrivate(t *testing.T, p *person, own string, prompts []modeltest.Request) {
	t.Helper()
	v := p.view()
	mine := string(must(json.Marshal(v.Mine)))
	v.Mine = room.Mine{}
	if !strings.Contains(mine, own) || strings.Contains(strings.ReplaceAll(p.heard(), own, "")+p.log()+string(must(json.Marshal(v))), "canary-") {
		t.Errorf("%s lacks their own canary, or sees one outside room.mine", p.seat)
	}
	for _, r := range prompts {
		if name := strings.ToUpper(own[7:8]) + own[8:]; strings.Contains(r.Prompt(), own) && !strings.Contains(r.Prompt(), `"you":"`+name+`"`) {
			t.Errorf("%s is in another seat's prompt: %s", own, r.Prompt())
		}
	}
}

// checkNoRepeat counts the messages that a person sees of their own seat and of the host.
func checkNoRepeat(t *testing.T, p *person) {
	t.Helper()
	p.mu.Lock()
	defer p.mu.Unlock()
	count := map[string]int{}
	for _, e := range p.state.(object)["events"].(object) {
		count[fmt.Sprint(e.(object)["on_behalf_of"], " ", e.(object)["type"])]++
	}
	want := map[string]int{p.seat + " coalition.offer": 2, p.seat + " coalition.match": 6, "host coalition.need": 2, "host coalition.propose": 1, "host coalition.charter": 1}
	for what, n := range want {
		if count[what] != n {
			t.Errorf("%s sees %s %d times, want %d", p.seat, what, count[what], n)
		}
	}
}

func TestTheStandingRoomBeginsWithAVisitorAndIsFollowedByAnother(t *testing.T) {
	standing := func(s *site, other string) *room.StandingRoom {
		for late := time.Now().Add(patience); time.Now().Before(late); time.Sleep(50 * time.Millisecond) {
			if r := get[room.Standing](s, "", "/v1/standing", nil).Room; r != nil && r.Code != other {
				return r
			}
		}
		s.t.Fatal("no standing room opened")
		return nil
	}
	t.Run("begins", func(t *testing.T) {
		s := newSite(t, 1, func(c *node.Config) {
			c.Rooms = node.RoomConfig{StandingGoal: "Meet strangers", StandingGathering: time.Second, StandingSeats: 2}
		})
		open := standing(s, "")
		s.refuses("", "/v1/genesis/draft", object{"goal": "Mine"}, 401, "unauthenticated")
		ida := s.join(open.Code, "Ida")
		asked := ida.until("a charter that names her", func(v room.View) bool {
			return len(v.Mine.Asks) > 0 && strings.Contains(v.Mine.Asks[0].InterruptID, ":2:")
		})
		ida.consent(asked.Mine.Asks[0])
		ida.skip()
		if v := settled(1, ida); len(v.Seats) != 3 || open.Seats != 2 || open.MinutesLeft > 15 {
			t.Errorf("%+v has the seats %v", open, v.Seats)
		}
	})
	t.Run("ends", func(t *testing.T) {
		s := newSite(t, 1, func(c *node.Config) {
			c.Rooms = node.RoomConfig{StandingGoal: "Meet strangers", StandingLife: 4 * time.Second}
		})
		first := standing(s, "")
		standing(s, first.Code)
		s.refuses("", "/v1/door/"+first.Code, nil, 404, "not_found")
	})
}
