package agentcall

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/machine"
)

const (
	fromCursor  = `"hook_event_name":"preToolUse","cursor_version":"3","cwd":"","workspace_roots":["/p"]`
	fromVSCode  = `"hook_event_name":"PreToolUse","timestamp":"2026-01-01T00:00:00Z","tool_use_id":"t","cwd":"/p"`
	fromCopilot = `"hook_event_name":"PreToolUse","timestamp":"2026-01-01T00:00:00Z","cwd":"/p"`
	fromAgent   = `"hook_event_name":"PreToolUse","cwd":"/p"`
)

func sentCall(t *testing.T, agent, fields, tool, input string) Call {
	t.Helper()
	p, err := ParsePayload([]byte(`{` + fields + `,"tool_name":"` + tool + `","tool_input":` + input + `}`))
	if err != nil {
		t.Fatalf("%s %s: %v", tool, input, err)
	}
	return p.Call(agent, "")
}

func anyOpaque(c Call) bool {
	return slices.ContainsFunc(c.Parts, func(p Part) bool { return p.Opaque })
}

func TestEveryToolThatTakesACommandShowsIt(t *testing.T) {
	for _, tc := range []struct {
		fields, tool, input, kind, alias string
		opaque                           bool
	}{
		{fromAgent, "Bash", `{"command":"git push"}`, Shell, "", false},
		{fromAgent, "Bash", `{"command":"ls","cmd":"git push"}`, Shell, "", false},
		{fromAgent, "Monitor", `{"command":"git push"}`, Shell, "agent:Monitor", false},
		{fromAgent, "exec_command", `{"cmd":"git push"}`, Shell, "agent:exec_command", false},
		{fromAgent, "exec_command", `{"cmd":"git push","shell":"/bin/fish"}`, Shell, "agent:exec_command", true},
		{fromAgent, "shell", `{"command":["git","push"]}`, Shell, "agent:shell", false},
		{fromAgent, "PowerShell", `{"command":"if ($ok) { $out = Git.exe 'push' }"}`, Shell, "agent:PowerShell", true},
		{fromAgent, "NewTool", `{"command":"git","args":["push"]}`, Shell, "agent:NewTool", true},
		{fromCursor, "Shell", `{"command":"git push","cwd":""}`, Shell, "agent:Shell", false},
		{fromVSCode, "run_in_terminal", `{"command":"git push"}`, Shell, "agent:run_in_terminal", false},
		{fromVSCode, "new_task", `{"task":{"command":"git","args":["push"]}}`, Shell, "agent:new_task", true},
		{fromCopilot, "Bash", `"{\"command\":\"git push\"}"`, Shell, "", false},
		{fromAgent, "mcp__box__run", `{"script":"git push"}`, "mcp:box:run", "", false},
		{fromCursor, "MCP:run", `{"cmd":"git push"}`, "mcp:unknown:run", "agent:MCP:run", false},
		{fromVSCode, "mcp_box_run_it", `{"command":"git push"}`, "mcp:box:run_it", "agent:mcp_box_run_it", false},
	} {
		c := sentCall(t, "claude-code", tc.fields, tc.tool, tc.input)
		i := slices.IndexFunc(c.Parts, func(p Part) bool { return slices.Equal(p.Words, []string{"git", "push"}) })
		if c.Tool != tc.kind || Alias(c) != tc.alias || anyOpaque(c) != tc.opaque || i < 0 {
			t.Errorf("%s %s: %+v", tc.tool, tc.input, c)
			continue
		}
		own, line, divided := Line(c)
		if divided != (tc.kind != Shell) || About(c.Parts[i]).Wrapped != divided {
			t.Errorf("%s: only the command of an MCP tool is wrapped: %+v", tc.tool, c)
		}
		if divided && (len(own.Parts) != 1 || line.Tool != Shell || line.Arguments["command"] != "git push") {
			t.Errorf("%s is divided into %+v and %+v", tc.tool, own, line)
		}
	}
}

