package integration

import (
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/internal/service/coalitionstart"
	"github.com/deliberd/deliberd/internal/service/roomview"
	"github.com/deliberd/deliberd/node/internal/room"
)

// guest uses only the overview and the routes that respond to it.
type guest struct {
	*site
	name, seat, token string
}

type words = map[string]string

func onDays(days ...int) (times []coalitionstart.Time) {
	for _, day := range days {
		times = append(times, coalitionstart.Time{Start: testStart.AddDate(0, 0, day).Format(time.RFC3339)})
	}
	return times
}

var testStart = time.Now().UTC().Truncate(time.Hour)

// organize starts a room without a head count.
func (s *site) organize(times []coalitionstart.Time, jobs ...coalitionstart.Job) *guest {
	s.t.Helper()
	return s.organizeDraft(coalitionstart.Draft{
		Goal: "Lunch", Place: "Kitchen", Times: append([]coalitionstart.Time{}, times...),
		Jobs: append([]coalitionstart.Job{}, jobs...), OpenEnded: true,
	})
}

func (s *site) organizeDraft(draft coalitionstart.Draft) *guest {
	s.t.Helper()
	started := get[coalitionstart.Started](s, "", "/v1/genesis/start", object{"draft": draft, "owner_name": "Mia"})
	return &guest{s, "Mia", started.Owner.Participant, started.Owner.Token}
}

func (g *guest) door() room.Door { return get[room.Door](g.site, g.token, "/v1/coalition/door", nil) }

func (g *guest) invites(name string) *guest {
	g.t.Helper()
	joined := get[room.Joined](g.site, "", "/v1/door/join", room.JoinRequest{Code: g.door().Code, DisplayName: name})
	return &guest{g.site, name, joined.Participant, joined.Token}
}

func (g *guest) post(path string, body any) {
	g.t.Helper()
	get[any](g.site, g.token, path, body)
}

func (g *guest) looks() roomview.Overview {
	g.t.Helper()
	return get[roomview.Overview](g.site, g.token, "/v1/room/overview", nil)
}

// form is a shared answer that counts the guest in. It names times by their position, and jobs by their title.
func (g *guest) form(times string, jobs words) roomview.Answer {
	o := g.looks()
	in := roomview.Answer{Times: words{}, Jobs: words{}, Share: new(true), CountMeIn: new(true)}
	for i, answer := range strings.Fields(times) {
		in.Times[o.Times[i].ID] = answer
	}
	for title, want := range jobs {
		in.Jobs[jobNamed(o, title).ID] = want
	}
	if len(o.You.Signs) > 0 && o.You.Signs[0].Kind == "charter" {
		in.Charter = o.You.Signs[0].Revision
	}
	return in
}

func (g *guest) says(times string, jobs words) *guest {
	g.t.Helper()
	g.post("/v1/room/answer", g.form(times, jobs))
	return g
}

func (g *guest) plansNow() {
	g.t.Helper()
	g.post("/v1/room/begin", object{"now": true})
}

// agrees looks again if the room has taken a step of its own between the look and the answer.
func (g *guest) agrees() {
	g.t.Helper()
	g.until("a request that stands", func(o roomview.Overview) bool {
		if o.You.Next != "agree" {
			return false
		}
		status, text := g.call(g.token, "/v1/room/agree", roomview.Agreement{Digest: o.Digest})
		if status != http.StatusOK && (status != http.StatusConflict || g.looks().Digest == o.Digest) {
			g.t.Fatalf("/v1/room/agree: %d %s", status, text)
		}
		return status == http.StatusOK
	})
}

func (g *guest) until(what string, holds func(roomview.Overview) bool) roomview.Overview {
	g.t.Helper()
	for late := time.Now().Add(patience); ; time.Sleep(50 * time.Millisecond) {
		if o := g.looks(); holds(o) {
			return o
		} else if time.Now().After(late) {
			g.t.Fatalf("%s never saw %s: %+v", g.name, what, o)
		}
	}
}

// sees waits for a headline and a plan such as "Main: Ann Bob; Ice: -".
func (g *guest) sees(headline, plan string) roomview.Overview {
	g.t.Helper()
	return g.until(headline+" "+plan, func(o roomview.Overview) bool { return o.Headline == headline && planOf(o) == plan })
}

const (
	allAgreed    = "The plan is agreed."
	partlyAgreed = "The plan is agreed, but not every job has somebody."
)

func planOf(o roomview.Overview) string {
	var jobs []string
	for _, j := range o.Jobs {
		var names []string
		for _, p := range j.Places {
			names = append(names, max(p.Name, "-"))
		}
		slices.Sort(names)
		jobs = append(jobs, strings.TrimSpace(j.Title+": "+strings.Join(names, " ")))
	}
	return strings.Join(jobs, "; ")
}

func jobNamed(o roomview.Overview, title string) roomview.Job {
	return o.Jobs[slices.IndexFunc(o.Jobs, func(j roomview.Job) bool { return j.Title == title })]
}

func personNamed(o roomview.Overview, name string) roomview.Person {
	return o.People[slices.IndexFunc(o.People, func(p roomview.Person) bool { return p.Name == name })]
}
