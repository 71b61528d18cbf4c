package gate_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/base/canon"
)

func TestASecretReachesOnlyTheServerAndARestartedGateTakesItsCallOver(t *testing.T) {
	c := newCluster(t, 1)
	var log bytes.Buffer
	cfg := gate.Config{
		Policy: guarding("takeover: true, secrets: [password], " + twoOfThree), Client: c.as("eve", client.Proven()),
		SecretsKey: filepath.Join(t.TempDir(), "key"), Log: slog.New(slog.NewTextHandler(&log, nil)),
	}
	const arguments = `{"login":{"password":"hunter2"},"path":"a"}`
	first := newLab(t, cfg).connect(nil)
	ctx, cancel := context.WithCancel(t.Context())
	round, ended := first.propose(ctx, tool("write", arguments))
	cancel()
	<-ended
	first.stop()
	c.vote(t, round, "ada:yes ben:yes")

	second := newLab(t, cfg).connect(nil)
	ctx, cancel = context.WithCancel(t.Context())
	other, ended := second.propose(ctx, tool("write", strings.Replace(arguments, "2", "3", 1)))
	cancel()
	if <-ended; other == round {
		t.Fatal("another password has taken over the approval")
	}
	decision := second.call(t.Context(), tool("write", arguments)).want(t, "").decision
	second.stop()
	if second.wantCalls(1); string(second.called()[0].Arguments) != arguments || decision.Subject != round {
		t.Errorf("%s under %s", second.called()[0].Arguments, decision.Subject)
	}
	action := must(client.Query(t.Context(), c.as("ada"), agora.QueryGet, agora.GetParams{RoundID: round})).Proposal.Action
	audit := string(must(os.ReadFile(first.audit))) + string(must(os.ReadFile(second.audit)))
	key := strings.TrimSpace(string(must(os.ReadFile(cfg.SecretsKey))))
	if all := string(action) + audit + log.String(); strings.Contains(all, "hunter") || strings.Contains(all, key) {
		t.Error(all)
	}
	if !strings.Contains(audit, `"tool_call":`+string(action)) || fmt.Sprintf("%x", canon.Hash(action)) != decision.CallHash {
		t.Errorf("the audit lacks the approved call %s", action)
	}
}

func TestNoRefusedOrMalformedCallLeavesItsSecretInTheAuditOrAnError(t *testing.T) {
	t.Parallel()
	l := newLab(t, gate.Config{Client: offline(), Policy: must(policy.Parse([]byte(`{server: s, otherwise: deny, secrets: [password], rules: [
		{tools: [read], when: "has(args.password) && args.password == 'hunter2'", then: allow},
		{tools: [read], when: "args.password.within('/srv')", then: allow},
		{tools: [login], secrets: [pin], ` + twoOfThree + `},
		{tools: [write], audit_arguments: false, when: "args.path.within('/srv')", then: allow}]}`)))})
	l.AddTool(&mcp.Tool{Name: "login", InputSchema: json.RawMessage(`{"type":"object","properties":{"password":{"pattern":"^x"},"pin":{"maximum":9},"user":{"pattern":"^x"}}}`)}, nil)
	l.AddTool(&mcp.Tool{Name: "read", InputSchema: json.RawMessage(`{"type":"object"}`)}, func(context.Context, *mcp.CallToolRequest) (*mcp.CallToolResult, error) {
		return &mcp.CallToolResult{}, nil
	})
	l.connect(nil)
	for _, c := range []struct{ tool, arguments, code, text string }{
		{"read", `{"password":"hunter2"}`, "", ""},
		{"read", `{"password":"~hunter2"}`, "bad_arguments", "left out"},
		{"wipe", `{"a":[{"password":"hunter2"}]}`, "denied", ""},
		{"wipe", `{"a":{"password":"hunter2"},"a":1}`, "denied", ""},
		{"Login", `{"pin":"hunter2"}`, "rpc", "no tool"},
		{"login", `"password=hunter2"`, "rpc", "no JSON object"},
		{"login", `{"password":"hunter2","pin":4242424242,"user":"kim"}`, "bad_arguments", `'/pin': the secret value fails "maximum"; at '/user': 'kim'`},
		{"login", `{"pin":42424242424242424242}`, "bad_arguments", "cannot be judged"},
		{"login", `{"note":"hidden:hmac-sha256:` + strings.Repeat("0", 64) + `"}`, "bad_arguments", "send the real value"},
	} {
		if o := l.call(t.Context(), tool(c.tool, c.arguments)).want(t, c.code, c.text); strings.Contains(o.text, "hunter2") || strings.Contains(o.text, "4242") {
			t.Error(o.text)
		}
	}
	l.call(t.Context(), tool("write", `{"path":"/srv/hunter2"}`)).want(t, "")
	l.call(t.Context(), tool("write", `{"path":"~hunter2"}`)).want(t, "bad_arguments")
	large := `{"password":"hunter2","text":"` + strings.Repeat("x", 70_000) + `"}`
	l.call(t.Context(), tool("wipe", large)).want(t, "denied")
	audit := string(must(os.ReadFile(l.audit)))
	for _, leak := range []string{"hunter2", "4242424242", strings.Repeat("0", 64), fmt.Sprintf("%x", canon.Hash([]byte(large)))} {
		if strings.Contains(audit, leak) {
			t.Errorf("%s is in the audit:\n%s", leak, audit)
		}
	}
}

func TestArgumentsThatDifferFromTheApprovedOnesAreNotForwarded(t *testing.T) {
	g := must(gate.New(gate.Config{DryRun: true, Policy: guarding("secrets: [password], " + twoOfThree)}))
	for sent, want := range map[string]bool{`{"password":"a"}`: true, `{"password":"b"}`: false} {
		if err := g.CheckApproved("write", `{"password":"a"}`, sent); (err == nil) != want {
			t.Errorf("%s: %v", sent, err)
		}
	}
}