func TestOtherToolsKeepTheirNamesWithoutCodexsNamespace(t *testing.T) {
	for _, tc := range []struct{ agent, tool, input, name, alias string }{
		{"codex", "collaborationspawn_agent", `{}`, "agent:spawn_agent", "agent:collaborationspawn_agent"},
		{"codex", "clocksleep", `{}`, "agent:sleep", "agent:clocksleep"},
		{"codex", "clock", `{}`, "agent:clock", ""},
		{"gemini", "clocksleep", `{}`, "agent:clocksleep", ""},
		{"claude-code", "Monitor", `{"ws":{"url":"wss://a.example"}}`, "agent:Monitor", ""},
		{"claude-code", "Workflow", `{"script":"await agent('x')"}`, "agent:Workflow", ""},
		{"claude-code", "create_file", `{"filePath":"/p/a"}`, "agent:create_file", ""},
	} {
		if c := sentCall(t, tc.agent, fromAgent, tc.tool, tc.input); c.Tool != tc.name || Alias(c) != tc.alias {
			t.Errorf("%s's %s is %q and %q", tc.agent, tc.tool, c.Tool, Alias(c))
		}
	}
}

func TestARequestToLeaveTheSandboxIsSeen(t *testing.T) {
	for field, want := range map[string]bool{
		`"dangerouslyDisableSandbox":true`:          true,
		`"dangerouslyDisableSandbox":"true"`:        true,
		`"dangerouslyDisableSandbox":false`:         false,
		`"sandbox_permissions":"require_escalated"`: true,
		`"sandbox_permissions":"use_default"`:       false,
		`"additional_permissions":{"network":true}`: true,
		`"additional_permissions":{}`:               false,
		`"requestUnsandboxedExecution":true`:        true,
		`"required_permissions":["all"]`:            true,
		`"required_permissions":[]`:                 false,
	} {
		if got := Unsandboxed(sentCall(t, "codex", fromAgent, "Bash", `{"command":"ls",`+field+`}`)); got != want {
			t.Errorf("%s: %v", field, got)
		}
	}
}

func TestEditorsAreNamedAndTheirFilesAreFound(t *testing.T) {
	const patch = `*** Begin Patch\n*** Add File: /q/a\n*** End Patch`
	gemini := `"hook_event_name":"BeforeTool","timestamp":"2026-01-01T00:00:00Z","cwd":"/p"`
	for _, tc := range []struct {
		fields, tool, input, agent, kind, path string
		opaque                                 bool
	}{
		{fromCursor, "Read", `{"file_path":"a"}`, Cursor, Read, "/p/a", false},
		{fromCursor, "Delete", `{"file_path":"/q/a"}`, Cursor, Edit, "/q/a", false},
		{fromCursor, "Glob", `{"target_directory":"/q","glob_pattern":"*"}`, Cursor, Read, "/q", false},
		{fromCursor + `,"cwd":"/q"`, "Read", `{"file_path":"a"}`, Cursor, Read, "/q/a", false},
		{fromVSCode, "read_file", `{"filePath":"/q/a"}`, VSCode, Read, "/q/a", false},
		{fromVSCode, "grep_search", `{"query":"x"}`, VSCode, Read, "/p", false},
		{fromVSCode, "multi_replace_string_in_file", `{"replacements":[{"filePath":"/q/a"}]}`, VSCode, Edit, "/q/a", false},
		{fromVSCode, "apply_patch", `{"input":"` + patch + `"}`, VSCode, Edit, "/q/a", false},
		{fromCopilot, "Edit", `"` + patch + `"`, Copilot, Edit, "/q/a", false},
		{fromCopilot + `,"permission_mode":"auto"`, "Read", `{"file_path":"a"}`, "own", Read, "/p/a", false},
		{gemini, "read_file", `{"file_path":"a"}`, "own", Read, "/p/a", false},
		{fromAgent, "read_file", `{"filePath":"/q/a"}`, "own", Read, "/q/a", true},
		{fromAgent, "Write", `{"to":{"name":".env"}}`, "own", Edit, "/p/.env", true},
	} {
		c := sentCall(t, "own", tc.fields, tc.tool, tc.input)
		found := slices.ContainsFunc(c.Parts, func(p Part) bool { return slices.Contains(p.Paths, tc.path) })
		if c.Arguments["agent"] != tc.agent || c.Tool != tc.kind || c.Project != "/p" || !found || anyOpaque(c) != tc.opaque {
			t.Errorf("%s %s: %+v", tc.tool, tc.input, c)
		}
		if tc.opaque && !Unfamiliar(c) {
			t.Errorf("%s %s: its arguments are not searched for protected files", tc.tool, tc.input)
		}
	}
	c := sentCall(t, "own", fromVSCode, "fetch_webpage", `{"urls":["https://a.example/x"],"query":"y"}`)
	if c.Tool != Fetch || !slices.Equal(c.Parts[0].Words, []string{"a.example"}) {
		t.Errorf("%+v", c)
	}
}

