package mcp_test

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strings"
	"testing"
	"time"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"
	"go.uber.org/goleak"

	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/api/mcp/mcptest"
	_ "github.com/deliberd/deliberd/internal/testkit/testmode" // collects garbage less often
)

func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m, goleak.IgnoreCurrent(), goleak.IgnoreAnyFunction("os/signal.NotifyContext.func1")) // the fuzzer's
}

var must = mcptest.Must

const (
	initialize = `{"jsonrpc":"2.0","id":0,"method":"initialize","params":{"protocolVersion":"2025-11-25","capabilities":{"elicitation":{}},"clientInfo":{"name":"test","version":"1"}}}`
	ping       = `{"jsonrpc":"2.0","id":"p","method":"ping"}`
)

func call(id int, tool string) string {
	return fmt.Sprintf(`{"jsonrpc":"2.0","id":%d,"method":"tools/call","params":{"name":%q}}`, id, tool)
}

func cancellation(id int) string {
	return fmt.Sprintf(`{"jsonrpc":"2.0","method":"notifications/cancelled","params":{"requestId":%d}}`, id)
}

func has(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing in:\n%.2000s", part, text)
		}
	}
}

func next[T any](t *testing.T, c <-chan T) (v T) {
	t.Helper()
	select {
	case v = <-c:
	case <-time.After(time.Minute):
		t.Fatal("nothing came")
	}
	return v
}

func plainTool(name string) *sdk.Tool {
	return &sdk.Tool{Name: name, Description: name, InputSchema: json.RawMessage(`{"type":"object"}`)}
}

// setOf is a tool set with one tool of the same name.
func setOf(name string, f mcp.ToolFunc) mcp.Toolset {
	return mcp.Toolset{Name: name, Instructions: "Call " + name + ".", Add: func(s *mcp.Server) { s.AddTool(plainTool(name), f) }}
}

var who = setOf("who", func(_ context.Context, p *mcp.Participant, req *sdk.CallToolRequest) (*sdk.CallToolResult, error) {
	return mcp.Result("I am "+p.Credential, req.Params.Arguments), nil
})

// probes is a server of the tools who, panic, and hold, which hands over its context and runs until that ends.
func probes() (*mcp.Server, <-chan context.Context) {
	held := make(chan context.Context, 100)
	return mcp.New(mcp.Config{Toolsets: []mcp.Toolset{
		who,
		setOf("panic", func(context.Context, *mcp.Participant, *sdk.CallToolRequest) (*sdk.CallToolResult, error) {
			panic("oops")
		}),
		setOf("hold", func(ctx context.Context, _ *mcp.Participant, _ *sdk.CallToolRequest) (*sdk.CallToolResult, error) {
			held <- ctx
			<-ctx.Done()
			return nil, ctx.Err()
		}),
	}}), held
}

func TestStdioAnswersBadLinesAndGoesOnToTheLastCall(t *testing.T) {
	s, _ := probes()
	lines := []string{initialize, "", "rubbish", "[" + ping + "]", `{"id":1}`, strings.Repeat(" ", 3<<20) + ping, call(2, "panic"), call(3, "nothing"), call(4, "who")}
	var out bytes.Buffer
	must(t, s.ServeStdio(t.Context(), &mcp.Participant{Credential: "ada"}, strings.NewReader(strings.Join(lines, "\r\n")), &out))
	has(t, out.String(), "-32700", `"id":null`, "not an object", "is malformed", "too_large", `"id":2,"error":{"code":-32603`, `"id":3,"error":{"code":-32602`, "I am ada")
	if n := strings.Count(out.String(), "\n"); n != len(lines)-1 {
		t.Errorf("%d answers:\n%s", n, &out)
	}
}

func TestAMessageThatIsTooLargeForStdioIsRefusedUnderItsID(t *testing.T) {
	t.Parallel()
	s, _ := probes()
	params := `"params":{"id":1,"name":"who","arguments":{"a":[{"id":2}],"text":"` + strings.Repeat(`\"}],\"id\":3,\\`, 170_000) + `"}}`
	for message, id := range map[string]string{
		`{"method":"tools/call",` + params + `,"jsonrpc":"2.0", "id": 9}`:     `9`,
		`{"id":"a \"}","jsonrpc":"2.0","method":"tools/call",` + params + `}`: `"a \"}"`,
		`{"jsonrpc":"2.0","method":"notifications/progress",` + params + `}`:  `null`,
	} {
		var out bytes.Buffer
		must(t, s.ServeStdio(t.Context(), &mcp.Participant{}, strings.NewReader(message+"\n"+ping), &out))
		has(t, out.String(), "too_large", `"id":`+id+",", `"id":"p"`)
	}
}

func TestAWaitingCallReportsRisingProgress(t *testing.T) {
	site := newSite(t, 9)
	mcp.HurryProgress(site.server)
	for _, version := range []string{mcptest.Stateless, mcptest.Stateful} {
		near, far := net.Pipe()
		go func() { _ = site.server.ServeStdio(t.Context(), &mcp.Participant{}, far, far) }() // the client may hang up during a report
		for _, to := range []sdk.Transport{&sdk.IOTransport{Reader: near, Writer: near}, mcptest.Over(site.url, site.Token("ada").Token)} {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			reports := make(chan *sdk.ProgressNotificationParams, 2)
			options := &sdk.ClientOptions{ProgressNotificationHandler: func(_ context.Context, req *sdk.ProgressNotificationClientRequest) {
				select {
				case reports <- req.Params:
				default:
					cancel()
				}
			}}
			session, err := sdk.NewClient(&sdk.Implementation{Name: "test"}, options).Connect(t.Context(), to, &sdk.ClientSessionOptions{ProtocolVersion: version})
			must(t, err)
			_, _ = session.CallTool(ctx, &sdk.CallToolParams{Name: "hold", Meta: sdk.Meta{"progressToken": "t"}}) // ends by being cancelled
			if first, second := next(t, reports), next(t, reports); first.ProgressToken != "t" || second.Progress <= first.Progress {
				t.Errorf("%s: %+v, then %+v", version, first, second)
			}
			next(t, next(t, site.held).Done())
			cancel()
			_ = session.Close()
		}
	}
}

