package integration

import (
	"strings"
	"testing"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/api/mcp/mcptest"
	"github.com/deliberd/deliberd/api/mcp/protocols"
)

const proposeTo = `{"action":{"cmd":"%s"},"voters":["ada"],"quorum":{"type":"count","value":1}}`

func TestAModelGetsStructuredContentEscapedAndPagedAndAProgramGetsItExact(t *testing.T) {
	l := start(t)
	program := mcptest.Connect(t, l.HTTP("ada"), mcptest.Stateless, nil)
	const hidden = "ls\u202e\u200b\U000e0041"
	long := strings.Repeat("x", 109_000)
	small, large := program.Call("agora_propose", f(proposeTo, hidden)).At("roundId"), program.Call("agora_propose", f(proposeTo, long)).At("roundId")
	is(t, program.Call("agora_get", f(`{"roundId":%q}`, small)), "proposal.action.cmd", hidden)
	is(t, program.Call("agora_get", f(`{"roundId":%q,"text_page":2}`, large)), "proposal.action.cmd", long)
	for name, version := range map[string]string{"claude-code": mcptest.Stateless, "codex-mcp-client": "2025-06-18"} {
		session, err := sdk.NewClient(&sdk.Implementation{Name: name}, nil).Connect(t.Context(), l.HTTP("ada"), &sdk.ClientSessionOptions{ProtocolVersion: version})
		must(t, err)
		defer session.Close()
		get := func(round string, page int) mcptest.Answer {
			arguments := map[string]any{"roundId": round}
			if page > 0 {
				arguments["text_page"] = page
			}
			result, err := session.CallTool(t.Context(), &sdk.CallToolParams{Name: "agora_get", Arguments: arguments})
			must(t, err)
			return mcptest.Answer{CallToolResult: result}
		}
		is(t, get(small, 0), "proposal.action.cmd", `ls\u202e\u200b\udb40\udc41`)
		for page, want := range []string{"text_page", "Page 1 of", "Page 2 of"} {
			a := get(large, page)
			if has(t, a.Text(), want); a.StructuredContent != nil || len(a.Text()) > 30_000 {
				t.Errorf("%s: page %d has %d bytes, or structured content", name, page, len(a.Text()))
			}
		}
		for tool, err := range session.Tools(t.Context(), nil) {
			if must(t, err); tool.OutputSchema != nil {
				t.Errorf("%s: %s promises structured content", name, tool.Name)
			}
		}
	}
	if program.Tools()["agora_get"].OutputSchema == nil {
		t.Error("a program gets no output schema")
	}
}

func TestAdviceNamesNoToolThatIsSwitchedOff(t *testing.T) {
	p := &mcp.Participant{Credential: "ada", Client: start(t).As("ada"), Toolsets: []string{mcp.CoreProfile}}
	ada := mcptest.Connect(t, mcptest.Stdio(t, mcp.New(mcp.Config{Toolsets: protocols.Toolsets()}), p), mcptest.Stateless, nil)
	if fix := ada.Fails("not_found", "agora_get", `{"roundId":"ada/none"}`).At("error.fix"); strings.Contains(fix, "agora_list") || !strings.Contains(fix, "tool set agora") {
		t.Error(fix)
	}
}

func TestAFloodDoesNotHideARequestFromTheFirstRowsOfTheInbox(t *testing.T) {
	ada, ben, cyd := agents(t, start(t))
	for range 3 {
		ben.Call("agora_propose", f(proposeTo, "flood"))
	}
	cyd.Call("agora_propose", f(proposeTo, "wanted"))
	box := ada.Call("agent_inbox", `{"limit":2}`)
	is(t, box, "asks.1.from", "cyd")
	is(t, box, "omitted", "2")
}
