package integration

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"
	"go.uber.org/goleak"

	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/api/mcp/coalitions"
	"github.com/deliberd/deliberd/api/mcp/elicit"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	_ "github.com/deliberd/deliberd/internal/testkit/testmode" // collects garbage less often
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
)

const (
	stateless = "2026-07-28"
	older     = "2025-11-25"
)

type obj = map[string]any

// Most tests share one node, each in a Coalition of its own.
var (
	shared   func() (*embedded.Cluster, error)
	searched sync.Map // the queries that have reached its search provider
)

func TestMain(m *testing.M) {
	flag.Set("test.parallel", "4")
	stop := func() {}
	shared = sync.OnceValues(func() (*embedded.Cluster, error) {
		dir, err := os.MkdirTemp("", "coalitions")
		if err != nil {
			return nil, err
		}
		provider := httptest.NewServer(http.HandlerFunc(searchEngine))
		c, err := start(dir, provider.URL+"/search?key=secret")
		if err == nil {
			stop = func() { c.Close(); provider.Close(); os.RemoveAll(dir) }
		}
		return c, err
	})
	code := m.Run()
	stop()
	http.DefaultClient.CloseIdleConnections()
	if code == 0 && flag.Lookup("test.fuzz").Value.String() == "" {
		if err := goleak.Find(goleak.IgnoreTopFunction("github.com/libp2p/go-libp2p/p2p/net/swarm.init.func1")); err != nil {
			fmt.Fprintln(os.Stderr, err)
			code = 1
		}
	}
	os.Exit(code)
}

