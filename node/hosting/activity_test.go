package hosting

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/coalition/steward"
)

// watchedRoom is a Coalition of p1 and p2, who have accepted its charter.
type watchedRoom struct {
	*testing.T
	lab     *lab
	node    *labNode
	id      string
	members [2]*member.Member
	seen    uint64
}

func newWatchedRoom(t *testing.T) *watchedRoom {
	t.Parallel()
	l, _, members := mailable(t)
	r := &watchedRoom{T: t, lab: l, node: l.nodes[0], id: members[0].Coalition(), members: members}
	for _, m := range members {
		_, err := m.AcceptCharter(t.Context())
		r.ok(err)
	}
	r.wantActivity() // it is off by default
	r.node.cfg.ToolActivity = true
	return r
}

func (r *watchedRoom) ok(err error) {
	r.Helper()
	if err != nil {
		r.Fatal(err)
	}
}

func (r *watchedRoom) says(typ coalition.Type, payload string, args ...any) a2a.Answer {
	r.Helper()
	scope := &coalition.Scope{Audience: coalition.Everybody}
	if typ == coalition.TypeQuery {
		scope = &coalition.Scope{Audience: coalition.Participants, Participants: []string{"p1"}}
	}
	answer, err := r.node.Originate(r.Context(), r.id, a2a.Event{Type: typ, Payload: fmt.Appendf(nil, payload, args...), Scope: scope})
	r.ok(err)
	return answer
}

func (r *watchedRoom) need() string {
	m, err := coalition.Read(r.says(coalition.TypeNeed, `{"description":"Tents","requirements":[],"window":{"start":"2099-01-01T00:00:00Z","end":"2099-01-02T00:00:00Z"}}`).Event)
	r.ok(err)
	return m.Body().(coalition.Need).NeedID
}

// wantActivity compares the activity that p2 has seen since the last call.
func (r *watchedRoom) wantActivity(want ...string) (events []coalition.Message) {
	r.Helper()
	page, err := r.node.Events(r.Context(), a2a.Caller{CoalitionID: r.id, Participant: "p2"}, r.seen, false)
	r.ok(err)
	var got []string
	for _, text := range page.Events {
		m, err := coalition.Read(text)
		r.ok(err)
		if a, ok := m.Body().(coalition.Tool); ok {
			got, events = append(got, strings.Join([]string{a.Seat, a.Tool, a.Status, a.Args, a.Result}, "|")), append(events, m)
		}
	}
	if r.seen = page.Through; fmt.Sprint(got) != fmt.Sprint(want) {
		r.Fatalf("the activity is %q, want %q", got, want)
	}
	return events
}

func TestTheHostRecordsWhatAgentsDoAndNothingPrivate(t *testing.T) {
	r := newWatchedRoom(t)
	p1, tents, music := r.members[0], r.need(), r.need()
	offer := coalition.Offer{Target: coalition.Target{ID: tents}}
	_, err := p1.Send(t.Context(), offer)
	r.ok(err)
	_, err = p1.Send(t.Context(), offer, "p1")
	r.ok(err)
	say(t, p1, coalition.Scope{Audience: coalition.Everybody})
	r.wantActivity("p1|a2a:offer|done||accepted")

	r.says(coalition.TypeQuery, `{"query_id":"q","kind":"cost","subject":"s","task_id":%q}`, tents)
	_, err = p1.Send(t.Context(), coalition.Match{MatchID: "m", TaskID: tents, Peer: "p2", Round: "setup", Reveal: "overlap"})
	r.ok(err)
	r.wantActivity("p1|psi:compare|done|setup|relayed")

	if _, err = p1.Send(t.Context(), coalition.Say{Text: "write to ada@example.org"}); err == nil {
		t.Fatal("an address has passed")
	}
	const plan = `{"plans":[{"assignments":[{"task_id":%q,"assignee":"p1"},{"task_id":%q,"assignee":%q}]}],"decision_deadline":"2098-01-01T00:00:00Z"}`
	r.says(coalition.TypePropose, plan, tents, music, "p1")
	r.says(coalition.TypePropose, plan, tents, music, "p2")
	r.wantActivity("host|steward:review|done|say|stopped by no-contact-details-in-room", "host|steward:review|done|propose|stopped by fairness-cap-exceeded", "host|steward:review|done|propose|passed")
}

func (r *watchedRoom) budget(cents int) {
	r.says(coalition.TypeCharter, `{"goal":"Hold the fair","roles":[{"id":"member"}],"rules":[],"deadline":"2099-01-01T00:00:00Z","deciders":["p1","p2"],"budget":{"amount":%d,"currency":"EUR"}}`, cents)
}

func (r *watchedRoom) request(method, path, token, body string) *http.Response {
	req, err := http.NewRequestWithContext(r.Context(), method, r.node.url+path, strings.NewReader(body))
	r.ok(err)
	req.Header = http.Header{"Authorization": {"Bearer " + token}, "Content-Type": {"application/json"}}
	res, err := r.lab.web.Do(req)
	r.ok(err)
	r.Cleanup(func() { res.Body.Close() })
	return res
}

