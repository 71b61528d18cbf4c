package surface

import (
	"encoding/json"
	"fmt"
	"slices"
)

// What can hold for a field, besides a JSON type and "=VALUE".
const (
	required = "required"
	anything = "any"
)

// jsonSchema is the part of a JSON Schema that says which fields and values there are.
type jsonSchema struct {
	Ref        string `json:"$ref"`
	Type       any
	Const      json.RawMessage
	Enum       []json.RawMessage
	Required   []string
	Properties map[string]*jsonSchema
	Items      *jsonSchema
	Values     *jsonSchema `json:"additionalProperties"`
	AllOf      []*jsonSchema
	AnyOf      []*jsonSchema
	OneOf      []*jsonSchema
	never      bool // the schema false
}

// UnmarshalJSON also reads the schemas true and false.
func (s *jsonSchema) UnmarshalJSON(text []byte) error {
	if string(text) == "true" || string(text) == "false" {
		s.never = string(text) == "false"
		return nil
	}
	type plain jsonSchema
	if err := json.Unmarshal(text, (*plain)(s)); err != nil {
		return err
	}
	if s.Ref != "" {
		return fmt.Errorf("package surface cannot follow the reference %q", s.Ref)
	}
	return nil
}

// addSchema adds the facts of a schema under a path. The items of an array are
// PATH[], and the values of a map PATH.*. A parameter without a type takes anything.
func (f Facts) addSchema(path string, s *jsonSchema) {
	typed := map[string]bool{}
	f.addFields(path, s, true, typed)
	for field, ok := range typed {
		if !ok && isParam(field) {
			f[field+" "+anything] = true
		}
	}
}

// addFields adds what a schema says, and notes in typed whether each field has a type.
// Required fields count only if the schema always applies, and is not one of several.
func (f Facts) addFields(path string, s *jsonSchema, always bool, typed map[string]bool) {
	if s == nil || s.never {
		return
	}
	values := s.values()
	typed[path] = typed[path] || len(values) > 0
	for _, holds := range values {
		f[path+" "+holds] = true
	}
	if always {
		for _, name := range s.Required {
			f[path+"."+name+" "+required] = true
		}
	}
	for _, other := range slices.Concat(s.AnyOf, s.OneOf) {
		f.addFields(path, other, false, typed)
	}
	for _, other := range s.AllOf {
		f.addFields(path, other, always, typed)
	}
	for name, field := range s.Properties {
		f.addFields(path+"."+name, field, true, typed)
	}
	f.addFields(path+"[]", s.Items, true, typed)
	f.addFields(path+".*", s.Values, true, typed)
}

// values lists the values that a schema names, or else its types.
func (s *jsonSchema) values() (out []string) {
	if s.Const != nil {
		return []string{"=" + string(s.Const)}
	}
	for _, value := range s.Enum {
		out = append(out, "="+string(value))
	}
	if out != nil {
		return out
	}
	switch types := s.Type.(type) {
	case string:
		out = append(out, types)
	case []any:
		for _, t := range types {
			out = append(out, fmt.Sprint(t))
		}
	}
	return out
}
