package gate_test

import (
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/modelcontextprotocol/go-sdk/mcp"
	"go.uber.org/goleak"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/gate/transport"
	"github.com/deliberd/deliberd/internal/demo"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	_ "github.com/deliberd/deliberd/internal/testkit/testmode" // collects garbage less often
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/embedded"
)

func TestMain(m *testing.M) {
	flag.Set("test.parallel", "8") // they wait most of the time
	goleak.VerifyTestMain(m, goleak.IgnoreCurrent())
}

const twoOfThree = "agora: {voters: [ada, ben, cyd], vetoers: [kim]}"

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(2 * time.Minute); !holds(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("never: " + what)
		}
	}
}

// cluster has the demo's agents. Gates act as eve.
type cluster struct {
	*embedded.Cluster
	members map[string]*client.Identity
	urls    []string // of the node that has replaced the cluster, if one has
}

func newCluster(t *testing.T, nodes int) *cluster {
	t.Parallel()
	started := testcluster.Start(t, embedded.Config{Nodes: nodes})
	c := &cluster{Cluster: started, members: map[string]*client.Identity{}}
	if err := demo.Cast(t.Context(), c.Cluster, c.members); err != nil {
		t.Fatal(err)
	}
	return c
}

func (c *cluster) as(name string, options ...client.Option) *client.Client {
	urls := c.urls
	if urls == nil {
		urls = c.URLs()
	}
	defaults := []client.Option{client.As(c.members[name]), client.WithPatience(time.Minute)}
	return must(client.New(urls, append(defaults, options...)...))
}

func do[B, R any](t *testing.T, c *cluster, who string, kind machine.ActionOf[B, R], body B) R {
	t.Helper()
	r, _, err := client.Do(t.Context(), c.as(who), kind, body)
	if err != nil {
		t.Fatalf("%s: %s: %v", who, kind, err)
	}
	return r
}

// vote casts votes such as "ada:yes ben:no kim:veto".
func (c *cluster) vote(t *testing.T, round, votes string) {
	t.Helper()
	for vote := range strings.FieldsSeq(votes) {
		switch who, choice, _ := strings.Cut(vote, ":"); choice {
		case "veto":
			do(t, c, who, agora.KindVeto, agora.VetoBody{RoundID: round, Reason: who + " says so"})
		case "evaluate":
			do(t, c, who, agora.KindEvaluate, agora.EvaluateBody{RoundID: round})
		default:
			do(t, c, who, agora.KindVote, agora.VoteBody{RoundID: round, Choice: agora.Choice(choice), Reason: who + " says so"})
		}
	}
}

// server is an MCP server that remembers its calls.
type server struct {
	*mcp.Server
	mu    sync.Mutex
	calls []*mcp.CallToolParamsRaw
}

func newServer() *server {
	s := &server{Server: mcp.NewServer(&mcp.Implementation{Name: "files"}, &mcp.ServerOptions{PageSize: 2})}
	for _, name := range []string{"read", "write", "wipe"} {
		s.add(name, func(context.Context, *mcp.CallToolRequest) (*mcp.CallToolResult, error) {
			return &mcp.CallToolResult{Meta: mcp.Meta{"own": 1, gate.MetaDecision: map[string]any{"approved": true}}, Content: []mcp.Content{&mcp.TextContent{Text: "done"}}}, nil
		})
	}
	return s
}

func (s *server) add(name string, handle mcp.ToolHandler) {
	s.AddTool(&mcp.Tool{Name: name, InputSchema: json.RawMessage(`{"type":"object","properties":{"path":{"type":"string","x-mcp-header":"Path"}}}`)},
		func(ctx context.Context, req *mcp.CallToolRequest) (*mcp.CallToolResult, error) {
			s.mu.Lock()
			s.calls = append(s.calls, req.Params)
			s.mu.Unlock()
			return handle(ctx, req)
		})
}

func (s *server) called() []*mcp.CallToolParamsRaw {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.calls)
}

func (s *server) stdio(t *testing.T) transport.Conn {
	near, far := net.Pipe()
	must(s.Connect(t.Context(), &mcp.IOTransport{Reader: far, Writer: far}, nil))
	return transport.Streams(near, near)
}

// lab is a running gate, and the client's end of it.
type lab struct {
	*server
	t       *testing.T
	conn    net.Conn
	session *mcp.ClientSession
	audit   string
	stop    func() error // the gate's result
}

// guarding is a policy that allows read, denies wipe, and has this rule for write.
func guarding(rule string) *policy.Policy {
	return must(policy.Parse([]byte("{server: files, otherwise: deny, rules: [{tools: [read], then: allow}, {tools: [write], " + rule + "}]}")))
}

