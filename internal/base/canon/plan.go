package canon

import (
	"cmp"
	"encoding"
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"sync"
)

// plan is how [decodeDirect] fills a type.
type plan struct {
	kind   reflect.Kind // Int64 and Uint64 stand for all sizes; Invalid: it does not
	elem   *plan        // of a pointer, slice, array or map
	fields []planField  // of a struct, as declared
}

// The kinds of types that decode themselves.
const (
	decodesItself = reflect.Interface // a json.Unmarshaler
	decodesText   = reflect.Func      // an encoding.TextUnmarshaler
)

type planField struct {
	plainField
	*plan
}

var (
	plans           sync.Map // reflect.Type -> *plan
	textUnmarshaler = reflect.TypeFor[encoding.TextUnmarshaler]()
)

// planOf covers strings, booleans, integers, float64, named types that decode themselves,
// and structs, pointers, slices, arrays and string-keyed maps of those.
func planOf(t reflect.Type) *plan {
	if known, ok := plans.Load(t); ok {
		return known.(*plan)
	}
	p := planner{}.plan(t)
	plans.Store(t, p)
	return p
}

// planner holds the plans that are being made, so that a type may contain itself.
type planner map[reflect.Type]*plan

func (made planner) plan(t reflect.Type) *plan {
	if p := made[t]; p != nil {
		return p
	}
	p := &plan{}
	made[t] = p
	switch kind, pointer := t.Kind(), reflect.PointerTo(t); {
	case pointer.Implements(unmarshaler):
		if t.Name() != "" {
			p.kind = decodesItself
		}
	case pointer.Implements(textUnmarshaler):
		if t.Name() != "" {
			p.kind = decodesText
		}
	case t == reflect.TypeFor[json.Number]():
	case kind == reflect.String, kind == reflect.Bool, kind == reflect.Float64:
		p.kind = kind
	case kind >= reflect.Int && kind <= reflect.Int64:
		p.kind = reflect.Int64
	case kind >= reflect.Uint && kind <= reflect.Uint64:
		p.kind = reflect.Uint64
	case kind == reflect.Pointer && t.Name() == "", kind == reflect.Slice, kind == reflect.Array,
		kind == reflect.Map && t.Key().Kind() == reflect.String && !reflect.PointerTo(t.Key()).Implements(textUnmarshaler):
		p.kind, p.elem = kind, made.plan(t.Elem())
	case kind == reflect.Struct:
		if fields, ok := plainFields(nil, t, nil); ok {
			p.kind = kind
			for _, f := range fields {
				p.fields = append(p.fields, planField{f, made.plan(f.typ)})
			}
		}
	}
	return p
}

// find returns the position of a field, or -1. Members mostly come in the order of the
// fields, so the search starts at from.
func (p *plan) find(name []byte, from int) int {
	for range p.fields {
		if from == len(p.fields) {
			from = 0
		}
		if p.fields[from].name == string(name) {
			return from
		}
		from++
	}
	return -1
}

// plainField is a field of a struct as encoding/json sees it.
type plainField struct {
	name                string
	label               string // the name in quotes, and a colon
	index               []int
	typ                 reflect.Type
	omitEmpty, omitZero bool
}

// plainFields appends a struct's fields. It reports false if the finer rules of encoding/json
// apply: embedded types that are not plain structs, ",string", odd or equal names.
func plainFields(fields []plainField, t reflect.Type, at []int) (_ []plainField, ok bool) {
	for i := range t.NumField() {
		f, index := t.Field(i), append(slices.Clone(at), i)
		tag := f.Tag.Get("json")
		if f.Anonymous {
			if tag != "" || f.Type.Kind() != reflect.Struct {
				return nil, false
			}
			if fields, ok = plainFields(fields, f.Type, index); !ok {
				return nil, false
			}
			continue
		}
		if !f.IsExported() || tag == "-" {
			continue
		}
		parts := strings.Split(tag, ",")
		name, options := cmp.Or(parts[0], f.Name), parts[1:]
		odd := strings.Trim(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_") != ""
		taken := slices.ContainsFunc(fields, func(other plainField) bool { return other.name == name })
		if odd || taken || slices.Contains(options, "string") {
			return nil, false
		}
		fields = append(fields, plainField{name, `"` + name + `":`, index, f.Type, slices.Contains(options, "omitempty"), slices.Contains(options, "omitzero")})
	}
	return fields, true
}
