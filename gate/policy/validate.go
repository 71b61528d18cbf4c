package policy

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/dlclark/regexp2"
	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/santhosh-tekuri/jsonschema/v6/kind"
)

const (
	schemaURL   = "https://tool.invalid/input" // only a name: nothing is loaded
	maxProblems = 5
	patternTime = time.Second
)

// CheckSchema says why arguments cannot be checked against all of the tool's input schema.
// They are then checked against its local parts, or at least for their declared types.
func (t Tool) CheckSchema() error {
	_, err := t.compile()
	return err
}

// validate checks arguments against as much of the tool's schema as can be used.
func (t Tool) validate(args map[string]any, secrets secretPaths) error {
	compiled, _ := t.compile() // CheckSchema reports it
	if compiled == nil {
		return nil
	}
	invalid, ok := errors.AsType[*jsonschema.ValidationError](compiled.Validate(args))
	if !ok {
		return nil
	}
	problems := slices.Compact(slices.Sorted(slices.Values(leaves(invalid, secrets))))
	if len(problems) == 0 {
		return nil
	}
	return errors.New(strings.Join(problems[:min(len(problems), maxProblems)], "; "))
}

// leaves lists what is wrong, without the keywords that only combine others.
func leaves(e *jsonschema.ValidationError, secrets secretPaths) (problems []string) {
	for _, cause := range e.Causes {
		problems = append(problems, leaves(cause, secrets)...)
	}
	switch _, cycle := e.ErrorKind.(*kind.RefCycle); {
	case len(e.Causes) > 0 || cycle: // a cycle is the schema's fault
		return problems
	case secrets.cover(e.InstanceLocation):
		return []string{fmt.Sprintf("at '/%.200s': the secret value fails %q", strings.Join(e.InstanceLocation, "/"), strings.Join(e.ErrorKind.KeywordPath(), "/"))}
	}
	return []string{fmt.Sprintf("%.300s", e.Error())}
}

// compile returns both a schema and an error if it had to leave out remote references.
func (t Tool) compile() (*jsonschema.Schema, error) {
	s := t.schema()
	if s == nil {
		return nil, errors.New("it is not a JSON object")
	}
	compiled, err := s.compile()
	remote, ok := errors.AsType[*jsonschema.LoadURLError](err)
	if !ok {
		return compiled, err
	}
	walk(map[string]any(s), func(part schema) {
		if ref, ok := part["$ref"].(string); ok && !strings.HasPrefix(ref, "#") {
			delete(part, "$ref")
		}
	})
	if s["$schema"] == remote.URL {
		delete(s, "$schema")
	}
	compiled, err = s.compile()
	return compiled, cmp.Or(err, fmt.Errorf("it refers to %.200q, and the gate fetches nothing", remote.URL))
}

// compile reads a schema that names no draft as 2020-12, which is MCP's default, or else as
// an older draft in which it is valid.
func (s schema) compile() (compiled *jsonschema.Schema, first error) {
	for _, draft := range []*jsonschema.Draft{jsonschema.Draft2020, jsonschema.Draft7, jsonschema.Draft4} {
		c := jsonschema.NewCompiler()
		c.DefaultDraft(draft)
		c.UseLoader(jsonschema.SchemeURLLoader{}) // the default reads local files
		c.UseRegexpEngine(pattern)
		err := c.AddResource(schemaURL, map[string]any(s))
		if err == nil {
			compiled, err = c.Compile(schemaURL)
		}
		if _, remote := errors.AsType[*jsonschema.LoadURLError](err); err == nil || remote {
			return compiled, err
		}
		first = cmp.Or(first, err)
	}
	return nil, first
}

// pattern compiles a schema's regular expression. Go's engine takes linear time but lacks
// lookaheads and \u, which ECMAScript has and generated schemas use.
func pattern(text string) (jsonschema.Regexp, error) {
	if re, err := regexp.Compile(text); err == nil {
		return re, nil
	}
	re, err := regexp2.Compile(text, regexp2.ECMAScript|regexp2.Unicode)
	if err != nil {
		return nil, err
	}
	re.MatchTimeout = patternTime
	return backtracking{re}, nil
}

type backtracking struct{ *regexp2.Regexp }

// MatchString counts a search that takes too long as a mismatch.
func (b backtracking) MatchString(text string) bool {
	matches, err := b.Regexp.MatchString(text)
	return matches && err == nil
}

// walk visits a schema and all the schemas in it, the innermost first.
func walk(v any, visit func(schema)) {
	items, _ := v.([]any)
	for _, item := range items {
		walk(item, visit)
	}
	s := schemaOf(v)
	for keyword, value := range s {
		switch keyword {
		case "const", "enum", "default", "examples": // data
		case "properties", "patternProperties", "$defs", "definitions", "dependentSchemas", "dependencies":
			for _, named := range schemaOf(value) {
				walk(named, visit)
			}
		default:
			walk(value, visit)
		}
	}
	if s != nil {
		visit(s)
	}
}

// allowNull rewrites OpenAPI's `nullable: true` as JSON Schema.
func allowNull(s schema) {
	if s["nullable"] != true {
		return
	}
	for keyword, null := range map[string]any{"type": "null", "enum": nil} {
		if values := s.list(keyword); values != nil && !slices.Contains(values, null) {
			s[keyword] = append(values, null)
		}
	}
	otherwise := map[string]any{}
	for _, keyword := range []string{"$ref", "allOf", "anyOf", "oneOf", "const"} {
		if value, ok := s[keyword]; ok {
			otherwise[keyword] = value
			delete(s, keyword)
		}
	}
	if len(otherwise) > 0 {
		s["anyOf"] = []any{map[string]any{"type": "null"}, otherwise}
	}
}
