package catalog

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/ucd"
)

// The rules that a tree or a pack's views can break.
const (
	RuleShape            = "shape"
	RuleUnknownComponent = "unknown_component"
	RuleOverride         = "component_override"
	RuleUnknownRole      = "unknown_role"
	RuleUnknownDevice    = "unknown_device"
	RuleUnknownProp      = "unknown_prop"
	RuleMissingProp      = "missing_prop"
	RulePropType         = "prop_type"
	RuleID               = "id"
	RuleRoot             = "root"
	RuleMissingChild     = "missing_child"
	RuleSharedChild      = "shared_child"
	RuleOrphan           = "orphan"
	RuleCycle            = "cycle"
	RuleTooLarge         = "too_large"
	RuleTooDeep          = "too_deep"
	RuleHTML             = "html"
	RuleUnboundNumber    = "unbound_number"
)

// maxProblems bounds a report, and with it the cost of a document that is all mistakes.
const maxProblems = 100

// Problem is one broken rule.
type Problem struct {
	Rule    string
	Path    []string // keys and list indexes, from the top of the document
	Message string
}

// Error implements error.
func (p Problem) Error() string {
	at := ""
	for _, step := range p.Path {
		at += "/" + step
	}
	return ucd.Sprintf("%s at %q: %s", p.Rule, at, p.Message)
}

// path is a position in a document. Extending it never changes it.
type path []string

func (p path) key(name string) path { return append(slices.Clip(p), name) }
func (p path) index(i int) path     { return p.key(strconv.Itoa(i)) }

type report []Problem

func (r *report) add(rule string, at path, format string, args ...any) {
	if len(*r) < maxProblems {
		*r = append(*r, Problem{rule, at, ucd.Sprintf(format, args...)})
	}
}

// decode reads strict JSON: no duplicate keys, bounded size and depth.
func (r *report) decode(text []byte, at path) (value any, ok bool) {
	err := canon.Check(text)
	if err == nil {
		err = json.Unmarshal(text, &value)
	}
	if err != nil {
		r.add(RuleShape, at, "%v", err)
	}
	return value, err == nil
}

// object reads a map, which may have only the allowed keys if any are given. Null is an empty map.
func (r *report) object(value any, at path, allowed ...string) map[string]any {
	fields, ok := value.(map[string]any)
	if !ok && value != nil {
		r.add(RuleShape, at, "must be a map")
	}
	for _, key := range keys(fields) {
		if len(allowed) > 0 && !slices.Contains(allowed, key) {
			r.add(RuleShape, at.key(key), "unknown key %q; the keys are %v", key, allowed)
		}
	}
	return fields
}

// list reads a list of strings. Null is an empty list.
func (r *report) list(value any, at path) []string {
	texts, ok := stringsOf(value)
	if !ok && value != nil {
		r.add(RuleShape, at, "must be a list of strings")
	}
	return texts
}

func stringsOf(value any) ([]string, bool) {
	items, ok := value.([]any)
	texts := make([]string, len(items))
	for i := 0; ok && i < len(items); i++ {
		texts[i], ok = items[i].(string)
	}
	if !ok {
		return nil, false
	}
	return texts, true
}

func keys[V any](fields map[string]V) []string { return slices.Sorted(maps.Keys(fields)) }
