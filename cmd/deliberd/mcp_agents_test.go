//go:build e2e

package main

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/codingagent"
)

func TestRealCodingAgentsReadResultsEscapedAndInWholePages(t *testing.T) {
	if !codingagent.Offline(t) {
		return
	}
	for _, agent := range codingagent.Agents[:2] { // Gemini CLI reads only the text
		t.Run(agent.Name, func(t *testing.T) {
			d := agentDesk{t, agent.NewHome(t)}
			d.do("gate", "init", "--", codingagent.Program("mcp-server-filesystem"), d.Project) // for its node
			defer d.do("gate", "stop")
			config := filepath.Join(d.Dir, ".local/share/deliberd/gate/deliberd.yaml")
			for id, text := range map[string]string{"small": `ls\u202e\u200b\udb40\udc41`, "large": strings.Repeat("q7 z ", 22_000)} {
				d.do("call", "agora.propose", fmt.Sprintf(`{"id":%q,"action":{"cmd":"%s"},"voters":["kim"],"quorum":{"type":"count","value":1}}`, id, text), "--config", config)
			}
			bin, _ := buildOnce() // d.do has built it
			args, _ := json.Marshal([]string{"mcp", "--tools", "core", "--config", config})
			d.Args = map[string][]string{
				"claude-code": {"--allowedTools", "mcp__deliberd", "--mcp-config", fmt.Sprintf(`{"mcpServers":{"deliberd":{"command":%q,"args":%s}}}`, bin, args)},
				"codex":       {"-c", fmt.Sprintf(`mcp_servers.deliberd={command=%q, args=%s, required=true, default_tools_approval_mode="approve"}`, bin, args)},
			}[agent.Name]
			turn := <-d.Start(t,
				codingagent.Call{Server: "deliberd", Tool: "agora_get", Arguments: map[string]any{"roundId": "kim/small"}},
				codingagent.Call{Server: "deliberd", Tool: "agora_get", Arguments: map[string]any{"roundId": "kim/large", "text_page": 2}})
			if turn.Err != nil || len(turn.Results) != 2 {
				t.Fatalf("%v, results %.300q\n%s", turn.Err, turn.Results, turn.Output)
			}
			if got := turn.Results[0]; strings.ContainsAny(got, "\u202e\u200b\U000e0041") || !strings.Contains(got, "u202e") {
				t.Errorf("the model reads %q", got)
			}
			if got := turn.Results[1]; !strings.Contains(got, "Page 2 of") || strings.Count(got, "q7 z") < 4000 || strings.Contains(got, "truncated") {
				t.Errorf("the model reads %d bytes: %.500s", len(got), got)
			}
		})
	}
}
