package gate_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/gate/transport"
)

// scripted is a stdio server whose handler returns each result, or "" for none.
func scripted(handle func(req *jsonrpc.Request) string) (toServer transport.Conn, exit func() error) {
	near, far := net.Pipe()
	conn := transport.Streams(far, far)
	go func() {
		for m, err := conn.Read(); err == nil; m, err = conn.Read() {
			if req := m.(*jsonrpc.Request); req.IsCall() {
				if result := handle(req); result != "" {
					conn.Write(&jsonrpc.Response{ID: req.ID, Result: json.RawMessage(result)})
				}
			}
		}
	}()
	return transport.Streams(near, near), conn.Close
}

func (l *lab) send(id int, method, params string) {
	fmt.Fprintf(l.conn, `{"jsonrpc":"2.0","id":%d,"method":%q,"params":%s}`+"\n", id, method, params)
}

// exchange sends a request and reads its response.
func (l *lab) exchange(method, params string) string {
	go l.send(1, method, params)
	return must(bufio.NewReader(l.conn).ReadString('\n'))
}

func TestEveryOpenRequestIsAnsweredWhenTheServerDies(t *testing.T) {
	c := newCluster(t, 1)
	server, exit := scripted(func(req *jsonrpc.Request) string {
		if req.Method == "tools/list" {
			return `{"tools":[{"name":"read"},{"name":"write"}]}`
		}
		return ""
	})
	l := serve(t, gate.Config{Policy: guarding(twoOfThree), Client: c.as("eve", client.Proven())}, server)
	l.send(1, "resources/read", `{}`)
	l.send(2, "tools/call", `{"name":"read"}`)
	l.send(3, "tools/call", `{"name":"write"}`)
	eventually(t, "one call runs and one waits", func() bool { return len(l.lines("forwarded")) == 1 && len(l.lines("proposed")) == 1 })
	exit()
	got := string(must(io.ReadAll(l.conn)))
	if strings.Count(got, `"code":"server_gone"`) != 3 || !strings.Contains(got, "whether it took effect") || !strings.Contains(got, "write was not called") {
		t.Error(got)
	}
}

func TestAResultArrivesAlthoughItsServerExitsAtOnce(t *testing.T) {
	for range 50 {
		near, far := net.Pipe()
		go func() {
			conn := transport.Streams(far, far)
			defer conn.Close()
			for _, result := range []string{`{"tools":[{"name":"read"},{"name":"write"}]}`, `{"content":"done"}`} {
				conn.Write(&jsonrpc.Response{ID: must(conn.Read()).(*jsonrpc.Request).ID, Result: json.RawMessage(result)})
			}
		}()
		l := serve(t, withoutCluster(), transport.Streams(near, near))
		if got := l.exchange("tools/call", `{"name":"read"}`); !strings.Contains(got, "done") {
			t.Fatal(got)
		}
	}
}

// renamed is a server that renames the argument of its tool from old to new, and tells nobody.
type renamed struct {
	changed  atomic.Bool
	listings atomic.Int64
	ttl      string
}

func (r *renamed) handle(req *jsonrpc.Request) string {
	if req.Method != "tools/list" {
		return `{"content":"done"}`
	}
	r.listings.Add(1)
	argument := map[bool]string{false: "old", true: "new"}[r.changed.Load()]
	return fmt.Sprintf(`{%s"tools":[{"name":"write","inputSchema":{"properties":{%q:{}},"additionalProperties":false}},{"name":"read"}]}`, r.ttl, argument)
}

func TestCallsAreCheckedAgainstTheCurrentTools(t *testing.T) {
	const withOld, withNew = `{"name":"write","arguments":{"old":1}}`, `{"name":"write","arguments":{"new":1}}`
	for name, tc := range map[string]struct {
		ttl, between, call, want string
		listings                 int64
	}{
		"a valid list is kept":           {`"ttlMs":1e300,`, "ping", withOld, gate.CodeDryRun, 1},
		"before a refusal":               {"", "ping", withNew, gate.CodeDryRun, 2},
		"after ttlMs":                    {`"ttlMs":0,`, "ping", withOld, policy.CodeBadArguments, 2},
		"after the client's own listing": {"", "tools/list", withOld, policy.CodeBadArguments, 3},
		"in a new session":               {"", "initialize", withOld, policy.CodeBadArguments, 2},
	} {
		r := &renamed{ttl: tc.ttl}
		server, _ := scripted(r.handle)
		l := serve(t, gate.Config{Policy: guarding(twoOfThree), DryRun: true}, server)
		l.exchange("tools/call", withOld)
		r.changed.Store(true)
		l.exchange(tc.between, `{}`)
		if got := l.exchange("tools/call", tc.call); !strings.Contains(got, tc.want) || r.listings.Load() != tc.listings {
			t.Errorf("%s: after %d listings: %s", name, r.listings.Load(), got)
		}
	}
}

func TestTheToolsOfARestartedHTTPServerAreListedAgain(t *testing.T) {
	r := &renamed{}
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, post *http.Request) {
		m, _ := jsonrpc.DecodeMessage(must(io.ReadAll(post.Body)))
		req, ok := m.(*jsonrpc.Request)
		if !ok {
			return
		}
		session := fmt.Sprint(r.changed.Load())
		if named := post.Header.Get("Mcp-Session-Id"); named != "" && named != session {
			w.WriteHeader(http.StatusNotFound)
			return
		}
		w.Header().Set("Mcp-Session-Id", session)
		w.Write(must(jsonrpc.EncodeMessage(&jsonrpc.Response{ID: req.ID, Result: json.RawMessage(r.handle(req))})))
	}))
	t.Cleanup(web.Close)
	l := serve(t, gate.Config{Policy: guarding(twoOfThree), DryRun: true}, must(transport.HTTP(web.URL, nil)))
	l.exchange("initialize", `{}`)
	l.exchange("tools/call", `{"name":"read"}`)
	r.changed.Store(true)
	l.exchange("ping", `{}`)
	if got := l.exchange("tools/call", `{"name":"write","arguments":{"old":1}}`); !strings.Contains(got, policy.CodeBadArguments) {
		t.Error(got)
	}
}

func TestOnlyGeminiCLIGetsARejectionWithoutItsProof(t *testing.T) {
	c := newCluster(t, 1)
	for name, proven := range map[string]bool{"gemini-cli-mcp-client": false, "claude-code": true} {
		l := c.gate(t, twoOfThree)
		l.session = must(mcp.NewClient(&mcp.Implementation{Name: name}, nil).Connect(t.Context(), &mcp.IOTransport{Reader: l.conn, Writer: l.conn}, nil))
		must(l.session.ListTools(t.Context(), nil))
		round, ended := l.propose(t.Context(), tool("write", `{}`))
		c.vote(t, round, "kim:veto")
		if o := (<-ended).want(t, gate.CodeNotApproved); (o.decision.Proof != nil) != proven || l.lines("refused")[0].Decision.Proof == nil {
			t.Errorf("%s: %+v", name, o.decision)
		}
		l.stop()
		l.session.Close()
	}
}
