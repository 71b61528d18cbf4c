package protocols

import (
	"slices"

	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/machine"
)

// core are the tools of [mcp.CoreProfile] besides the three that are always there: those that
// open a decision, answer a request in it, and wait for its outcome. Some clients take only 40
// tools from all their servers, and models choose worse from long lists.
var core = []string{
	"deliberatic_open_round", "deliberatic_submit_position", "deliberatic_challenge", "deliberatic_support", "deliberatic_add_evidence",
	"deliberatic_done", "deliberatic_decline", "deliberatic_resolve", "deliberatic_confirm", "deliberatic_review", "deliberatic_get",
	"acp_submit", "acp_respond", "acp_resolve", "acp_get",
	"agora_propose", "agora_vote", "agora_veto", "agora_evaluate", "agora_get",
	"bounce_pass", "bounce_get",
}

// offer says who is offered a tool.
func offer(tool string, kinds ...machine.PrincipalKind) []mcp.ToolOption {
	if slices.Contains(core, tool) {
		return []mcp.ToolOption{mcp.For(kinds...), mcp.Core()}
	}
	return []mcp.ToolOption{mcp.For(kinds...)}
}
