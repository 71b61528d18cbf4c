package generate

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
)

// schema is the part of a JSON Schema that decides a type in the SDKs. The zero value allows any JSON.
type schema struct {
	description string
	types       []string
	literals    []json.RawMessage // of const or enum
	items       *schema           // of an array
	values      *schema           // of a map
	fields      []field
	record      bool // it lists its fields, if any, and is therefore no map
	closed      bool // it allows no other fields
}

type field struct {
	name     string
	required bool
	schema   *schema
}

func (s *schema) UnmarshalJSON(text []byte) error {
	if text[0] != '{' { // true or false
		return nil
	}
	var keywords struct {
		Description          string
		Type, Const          json.RawMessage
		Enum                 []json.RawMessage
		Items                schema
		Properties           map[string]*schema
		Required             []string
		AdditionalProperties json.RawMessage
	}
	if err := json.Unmarshal(text, &keywords); err != nil {
		return err
	}
	*s = schema{
		description: strings.Join(strings.Fields(keywords.Description), " "),
		literals:    keywords.Enum,
		items:       &keywords.Items,
		values:      &schema{},
		record:      keywords.Properties != nil,
		closed:      string(keywords.AdditionalProperties) == "false",
	}
	if keywords.Const != nil {
		s.literals = []json.RawMessage{keywords.Const}
	}
	for _, name := range slices.Sorted(maps.Keys(keywords.Properties)) {
		s.fields = append(s.fields, field{name, slices.Contains(keywords.Required, name), keywords.Properties[name]})
	}
	if keywords.AdditionalProperties != nil {
		if err := json.Unmarshal(keywords.AdditionalProperties, s.values); err != nil {
			return err
		}
	}
	switch {
	case keywords.Type == nil:
		return nil
	case keywords.Type[0] == '[':
		return json.Unmarshal(keywords.Type, &s.types)
	}
	s.types = make([]string, 1)
	return json.Unmarshal(keywords.Type, &s.types[0])
}

// field is nil if the object has no field of that name.
func (s *schema) field(name string) *schema {
	for _, f := range s.fields {
		if f.name == name {
			return f.schema
		}
	}
	return nil
}
