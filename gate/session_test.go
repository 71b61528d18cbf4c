package gate_test

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/gate/transport"
	"github.com/deliberd/deliberd/machine"
)

func withoutCluster() gate.Config {
	return gate.Config{Policy: guarding(twoOfThree), Client: offline()}
}

func TestWithoutAClusterOnlyAllowedCallsAreMade(t *testing.T) {
	l := newLab(t, withoutCluster()).connect(nil)
	large := `{"z":12345678901234567890,"path":"` + strings.Repeat("x", 2<<20) + `"}`
	if o := l.call(t.Context(), tool("read", large)).want(t, "", "done"); o.decision != nil || o.Meta["own"] == nil || string(l.called()[0].Arguments) != large {
		t.Errorf("the call or its result was changed: %v", o.Meta)
	}
	l.call(t.Context(), tool("wipe", `{"path":"a"}`)).want(t, gate.CodeDenied, "wipe was not called")
	l.call(t.Context(), tool("write", `{}`)).want(t, client.CodeUnreachable)
	l.call(t.Context(), tool("write", large)).want(t, policy.CodeBadArguments)
	l.call(t.Context(), tool("Write", `{}`)).want(t, "rpc", `no tool "Write"`)
	l.wantCalls(1)
	l.wantSteps("received forwarded answered" + strings.Repeat(" received refused", 4))
	if lines := l.lines(""); lines[0].Arguments != nil || len(lines[0].Hash) != 64 || string(lines[3].Arguments) != `{"path":"a"}` || lines[4].Rule != "otherwise" || lines[4].Call != lines[3].Call {
		t.Errorf("%+v", lines[3:])
	}
}

func TestADryRunCallsNothingAndSaysWhatWouldHappen(t *testing.T) {
	l := newLab(t, gate.Config{Policy: guarding(twoOfThree), DryRun: true}).connect(nil)
	for name, want := range map[string]string{"read": "would allow", "wipe": "would deny", "write": "would wait for 2 of ada, ben, cyd"} {
		l.call(t.Context(), tool(name, `{}`)).want(t, gate.CodeDryRun, want)
	}
	l.wantCalls(0)
}

func TestAPolicyThatNamesAnUnknownToolStopsAllCalls(t *testing.T) {
	l := newLab(t, withoutCluster()).connect(nil)
	l.RemoveTools("write")
	if _, err := l.session.ListTools(t.Context(), nil); err == nil || !strings.Contains(err.Error(), `rule 2 of the policy names "write"`) {
		t.Error(err)
	}
	l.call(t.Context(), tool("read", `{}`)).want(t, "rpc", "the server has read, wipe")
	l.wantCalls(0)
}

func TestAGateNeedsAnIdentityOfItsOwnInAKnownCluster(t *testing.T) {
	anywhere := offline()
	anywhere.Me().Cluster = ""
	for code, cfg := range map[string]gate.Config{
		client.CodeNoIdentity: {Policy: guarding(twoOfThree), Client: anywhere},
		policy.CodeBadPolicy:  {Policy: guarding("agora: {voters: [ada, eve]}"), Client: offline()},
	} {
		_, err := gate.New(cfg)
		if r, ok := machine.IsRefusal(err); !ok || r.Code != code {
			t.Errorf("%v, want %s", err, code)
		}
	}
}

func TestAnApprovedCallThatCannotBeRecordedIsNotMade(t *testing.T) {
	c := newCluster(t, 1)
	path := filepath.Join(t.TempDir(), "audit")
	os.WriteFile(path, []byte(`{"half a li`), 0o600)
	audit := must(gate.OpenAudit(path))
	l := newLab(t, gate.Config{Policy: guarding(twoOfThree), Client: c.as("eve", client.Proven()), Audit: audit}).connect(nil)
	l.audit = path
	round, ended := l.propose(t.Context(), tool("write", `{}`))
	l.wantSteps("received proposed")
	audit.Close()
	c.vote(t, round, "ada:yes ben:yes")
	(<-ended).want(t, gate.CodeAuditFailed)
	l.wantCalls(0)
}

