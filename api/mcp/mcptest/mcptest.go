// Package mcptest connects MCP clients to a cluster of one node, for tests.
package mcptest

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"
	"time"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/demo"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	"github.com/deliberd/deliberd/node/embedded"
)

// The versions of MCP on either side of its change to requests that stand alone.
const (
	Stateless = "2026-07-28"
	Stateful  = "2025-11-25"
)

// Lab is a cluster with the agents ada, ben, cyd, dee and eve, the human kim, all with
// grants in ops.*, and operator. It ends with its test.
type Lab struct {
	*embedded.Cluster
	Cast map[string]*client.Identity
	t    testing.TB
}

// Start starts a lab.
func Start(t testing.TB) *Lab {
	t.Helper()
	cluster := testcluster.Start(t, embedded.Config{})
	l := &Lab{cluster, map[string]*client.Identity{embedded.OperatorID: cluster.Operator()}, t}
	Must(t, demo.Cast(t.Context(), cluster, l.Cast))
	return l
}

// Must ends a test on an error.
func Must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// NewHTTP is an HTTP client that keeps no idle connection, for which a stopping node would wait.
func NewHTTP() *http.Client { return &http.Client{Transport: &http.Transport{DisableKeepAlives: true}} }

// As is a client of the Go SDK for one of the cast.
func (l *Lab) As(who string) *client.Client {
	c, err := client.New(l.URLs(), client.As(l.Cast[who]), client.WithPatience(time.Minute), client.WithHTTP(NewHTTP()))
	Must(l.t, err)
	return c
}

// Token issues a token; for a name outside the cast, one without an account.
func (l *Lab) Token(who string) hosted.Issued {
	issued, err := l.Node(0).Tokens().Issue(l.t.Context(), who, l.Cast[who], 0)
	Must(l.t, err)
	return issued
}

// HTTP leads to the node's own MCP door, with a new token.
func (l *Lab) HTTP(who string) sdk.Transport { return Over(l.URLs()[0]+mcp.Path, l.Token(who).Token) }

// Over leads to any MCP door.
func Over(url, token string) sdk.Transport {
	return &sdk.StreamableClientTransport{Endpoint: url, HTTPClient: &http.Client{Transport: bearer(token)}}
}

type bearer string

func (token bearer) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("Authorization", "Bearer "+string(token))
	return NewHTTP().Transport.RoundTrip(r)
}

// Buffered is the address of a proxy that hands a door whole requests. On a busy machine
// Node.js can take longer to send one than a door waits.
func Buffered(t testing.TB, door string) string {
	target, err := url.Parse(door)
	Must(t, err)
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.Transport = NewHTTP().Transport
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // the proxy fails on one that is cut off
		r.Body = io.NopCloser(bytes.NewReader(body))
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	return server.URL
}

// Stdio leads to a server through pipes.
func Stdio(t testing.TB, s *mcp.Server, p *mcp.Participant) *sdk.IOTransport {
	serverIn, clientOut := io.Pipe()
	clientIn, serverOut := io.Pipe()
	ended := make(chan error, 1)
	go func() { ended <- s.ServeStdio(t.Context(), p, serverIn, serverOut) }()
	t.Cleanup(func() {
		_, _ = clientOut.Close(), clientIn.Close() // pipes close without error
		Must(t, <-ended)
	})
	return &sdk.IOTransport{Reader: clientIn, Writer: clientOut}
}

// Person answers a question with "yes" or "no", or with "" cancels it.
type Person func(message string) string

// Session is a connected client.
type Session struct {
	*sdk.ClientSession
	t testing.TB
}

// Connect connects a client of a version. Without a person it has no elicitation.
func Connect(t testing.TB, to sdk.Transport, version string, person Person) *Session {
	t.Helper()
	var options sdk.ClientOptions
	if person != nil {
		options.ElicitationHandler = func(_ context.Context, req *sdk.ElicitRequest) (*sdk.ElicitResult, error) {
			if word := person(req.Params.Message); word != "" {
				return &sdk.ElicitResult{Action: "accept", Content: map[string]any{"consent": word}}, nil
			}
			return &sdk.ElicitResult{Action: "cancel"}, nil
		}
	}
	session, err := sdk.NewClient(&sdk.Implementation{Name: "test"}, &options).Connect(t.Context(), to, &sdk.ClientSessionOptions{ProtocolVersion: version})
	Must(t, err)
	t.Cleanup(func() { _ = session.Close() }) // the server may be gone
	if got := session.InitializeResult().ProtocolVersion; got != version {
		t.Fatalf("the server speaks %s, not %s", got, version)
	}
	return &Session{session, t}
}

// Tools are the listed tools by name.
func (s *Session) Tools() map[string]*sdk.Tool {
	tools := map[string]*sdk.Tool{}
	for tool, err := range s.ClientSession.Tools(s.t.Context(), nil) {
		Must(s.t, err)
		tools[tool.Name] = tool
	}
	return tools
}

// Answer is a tool's result.
type Answer struct{ *sdk.CallToolResult }

// Text is what a model reads.
func (a Answer) Text() string { return a.Content[0].(*sdk.TextContent).Text }

// At is a part of the structured content, such as "asks.0.tool": a text as it is, anything else as JSON.
func (a Answer) At(path string) string {
	v := a.StructuredContent
	for name := range strings.SplitSeq(path, ".") {
		if items, ok := v.([]any); ok && int(name[0]-'0') < len(items) {
			v = items[name[0]-'0']
		} else {
			members, _ := v.(map[string]any)
			v = members[name]
		}
	}
	if text, ok := v.(string); ok {
		return text
	}
	text, _ := json.Marshal(v) // it was JSON before
	return string(text)
}

// Call calls a tool with arguments in JSON, which must succeed.
func (s *Session) Call(tool, arguments string) Answer {
	s.t.Helper()
	return s.Fails("", tool, arguments)
}

// Fails calls a tool that must fail with a code, and say what to do.
func (s *Session) Fails(code, tool, arguments string) Answer {
	s.t.Helper()
	result, err := s.CallTool(s.t.Context(), &sdk.CallToolParams{Name: tool, Arguments: json.RawMessage(arguments)})
	Must(s.t, err)
	a := Answer{result}
	if a.IsError != (code != "") || a.IsError && (a.At("error.code") != code || !strings.Contains(a.Text(), "What to do: ")) {
		s.t.Fatalf("%s %.300s: want the code %q, got\n%s", tool, arguments, code, a.Text())
	}
	if a.Text() == "" || a.StructuredContent == nil {
		s.t.Fatalf("%s lacks text or structured content: %+v", tool, result)
	}
	return a
}
