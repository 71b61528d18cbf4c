package canon

import (
	"encoding"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"
)

// plan is how [decodeDirect] fills a type.
type plan struct {
	kind   reflect.Kind         // Int64 and Uint64 stand for all sizes; Invalid: it does not
	elem   *plan                // of a pointer, slice, array or map
	fields map[string]planField // of a struct
	names  []string             // of these
}

// The kinds of types that decode themselves.
const (
	decodesItself = reflect.Interface // a json.Unmarshaler
	decodesText   = reflect.Func      // an encoding.TextUnmarshaler
)

type planField struct {
	index []int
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
		if p.fields = map[string]planField{}; made.addFields(p.fields, t, nil) {
			p.kind, p.names = kind, slices.Sorted(maps.Keys(p.fields))
		}
	}
	return p
}

// addFields reports false if the finer rules of encoding/json apply: embedded types that
// are not plain structs, ",string", odd or equal names.
func (made planner) addFields(into map[string]planField, t reflect.Type, at []int) bool {
	for i := range t.NumField() {
		f, index := t.Field(i), append(slices.Clone(at), i)
		tag := f.Tag.Get("json")
		if f.Anonymous {
			if tag != "" || f.Type.Kind() != reflect.Struct || !made.addFields(into, f.Type, index) {
				return false
			}
			continue
		}
		if !f.IsExported() || tag == "-" {
			continue
		}
		name, options, _ := strings.Cut(tag, ",")
		if name == "" {
			name = f.Name
		}
		odd := strings.Trim(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_") != ""
		if _, taken := into[name]; odd || taken || strings.Contains(options, "string") {
			return false
		}
		into[name] = planField{index, made.plan(f.Type)}
	}
	return true
}
