package gate_test

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/gate/transport"
)

// peer is a client or a server that the test plays message by message.
type peer struct {
	t *testing.T
	net.Conn
	in chan jsonrpc.Message
}

func play(t *testing.T, conn net.Conn) *peer {
	p := &peer{t, conn, make(chan jsonrpc.Message, 1000)}
	go func() {
		defer close(p.in)
		lines := transport.Streams(conn, conn)
		for m, err := lines.Read(); err == nil; m, err = lines.Read() {
			p.in <- m
		}
	}()
	return p
}

func (p *peer) send(format string, args ...any) {
	fmt.Fprintf(p, `{"jsonrpc":"2.0",`+format+"}\n", args...)
}

func (p *peer) request(method string) *jsonrpc.Request {
	p.t.Helper()
	req, _ := (<-p.in).(*jsonrpc.Request)
	if req == nil || req.Method != method {
		p.t.Fatalf("got %+v, want %s", req, method)
	}
	return req
}

func (p *peer) answer(req *jsonrpc.Request, result string) {
	p.send(`"id":%q,"result":%s`, req.ID.Raw(), result)
}

// result is that of the next response, with the notifications before it.
func (p *peer) result() (result string, before []json.RawMessage) {
	for m := range p.in {
		if res, ok := m.(*jsonrpc.Response); ok {
			return string(res.Result), before
		}
		before = append(before, m.(*jsonrpc.Request).Params)
	}
	return "", before
}

// approved sends a call with these further parameters, approves it, and returns what the server gets.
func approved(t *testing.T, c *cluster, params string) (l *lab, agent, server *peer, call *jsonrpc.Request) {
	near, far := net.Pipe()
	l = serve(t, gate.Config{Policy: guarding("agora: {voters: [ada]}"), Client: c.as("eve", client.Proven())}, transport.Streams(near, near))
	agent, server = play(t, l.conn), play(t, far)
	agent.send(`"id":1,"method":"tools/call","params":{"name":"write",%s}`, params)
	server.answer(server.request("tools/list"), `{"tools":[{"name":"read"},{"name":"write"}]}`)
	eventually(t, "the call is proposed", func() bool { return len(l.lines("proposed")) == 1 })
	c.vote(t, l.lines("proposed")[0].Subject, "ada:yes")
	return l, agent, server, server.request("tools/call")
}

func TestACallThatRunsAsATaskEndsWithTheTaskAndItsResultHasTheDecision(t *testing.T) {
	c := newCluster(t, 1)
	const task, inline = `{"task":{"taskId":"7","status":"working"}}`, `{"resultType":"task","taskId":"7","status":"working"}`
	for _, tc := range []struct {
		started, method, result, end string
		decision                     bool
	}{
		{task, "tasks/result", `{"content":[]}`, "answered", true},
		{task, "tasks/result", `{"isError":true}`, "failed", true},
		{task, "tasks/cancel", `{"taskId":"7","status":"cancelled"}`, "failed", false},
		{task, "tasks/get", `{"taskId":"7","status":"working"}`, "unanswered", false},
		{inline, "tasks/get", `{"taskId":"7","status":"completed","result":{"content":[]}}`, "answered", true},
	} {
		l, agent, server, call := approved(t, c, `"task":{}`)
		server.answer(call, tc.started)
		agent.result()
		l.wantSteps("received proposed forwarded started")
		for range 2 {
			agent.send(`"id":2,"method":%q,"params":{"taskId":"7"}`, tc.method)
			server.answer(server.request(tc.method), tc.result)
			if got, _ := agent.result(); strings.Contains(got, `"approved":true`) != tc.decision {
				t.Errorf("%s %s: %.200s", tc.method, tc.result, got)
			}
		}
		l.stop()
		l.wantSteps("received proposed forwarded started " + tc.end)
	}
}

func TestProgressKeepsRisingWhenTheServersFollowsTheGates(t *testing.T) {
	_, agent, server, call := approved(t, newCluster(t, 1), `"_meta":{"progressToken":1}`)
	for n := range 2 {
		server.send(`"method":"notifications/progress","params":{"progressToken":1.0,"progress":%d,"total":1}`, n)
	}
	server.answer(call, `{}`)
	_, notifications := agent.result()
	last := mcp.ProgressNotificationParams{Progress: -1}
	for _, text := range notifications {
		before := last.Progress
		if json.Unmarshal(text, &last); last.Progress <= before {
			t.Errorf("%s", notifications)
		}
	}
	if len(notifications) < 3 || last.Progress != last.Total {
		t.Errorf("%s", notifications)
	}
}

func TestACallThatAnHTTPServerTurnsAwayIsReportedAsNotMade(t *testing.T) {
	t.Parallel()
	s := newServer()
	handler := mcp.NewStreamableHTTPHandler(func(*http.Request) *mcp.Server { return s.Server }, &mcp.StreamableHTTPOptions{Stateless: true})
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Mcp-Method") == "tools/call" {
			http.Error(w, "token expired", http.StatusUnauthorized)
			return
		}
		handler.ServeHTTP(w, r)
	}))
	t.Cleanup(web.Close)
	l := serve(t, withoutCluster(), must(transport.HTTP(web.URL, nil))).connect(nil)
	l.call(t.Context(), tool("read", `{}`)).want(t, gate.CodeTurnedAway, "read was not called", "401", "token expired")
	l.wantSteps("received forwarded refused")
}