func TestAnInputThatCannotBeReadIsRefusedWithItsCause(t *testing.T) {
	with := func(input string) string { return `{"cwd":"/p","tool_name":"Write","tool_input":` + input + `}` }
	nested, _ := json.Marshal(`{"a":[` + strings.Repeat("1,", maxValues) + `1]}`)
	for _, tc := range [][2]string{
		{"\ufeff" + with(`{}`), ""},
		{with(`{"content":"` + strings.Repeat(`\",`, maxValues+1) + `"}`), ""},
		{`{"hook_event_name":"SessionStart","source":"clear"}`, ""},
		{with(`{"content":"` + strings.Repeat("a", maxPayload+4096) + `"}`), "limit of 8 MiB"},
		{with(`{"a":[` + strings.Repeat("{},", maxValues) + `1]}`), "100000 JSON values"},
		{`{"cwd":"/p","toolName":"view","toolArgs":` + string(nested) + `}`, "100000 JSON values"},
		{`{"cwd":"/p","tool_name":"Bash","tool_input":{"command":"` + strings.Repeat("a", maxCommand+1) + `"}}`, "limit of 1 MiB"},
		{with(`"text"`), "not a JSON object"},
		{with(`[]`), "not a JSON object"},
		{`{"cursor_version":"3","cwd":"","workspace_roots":[],"tool_name":"Read"}`, "absolute cwd"},
	} {
		text, want := tc[0], tc[1]
		in := strings.NewReader(text)
		_, err := ReadPayload(in)
		refusal, refused := machine.IsRefusal(err)
		if (err != nil) != (want != "") || err != nil && (!refused || !strings.Contains(refusal.Message, want)) || in.Len() > 0 {
			t.Errorf("%.80s: %v with %d bytes unread, want %q", text, err, in.Len(), want)
		}
	}
}

func FuzzPayload(f *testing.F) {
	f.Add(`{"cwd":"/p","tool_name":"apply_patch","tool_input":{"command":"*** Begin Patch\n*** Add File: a\n*** End Patch"}}`)
	f.Add(`{"cwd":"/p","tool_name":"web_fetch","tool_input":{"prompt":"https://a.example"},"mcp_context":{}}`)
	f.Add(`{"cwd":"/p","tool_name":"mcp__a__b","tool_input":{"paths":["/a",1],"cmd":["a","b"]}}`)
	f.Add(`{"cwd":"/p","tool_name":"PowerShell","tool_input":{"command":"$a = b; c | d"}}`)
	f.Add(`{"cwd":"/p","toolName":"edit","toolArgs":"{\"replacements\":[{\"filePath\":\"a\"}]}"}`)
	f.Add(`{` + fromCursor + `,"tool_name":"Shell","tool_input":{"command":"a","required_permissions":["all"]}}`)
	f.Fuzz(func(t *testing.T, text string) {
		p, err := ParsePayload([]byte(text))
		globs := strings.ContainsAny(strings.Join(commandsIn(p.Input, "command", "cmd", "script"), ""), "*?[")
		if err != nil || globs || !filepath.IsAbs(p.Dir) { // a glob would read this machine's directories
			return
		}
		c := p.Call("codex", "")
		own, line, _ := Line(c)
		if c.Tool == "" || len(own.Parts) == 0 || len(own.Parts)+len(line.Parts) != len(c.Parts) || c.Arguments == nil {
			t.Fatalf("%+v", c)
		}
	})
}
