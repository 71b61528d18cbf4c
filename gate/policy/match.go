package policy

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/google/jsonschema-go/jsonschema"

	"github.com/deliberd/deliberd/internal/canon"
	"github.com/deliberd/deliberd/machine"
)

// Tool is a tool as its server lists it.
type Tool struct {
	Name        string          `json:"name"`
	InputSchema json.RawMessage `json:"inputSchema"`
}

// schema is the tool's input schema; one that cannot be read declares nothing.
func (t Tool) schema() *jsonschema.Schema {
	s := &jsonschema.Schema{}
	if json.Unmarshal(t.InputSchema, s) != nil {
		return &jsonschema.Schema{}
	}
	return s
}

// RulesOf lists the rules that can apply to calls of a tool, in order. The last one,
// and only that, has no condition.
func (p *Policy) RulesOf(tool string) []*Rule {
	var rules []*Rule
	for _, r := range p.Rules {
		if slices.ContainsFunc(r.patterns, func(p *regexp.Regexp) bool { return p.MatchString(tool) }) {
			if rules = append(rules, r); r.condition == nil {
				return rules
			}
		}
	}
	return append(rules, &Rule{Name: "otherwise", Then: p.Otherwise})
}

// Match finds the first rule that applies to a call, and the arguments that the server
// is to get: canonical JSON wherever a condition or a decision depends on them. It
// refuses with bad_arguments what the server could read otherwise than the policy does,
// and arguments on which a condition fails.
func (p *Policy) Match(tool Tool, arguments json.RawMessage) (*Rule, json.RawMessage, error) {
	rules := p.RulesOf(tool.Name)
	conditional, last := rules[:len(rules)-1], rules[len(rules)-1]
	if len(conditional) == 0 && last.Then != "" {
		return last, arguments, nil
	}
	const fix = "call the tool with arguments as its input schema describes them"
	var args map[string]any
	text, err := canon.CanonicalizeIntegers(arguments)
	if err == nil {
		err = json.Unmarshal(text, &args)
	}
	if err == nil {
		err = unambiguous("args", args, tool.schema())
	}
	if err != nil {
		return nil, nil, machine.Refuse(CodeBadArguments, fix, "the arguments cannot be judged: %v", err)
	}
	for _, r := range conditional {
		holds, err := r.condition.holds(tool.Name, args)
		if err != nil {
			return nil, nil, machine.Refuse(CodeBadArguments, fix, "the condition of %s fails on these arguments: %v", r.Name, err)
		}
		if holds {
			return r, text, nil
		}
	}
	return last, text, nil
}

// unambiguous refuses what lenient servers read otherwise than it is written: a member
// in another case than the declared one, and a value of another type, such as "true" for true.
func unambiguous(at string, value any, s *jsonschema.Schema) error {
	if s == nil {
		s = &jsonschema.Schema{}
	}
	if !hasType(s, value) {
		return fmt.Errorf("%.200s is not of the declared type", at)
	}
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			if err := unambiguous(at+"[]", item, s.Items); err != nil {
				return err
			}
		}
	case map[string]any:
		spelling := map[string]string{}
		for name := range s.Properties {
			spelling[fold(name)] = name
		}
		for name, member := range value {
			if other, taken := spelling[fold(name)]; taken && s.Properties[name] == nil && other != name {
				return fmt.Errorf("%.64q and %.64q differ in case only", name, other)
			}
			spelling[fold(name)] = name
			if err := unambiguous(fmt.Sprintf("%.200s.%.64s", at, name), member, s.Properties[name]); err != nil {
				return err
			}
		}
	}
	return nil
}

func fold(name string) string { return strings.ToLower(strings.ToUpper(name)) }

// hasType reports whether a schema, or one of its alternatives, allows the type of a value.
func hasType(s *jsonschema.Schema, value any) bool {
	if alternatives := slices.Concat(s.AnyOf, s.OneOf); len(alternatives) > 0 {
		return slices.ContainsFunc(alternatives, func(a *jsonschema.Schema) bool { return a == nil || hasType(a, value) })
	}
	allows := func(name string) bool {
		return s.Type == name || slices.Contains(s.Types, name) || s.Type == "" && len(s.Types) == 0
	}
	switch value.(type) {
	case bool:
		return allows("boolean")
	case float64:
		return allows("number") || allows("integer")
	case string:
		return allows("string")
	case []any:
		return allows("array")
	case map[string]any:
		return allows("object")
	}
	return allows("null")
}

// Check holds the policy against a server's tools, since a rule that never applies lets
// through what it was meant to stop. It refuses with unknown_tool, unknown_argument, or
// bad_policy for a rule that earlier ones hide.
func (p *Policy) Check(tools []Tool) error {
	var names []string
	for _, t := range tools {
		names = append(names, t.Name)
	}
	for _, r := range p.Rules {
		for i, pattern := range r.patterns {
			if !slices.ContainsFunc(names, pattern.MatchString) {
				return machine.Refuse(CodeUnknownTool, "correct the policy; the server has "+strings.Join(names, ", "), "%s of the policy names %q, and the server has no such tool", r.Name, r.Tools[i])
			}
		}
		reached := slices.DeleteFunc(slices.Clone(tools), func(t Tool) bool { return !slices.Contains(p.RulesOf(t.Name), r) })
		if len(reached) == 0 {
			return machine.Refuse(CodeBadPolicy, "move it up: the first rule that matches a call applies", "%s of the policy never applies: earlier rules take all calls of its tools", r.Name)
		}
		if err := r.checkArguments(reached); err != nil {
			return err
		}
	}
	return nil
}

func (r *Rule) checkArguments(tools []Tool) error {
	declared := map[string]*jsonschema.Schema{}
	for _, t := range tools {
		maps.Copy(declared, t.schema().Properties)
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
