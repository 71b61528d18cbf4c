package policy

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
)

// Agents spell one MCP server differently: prod-db is prod_db in Codex, and plugin_data_prod-db from a plugin of Claude
// Code. Rules that hold or deny apply to every spelling. They only add to a call's own rules, because a similar name
// may also be another server.

const maxSpellings = 8

var (
	separators   = strings.NewReplacer("-", "_", ".", "_", " ", "_")
	pluginPrefix = lazyregexp.New(`^mcp:plugin_[^_:*]+_([^:*]+:)`)
)

// spellings lists the names that a tool may have in a rule. A plugin's own name may end at any underscore.
func spellings(tool string) []string {
	names := []string{separators.Replace(tool)}
	rest, more := strings.CutPrefix(tool, "mcp:plugin_")
	for more && len(names) < maxSpellings {
		if _, rest, more = strings.Cut(rest, "_"); strings.Contains(rest, ":") {
			names = append(names, agentcall.MCP+separators.Replace(rest))
		}
	}
	return names
}

// stopsRespelled reports whether the rule holds or denies an MCP tool under any spelling.
func (r *Rule) stopsRespelled(tool string) bool {
	return r.stops() && strings.HasPrefix(tool, agentcall.MCP) && slices.ContainsFunc(r.Tools, func(name string) bool {
		name = separators.Replace(pluginPrefix.ReplaceAllString(name, "mcp:$1"))
		return slices.ContainsFunc(spellings(tool), newWildcard(name, toolWildcards).matches)
	})
}

// respelled is the policy with [Rule.stopsRespelled] in force.
func (p *Policy) respelled() *Policy {
	loose := *p
	loose.respells = true
	return &loose
}

// addRespelled gives the parts of an MCP tool's call the rules that stop the tool under another spelling.
func (p *Policy) addRespelled(applying [][]*Rule, call DividedCall, arguments json.RawMessage) error {
	if !strings.HasPrefix(call.Tool, agentcall.MCP) {
		return nil
	}
	found, err := p.respelled().judgeOf(call, arguments).rulesOfParts()
	for i, rules := range found {
		applying[i] = append(applying[i], slices.DeleteFunc(rules, func(r *Rule) bool { return !r.stopsRespelled(call.Tool) })...)
	}
	return err
}
