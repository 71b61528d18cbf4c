package machinetest

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/deliberd/deliberd/internal/base/canon"
)

// Sample makes a text that a schema of package machine/schema accepts, with
// every member that may stand beside the others. It is always the same.
func Sample(t testing.TB, schema json.RawMessage) json.RawMessage {
	t.Helper()
	var s any
	if err := json.Unmarshal(schema, &s); err != nil {
		t.Fatal(err)
	}
	text := canon.MustMarshal(sample(s))
	if err := Valid(t, Schema(t, schema), text); err != nil {
		t.Fatalf("%s is no sample of %s: %v", text, schema, err)
	}
	return text
}

func sample(schema any) any {
	s, ok := schema.(map[string]any)
	if !ok { // true: any value
		return "any"
	}
	if values, ok := s["enum"].([]any); ok {
		return values[0]
	}
	if only, ok := s["const"]; ok {
		return only
	}
	kind := s["type"]
	if kinds, ok := kind.([]any); ok {
		kind = kinds[0]
	}
	switch kind {
	case "string":
		return sampleText(s)
	case "number", "integer":
		for _, bound := range []string{"minimum", "maximum"} {
			if n, ok := s[bound].(float64); ok {
				return n
			}
		}
		above, _ := s["exclusiveMinimum"].(float64)
		if below, ok := s["exclusiveMaximum"].(float64); ok && kind == "number" {
			return (above + below) / 2
		}
		return above + 1
	case "boolean":
		return true
	case "array":
		least, _ := s["minItems"].(float64)
		items := slices.Repeat([]any{sample(s["items"])}, max(1, int(least)))
		if s["uniqueItems"] == true && items[0] == any("any") {
			for i := range items[1:] {
				items[i+1] = i
			}
		}
		return items
	case "object":
		return sampleObject(s)
	}
	if some, ok := s["anyOf"].([]any); ok {
		return sample(some[0])
	}
	return "any"
}

func sampleText(s map[string]any) string {
	const date = "2026-01-15T00:00:00Z" // a pattern of dates also takes some that are none
	if s["format"] == "uri" {
		return "https://example.org/" // it has no pattern
	}
	pattern, _ := s["pattern"].(string)
	least, _ := s["minLength"].(float64)
	if most, ok := s["maxLength"].(float64); ok && pattern == "" && int(most) < len(date) {
		return date[:int(most)]
	}
	if regexp.MustCompile(pattern).MatchString(date) {
		return date + strings.Repeat("x", max(0, int(least)-len(date)))
	}
	return rapid.StringMatching(pattern).Example(1)
}

func sampleObject(s map[string]any) map[string]any {
	out := map[string]any{}
	properties, ok := s["properties"].(map[string]any)
	for name, of := range properties {
		out[name] = sample(of)
	}
	if more, any := s["additionalProperties"].(map[string]any); any && !ok {
		out["x"] = sample(more)
	}
	if choices, ok := s["oneOf"].([]any); ok {
		first, _ := choices[0].(map[string]any)["properties"].(map[string]any)
		for name, of := range first {
			out[name] = sample(of)
		}
	}
	rules, _ := s["allOf"].([]any)
	for _, rule := range append(rules, any(s)) { // of two that exclude each other the first stays
		not, _ := rule.(map[string]any)["not"].(map[string]any)
		if two, ok := not["required"].([]any); ok && out[two[0].(string)] != nil {
			delete(out, two[1].(string))
		}
	}
	return out
}