func start(dir, searchURL string) (*embedded.Cluster, error) {
	return testcluster.Open(embedded.Config{Dir: dir, Tune: func(_ int, c *node.Config) { c.SearchURL = searchURL }})
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// room is a Coalition as its opener has it.
type room struct {
	*testing.T
	cluster  *embedded.Cluster
	operator *member.Operator
	id       string
	links    map[string]string
	deciders []string
}

func open(t *testing.T, deciders ...string) *room {
	t.Helper()
	t.Parallel()
	c, err := shared()
	check(t, err)
	return openAt(t, c, deciders...)
}

func openAt(t *testing.T, c *embedded.Cluster, deciders ...string) *room {
	t.Helper()
	r := &room{T: t, cluster: c, links: map[string]string{}, deciders: deciders}
	token, err := c.AdminToken()
	check(t, err)
	r.operator, err = member.NewOperator(c.URLs(), token, nil)
	check(t, err)
	made, err := r.operator.Create(t.Context(), coalition.Charter{Goal: "Hold the fair", Roles: []coalition.CharterRole{{ID: "member"}}, Rules: []string{"No glass"}, Deadline: hours(9), Deciders: deciders})
	check(t, err)
	r.id = made.CoalitionID
	for _, i := range made.Invitations {
		r.links[i.Participant] = i.Link
	}
	return r
}

func hours(n time.Duration) string { return time.Now().Add(n * time.Hour).UTC().Format(time.RFC3339) }

func (r *room) link(name string) string {
	r.Helper()
	if r.links[name] == "" {
		made, err := r.operator.Invite(r.Context(), r.id, name)
		check(r.T, err)
		r.links[name] = made.Invitations[0].Link
	}
	return r.links[name]
}

// says has the host say something to all, or to those named, and returns its payload.
func (r *room) says(typ coalition.Type, payload obj, to ...string) result {
	r.Helper()
	scope := coalition.Scope{Audience: coalition.Everybody}
	if len(to) > 0 {
		scope = coalition.Scope{Audience: coalition.Participants, Participants: to}
	}
	return r.saysScoped(typ, payload, scope)
}

func (r *room) saysScoped(typ coalition.Type, payload obj, scope coalition.Scope) result {
	r.Helper()
	text, _ := json.Marshal(payload)
	m, err := r.operator.Originate(r.Context(), r.id, typ, text, &scope)
	check(r.T, err)
	return parse(r.T, string(m.Payload))
}

func needOf(what string, requirements ...string) obj {
	return obj{"description": what, "requirements": append([]string{}, requirements...), "window": obj{"start": hours(1), "end": hours(2)}}
}

func (r *room) need(what string, to ...string) string {
	r.Helper()
	return r.says(coalition.TypeNeed, needOf(what), to...).get("need_id")
}

// propose offers one plan for each assignee of a task, and returns their ids.
func (r *room) propose(task string, assignees ...string) (ids []string) {
	r.Helper()
	var plans []obj
	for _, who := range assignees {
		plans = append(plans, obj{"assignments": []obj{{"task_id": task, "assignee": who}}})
	}
	set := r.says(coalition.TypePropose, obj{"plans": plans, "decision_deadline": hours(1)})
	for i := range plans {
		ids = append(ids, set.get(fmt.Sprintf("plans.%d.plan_id", i)))
	}
	return ids
}

func (r *room) revise(rule string) {
	r.Helper()
	r.says(coalition.TypeCharter, obj{"goal": "Hold the fair", "roles": []obj{{"id": "member"}}, "rules": []string{rule}, "deadline": hours(9), "deciders": r.deciders})
}

func (r *room) token(name string) string {
	r.Helper()
	issued, err := r.cluster.Node(0).Tokens().Issue(r.Context(), name, nil, 0)
	check(r.T, err)
	return issued.Token
}

type roundTrip func(*http.Request) (*http.Response, error)

func (f roundTrip) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// overHTTP leads to the node's /mcp.
func (r *room) overHTTP(token string) *sdk.StreamableClientTransport {
	return &sdk.StreamableClientTransport{Endpoint: r.cluster.URLs()[0] + mcp.Path, HTTPClient: &http.Client{Transport: roundTrip(func(req *http.Request) (*http.Response, error) {
		req = req.Clone(req.Context())
		req.Header.Set("Authorization", "Bearer "+token)
		return http.DefaultTransport.RoundTrip(req)
	})}}
}

// overStdio leads to a server with local keys.
func (r *room) overStdio(dir string, cfg coalitions.Config, client *http.Client) sdk.Transport {
	cfg.Account = func(*mcp.Participant) coalitions.Account {
		return coalitions.Local(dir, "local", r.cluster.URLs(), client)
	}
	server := mcp.New(mcp.Config{Toolsets: []mcp.Toolset{coalitions.Toolset(cfg)}})
	in, calls := io.Pipe()
	answers, out := io.Pipe()
	var served sync.WaitGroup
	served.Go(func() {
		out.CloseWithError(server.ServeStdio(r.Context(), &mcp.Participant{Credential: "local"}, in, out))
	})
	r.Cleanup(served.Wait)
	return &sdk.IOTransport{Reader: answers, Writer: calls}
}

// agent is an MCP client with a person behind it, who says yes unless told otherwise.
type agent struct {
	*room
	session *sdk.ClientSession

	mu     sync.Mutex
	shown  []string
	person func() *sdk.ElicitResult
}

func answer(word string) *sdk.ElicitResult {
	return &sdk.ElicitResult{Action: "accept", Content: obj{elicit.Field: word}}
}

func (r *room) connect(over sdk.Transport, version string, tune ...func(*sdk.ClientOptions)) *agent {
	r.Helper()
	a := &agent{room: r}
	options := &sdk.ClientOptions{ElicitationHandler: func(_ context.Context, req *sdk.ElicitRequest) (*sdk.ElicitResult, error) {
		a.mu.Lock()
		person := a.person
		a.shown, a.person = append(a.shown, req.Params.Message), nil
		a.mu.Unlock()
		if person != nil {
			return person(), nil
		}
		return answer("yes"), nil
	}}
	for _, f := range tune {
		f(options)
	}
	var err error
	a.session, err = sdk.NewClient(&sdk.Implementation{Name: "test", Version: "1"}, options).Connect(r.Context(), over, &sdk.ClientSessionOptions{ProtocolVersion: version})
	check(r.T, err)
	r.Cleanup(func() { a.session.Close() })
	return a
}

func (r *room) stranger() *agent { return r.connect(r.overHTTP(r.token("stranger")), stateless) }

// member is a hosted member who has accepted the charter.
func (r *room) member(name string) *agent { return r.stranger().joins(name).accepts() }

func (a *agent) joins(name string) *agent {
	a.Helper()
	a.does("join_coalition", obj{"invite": a.link(name)}).is("participant", name).is("roles", "[member]").is("charter.goal", "Hold the fair")
	return a
}

func (a *agent) accepts() *agent {
	a.Helper()
	a.does("accept_charter", nil).is("consent", "true")
	a.asked()
	return a
}

// next says what the person does the next time.
func (a *agent) next(person func() *sdk.ElicitResult) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.person = person
}