func TestStdioBoundsRunningCallsAndCancelsThem(t *testing.T) {
	s, held := probes()
	pipes := mcptest.Stdio(t, s, &mcp.Participant{})
	answers := bufio.NewReader(pipes.Reader)
	exchange := func(line string) string {
		fmt.Fprintln(pipes.Writer, line)
		answer, err := answers.ReadString('\n')
		must(t, err)
		return answer
	}
	exchange(initialize)
	var seventh context.Context
	for id := 1; id <= 32; id++ {
		fmt.Fprintln(pipes.Writer, call(id, "hold"))
		if ctx := next(t, held); id == 7 {
			seventh = ctx
		}
	}
	has(t, exchange(call(1, "who")), "id_reused")
	has(t, exchange(call(33, "who")), "busy", `"id":33`)
	has(t, exchange(cancellation(7)+"\n"+call(34, "who")), `"id":34`, "I am")
	next(t, seventh.Done())
	has(t, exchange(ping), `"id":"p"`) // and no response to the cancelled call
}

func TestOnlyChosenToolsetsAreListedExplainedAndCalled(t *testing.T) {
	s, _ := probes()
	for _, version := range []string{mcptest.Stateless, mcptest.Stateful} {
		c := mcptest.Connect(t, mcptest.Stdio(t, s, &mcp.Participant{Toolsets: []string{"who"}}), version, nil)
		list, err := c.ListTools(t.Context(), nil)
		must(t, err)
		if len(list.Tools) != 1 || list.CacheScope != "private" || c.InitializeResult().Instructions != "Call who." {
			t.Errorf("%+v, %+v", list, c.InitializeResult())
		}
		c.Call("who", `{}`)
		c.Fails("malformed", "who", `[]`)
		c.Fails("malformed", "who", `{"a":1,"a":2}`)
		c.Fails("not_authorized", "panic", `{}`)
	}
	has(t, fmt.Sprint(s.ServeStdio(t.Context(), &mcp.Participant{Toolsets: []string{"hoo"}}, strings.NewReader(""), io.Discard)), "choose among who, panic, hold")
}

func FuzzStdio(f *testing.F) {
	for _, seed := range []string{ping, call(1, "who"), "[]", `{"jsonrpc":"2.0","id":1,"result":{}}`, `{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"who","arguments":{"a":[1]}}}`,
		`{"jsonrpc":"2.0","id":1,"method":"tools/list","params":{"cursor":"x"}}`} {
		f.Add(seed)
	}
	s := mcp.New(mcp.Config{Toolsets: []mcp.Toolset{who}, Log: slog.Default()})
	f.Fuzz(func(t *testing.T, input string) {
		var out bytes.Buffer
		must(t, s.ServeStdio(t.Context(), &mcp.Participant{}, strings.NewReader(initialize+"\n"+input), &out))
		has(t, out.String(), `"id":0`)
		for line := range bytes.Lines(out.Bytes()) {
			if !json.Valid(line) {
				t.Errorf("wrote %q", line)
			}
		}
	})
}

// The SDK decodes parameters in goroutines of its own, before any handler could recover.
func TestNoParametersCrashTheServer(t *testing.T) {
	var logged bytes.Buffer
	s := mcp.New(mcp.Config{Toolsets: []mcp.Toolset{who, {Add: suiteResources}}, Log: slog.New(slog.NewTextHandler(&logged, nil))})
	const stateless = `"_meta":{"io.modelcontextprotocol/protocolVersion":"2026-07-28","io.modelcontextprotocol/clientCapabilities":{}},`
	params := []string{`null`, `[]`, `{}`, `{"_meta":null}`, `{"_meta":{"io.modelcontextprotocol/protocolVersion":"2026-07-28","io.modelcontextprotocol/clientCapabilities":null}}`}
	for _, members := range []string{`"capabilities":null,"clientInfo":null,"ref":null,"notifications":null,"requestId":{}`, `"inputResponses":{"a":null}`,
		`"inputResponses":{"a":{"role":"user","content":null}}`, `"inputResponses":{"a":{"role":"user","content":[null]}}`, `"inputResponses":{"a":{"roots":[null]}}`,
		`"inputResponses":{"a":{"role":"user","content":{"type":"tool_result","content":[null]}}}`} {
		params = append(params, `{"name":"who",`+members+`}`, `{"name":"who",`+stateless+members+`}`)
	}
	for method := range strings.FieldsSeq(`initialize server/discover ping tools/list tools/call prompts/get resources/read resources/subscribe completion/complete logging/setLevel
		subscriptions/listen notifications/initialized notifications/cancelled notifications/progress notifications/roots/list_changed`) {
		for _, p := range params {
			message := fmt.Sprintf(`"jsonrpc":"2.0","method":%q,"params":%s}`+"\n", method, p)
			input := `{` + message + `{"id":1,` + message + initialize + "\n{" + message + `{"id":2,` + message + ping
			var out bytes.Buffer
			must(t, s.ServeStdio(t.Context(), &mcp.Participant{}, strings.NewReader(input), &out))
			has(t, out.String(), `"id":"p"`)
		}
	}
	if logged.Len() > 0 {
		t.Errorf("%.2000s", &logged)
	}
}
