package releases_test

import (
	"bytes"
	"context"
	"encoding/json"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/gate/transport"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// withoutExpiredCalls removes the tool calls from an inbox whose deadline has passed by the
// system's clock, as a node does.
func (f *fixture) withoutExpiredCalls(inbox json.RawMessage) json.RawMessage {
	result := decode(f.t, inbox).(object)
	result["asks"] = slices.DeleteFunc(result["asks"].([]any), func(ask any) bool {
		if ask.(object)["call"] == nil {
			return false
		}
		deadline, err := ask.(object)["deadline_ms"].(json.Number).Int64()
		f.must(err)
		return deadline < time.Now().UnixMilli()
	})
	text, err := json.Marshal(result)
	f.must(err)
	return text
}

// retryCalls repeats the stored tool calls at today's gate, with the stored policy and audit file.
func (c *cluster) retryCalls() {
	consumed := c.Calls["consumed"]
	_, err := c.Try(c.Ctx, "gate", "gate.consume", object{"call": consumed.ID, "attempt": consumed.ID, "approved": true})
	if got := client.CodeOf(err); got != gate.CodeTakenOver {
		c.t.Errorf("consuming an approval again: got %q (%v), want %s", got, err, gate.CodeTakenOver)
	}

	audit := c.read(releases.AuditFile)
	approved, waiting := c.Calls["approved"], c.Calls["waiting"]
	c.withGate(func(g *runningGate) {
		if c.genesis.FSMVersion() >= feature.ApprovalRecords {
			g.expect(approved, "resumed", nil, 1)
			g.expect(waiting, "resumed", g.resolve("approved"), 1)
		} else { // the cluster has no record of who approves these calls, so each is refused and must be asked again
			g.expect(approved, "resumed", nil, 0)
			approved.Subject = g.expect(approved, "proposed", g.voteYes, 1)
			g.expect(waiting, "resumed", g.resolve("approved"), 0)
			waiting.Subject = g.expect(waiting, "proposed", g.resolve("approved"), 1)
		}
		g.expect(waiting, "proposed", g.resolve("rejected"), 0)
		g.expect(consumed, "proposed", g.resolve("rejected"), 0)
		if c.Standing != "" {
			arguments := json.RawMessage(`{"name": "thursday.daily", "text": "feed the cat"}`)
			g.expect(releases.Call{Tool: consumed.Tool, Arguments: arguments, Subject: c.Standing}, "covered", nil, 1)
		}
	})
	after := c.read(releases.AuditFile)
	if !bytes.HasPrefix(after, audit) {
		c.t.Errorf("the audit file is\n%s\nwant it to begin with\n%s", after, audit)
	}
	var proven []string
	for line := range bytes.Lines(after) {
		if session.Field(line, "step") == "forwarded" {
			proven = append(proven, c.check([]byte(session.Field(line, "decision", "proof")), "").Record.Subject)
		}
	}
	want := []string{consumed.Subject, approved.Subject, waiting.Subject}
	if c.Standing != "" {
		c.awaitField("2", "ada", "gate.standing", object{}, "standing", 0, "uses")
		revoked := session.Field(c.event(map[string]string{"type": "gate.revoked"}), "subject")
		want = slices.Concat([]string{revoked, c.Standing, c.Standing}, want, []string{c.Standing})
	}
	if !slices.Equal(proven, want) {
		c.t.Errorf("the audit file proves the forwarded calls %q, want %q", proven, want)
	}
}

// runningGate is a gate between an MCP client and a server that counts its calls.
type runningGate struct {
	*fixture
	ctx     context.Context
	caller  *mcp.ClientSession
	clients map[string]*client.Client // of the gate and the approvers
	runs    atomic.Int32
}

// withGate runs a gate in a synctest bubble whose time is that of the cluster. A gate dates
// its actions by the system's clock, and the cluster refuses actions from its future.
func (c *cluster) withGate(use func(*runningGate)) {
	now := c.Now()
	dial := map[string]func(*fixture) *client.Client{}
	for _, who := range []string{"gate", "kim", "ada", "ben"} {
		dial[who] = c.dialFromBubble(who)
	}
	synctest.Test(c.t, func(t *testing.T) {
		time.Sleep(time.Until(now))
		var serving sync.WaitGroup
		defer serving.Wait()
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		g := &runningGate{fixture: &fixture{t: t, dir: c.dir}, ctx: ctx, clients: map[string]*client.Client{}}
		for who := range dial {
			g.clients[who] = dial[who](g.fixture)
		}

		rules, err := policy.Parse(g.read(releases.PolicyFile))
		g.must(err)
		audit, err := gate.OpenAudit(g.path(releases.AuditFile))
		g.must(err)
		t.Cleanup(func() { audit.Close() })
		proxy, err := gate.New(gate.Config{Policy: rules, Client: g.clients["gate"], Audit: audit})
		g.must(err)

		server := mcp.NewServer(&mcp.Implementation{Name: "notes"}, nil)
		mcp.AddTool(server, &mcp.Tool{Name: "write_note"}, func(context.Context, *mcp.CallToolRequest, note) (*mcp.CallToolResult, any, error) {
			g.runs.Add(1)
			return &mcp.CallToolResult{}, nil, nil
		})
		callerEnd, front := net.Pipe()
		back, serverEnd := net.Pipe()
		serving.Go(func() { server.Run(ctx, &mcp.IOTransport{Reader: serverEnd, Writer: serverEnd}) })
		serving.Go(func() { proxy.Serve(ctx, transport.Streams(front, front), transport.Streams(back, back)) })
		g.caller, err = mcp.NewClient(&mcp.Implementation{Name: "test"}, nil).Connect(ctx, &mcp.IOTransport{Reader: callerEnd, Writer: callerEnd}, nil)
		g.must(err)
		defer callerEnd.Close()
		use(g)
	})
}

type note struct {
	Name string `json:"name"`
	Text string `json:"text"`
}

// expect makes a call. It checks that the call has "resumed" its stored decision, is "covered"
// by it, or has "proposed" another. It has the approvers decide unless decide is nil, counts the
// tool's runs, and returns the decision's subject.
func (g *runningGate) expect(call releases.Call, step string, decide func(subject string), runs int32) string {
	g.t.Helper()
	g.runs.Store(0)
	audited := len(g.read(releases.AuditFile))
	ended := make(chan error, 1)
	go func() {
		_, err := g.caller.CallTool(g.ctx, &mcp.CallToolParams{Name: call.Tool, Arguments: call.Arguments})
		ended <- err
	}()
	line := g.awaitSubject(audited)
	subject := session.Field(line, "subject")
	if session.Field(line, "step") != step || (subject == call.Subject) != (step != "proposed") {
		g.t.Fatalf("the call %s, stored as %s, is audited as %s, want the step %s", call.Arguments, call.Subject, line, step)
	}
	if decide != nil {
		if g.runs.Load() > 0 {
			g.t.Errorf("the call %s has run before it is decided", call.Arguments)
		}
		decide(subject)
	}
	g.must(<-ended)
	if got := g.runs.Load(); got != runs {
		g.t.Errorf("the call %s has run %d times, want %d:\n%s", call.Arguments, got, runs, g.read(releases.AuditFile)[audited:])
	}
	return subject
}

// resolve returns what has kim end a proposal.
func (g *runningGate) resolve(outcome string) func(subject string) {
	return func(subject string) {
		_, err := g.clients["kim"].Do(g.ctx, "acp.resolve", object{"proposal_id": subject, "outcome": outcome})
		g.must(err)
	}
}

// voteYes has ada and ben approve a round.
func (g *runningGate) voteYes(subject string) {
	for _, who := range []string{"ada", "ben"} {
		_, err := g.clients[who].Do(g.ctx, "agora.vote", object{"roundId": subject, "choice": "yes"})
		g.must(err)
	}
}

// awaitSubject returns the first line of the audit file after an offset that names a decision.
func (g *runningGate) awaitSubject(offset int) []byte {
	for {
		time.Sleep(100 * time.Millisecond) // of the bubble's time, which passes once the gate waits
		added := g.read(releases.AuditFile)[offset:]
		for line := range bytes.Lines(added) {
			if session.Field(line, "subject") != "" {
				return line
			}
		}
		if g.ctx.Err() != nil {
			g.t.Fatalf("the call was not put to a decision:\n%s", added)
		}
	}
}

// dialFromBubble prepares a client, which the returned function makes inside a bubble.
func (c *cluster) dialFromBubble(who string) func(*fixture) *client.Client {
	me := c.Client(who).Me()
	bearer, err := me.Token(5 * time.Minute)
	c.must(err)
	return func(f *fixture) *client.Client {
		via := &http.Client{Transport: fromBubble{&http.Transport{DisableKeepAlives: true}, bearer}}
		made, err := client.New(c.URLs, client.As(me), client.Proven(), client.WithHTTP(via))
		f.must(err)
		return made
	}
}

// fromBubble replaces bearer tokens with one that is valid by the system's clock. It never
// opens the stream of all events, because a bubble's time stands still while a connection
// is read. The gate then polls.
type fromBubble struct {
	http.RoundTripper
	bearer string
}

func (b fromBubble) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Path == "/events" && !r.URL.Query().Has("subject") {
		<-r.Context().Done()
		return nil, r.Context().Err()
	}
	r = r.Clone(r.Context())
	if r.Header.Get("Authorization") != "" {
		r.Header.Set("Authorization", "Bearer "+b.bearer)
	}
	return b.RoundTripper.RoundTrip(r)
}
