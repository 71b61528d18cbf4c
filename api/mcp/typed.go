package mcp

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
)

// Some clients send an argument whose schema has no type as a string, and some APIs of
// language models refuse such a schema. So every node of a tool's schemas gets a type.

type node = map[string]any

// anyInput stands for any value in an input schema. Those APIs also refuse a list of types,
// and an array without items, so it cannot say that an item may be an array again.
func anyInput() node {
	plain := []any{node{"type": "string"}, node{"type": "number"}, node{"type": "boolean"}, node{"type": "object"}, node{"type": "null"}}
	return node{"anyOf": append(slices.Clone(plain), node{"type": "array", "items": node{"anyOf": plain}})}
}

// anyOutput stands for any value in an output schema, against which clients validate.
func anyOutput() node {
	return node{"type": []any{"string", "number", "boolean", "object", "array", "null"}}
}

// typed is a schema in which every node has a type, or alternatives that have. It panics on
// what is no JSON: a mistake in the program.
func typed(schema any, anything func() node) json.RawMessage {
	var root any
	text, err := json.Marshal(schema)
	if err == nil {
		dec := json.NewDecoder(bytes.NewReader(text))
		dec.UseNumber()
		err = dec.Decode(&root)
	}
	if err == nil {
		text, err = json.Marshal(typer{anything}.visit(root, nil))
	}
	if err != nil {
		panic("mcp: " + err.Error())
	}
	return text
}

type typer struct{ anything func() node }

// visit types a schema. outer is the type that the enclosing schema gives the same value, if any.
func (t typer) visit(schema, outer any) any {
	n, ok := schema.(node)
	if schema == true {
		return t.anything()
	} else if !ok {
		return schema
	}
	if n["type"] == nil {
		t.addType(n, outer)
	}
	if n["type"] == "array" && n["items"] == nil {
		n["items"] = true
	}
	if n["additionalProperties"] == true {
		delete(n, "additionalProperties")
	}
	for keyword, value := range n {
		switch keyword {
		case "properties", "patternProperties", "$defs":
			for name, property := range value.(node) {
				value.(node)[name] = t.visit(property, nil)
			}
		case "items", "additionalProperties", "contains":
			n[keyword] = t.visit(value, nil)
		case "not", "if", "then", "else":
			n[keyword] = t.visit(value, n["type"])
		case "anyOf", "oneOf", "allOf":
			for i, branch := range value.([]any) {
				value.([]any)[i] = t.visit(branch, n["type"])
			}
		}
	}
	return n
}

func (t typer) addType(n node, outer any) {
	values, _ := n["enum"].([]any)
	if value, ok := n["const"]; ok {
		values = []any{value}
	}
	switch {
	case outer != nil:
		n["type"] = outer
	case len(values) > 0 && !slices.ContainsFunc(values, func(v any) bool { _, ok := v.(string); return !ok }):
		n["type"] = "string"
	case n["properties"] != nil || n["required"] != nil:
		n["type"] = "object"
	case n["items"] != nil || n["minItems"] != nil:
		n["type"] = "array"
	case n["anyOf"] == nil && n["oneOf"] == nil && n["$ref"] == nil:
		maps.Copy(n, t.anything())
	}
}
