package policy

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/sys/secret"
	"github.com/deliberd/deliberd/machine"
)

// Tool is a tool as its server lists it.
type Tool struct {
	Name        string          `json:"name"`
	InputSchema json.RawMessage `json:"inputSchema"`
	Annotations json.RawMessage `json:"annotations,omitempty"`
}

// ReadOnly reports whether the server marks the tool with readOnlyHint.
func (t Tool) ReadOnly() bool {
	var hints map[string]any
	return json.Unmarshal(t.Annotations, &hints) == nil && hints["readOnlyHint"] == true
}

// RulesOf lists the rules that can apply to calls of a tool, in order. The last one,
// and only that, has no condition, ReadOnly, Commands, Paths or Does.
func (p *Policy) RulesOf(tool string) []*Rule {
	var rules []*Rule
	for _, r := range p.Rules {
		if r.selects(tool) || p.respells && r.stopsRespelled(tool) {
			if rules = append(rules, r); r.condition == nil && !r.ReadOnly && !r.narrow() {
				return rules
			}
		}
	}
	return append(rules, &Rule{Name: "otherwise", Then: p.Otherwise})
}

// RulesFor is [Policy.RulesOf] for a tool as the server lists it now. The last rule, and
// only that, has no condition.
func (p *Policy) RulesFor(tool Tool) []*Rule {
	rules := slices.DeleteFunc(p.RulesOf(tool.Name), func(r *Rule) bool { return r.ReadOnly && !tool.ReadOnly() || r.narrow() })
	return rules[:1+slices.IndexFunc(rules, func(r *Rule) bool { return r.condition == nil })]
}

// Match finds the first rule that applies to a call, and the arguments that the server
// is to get: canonical JSON wherever a condition or a decision depends on them. It
// refuses with bad_arguments what the server could read otherwise than the policy does,
// arguments on which a condition fails, and, before anybody is asked to decide, arguments
// that do not match the tool's schema. Its errors quote no secret value.
func (p *Policy) Match(tool Tool, arguments json.RawMessage) (*Rule, json.RawMessage, error) {
	rules := p.RulesFor(tool)
	conditional, last := rules[:len(rules)-1], rules[len(rules)-1]
	if len(conditional) == 0 && last.Then != "" {
		return last, arguments, nil
	}
	const fix = "call the tool with arguments as its input schema describes them"
	secrets := secretPaths(secret.Names(p.SecretsOf(tool.Name)).Find(arguments))
	var args map[string]any
	text, err := canon.CanonicalizeIntegers(arguments)
	if err == nil {
		err = json.Unmarshal(text, &args)
	}
	if err != nil {
		return nil, nil, machine.Refuse(CodeBadArguments, fix, "the arguments cannot be judged: %s", secrets.detail(err))
	}
	s := tool.schema()
	if err := s.unambiguous("args", args, []any{s.resolve("#")}); err != nil {
		return nil, nil, machine.Refuse(CodeBadArguments, fix, "the arguments cannot be judged: %v", err)
	}
	rule := last
	for _, r := range conditional {
		holds, err := r.condition.holds(tool.Name, args)
		if err != nil {
			return nil, nil, machine.Refuse(CodeBadArguments, fix, "the condition of %s fails on these arguments: %s", r.Name, secrets.detail(err))
		}
		if holds {
			rule = r
			break
		}
	}
	if rule.Then == "" {
		if err := tool.validate(args, secrets); err != nil {
			return nil, nil, machine.Refuse(CodeBadArguments, fix, "the arguments do not match the tool's input schema: %v", err)
		}
	}
	return rule, text, nil
}

// Check holds the policy against a server's tools, since a rule that never applies lets
// through what it was meant to stop. It refuses with unknown_tool, unknown_argument, or
// bad_policy for a rule that earlier ones hide and for what only a hook can apply.
func (p *Policy) Check(tools []Tool) error {
	if p.defers() {
		return machine.Refuse(CodeBadPolicy, "write allow or deny in its place, or hold those calls",
			"the policy has `defer`, which leaves a call to a coding agent's own checks, and none follow an MCP gate")
	}
	if p.unparsed != nil || p.Git != nil {
		return machine.Refuse(CodeBadPolicy, "remove it",
			"the policy has `unparsed` or `git`, which only a hook and deliberd exec apply")
	}
	var names []string
	for _, t := range tools {
		names = append(names, t.Name)
	}
	for _, r := range p.Rules {
		if r.narrow() {
			return machine.Refuse(CodeBadPolicy, "use `when` for an MCP server's arguments",
				"%s of the policy has `commands`, `paths` or `does`, which only a hook and deliberd exec apply", r.Name)
		}
		for i, pattern := range r.patterns {
			if !r.Optional && !slices.ContainsFunc(names, pattern.matches) {
				return machine.Refuse(CodeUnknownTool, "correct the policy; the server has "+strings.Join(names, ", "), "%s of the policy names %q, and the server has no such tool", r.Name, r.Tools[i])
			}
		}
		reached := slices.DeleteFunc(slices.Clone(tools), func(t Tool) bool { return !slices.Contains(p.RulesOf(t.Name), r) })
		if len(reached) == 0 && !r.Optional {
			return machine.Refuse(CodeBadPolicy, "move it up: the first rule that matches a call applies", "%s of the policy never applies: earlier rules take all calls of its tools", r.Name)
		}
		if err := r.checkArguments(reached); err != nil {
			return err
		}
	}
	return nil
}

func (r *Rule) checkArguments(tools []Tool) error {
	declared := map[string]any{}
	for _, t := range tools {
		s := t.schema()
		found, _ := s.describing(map[string]any{}, []any{s.resolve("#")})
		for _, part := range found {
			maps.Copy(declared, schemaOf(part["properties"]))
		}
	}
	if r.condition == nil || len(declared) == 0 {
		return nil
	}
	for _, name := range r.condition.reads {
		if _, ok := declared[name]; !ok {
			return machine.Refuse(CodeUnknownArgument, "correct the policy; the arguments are "+strings.Join(slices.Sorted(maps.Keys(declared)), ", "),
				"%s of the policy reads args.%s, which none of its tools takes", r.Name, name)
		}
	}
	return nil
}