func (a *agent) willRefuse() { a.next(func() *sdk.ElicitResult { return answer("no") }) }

// asked is what the person was shown since the last call.
func (a *agent) asked() result {
	a.mu.Lock()
	defer a.mu.Unlock()
	defer func() { a.shown = nil }()
	return result{t: a.T, text: strings.Join(a.shown, "\n")}
}

func (a *agent) params(tool string, arguments obj) *sdk.CallToolParams {
	all := obj{}
	if tool != "join_coalition" && tool != "list_coalitions" {
		all["coalition_id"] = a.id
	}
	for name, v := range arguments {
		all[name] = v
	}
	return &sdk.CallToolParams{Name: tool, Arguments: all}
}

// call expects an error with this code, or with "" none.
func (a *agent) call(code string, p *sdk.CallToolParams) result {
	a.Helper()
	res, err := a.session.CallTool(a.Context(), p)
	check(a.T, err)
	out := result{a.T, res.Content[0].(*sdk.TextContent).Text, res.StructuredContent}
	if res.IsError != (code != "") || out.get("error.code") != code || res.IsError && out.get("error.fix") == "" || out.data == nil {
		a.Fatalf("%s, want %q: %s", p.Name, code, out.text)
	}
	return out
}

func (a *agent) does(tool string, arguments obj) result {
	a.Helper()
	return a.call("", a.params(tool, arguments))
}

func (a *agent) fails(code, tool string, arguments obj) result {
	a.Helper()
	return a.call(code, a.params(tool, arguments))
}

func (a *agent) reads(resource string) result {
	a.Helper()
	res, err := a.session.ReadResource(a.Context(), &sdk.ReadResourceParams{URI: "coalition://" + a.id + "/" + resource})
	check(a.T, err)
	return parse(a.T, res.Contents[0].Text)
}

func offer(task string) obj {
	return obj{"target": obj{"kind": "need", "id": task}, "cost": obj{"minutes": 90, "money": 0, "effort": "low"}}
}

func about(kind, id string, revision int) obj {
	return obj{"subject": obj{"kind": kind, "id": id, "revision": revision}}
}

func with(o obj, name string, v any) obj {
	o[name] = v
	return o
}

// result is an answer as text and as data.
type result struct {
	t    *testing.T
	text string
	data any
}

func parse(t *testing.T, text string) result {
	t.Helper()
	r := result{t: t, text: text}
	check(t, json.Unmarshal([]byte(text), &r.data))
	return r
}

// get prints what stands at a path such as tasks.0.status; "" where there is nothing.
func (r result) get(path string) string {
	at := r.data
	for step := range strings.SplitSeq(path, ".") {
		list, _ := at.([]any)
		members, _ := at.(obj)
		if i, err := strconv.Atoi(step); err == nil && i < len(list) {
			at = list[i]
		} else if at = members[step]; at == nil {
			return ""
		}
	}
	return fmt.Sprint(at)
}

func (r result) is(path, want string) result {
	r.t.Helper()
	if got := r.get(path); got != want {
		r.t.Errorf("%s is %q, want %q: %s", path, got, want, r.text)
	}
	return r
}

func (r result) has(words ...string) result   { r.t.Helper(); return r.holds(true, words) }
func (r result) lacks(words ...string) result { r.t.Helper(); return r.holds(false, words) }

func (r result) holds(want bool, words []string) result {
	r.t.Helper()
	for _, w := range words {
		if strings.Contains(r.text, w) != want {
			r.t.Errorf("holds %q: %t\n%s", w, !want, r.text)
		}
	}
	return r
}

func (r result) counts(word string, want int) {
	r.t.Helper()
	if got := strings.Count(r.text, word); got != want {
		r.t.Errorf("%q stands %d times, want %d", word, got, want)
	}
}
