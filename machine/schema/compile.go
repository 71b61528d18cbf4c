package schema

import (
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
)

// compiler turns types into values.
type compiler struct {
	out     bool
	version uint64         // of the state machine; 0: the latest
	within  []reflect.Type // structs that are being compiled
}

var (
	rawMessage = reflect.TypeFor[json.RawMessage]()
	jsonNumber = reflect.TypeFor[json.Number]()
	describes  = reflect.TypeFor[describer]()
	encoders   = []reflect.Type{
		reflect.TypeFor[json.Marshaler](), reflect.TypeFor[json.Unmarshaler](),
		reflect.TypeFor[encoding.TextMarshaler](), reflect.TypeFor[encoding.TextUnmarshaler](),
	}
)

func implements(t, i reflect.Type) bool {
	return t.Implements(i) || t.Kind() != reflect.Interface && reflect.PointerTo(t).Implements(i)
}

func encodesItself(t reflect.Type) bool {
	return t == jsonNumber || t != rawMessage && slices.ContainsFunc(encoders, func(i reflect.Type) bool { return implements(t, i) })
}

// value compiles a type under the tags of its field; it errs on one that says
// nothing of the type.
func (c compiler) value(t reflect.Type, rules tags) (value, error) {
	null := c.out && (t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice || t.Kind() == reflect.Map)
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	v, err := c.plain(t, rules)
	if err == nil {
		err = rules.done()
	}
	if err == nil && null {
		v = orNull{v}
	}
	return v, err
}

func (c compiler) plain(t reflect.Type, rules tags) (value, error) {
	switch {
	case t == rawMessage || t.Kind() == reflect.Interface && t.NumMethod() == 0:
		return newAnything(rules)
	case encodesItself(t):
		return c.itself(t, rules)
	}
	switch t.Kind() {
	case reflect.String:
		return c.text(rules)
	case reflect.Bool:
		return boolean{}, nil
	case reflect.Float64:
		return newNumber(rules)
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64,
		reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		return newInteger(rules, t)
	case reflect.Slice, reflect.Array:
		if t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Uint8 {
			if c.out {
				return newText(rules) // base64 with padding, as encoding/json writes it
			}
			return nil, errors.New("encoding/json writes bytes in base64 with padding: use a string or a json.RawMessage")
		}
		a, err := c.array(rules, func() (value, error) { return c.value(t.Elem(), rules) })
		if err == nil && t.Kind() == reflect.Array {
			if a.length.bounded() {
				return nil, fmt.Errorf("%v has its length already", t)
			}
			a.length = span{t.Len(), t.Len()}
		}
		return a, err
	case reflect.Map:
		if t.Key().Kind() != reflect.String || encodesItself(t.Key()) {
			return nil, fmt.Errorf("the keys of %v are no plain strings", t)
		}
		item, err := c.value(t.Elem(), rules)
		return &dict{item}, err
	case reflect.Struct:
		if slices.Contains(c.within, t) {
			return nil, fmt.Errorf("%v holds itself", t)
		}
		c.within = append(slices.Clip(c.within), t)
		return c.object(t)
	}
	return nil, fmt.Errorf("there is no schema of %v", t)
}

// itself is a type with a MarshalJSON, UnmarshalJSON or the like of its own.
func (c compiler) itself(t reflect.Type, rules tags) (value, error) {
	switch {
	case implements(t, describes):
		return newDescribed(rules, t)
	case c.out:
		return &anything{maxBytes: unbounded}, nil
	}
	return nil, fmt.Errorf("%v encodes itself and has no method JSONSchema", t)
}

func (c compiler) field(m member) (field, error) {
	rules, err := parseTags(m.field.Tag)
	if err != nil {
		return field{}, err
	}
	rules.take("json")
	f := field{name: m.name, optional: m.omit || !c.out && m.field.Type.Kind() == reflect.Pointer}
	rules.take("since") // see compiler.members
	if later, err := c.later(rules, "optionalSince"); err != nil {
		return field{}, err
	} else if later {
		f.optional = false
	}
	if err := c.dropLater(rules, "enum"); err != nil {
		return field{}, err
	}
	if err := c.restoreEarlier(rules); err != nil {
		return field{}, err
	}
	f.doc, _ = rules.take("doc")
	f.code, _ = rules.take("code")
	f.value, err = c.value(m.field.Type, rules)
	if n, ok := f.value.(orNull); ok && m.omit {
		f.value = n.value // nil is left out
	}
	return f, err
}
