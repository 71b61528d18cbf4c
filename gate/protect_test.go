package gate_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/gate/transport"
)

func TestNoRequestReachesTheGatesFilesEvenThroughALinkMadeWhileItWaits(t *testing.T) {
	c, own, project := newCluster(t, 1), t.TempDir(), t.TempDir()
	p := guarding(twoOfThree)
	p.Protect = []string{policy.ProtectGate}
	l := newLab(t, gate.Config{Policy: p, Client: c.as("eve", client.Proven()), Files: &gate.Files{Own: []string{own}, Served: []string{project}}}).connect(nil)
	for _, path := range []string{filepath.Join(own, "key"), l.audit} {
		l.call(t.Context(), tool("read", fmt.Sprintf(`{"path":%q}`, path))).want(t, gate.CodeDenied, "is protected")
		if _, err := l.session.ReadResource(t.Context(), &mcp.ReadResourceParams{URI: "file://" + filepath.ToSlash(path)}); err == nil || !strings.Contains(err.Error(), "is protected") {
			t.Error(err)
		}
	}
	round, ended := l.propose(t.Context(), tool("write", `{"path":"later/policy.yaml"}`))
	if err := os.Symlink(own, filepath.Join(project, "later")); err != nil {
		t.Skip(err)
	}
	c.vote(t, round, "ada:yes ben:yes")
	(<-ended).want(t, gate.CodeDenied, "is protected")
	l.wantCalls(0)
}

func TestAPolicyWithholdsOrReplacesTheClientsRoots(t *testing.T) {
	t.Parallel()
	const request = `{"_meta":{"io.modelcontextprotocol/clientCapabilities":{"roots":{}}},"capabilities":{"roots":{"listChanged":true}},"inputResponses":{"r":{"roots":[{"uri":"file:///home"}]}}}`
	for roots, want := range map[string][2]string{
		"[]":           {`{"_meta":{"io.modelcontextprotocol/clientCapabilities":{}},"capabilities":{},`, `{"roots":[]}`},
		`["/srv/a b"]`: {`{"_meta":{"io.modelcontextprotocol/clientCapabilities":{"roots":{}}},"capabilities":{"roots":{}},`, `{"roots":[{"uri":"file:///srv/a%20b"}]}`},
	} {
		near, far := net.Pipe()
		server := transport.Streams(far, far)
		l := serve(t, gate.Config{DryRun: true, Policy: must(policy.Parse([]byte("{server: s, otherwise: deny, roots: " + roots + "}")))}, transport.Streams(near, near))
		go fmt.Fprintf(l.conn, `{"jsonrpc":"2.0","method":"notifications/roots/list_changed"}`+"\n"+`{"jsonrpc":"2.0","id":1,"method":"initialize","params":%s}`+"\n", request)
		if got := must(server.Read()).(*jsonrpc.Request); string(got.Params) != want[0]+`"inputResponses":{"r":`+want[1]+`}}` {
			t.Errorf("%s: the server gets %s %s", roots, got.Method, got.Params)
		}
		server.Write(&jsonrpc.Request{ID: must(jsonrpc.MakeID("r")), Method: "roots/list"})
		if got := must(server.Read()).(*jsonrpc.Response); string(got.Result) != want[1] {
			t.Errorf("%s: the roots are %s", roots, got.Result)
		}
	}
}

func TestAReadOnlyRuleAppliesOnlyWhileTheToolHasTheHint(t *testing.T) {
	t.Parallel()
	l := newLab(t, gate.Config{Client: offline(), Policy: must(policy.Parse([]byte("{server: s, otherwise: deny, rules: [{tools: [peek], read_only: true, then: allow}]}")))})
	list := func(readOnly bool) {
		l.AddTool(&mcp.Tool{Name: "peek", InputSchema: json.RawMessage(`{"type":"object"}`), Annotations: &mcp.ToolAnnotations{ReadOnlyHint: readOnly}},
			func(context.Context, *mcp.CallToolRequest) (*mcp.CallToolResult, error) {
				return &mcp.CallToolResult{}, nil
			})
	}
	list(true)
	l.connect(nil)
	l.call(t.Context(), tool("peek", `{}`)).want(t, "")
	list(false)
	l.call(t.Context(), tool("peek", `{}`)).want(t, gate.CodeDenied)
}
