package toolcmd

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
)

// hiddenCommands describes the commands that a rule holds or denies, but that an earlier rule takes.
// That is no error, because the rule may still apply to other forms of the command.
func hiddenCommands(p *policy.Policy, dir string) (warnings []string) {
	for _, r := range p.Rules {
		if r.Then == policy.Allow || r.Then == policy.Defer || r.When != "" || r.Paths != nil || r.Does != nil {
			continue
		}
		for _, entry := range r.Commands {
			command, _, _ := strings.Cut(entry, "[")
			if command = strings.TrimSpace(command); strings.ContainsAny(command, "*<") {
				continue
			}
			found := rulesOfCommand(p, command, dir)
			asStrict := func(other *policy.Rule) bool { return other.Then == policy.Deny || other.String() == r.String() }
			if len(found) > 0 && !slices.ContainsFunc(found, asStrict) {
				warnings = append(warnings, fmt.Sprintf("%s does not apply to %q, because %s comes first; move it up",
					r.Name, command, found[0].Name))
			}
		}
	}
	return warnings
}

func rulesOfCommand(p *policy.Policy, command, dir string) []*policy.Rule {
	call := agentcall.Payload{Dir: dir, Tool: "Bash", Input: map[string]any{"command": command}}.Call("", "")
	arguments, _ := json.Marshal(call.Arguments)   // they are strings
	applying, _ := p.RulesOfParts(call, arguments) // a condition that fails tells nothing about the order
	return slices.Concat(applying...)
}

// warnOfOrder warns of [hiddenCommands] in the current directory.
func (a *app) warnOfOrder(p *policy.Policy) {
	dir, err := os.Getwd()
	if err != nil {
		return
	}
	for _, warning := range hiddenCommands(p, dir) {
		a.Warn(warning)
	}
}