func TestModelCallsStopWhenTheBudgetIsSpent(t *testing.T) {
	r := newWatchedRoom(t)
	r.budget(2)
	call := func(status int, has, body string, args ...any) (out host.Metered) {
		t.Helper()
		res := r.request("POST", "/admin/coalitions/"+r.id+"/model-calls", adminToken, fmt.Sprintf(body, args...))
		text, _ := io.ReadAll(res.Body)
		if res.StatusCode != status || !strings.Contains(string(text), has) || json.Unmarshal(text, &out) != nil {
			t.Fatalf("%s: %d %s", body, res.StatusCode, text)
		}
		return out
	}
	const start = `{"seat":"p1","name":"offer","status":"started"}`
	started := call(200, `"spent":0`, start).Event
	call(200, `"spent":1999999,"calls":1,"exhausted":false`, `{"seat":"p1","name":"offer","status":"done","result":"ask ada@example.org","started":%q,"cost":1999999}`, started)
	if end := r.wantActivity("p1|model:offer|started||", "p1|model:offer|done||withheld")[1]; end.CausationID != started {
		t.Errorf("the end follows from %q, not from its start", end.CausationID)
	}
	call(200, `"exhausted":true`, `{"name":"plan","status":"failed","cost":1}`)
	call(403, "budget_exhausted", start)
	call(200, `"spent":2000005`, `{"name":"plan","status":"done","cost":5}`)
	r.wantActivity("host|model:plan|failed||", "host|model:budget|failed||budget_exhausted", "host|model:plan|done||")
	say(t, r.members[0], coalition.Scope{Audience: coalition.Everybody})
	r.budget(3)
	call(200, `"exhausted":false`, start)
	call(422, "schema_invalid", `{"name":"Two words","status":"done"}`)
	call(422, "malformed", `{"name":"a","status":"started","cost":1}`)
}

func TestTheStewardsModelCallsAreChargedUntilTheBudgetIsSpent(t *testing.T) {
	r := newWatchedRoom(t)
	r.budget(1)
	var calls atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		raw, _ := io.ReadAll(req.Body)
		q, _ := steward.ReadQuestion(raw)
		cost := ""
		if req.Header.Get(budgetHeader) == "open" && q.Message.Type == coalition.TypeObserve {
			calls.Add(1)
			cost = `,"model_cost":600000`
		}
		fmt.Fprintf(w, `{"event_id":%q,"verdict":{"action":"allow"}%s}`, q.EventID, cost)
	}))
	defer server.Close()
	r.node.cfg.Steward = server.URL
	defer r.node.steward.CloseIdleConnections()
	for _, audience := range []coalition.Audience{coalition.Self, coalition.Everybody, coalition.Everybody} {
		say(t, r.members[0], coalition.Scope{Audience: audience})
	}
	r.need() // the host signs what waits before it
	if r.wantActivity("host|model:audit|done||", "host|model:budget|failed||budget_exhausted"); calls.Load() != 2 {
		t.Errorf("%d model calls", calls.Load())
	}
}

func TestTheFeedTellsAnOwnerThatTheAgentIsUnreachable(t *testing.T) {
	s := newStreet(t)
	cfg := s.person(0)
	made, err := s.nodes[0].Create(t.Context(), json.RawMessage(`{"goal":"g","roles":[{"id":"member"}],"rules":[],"deadline":"2099-01-01T00:00:00Z","deciders":["p1"]}`))
	r := &watchedRoom{T: t, lab: s.lab, node: s.nodes[0], id: made.CoalitionID}
	r.ok(err)
	m, err := member.Join(t.Context(), cfg, member.Invitation{HostCard: made.HostCardURL, Code: made.Invitations[0].Invitation}.String(), "member")
	r.ok(err)
	defer m.Close()
	token, err := member.TokenOf(cfg)
	r.ok(err)
	await := func(feed *bufio.Scanner, text string) string {
		for feed.Scan() {
			if strings.Contains(feed.Text(), text) {
				return feed.Text()
			}
		}
		t.Fatalf("the feed has ended without %s", text)
		return ""
	}
	open := bufio.NewScanner(r.request("GET", "/v1/feed", token, "").Body)
	if snapshot := await(open, "STATE_SNAPSHOT"); strings.Contains(snapshot, "notices") {
		t.Errorf("a notice without a cause: %s", snapshot)
	}
	_, err = act(t.Context(), r.node.Service, host.KindDelivered, host.Delivered{Cursors: []host.Cursor{{Coalition: r.id, Participant: "p1", Unreachable: true}}})
	r.ok(err)
	r.need()
	await(open, `"op":"add","path":"/notices","value":[{"code":"agent_unreachable"`)
	later := bufio.NewScanner(r.request("GET", "/v1/feed", token, "").Body)
	if snapshot := await(later, "STATE_SNAPSHOT"); !strings.Contains(snapshot, `"notices":[{"code":"agent_unreachable"`) {
		t.Errorf("no notice in %s", snapshot)
	}
	say(t, m, coalition.Scope{Audience: coalition.Everybody})
	await(open, `{"op":"remove","path":"/notices"}`)
	await(later, `{"op":"remove","path":"/notices"}`)
}
