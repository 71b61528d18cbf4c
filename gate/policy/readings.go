package policy

import (
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
)

// A call can be read in more than one way: by the agent's own name for its tool, and by the command
// that an MCP tool takes. Such a reading adds the rules that hold or deny it.

// selects reports whether the rule's tools include this one.
func (r *Rule) selects(tool string) bool {
	return slices.ContainsFunc(r.patterns, func(w wildcard) bool { return w.matches(tool) })
}

// rulesOfReadings is [Policy.RulesOfParts] before any rule stands in for another.
func (p *Policy) rulesOfReadings(call DividedCall, arguments json.RawMessage) ([][]*Rule, error) {
	own, line, hasLine := agentcall.Line(call)
	applying, err := p.judgeOf(own, arguments).readWithAnswers((*judge).rulesOfParts)
	if err != nil {
		return nil, err
	}
	if err := p.addRespelled(applying, own, arguments); err != nil {
		return nil, err
	}
	if alias := agentcall.Alias(call); alias != "" {
		if err := p.judgeOf(own, arguments).addAlias(applying, alias); err != nil {
			return nil, err
		}
	}
	if !hasLine {
		return applying, nil
	}
	arguments, _ = json.Marshal(line.Arguments) // they are texts
	ofLine, err := p.judgeOf(line, arguments).readWithAnswers(func(j *judge) ([][]*Rule, error) {
		return j.stoppingLineOf(call.Tool)
	})
	if err != nil {
		return nil, err
	}
	ofTool := applying[0] // they get the command too, so that a standing approval is only for such a command
	for _, rules := range ofLine {
		applying = append(applying, slices.Concat(ofTool, rules))
	}
	return applying, nil
}

// stoppingLineOf lists the rules that hold or deny each part of the shell line that another tool takes.
func (j *judge) stoppingLineOf(tool string) ([][]*Rule, error) {
	applying, err := j.rulesOfParts()
	for i, rules := range applying {
		applying[i] = slices.DeleteFunc(rules, func(r *Rule) bool {
			if r.narrow() {
				_, touches := j.compare(r, j.piece(i))
				return !r.stops() || !touches
			}
			return !r.stops() || !r.selects(agentcall.Shell) || r.selects(tool)
		})
	}
	return applying, err
}

// addAlias gives all parts the first rule for the call's alias, unless it is a pattern for both of the
// call's names. One that passes the call counts only for a tool that has merely been renamed, and
// only in place of the rule for all other calls.
func (j *judge) addAlias(applying [][]*Rule, alias string) error {
	rules, err := j.candidates(alias, nil)
	if err != nil {
		return err
	}
	first := rules[slices.IndexFunc(rules, func(r *Rule) bool { return !r.narrow() })]
	if !slices.Contains(first.Tools, alias) && (!first.selects(alias) || first.selects(j.call.Tool)) {
		return nil
	}
	renamed := !slices.Contains([]string{agentcall.Shell, agentcall.Read, agentcall.Edit, agentcall.Fetch}, j.call.Tool)
	for i := range applying {
		switch {
		case first.stops():
			applying[i] = append(applying[i], first)
		case renamed:
			general := func(r *Rule) bool { return r.Tools == nil || r.selects(alias) && !r.narrow() }
			applying[i] = append(slices.DeleteFunc(applying[i], general), first)
		}
	}
	return nil
}
