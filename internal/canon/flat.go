package canon

import (
	"encoding"
	"encoding/json"
	"reflect"
	"strconv"
	"strings"
)

// Unmarshal is [json.Unmarshal] with the same results and errors, and as lax. It is
// faster for a flat object: one without white space whose members are plain ASCII
// strings, integers and values that decode themselves, as most stored records are.
func Unmarshal(raw []byte, v any) error {
	if decodeFlat(raw, v) {
		return nil
	}
	return json.Unmarshal(raw, v)
}

// flatField is a field that decodeFlat can fill.
type flatField struct {
	index int
	kind  reflect.Kind // Interface stands for a json.Unmarshaler
}

// flatMember is a member's text and the field it is for.
type flatMember struct {
	flatField
	text []byte
}

// decodeFlat fills the struct that v points to from a flat object with exactly its
// names. If it reports false, it has set nothing that encoding/json would not set too.
func decodeFlat(raw []byte, v any) bool {
	p := reflect.ValueOf(v)
	if p.Kind() != reflect.Pointer || p.IsNil() {
		return false
	}
	into := p.Elem()
	var few [16]flatMember
	members, ok := flatMembers(few[:0], raw, shapeOf(into.Type()).flat)
	for _, m := range members {
		ok = ok && m.set(into.Field(m.index))
	}
	return ok
}

// flatMembers checks the whole text and appends its members to out.
func flatMembers(out []flatMember, raw []byte, fields map[string]flatField) ([]flatMember, bool) {
	q := quick{raw: raw}
	for more := q.take('{'); more && len(out) < len(fields) && q.peek() == '"'; more = q.take(',') {
		name, _, _ := q.str() // a bad or escaped name is no field's
		field, known := fields[string(name)]
		if !known || !q.take(':') {
			break
		}
		start := q.at
		if !q.flatValue(field.kind) {
			break
		}
		out = append(out, flatMember{field, raw[start:q.at]})
		if q.take('}') {
			return out, q.at == len(raw)
		}
	}
	return nil, false
}

// flatValue passes a value that a field of this kind takes.
func (q *quick) flatValue(kind reflect.Kind) bool {
	switch c := q.peek(); {
	case kind == reflect.String && c == '"':
		_, plain, ok := q.str()
		return ok && plain
	case kind != reflect.String && (c == '-' || c >= '0' && c <= '9'):
		s := scanner{raw: q.raw, at: q.at}
		err := s.number()
		q.at = s.at
		return err == nil
	default:
		return kind == reflect.Interface && c != 'n' && q.value(2)
	}
}

func (m flatMember) set(field reflect.Value) bool {
	switch m.kind {
	case reflect.String:
		field.SetString(string(m.text[1 : len(m.text)-1]))
	case reflect.Int, reflect.Int64:
		n, err := strconv.ParseInt(string(m.text), 10, field.Type().Bits())
		if err != nil {
			return false
		}
		field.SetInt(n)
	case reflect.Uint64:
		n, err := strconv.ParseUint(string(m.text), 10, 64)
		if err != nil {
			return false
		}
		field.SetUint(n)
	default:
		return field.Addr().Interface().(json.Unmarshaler).UnmarshalJSON(m.text) == nil
	}
	return true
}

var textUnmarshaler = reflect.TypeFor[encoding.TextUnmarshaler]()

// flatFields are the fields of a struct that decodeFlat can fill, by name. There are
// none if the finer rules of encoding/json apply: embedding, ",string", odd or equal names.
func flatFields(t reflect.Type) map[string]flatField {
	if reflect.PointerTo(t).Implements(textUnmarshaler) {
		return nil
	}
	fields, taken := map[string]flatField{}, map[string]bool{}
	for i := range t.NumField() {
		f := t.Field(i)
		if !f.IsExported() && !f.Anonymous {
			continue
		}
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		odd := name == "" || strings.Trim(name, "abcdefghijklmnopqrstuvwxyz0123456789_") != ""
		if f.Anonymous || odd || taken[name] || strings.Contains(options, "string") {
			return nil
		}
		taken[name] = true
		switch kind, pointer := f.Type.Kind(), reflect.PointerTo(f.Type); {
		case f.Type.Name() != "" && pointer.Implements(unmarshaler):
			fields[name] = flatField{i, reflect.Interface}
		case pointer.Implements(textUnmarshaler) || f.Type == reflect.TypeFor[json.Number]():
		case kind == reflect.String || kind == reflect.Int || kind == reflect.Int64 || kind == reflect.Uint64:
			fields[name] = flatField{i, kind}
		}
	}
	return fields
}
