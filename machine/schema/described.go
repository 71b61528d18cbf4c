package schema

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"

	"github.com/deliberd/deliberd/internal/base/canon"
)

// describer is a type that encodes itself and says as what.
type describer interface{ JSONSchema() json.RawMessage }

// described is a value of a describer.
type described struct {
	schema keywords
	kinds  map[string]bool // nil where the schema names none
	text   *text
	number *number
}

func newDescribed(t tags, of reflect.Type) (*described, error) {
	raw := reflect.New(of).Interface().(describer).JSONSchema()
	if err := canon.Check(raw); err != nil {
		return nil, fmt.Errorf("JSONSchema of %v: %w", of, err)
	}
	d := &described{}
	if string(raw) != "true" && json.Unmarshal(raw, (*map[string]any)(&d.schema)) != nil {
		return nil, fmt.Errorf("JSONSchema of %v is no object", of)
	}
	switch kind := d.schema["type"].(type) {
	case string:
		d.kinds = map[string]bool{kind: true}
	case []any:
		d.kinds = map[string]bool{}
		for _, k := range kind {
			d.kinds[fmt.Sprint(k)] = true
		}
	}
	var err1, err2 error
	d.text, err1 = newText(t)
	d.number, err2 = newNumber(t)
	return d, errors.Join(err1, err2)
}

func (d *described) keywords() keywords {
	k := keywords{}
	for name, v := range d.schema { // order: a map again
		k[name] = v
	}
	d.text.write(k)
	d.number.write(k)
	return k
}

func (d *described) check(w *canon.Walker) *fault {
	kind := kindOf(w)
	if d.kinds == nil && kind == "null" && len(d.schema) > 0 || d.kinds != nil && !d.kinds[kind] && !(kind == "number" && d.kinds["integer"]) {
		return wrong(w, d)
	}
	switch kind {
	case "string":
		return d.text.check(w)
	case "number":
		return d.number.check(w)
	}
	w.Value()
	return nil
}

func (d *described) fix() string {
	if words, ok := d.schema["description"].(string); ok {
		return words
	}
	text, err := canon.Marshal(d.keywords())
	if err != nil {
		return "see the schema"
	}
	return "give what fits the schema " + cut(string(text), 200)
}

// kindOf names the type of what comes next as JSON Schema does.
func kindOf(w *canon.Walker) string {
	switch c := w.Peek(); c {
	case '{':
		return "object"
	case '[':
		return "array"
	case '"':
		return "string"
	case 't', 'f':
		return "boolean"
	case 'n':
		return "null"
	}
	return "number"
}
