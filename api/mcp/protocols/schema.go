package protocols

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine/schema"
)

// object is a JSON object whose members stay as they are written.
type object map[string]json.RawMessage

// text is a member that is a string; empty otherwise.
func (o object) text(name string) string {
	var s string
	_ = json.Unmarshal(o[name], &s) // anything else is no text
	return s
}

// objectSchema is the schema of a struct as package machine/schema writes it.
type objectSchema struct {
	Type       string   `json:"type"`
	Properties object   `json:"properties"`
	Required   []string `json:"required,omitempty"`
	Additional *bool    `json:"additionalProperties,omitempty"`

	AllOf []objectSchema `json:"allOf,omitempty"`
	AnyOf []objectSchema `json:"anyOf,omitempty"`
	Not   *objectSchema  `json:"not,omitempty"`
}

// parseSchema reads a declared schema. Like those below it panics on a mistake in the
// program, which every test of this package meets.
func parseSchema(text json.RawMessage) objectSchema {
	s := objectSchema{Properties: object{}}
	if err := json.Unmarshal([]byte(inToolNames(string(text))), &s); err != nil {
		panic(err)
	}
	return s
}

// schemaOf is the schema of a T, by schema.In or schema.Out.
func schemaOf[T any](of func(reflect.Type) (*schema.Schema, error)) objectSchema {
	s, err := of(reflect.TypeFor[T]())
	if err != nil {
		panic(err)
	}
	return parseSchema(s.Text())
}

// with adds the members of another schema.
func (s objectSchema) with(more objectSchema) objectSchema {
	count := len(s.Properties) + len(more.Properties)
	s.Properties = maps.Clone(s.Properties)
	if maps.Copy(s.Properties, more.Properties); len(s.Properties) != count {
		panic("protocols: a tool adds a member that its method has already: " + string(canon.MustMarshal(more)))
	}
	s.Required = slices.Concat(s.Required, more.Required)
	return s
}

// conditions says in sentences which members exclude or replace each other.
func (s objectSchema) conditions() (sentences []string) {
	for _, part := range s.AllOf {
		sentences = append(sentences, part.conditions()...)
	}
	if s.Not != nil {
		sentences = append(sentences, "Do not give both "+strings.Join(s.Not.Required, " and ")+".")
	}
	var choices []string
	for _, choice := range s.AnyOf {
		choices = append(choices, strings.Join(choice.Required, " and "))
	}
	if len(choices) > 0 {
		sentences = append(sentences, "Give "+strings.Join(choices, " or ")+".")
	}
	return sentences
}

// newTool describes a tool that only reads. The APIs of language models refuse an input
// schema with allOf, anyOf or not at its top, so these become part of the description.
func newTool(name, description string, in, out objectSchema) *sdk.Tool {
	description = strings.Join(append([]string{strings.TrimSpace(description)}, in.conditions()...), " ")
	in.AllOf, in.AnyOf, in.Not = nil, nil, nil
	return &sdk.Tool{
		Name: name, Description: description, InputSchema: in, OutputSchema: out,
		Annotations: &sdk.ToolAnnotations{ReadOnlyHint: true, OpenWorldHint: new(false)},
	}
}

// declaredTool is [newTool] for a method.
func declaredTool(method, summary string, in, out objectSchema) *sdk.Tool {
	return newTool(toolOf()[method], summary+" "+guidance[method], in, out)
}
