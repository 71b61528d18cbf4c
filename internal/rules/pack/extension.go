package pack

import (
	"bytes"
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/internal/rules/pack/pattern"
)

// Bounds of an extension schema once its references are inlined.
const (
	maxSchemaBytes = 64 << 10
	maxSchemaDepth = 16
	maxSubschemas  = 1000
)

var schemaKinds = []string{"need", "offer", "resource", "task"}

// extension is the schema of the ext of needs or of offers.
type extension struct {
	tree     map[string]any
	compiled *jsonschema.Schema
	patterns map[string]schemaPattern // all that it uses
}

// The keywords whose value is a schema, a list of schemas, or a map of schemas.
var (
	schemaKeywords = []string{"additionalProperties", "contains", "contentSchema", "else", "if", "items", "not", "propertyNames", "then", "unevaluatedItems", "unevaluatedProperties"}
	listKeywords   = []string{"allOf", "anyOf", "oneOf", "prefixItems"}
	mapKeywords    = []string{"dependencies", "dependentSchemas", "patternProperties", "properties"}
	// Keywords that an inlined schema no longer has.
	linkKeywords = []string{"$anchor", "$defs", "$dynamicAnchor", "$dynamicRef", "$id", "$recursiveAnchor", "$recursiveRef", "$ref", "$schema", "$vocabulary", "definitions"}
)

// mapSubschemas returns a copy of a schema in which f has replaced each direct subschema.
func mapSubschemas(s map[string]any, at pointer, f func(any, pointer) any) map[string]any {
	out := map[string]any{}
	for _, key := range sortedKeys(s) {
		out[key] = s[key]
		list, isList := s[key].([]any)
		named, isMap := s[key].(map[string]any)
		switch {
		case slices.Contains(schemaKeywords, key):
			out[key] = f(s[key], at.key(key))
		case isList && slices.Contains(listKeywords, key):
			items := make([]any, len(list))
			for i := range list {
				items[i] = f(list[i], at.key(key).item(i))
			}
			out[key] = items
		case isMap && slices.Contains(mapKeywords, key):
			items := map[string]any{}
			for _, name := range sortedKeys(named) {
				items[name] = f(named[name], at.key(key, name))
			}
			out[key] = items
		}
	}
	return out
}

func (p *Pack) compileSchemas(report reporter) {
	p.extensions = map[string]*extension{}
	for _, name := range sortedKeys(p.Schemas) {
		at, failed := pointer("/schemas").key(name), false
		if !slices.Contains(schemaKinds, name) {
			report(RuleManifest, at, "a pack extends only: %s", strings.Join(schemaKinds, ", "))
			continue
		}
		x := newExtension(p.Schemas[name], func(rule Rule, in pointer, format string, args ...any) {
			failed = true
			report(rule, at+in, format, args...)
		})
		if !failed {
			p.extensions[name] = x
		}
	}
}

func newExtension(text []byte, report reporter) *extension {
	value, _ := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	tree, ok := value.(map[string]any)
	if !ok || len(text) > maxSchemaBytes {
		report(RuleSchema, "", "must be a JSON object of at most %d bytes with its references inlined", maxSchemaBytes)
		return nil
	}
	x := &extension{tree: tree, patterns: map[string]schemaPattern{}}
	if !x.inspect(tree, "", 0, report) {
		return nil
	}
	required, _ := tree["required"].([]any)
	properties, _ := tree["properties"].(map[string]any)
	for i, name := range required {
		name, _ := name.(string)
		if property, _ := properties[name].(map[string]any); property["x-private"] == true {
			report(RuleSchema, pointer("/required").item(i), "%.64q is x-private and is never sent, so it cannot be required", name)
		}
	}
	var err error
	if x.compiled, err = compileSchema(tree, x.pattern, false); err != nil {
		reportMetaschema(err, report)
	}
	return x
}

// inspect compiles the patterns of a schema, and makes sure that it refers to nothing.
func (x *extension) inspect(value any, at pointer, depth int, report reporter) (ok bool) {
	s, _ := value.(map[string]any)
	if depth > maxSchemaDepth || slices.ContainsFunc(linkKeywords, func(key string) bool { return s[key] != nil }) {
		report(RuleSchema, at, "must be nested at most %d deep, with its references inlined", maxSchemaDepth)
		return false
	}
	ok = true
	if private, set := s["x-private"]; set && private != true && private != false {
		report(RuleSchema, at.key("x-private"), "must be true or false")
	}
	byName, _ := s["patternProperties"].(map[string]any)
	patterns := sortedKeys(byName)
	if expr, set := s["pattern"].(string); set {
		patterns = append(patterns, expr)
	}
	for _, expr := range patterns {
		compiled, err := pattern.Compile(expr, pattern.ASCII|pattern.StrictEnd)
		if err == nil && len(x.patterns) >= 64 {
			err = errors.New("a schema has at most 64")
		}
		if err != nil {
			report(RuleSchema, at.key("pattern"), "invalid regular expression: %v", err)
			return false
		}
		x.patterns[expr] = schemaPattern{compiled}
	}
	mapSubschemas(s, at, func(sub any, at pointer) any {
		ok = x.inspect(sub, at, depth+1, report) && ok
		return nil
	})
	return ok
}

