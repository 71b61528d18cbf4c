package policy

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/machine"
)

// CheckKinds is [Policy.Check] for a hook or for deliberd exec. It refuses with unknown_tool or bad_policy.
func (p *Policy) CheckKinds() error {
	kinds := []string{agentcall.Shell, agentcall.Read, agentcall.Edit, agentcall.Fetch}
	rulesOf := map[string][]*Rule{}
	for _, r := range p.Rules {
		reached := func(tool string) bool {
			if rulesOf[tool] == nil {
				rulesOf[tool] = p.RulesOf(tool)
			}
			return slices.Contains(rulesOf[tool], r)
		}
		if r != p.unparsed && !slices.ContainsFunc(r.Tools, reached) {
			earlier := p.RulesOf(r.Tools[0])
			return machine.Refuse(CodeBadPolicy, "move it up, or remove it",
				"%s of the policy never applies, because %s comes first", r.Name, earlier[len(earlier)-1].Name)
		}
		for i, tool := range r.Tools {
			if slices.ContainsFunc(kinds, r.patterns[i].matches) {
				continue
			}
			if !strings.HasPrefix(tool, agentcall.MCP) && !strings.HasPrefix(tool, agentcall.Agent) {
				return machine.Refuse(CodeUnknownTool,
					"name shell, read, edit, fetch, mcp:SERVER:TOOL or agent:NAME, and put a command under `commands`",
					"%s of the policy names %+q, which is no kind of tool", r.Name, tool)
			}
			if why := neverCalled(tool); why != "" {
				return machine.Refuse(CodeUnknownTool, "correct the name",
					"%s of the policy names %+q, which matches no tool: %s", r.Name, tool, why)
			}
		}
	}
	return nil
}
