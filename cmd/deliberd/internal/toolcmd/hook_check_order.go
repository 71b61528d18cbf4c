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

// maxOrderChecks bounds the commands that are tried against all rules.
const maxOrderChecks = 50

// hiddenCommands describes the commands that a rule holds or denies, but that an earlier rule takes.
// That is no error, because the rule may still apply to other forms of the command.
func hiddenCommands(p *policy.Policy, dir string) (warnings []string) {
	earlier, checks := ruleIndex{}, 0
	for i, r := range p.Rules {
		earlier.add(i, r)
		if r.Then == policy.Allow || r.Then == policy.Defer || r.When != "" || r.Paths != nil || r.Does != nil {
			continue
		}
		for _, entry := range r.Commands {
			command, _, _ := strings.Cut(entry, "[")
			command = strings.TrimSpace(command)
			if strings.ContainsAny(command, "*<") || takerOf(earlier.narrow(p, command), r, command, dir) == nil {
				continue
			}
			if checks++; checks > maxOrderChecks {
				return append(warnings, "the order of the rules from "+r.Name+" on is not checked; correct the earlier ones first")
			}
			if taker := takerOf(p, r, command, dir); taker != nil {
				warnings = append(warnings, fmt.Sprintf("%s does not apply to %q, because %s comes first; move it up",
					r.Name, command, taker.Name))
			}
		}
	}
	return warnings
}

// takerOf returns the rule that gets a command in place of r, or nil if a rule as strict as r applies.
func takerOf(p *policy.Policy, r *policy.Rule, command, dir string) *policy.Rule {
	found := rulesOfCommand(p, command, dir)
	asStrict := func(other *policy.Rule) bool { return other.Then == policy.Deny || other.String() == r.String() }
	if len(found) == 0 || slices.ContainsFunc(found, asStrict) {
		return nil
	}
	return found[0]
}

// ruleIndex has the positions of rules by the text with which their commands begin. To try every command
// against every rule would take quadratic time.
type ruleIndex map[string][]int

func (x ruleIndex) add(position int, r *policy.Rule) {
	if r.Commands == nil {
		x[""] = append(x[""], position)
	}
	for _, entry := range r.Commands {
		start := strings.Join(strings.Fields(entry[:strings.IndexAny(entry+"[", "[*<")]), " ")
		x[start] = append(x[start], position)
	}
}

// narrow returns the policy with only those indexed rules that could take a command.
func (x ruleIndex) narrow(p *policy.Policy, command string) *policy.Policy {
	var positions []int
	command = strings.Join(strings.Fields(command), " ")
	for end := range len(command) + 1 {
		positions = append(positions, x[command[:end]]...)
	}
	slices.Sort(positions)
	narrowed := *p
	narrowed.Rules = nil
	for _, i := range slices.Compact(positions) {
		narrowed.Rules = append(narrowed.Rules, p.Rules[i])
	}
	return &narrowed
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