func (x *extension) pattern(expr string) (jsonschema.Regexp, error) {
	if p, ok := x.patterns[expr]; ok {
		return p, nil
	}
	return nil, errors.New("not a pattern of this schema")
}

// schemaPattern is a pattern for package jsonschema. A text that takes too long does not match.
type schemaPattern struct{ *pattern.Pattern }

func (p schemaPattern) MatchString(s string) bool {
	budget := 10_000 + 100*len(s)
	return p.Match(pattern.NewText(s), &budget) && budget >= 0
}

// compileSchema compiles a schema of draft 2020-12 that refers to no other.
func compileSchema(tree any, engine jsonschema.RegexpEngine, assertFormat bool) (*jsonschema.Schema, error) {
	const url = "urn:deliberd:pack"
	c := jsonschema.NewCompiler()
	c.DefaultDraft(jsonschema.Draft2020)
	c.UseLoader(jsonschema.SchemeURLLoader{})
	c.UseRegexpEngine(engine)
	if assertFormat {
		c.AssertFormat()
	}
	if err := c.AddResource(url, tree); err != nil {
		return nil, err
	}
	return c.Compile(url)
}

func reportMetaschema(err error, report reporter) {
	var invalid *jsonschema.SchemaValidationError
	if !errors.As(err, &invalid) {
		report(RuleSchema, "", "is not a JSON Schema of draft 2020-12")
		return
	}
	for _, v := range violations(invalid.Err) {
		report(RuleSchema, v.at, "is not valid in JSON Schema 2020-12: %s", v.message)
	}
}

// CheckExt validates the ext of a need or an offer; other payloads pass. The refusal names
// a field and never a value.
func (p *Pack) CheckExt(payload any) *coalition.Refusal {
	why := ""
	switch body := payload.(type) {
	case coalition.Need:
		why = p.checkExt("need", body.Ext)
	case coalition.Offer:
		why = p.checkExt("offer", body.Ext)
	}
	if why == "" {
		return nil
	}
	return &coalition.Refusal{Code: coalition.SchemaInvalid, Detail: coalition.Detail{Message: why}}
}

// checkExt says what is wrong with an ext; "" if nothing is, or there is none.
func (p *Pack) checkExt(of string, ext []byte) string {
	x := p.extensions[of]
	switch {
	case ext == nil, x == nil && p.Schemas[of] != nil: // the loader has reported the schema
		return ""
	case x == nil:
		return "the pack has no " + of + " schema, so ext must be absent"
	}
	value, err := jsonschema.UnmarshalJSON(bytes.NewReader(ext))
	if err != nil {
		return "ext is not JSON"
	}
	if at := x.private(x.tree, value, "/ext"); at != "" {
		return ucd.Sprintf("%.200s is private: keep it in the vault and leave it out", at.dotted())
	}
	if all := violations(x.compiled.Validate(value)); len(all) > 0 {
		return ucd.Sprintf("%.200s: %s", ("/ext" + all[0].at).dotted(), all[0].message)
	}
	return ""
}

// private finds a value that some subschema marks x-private. The mark counts in every
// branch of a schema, whether the value takes that branch or not.
func (x *extension) private(schema, value any, at pointer) (found pointer) {
	s, _ := schema.(map[string]any)
	if s["x-private"] == true {
		return at
	}
	look := func(schema, value any, at pointer) {
		if found == "" && schema != nil {
			found = x.private(schema, value, at)
		}
	}
	for _, sub := range inPlace(s) {
		look(sub, value, at)
	}
	list, _ := value.([]any)
	prefix, _ := s["prefixItems"].([]any)
	for i, item := range list {
		if look(s["contains"], item, at.item(i)); i < len(prefix) {
			look(prefix[i], item, at.item(i))
		} else {
			look(cmp.Or(s["items"], s["unevaluatedItems"]), item, at.item(i))
		}
	}
	object, _ := value.(map[string]any)
	for _, name := range sortedKeys(object) {
		for _, sub := range x.schemasOf(s, name) {
			look(sub, object[name], at.key(name))
		}
	}
	return found
}

// inPlace lists the subschemas that apply to the same value as s.
func inPlace(s map[string]any) []any {
	all := []any{s["if"], s["then"], s["else"]}
	for _, key := range []string{"allOf", "anyOf", "oneOf"} {
		list, _ := s[key].([]any)
		all = append(all, list...)
	}
	for _, key := range []string{"dependencies", "dependentSchemas"} {
		named, _ := s[key].(map[string]any)
		for _, name := range sortedKeys(named) {
			all = append(all, named[name])
		}
	}
	return all
}

// schemasOf lists the subschemas of s for one property.
func (x *extension) schemasOf(s map[string]any, name string) (all []any) {
	if named, _ := s["properties"].(map[string]any); named[name] != nil {
		all = append(all, named[name])
	}
	byPattern, _ := s["patternProperties"].(map[string]any)
	for _, expr := range sortedKeys(byPattern) {
		if x.patterns[expr].MatchString(name) {
			all = append(all, byPattern[expr])
		}
	}
	if all == nil {
		all = []any{s["additionalProperties"], s["unevaluatedProperties"]}
	}
	return all
}