// offline is a client of no cluster.
func offline(options ...client.Option) *client.Client {
	me := must(client.NewIdentity("eve"))
	me.Cluster = strings.Repeat("a", 64)
	return must(client.New([]string{"http://127.0.0.1:1"}, append(options, client.As(me), client.Proven())...))
}

func serve(t *testing.T, cfg gate.Config, to transport.Conn) *lab {
	near, far := net.Pipe()
	l := &lab{t: t, conn: near, audit: filepath.Join(t.TempDir(), "audit")}
	if cfg.Audit == nil {
		cfg.Audit = must(gate.OpenAudit(l.audit))
	}
	served := make(chan error, 1)
	go func() { served <- must(gate.New(cfg)).Serve(context.Background(), transport.Streams(far, far), to) }()
	l.stop = sync.OnceValue(func() error {
		defer cfg.Audit.Close()
		near.Close()
		return <-served
	})
	t.Cleanup(func() { l.stop() })
	return l
}

func newLab(t *testing.T, cfg gate.Config) *lab {
	s := newServer()
	l := serve(t, cfg, s.stdio(t))
	l.server = s
	return l
}

func (c *cluster) gate(t *testing.T, rule string, options ...client.Option) *lab {
	return newLab(t, gate.Config{Policy: guarding(rule), Client: c.as("eve", append(options, client.Proven())...)})
}

func (l *lab) connect(options *mcp.ClientOptions) *lab {
	l.session = must(mcp.NewClient(&mcp.Implementation{Name: "agent"}, options).Connect(l.t.Context(), &mcp.IOTransport{Reader: l.conn, Writer: l.conn}, nil))
	l.t.Cleanup(func() { l.stop(); l.session.Close() })
	return l
}

type auditLine struct {
	Call, Step, Tool, Rule, Subject string
	Arguments                       json.RawMessage
	Hash                            string `json:"arguments_sha256"`
	Decision                        *gate.Decision
	Error                           *client.Error
}

// lines are those of the audit with this step, or all.
func (l *lab) lines(step string) (out []auditLine) {
	for text := range bytes.Lines(must(os.ReadFile(l.audit))) {
		var line auditLine
		if json.Unmarshal(text, &line) == nil && (step == "" || line.Step == step) {
			out = append(out, line)
		}
	}
	return out
}

func (l *lab) wantSteps(want string) {
	l.t.Helper()
	var steps []string
	for _, line := range l.lines("") {
		steps = append(steps, line.Step)
	}
	if got := strings.Join(steps, " "); got != want {
		l.t.Errorf("the audit has %q, want %q", got, want)
	}
}

func (l *lab) wantCalls(n int) {
	l.t.Helper()
	if got := len(l.called()); got != n {
		l.t.Fatalf("the server was called %d times, want %d", got, n)
	}
}

// outcome is how a call ended.
type outcome struct {
	*mcp.CallToolResult
	text, code string
	decision   *gate.Decision
}

func (l *lab) call(ctx context.Context, params *mcp.CallToolParams) outcome {
	r, err := l.session.CallTool(ctx, params)
	if err != nil {
		return outcome{text: err.Error(), code: "rpc"}
	}
	d, refused, err := gate.ReadResult(r)
	o := outcome{CallToolResult: r, decision: must(d, err)}
	if len(r.Content) > 0 {
		o.text = r.Content[0].(*mcp.TextContent).Text
	}
	if refused != nil && r.IsError {
		o.code = refused.Code
	}
	return o
}

func (o outcome) want(t *testing.T, code string, texts ...string) outcome {
	t.Helper()
	if o.code != code || slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(o.text, text) }) {
		t.Fatalf("got %q: %s\nwant %q with %q", o.code, o.text, code, texts)
	}
	return o
}

func tool(name, arguments string) *mcp.CallToolParams {
	return &mcp.CallToolParams{Name: name, Arguments: json.RawMessage(arguments)}
}

// propose starts a call and waits until it has been proposed.
func (l *lab) propose(ctx context.Context, params *mcp.CallToolParams) (subject string, ended <-chan outcome) {
	l.t.Helper()
	n, out := len(l.lines("proposed")), make(chan outcome, 1)
	go func() { out <- l.call(ctx, params) }()
	eventually(l.t, "the call is proposed", func() bool { return len(out) > 0 || len(l.lines("proposed")) > n })
	if len(l.lines("proposed")) == n {
		l.t.Fatalf("not proposed: %s", (<-out).text)
	}
	return l.lines("proposed")[n].Subject, out
}
