package policy

import (
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// schema is a JSON Schema as plain JSON, so that a keyword of another draft does not
// hide the others. What is no object declares nothing.
type schema map[string]any

func schemaOf(v any) schema {
	s, _ := v.(map[string]any)
	return s
}

func (t Tool) schema() (s schema) {
	_ = json.Unmarshal(t.InputSchema, &s) // one that cannot be read declares nothing
	walk(map[string]any(s), allowNull)
	return s
}

// list is the values of a keyword that has one or several.
func (s schema) list(keyword string) []any {
	if all, ok := s[keyword].([]any); ok || s[keyword] == nil {
		return all
	}
	return []any{s[keyword]}
}

// resolve is the part of s that a reference such as "#/$defs/Options" names, or nil.
func (s schema) resolve(ref string) any {
	ref, _ = url.PathUnescape(ref)
	steps := strings.Split(ref, "/")
	if steps[0] != "#" {
		return nil
	}
	var at any = map[string]any(s)
	for _, step := range steps[1:] {
		items, _ := at.([]any)
		if i, err := strconv.Atoi(step); err == nil && i >= 0 && i < len(items) {
			at = items[i]
		} else {
			at = schemaOf(at)[strings.ReplaceAll(strings.ReplaceAll(step, "~1", "/"), "~0", "~")]
		}
	}
	return at
}

// describing follows references and alternatives from some parts of s to all that allow
// the type of a value. allowed reports whether one such path allows it to its end.
func (s schema) describing(value any, parts []any) (found []schema, allowed bool) {
	allowed = len(parts) == 0
	followed := map[string]bool{}
	for parts = slices.Clone(parts); len(parts) > 0; parts = parts[1:] {
		part := schemaOf(parts[0])
		if !part.hasType(value) {
			continue
		}
		further := slices.Concat(part.list("anyOf"), part.list("oneOf"), part.list("allOf"))
		ref, refers := part["$ref"].(string)
		if refers && !followed[ref] {
			followed[ref], further = true, append(further, s.resolve(ref))
		}
		allowed = allowed || !refers && len(further) == 0
		found, parts = append(found, part), append(parts, further...)
	}
	return found, allowed
}

func (s schema) hasType(value any) bool {
	types := s.list("type")
	allows := func(name any) bool { return len(types) == 0 || slices.Contains(types, name) }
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

// unambiguous refuses what lenient servers read otherwise than it is written: a member
// in another case than the declared one, and a value of another type, such as "true" for
// true. parts are those of s that declare the value.
func (s schema) unambiguous(at string, value any, parts []any) error {
	found, allowed := s.describing(value, parts)
	if !allowed {
		return fmt.Errorf("%.200s is not of the declared type", at)
	}
	if members, ok := value.(map[string]any); ok {
		return s.unambiguousMembers(at, members, found)
	}
	items, _ := value.([]any)
	for i, item := range items {
		var declared []any
		for _, f := range found {
			declared = append(declared, f.item(i)...)
		}
		if err := s.unambiguous(at+"[]", item, declared); err != nil {
			return err
		}
	}
	return nil
}

// item is the declaration of an array's item, if there is one.
func (s schema) item(i int) []any {
	tuple, rest := s.list("prefixItems"), s.list("items")
	if older, ok := s["items"].([]any); ok {
		tuple, rest = older, s.list("additionalItems")
	}
	if i < len(tuple) {
		return tuple[i : i+1]
	}
	return rest
}

func (s schema) unambiguousMembers(at string, members map[string]any, found []schema) error {
	spelling, properties, additional := map[string]string{}, map[string][]any{}, []any{}
	for _, f := range found {
		for name, part := range schemaOf(f["properties"]) {
			spelling[fold(name)], properties[name] = name, append(properties[name], part)
		}
		if f["patternProperties"] == nil {
			additional = append(additional, f.list("additionalProperties")...)
		}
	}
	for name, member := range members {
		parts, declared := properties[name]
		if other, taken := spelling[fold(name)]; taken && !declared {
			return fmt.Errorf("%.64q and %.64q differ in case only", name, other)
		}
		if !declared {
			spelling[fold(name)], parts = name, additional
		}
		if err := s.unambiguous(fmt.Sprintf("%.200s.%.64s", at, name), member, parts); err != nil {
			return err
		}
	}
	return nil
}

func fold(name string) string { return strings.ToLower(strings.ToUpper(name)) }