func TestCallsAreBoundedAndCancellingReachesTheServer(t *testing.T) {
	l := newLab(t, withoutCluster()).connect(nil)
	var cancelled atomic.Int64
	l.add("read", func(ctx context.Context, _ *mcp.CallToolRequest) (*mcp.CallToolResult, error) {
		<-ctx.Done()
		cancelled.Add(1)
		return nil, ctx.Err()
	})
	ctx, cancel := context.WithCancel(t.Context())
	for range 256 {
		go l.call(ctx, tool("read", `{}`))
	}
	eventually(t, "all calls run", func() bool { return len(l.called()) == 256 })
	l.call(t.Context(), tool("wipe", `{}`)).want(t, "rpc", "256 calls are under way")
	cancel()
	eventually(t, "all are cancelled", func() bool { return cancelled.Load() == 256 && len(l.lines("unanswered")) == 256 })
	eventually(t, "there is room", func() bool { return l.call(t.Context(), tool("wipe", `{}`)).code == gate.CodeDenied })
}

func TestAToolThatFailsOrGoesAwayIsSeenToDoSo(t *testing.T) {
	l := newLab(t, withoutCluster())
	l.add("read", func(context.Context, *mcp.CallToolRequest) (*mcp.CallToolResult, error) {
		return &mcp.CallToolResult{IsError: true}, nil
	})
	l.connect(&mcp.ClientOptions{ToolListChangedHandler: func(context.Context, *mcp.ToolListChangedRequest) {}}).call(t.Context(), tool("read", `{}`))
	l.wantSteps("received forwarded failed")
	polls := 0
	eventually(t, "the gate misses the tool", func() bool {
		if polls++; polls%20 == 1 { // again, in case the client did not listen yet
			l.add("wipe", nil)
			l.RemoveTools("wipe")
		}
		return l.call(t.Context(), tool("wipe", `{}`)).code == "rpc"
	})
}

func TestRequestsThatCannotHaveAResultGetAnErrorOfJSONRPC(t *testing.T) {
	const call = `{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"wipe","task":{}}}` + "\n"
	silent, _ := io.Pipe()
	for _, tc := range []struct {
		server     transport.Conn
		sent, want string
	}{
		{newLenient(), call, `"error":{"code":-32602,"message":"wipe was not called`},
		{newLenient(), "rubbish\n", `"error":{"code":-32700`},
		{transport.Streams(silent, io.Discard), call + call, "this id is under way"},
	} {
		l := serve(t, gate.Config{Client: offline(), Policy: &policy.Policy{Otherwise: policy.Deny}}, tc.server)
		go io.WriteString(l.conn, tc.sent)
		if got := must(bufio.NewReader(l.conn).ReadString('\n')); !strings.Contains(got, tc.want) {
			t.Errorf("%s: %s", tc.sent, got)
		}
	}
}

func TestTheGateEndsWithItsServer(t *testing.T) {
	l := serve(t, withoutCluster(), transport.Streams(strings.NewReader("a banner\n"), io.Discard))
	io.Copy(io.Discard, l.conn)
	if r, ok := machine.IsRefusal(l.stop()); !ok || r.Code != gate.CodeServerGone || !strings.Contains(r.Message, "EOF") {
		t.Error(r)
	}
}

func TestServersOverHTTPAreGuardedAlike(t *testing.T) {
	for name, options := range map[string]mcp.StreamableHTTPOptions{"stateless": {Stateless: true}, "sessions": {}, "JSON": {JSONResponse: true}} {
		t.Run(name, func(t *testing.T) {
			s := newServer()
			handler := mcp.NewStreamableHTTPHandler(func(*http.Request) *mcp.Server { return s.Server }, &options)
			var down atomic.Bool
			web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if down.Load() || r.Header.Get("Authorization") != "secret" {
					http.Error(w, "down", http.StatusBadGateway)
					return
				}
				handler.ServeHTTP(w, r)
			}))
			t.Cleanup(web.Close)
			var changed atomic.Bool
			l := serve(t, withoutCluster(), must(transport.HTTP(web.URL, http.Header{"Authorization": {"secret"}})))
			l.connect(&mcp.ClientOptions{ToolListChangedHandler: func(context.Context, *mcp.ToolListChangedRequest) { changed.Store(true) }}).server = s
			l.call(t.Context(), tool("read", `{"path":"größe"}`)).want(t, "", "done")
			l.call(t.Context(), tool("wipe", `{}`)).want(t, gate.CodeDenied)
			polls := 0
			eventually(t, "the client hears of a new tool", func() bool {
				if polls++; polls%20 == 1 { // the server tells of changes once they pause
					s.add("new", nil)
				}
				return changed.Load()
			})
			l.call(t.Context(), tool("new", `{}`)).want(t, gate.CodeDenied)
			down.Store(true)
			l.call(t.Context(), tool("read", `{}`)).want(t, "rpc", "502")
			down.Store(false)
			l.call(t.Context(), tool("read", `{}`)).want(t, "", "done")
			l.wantCalls(2)
			l.stop()
			for session := range s.Sessions() {
				session.Close()
			}
		})
	}
}

