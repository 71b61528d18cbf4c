package catalog

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

var (
	markup = lazyregexp.New(`<[\s\v\x1c-\x1f\x85\xa0\x{1680}\x{2000}-\x{200a}\x{2028}\x{2029}\x{202f}\x{205f}\x{3000}]*[A-Za-z/!?]|&(?:[A-Za-z][A-Za-z0-9]*|#[0-9]+|#[xX][0-9A-Fa-f]+);`)
	ulid   = lazyregexp.New(`^[0-9A-HJKMNP-TV-Z]{26}$`)
)

// value checks what a tree gives for a prop, and returns the ids of the children that it names.
func (v *validator) value(p Prop, value any, at path) (children []string) {
	v.content(value, at)
	switch p.Type {
	case Child:
		value = []any{value}
		fallthrough
	case Children:
		children, ok := stringsOf(value)
		if !ok {
			v.add(RulePropType, at, "%s takes the ids of components", p.Name)
		}
		return children
	}
	pointer, isBinding := binding(value)
	switch {
	case !isBinding && p.Type == Binding:
		v.add(RulePropType, at, `%s takes only a binding, such as {"path": "/items"}`, p.Name)
	case !isBinding:
		if !p.accepts(value) {
			v.add(RulePropType, at, "%s must be %s", p.Name, p.wants())
		}
	case !strings.HasPrefix(pointer, "/"):
		v.add(RulePropType, at, `a binding's path begins with "/"`)
	case v.bound:
		// An optional prop may bind to what a person has yet to enter.
		if found := resolve(v.data, pointer); found == nil && p.Required {
			v.add(RuleMissingProp, at, "the data model has nothing at %q", pointer)
		} else if found != nil && !p.accepts(found) {
			v.add(RulePropType, at, "%s is bound to %q, which must be %s", p.Name, pointer, p.wants())
		}
	}
	return nil
}

func binding(value any) (pointer string, ok bool) {
	fields, _ := value.(map[string]any)
	pointer, ok = fields["path"].(string)
	return pointer, ok && len(fields) == 1
}

// resolve follows a JSON Pointer, of which "/" is the whole document, as in A2UI.
func resolve(data any, pointer string) any {
	if pointer == "/" {
		return data
	}
	for step := range strings.SplitSeq(pointer[1:], "/") {
		switch parent := data.(type) {
		case map[string]any:
			data = parent[strings.ReplaceAll(strings.ReplaceAll(step, "~1", "/"), "~0", "~")]
		case []any:
			i, err := strconv.Atoi(step)
			if err != nil || i < 0 || i >= len(parent) {
				return nil
			}
			data = parent[i]
		default:
			return nil
		}
	}
	return data
}

// content refuses HTML and bare numbers at any depth.
func (v *validator) content(value any, at path) {
	switch value := value.(type) {
	case string:
		if markup.MatchString(value) {
			v.add(RuleHTML, at, "HTML is not allowed; values are shown as text")
		}
	case float64:
		v.add(RuleUnboundNumber, at, "a number must name its source: write {value, event_ref}, or a string")
	case []any:
		for i, item := range value {
			v.content(item, at.index(i))
		}
	case map[string]any:
		if _, ok := boundNumber(value); ok || isSubject(value) {
			return
		}
		for _, key := range keys(value) {
			v.content(key, at.key(key))
			v.content(value[key], at.key(key))
		}
	}
}

func boundNumber(fields map[string]any) (float64, bool) {
	number, ok := fields["value"].(float64)
	ref, _ := fields["event_ref"].(string)
	return number, ok && len(fields) == 2 && ulid.MatchString(ref)
}

func isSubject(fields map[string]any) bool {
	kind, _ := fields["kind"].(string)
	id, _ := fields["id"].(string)
	revision, _ := fields["revision"].(float64)
	return len(fields) == 3 && revision >= 1 && revision == math.Trunc(revision) && ulid.MatchString(id) &&
		slices.Contains([]string{"plan", "tension_option", "commitment", "charter", "task"}, kind)
}

func isScope(fields map[string]any) bool {
	audience, _ := fields["audience"].(string)
	for _, key := range keys(fields) {
		if _, isList := stringsOf(fields[key]); key != "audience" && (!isList || !slices.Contains([]string{"participants", "roles", "redact"}, key)) {
			return false
		}
	}
	if audience == "participants" || audience == "roles" {
		named, _ := stringsOf(fields[audience])
		return len(named) > 0
	}
	return audience == "coalition" || audience == "self" || audience == "host"
}

func (p Prop) accepts(value any) bool {
	text, isText := value.(string)
	fields, isObject := value.(map[string]any)
	switch p.Type {
	case String:
		return isText
	case Ident:
		return text != "" && len(text) <= 128
	case Enum:
		// The catalog writes the seats of an Avatar as the range "1-5".
		seat := len(text) == 1 && text >= "1" && text <= "5" && slices.Contains(p.Values, "1-5")
		return isText && (len(p.Values) == 0 || seat || slices.Contains(p.Values, text))
	case Datetime:
		_, err := time.Parse(time.RFC3339, text)
		return err == nil
	case Number, Integer:
		number, ok := boundNumber(fields)
		return ok && (p.Type == Number || number == math.Trunc(number))
	case Boolean:
		_, ok := value.(bool)
		return ok
	case Array:
		_, ok := value.([]any)
		return ok
	case Object:
		return isObject
	case Subject:
		return isSubject(fields)
	case Scope:
		return isScope(fields)
	}
	return true
}

func (p Prop) wants() string {
	switch p.Type {
	case Enum:
		if len(p.Values) > 0 {
			return "one of " + strings.Join(p.Values, ", ")
		}
		return "a string"
	case Number, Integer:
		return "of type " + string(p.Type) + ", written {value, event_ref}"
	case Datetime:
		return "an RFC 3339 time"
	case Subject:
		return "a subject, written {kind, id, revision}"
	}
	return "of type " + string(p.Type)
}
