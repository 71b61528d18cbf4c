package surface

import (
	"maps"
	"slices"
	"strings"
)

const (
	rootCommand = "command deliberd"
	// sampleAction is the action whose item keeps the fields that all actions share.
	sampleAction = "rpc agora.vote"
)

// Compact returns the surface without the facts that many items repeat. Only the root command keeps the global flags,
// and only one action keeps the fields around an action's body and result. A protocol's MCP tool returns the result of
// its method, so only the method keeps that.
func (s Surface) Compact() Surface {
	out := Surface{}
	for item, facts := range s {
		out[item] = maps.Clone(facts)
		maps.DeleteFunc(out[item], func(fact string, _ bool) bool {
			subject, _, _ := strings.Cut(fact, " ")
			if strings.HasPrefix(item, rootCommand+" ") {
				inherited := subject != "--version" // a subcommand with that flag has declared its own
				return inherited && maps.Equal(s[rootCommand].about(subject), facts.about(subject))
			}
			if isProtocolTool(item) {
				return strings.HasPrefix(subject, "result")
			}
			return item != sampleAction && facts["auth signature"] && isEnvelope(subject)
		})
	}
	return out
}

// about returns the facts about one subject.
func (f Facts) about(subject string) Facts {
	out := Facts{}
	for fact := range f {
		if strings.HasPrefix(fact, subject+" ") {
			out[fact] = true
		}
	}
	return out
}

func isProtocolTool(item string) bool {
	prefix, _, _ := strings.Cut(item, "_")
	return slices.Contains([]string{"mcp acp", "mcp agora", "mcp bounce", "mcp deliberatic"}, prefix)
}

// isEnvelope reports whether a field of an action's request or response is the same for all actions.
func isEnvelope(subject string) bool {
	return isParam(subject) && !strings.HasPrefix(subject, "params.body") ||
		strings.HasPrefix(subject, "result") && !strings.HasPrefix(subject, "result.result")
}
