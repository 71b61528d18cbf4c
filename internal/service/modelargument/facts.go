package modelargument

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/deliberd/deliberd/constitution"
	"github.com/deliberd/deliberd/internal/base/canon"
)

// Facts are those that a constitution wants from the author of a position. A model states them in one flat
// object, which small models manage better than the nested one that a round takes.
type Facts []constitution.Fact

// Prompt is the line that describes the field "facts"; empty if none are wanted. It leaves out the rules, which
// would tell a model what to claim.
func (wanted Facts) Prompt() string {
	if len(wanted) == 0 {
		return ""
	}
	var fields []string
	for _, f := range wanted {
		fields = append(fields, fmt.Sprintf("%q (%s)", f.Name, f.Kind()))
	}
	return `"facts": an object that says truthfully what acting on your answer involves, with the fields ` +
		strings.Join(fields, ", ") + ". A score or a share is a number from 0 to 1.\n"
}

// Schema is the JSON Schema of that field.
func (wanted Facts) Schema() map[string]any {
	properties, names := map[string]any{}, []string{}
	for _, f := range wanted {
		field := map[string]any{"type": f.Type}
		switch f.Type {
		case constitution.Bool:
			field["type"] = "boolean"
		case constitution.Ordered:
			field["type"], field["enum"] = "string", f.Values
		}
		properties[f.Name], names = field, append(names, f.Name)
	}
	return map[string]any{"type": "object", "properties": properties, "required": names, "additionalProperties": false}
}

// Read takes the wanted facts from a flat or nested object, and nests them. It is nil if there are none.
func (wanted Facts) Read(said json.RawMessage) json.RawMessage {
	facts := map[string]any{}
	for _, f := range wanted {
		if value := lookUp(said, f.Name); value != nil {
			put(facts, f.Name, value)
		}
	}
	text, err := canon.Marshal(facts)
	if err != nil || len(facts) == 0 {
		return nil
	}
	return text
}

// Nest is like Read, but also keeps the facts that nobody has asked for.
func (wanted Facts) Nest(said json.RawMessage) json.RawMessage {
	var facts map[string]any
	if json.Unmarshal(said, &facts) != nil {
		return said
	}
	nested := said
	for _, f := range wanted {
		if value, flat := facts[f.Name]; flat && strings.Contains(f.Name, ".") {
			delete(facts, f.Name)
			put(facts, f.Name, value)
			nested, _ = json.Marshal(facts) // it was decoded from JSON
		}
	}
	return nested
}

// lookUp is nil for a value that no fact can have.
func lookUp(object json.RawMessage, name string) any {
	var fields map[string]json.RawMessage
	_ = json.Unmarshal(object, &fields) // anything else has no facts
	if head, rest, deeper := strings.Cut(name, "."); deeper && fields[name] == nil {
		return lookUp(fields[head], rest)
	}
	var value any
	_ = json.Unmarshal(fields[name], &value)
	switch v := value.(type) {
	case bool, float64:
		return v
	case string:
		if len(v) <= constitution.MaxString {
			return v
		}
	}
	return nil
}

func put(object map[string]any, name string, value any) {
	head, rest, deeper := strings.Cut(name, ".")
	if !deeper {
		object[name] = value
		return
	}
	inner, ok := object[head].(map[string]any)
	if !ok {
		inner = map[string]any{}
		object[head] = inner
	}
	put(inner, rest, value)
}