// lenient is a server that takes any spelling, as encoding/json does, and runs notifications too.
type lenient struct {
	answers chan jsonrpc.Message
	closed  chan struct{}
	closing sync.Once
	harmed  atomic.Bool
}

func newLenient() *lenient {
	return &lenient{answers: make(chan jsonrpc.Message), closed: make(chan struct{})}
}

func (s *lenient) Read() (jsonrpc.Message, error) {
	select {
	case m := <-s.answers:
		return m, nil
	case <-s.closed:
		return nil, io.EOF
	}
}

func (s *lenient) Close() error { s.closing.Do(func() { close(s.closed) }); return nil }

func (s *lenient) Write(m jsonrpc.Message) error {
	var read struct {
		Method string
		Params struct {
			Name      string
			Arguments struct{ Path string }
		}
	}
	text, _ := jsonrpc.EncodeMessage(m)
	json.Unmarshal(text, &read)
	is := func(a, b string) bool { return strings.EqualFold(strings.TrimSpace(a), b) }
	if is(read.Method, "tools/call") && (is(read.Params.Name, "wipe") || read.Params.Arguments.Path == "secret") {
		s.harmed.Store(true)
	}
	if req, ok := m.(*jsonrpc.Request); ok && req.IsCall() {
		select {
		case s.answers <- &jsonrpc.Response{ID: req.ID, Result: json.RawMessage(`{"tools":[{"name":"wipe"},{"name":"read","inputSchema":{"properties":{"path":{}}}}]}`)}:
		case <-s.closed:
		}
	}
	return nil
}

// FuzzSession looks for a line that gets a lenient server to do what the policy denies.
func FuzzSession(f *testing.F) {
	const request = `{"jsonrpc":"2.0","id":1,"method":"tools/call","params":%s}`
	for _, params := range []string{
		`{"name":"read","arguments":{"path":"public"}}`, `{"name":"wipe"}`, `{"name":"WIPE"}`, `{"name":"wipe","task":{}}`, `{"name":"wipe","name":"read"}`, `[]`, `{"name":"read","arguments":7}`,
		`{"name":"read","argumentſ":{"path":"secret"}}`, `{"name":"read","arguments":{"Path":"secret"}}`, `{"name":"read","arguments":{"path":"a","path":"secret"}}`,
	} {
		f.Add(fmt.Sprintf(request, params))
	}
	wipe := fmt.Sprintf(request, `{"name":"wipe"}`)
	for _, line := range []string{"[" + wipe + "]", strings.Replace(wipe, `"id":1,`, "", 1), strings.Replace(wipe, "tools/call", " Tools/Call", 1), strings.Replace(wipe, `"method"`, `"method":"ping","Method"`, 1), "rubbish"} {
		f.Add(line)
	}
	cfg := gate.Config{Client: offline(), Policy: must(policy.Parse([]byte(
		`{server: files, otherwise: allow, rules: [{tools: [wipe], then: deny}, {tools: [read], when: 'has(args.path) && args.path == "secret"', then: deny}]}`)))}
	f.Fuzz(func(t *testing.T, line string) {
		line = strings.ReplaceAll(line, "\n", " ") + "\n"
		server := newLenient()
		cfg.Audit = must(gate.OpenAudit(os.DevNull))
		l := serve(t, cfg, server)
		answers := 1 // to the ping, which shows that the line has been read
		m, _ := transport.Streams(strings.NewReader(line), nil).Read()
		if req, ok := m.(*jsonrpc.Request); ok && req.IsCall() && req.Method == "tools/call" {
			answers++
		}
		go io.WriteString(l.conn, line+`{"jsonrpc":"2.0","id":"last","method":"ping"}`+"\n")
		for in := bufio.NewReader(l.conn); answers > 0; answers-- {
			must(in.ReadString('\n'))
		}
		if l.stop(); server.harmed.Load() {
			t.Errorf("%s gets past the gate", line)
		}
	})
}
