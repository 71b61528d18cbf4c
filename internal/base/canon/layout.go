package canon

import (
	"encoding"
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"sync"
)

// layout is how an [encoder] writes a type.
type layout struct {
	kind           reflect.Kind  // Int64 and Uint64 stand for all sizes; Invalid: encoding/json writes it
	elem           *layout       // of a pointer, slice, array or map
	fields, sorted []layoutField // of a struct: as declared, and by name
}

// The kinds of types that encode themselves.
const (
	encodesItself = reflect.Chan // a json.Marshaler
	encodesText   = reflect.Func // an encoding.TextMarshaler
)

type layoutField struct {
	plainField
	*layout
}

var layouts sync.Map // reflect.Type -> *layout

func layoutOf(t reflect.Type) *layout {
	if known, ok := layouts.Load(t); ok {
		return known.(*layout)
	}
	l := newLayout(t, map[reflect.Type]*layout{})
	layouts.Store(t, l)
	return l
}

// newLayout adds to the layouts that are being made, so that a type may contain itself.
func newLayout(t reflect.Type, made map[reflect.Type]*layout) *layout {
	if l := made[t]; l != nil {
		return l
	}
	l := &layout{}
	made[t] = l
	switch kind := t.Kind(); {
	case pointerIs[json.Marshaler](t):
		l.kind = encodesItself
	case pointerIs[encoding.TextMarshaler](t):
		l.kind = encodesText
	case t == reflect.TypeFor[json.Number](), kind == reflect.Slice && t.Elem().Kind() == reflect.Uint8:
	case kind == reflect.String, kind == reflect.Bool, kind == reflect.Interface:
		l.kind = kind
	case kind >= reflect.Int && kind <= reflect.Int64:
		l.kind = reflect.Int64
	case kind >= reflect.Uint && kind <= reflect.Uint64:
		l.kind = reflect.Uint64
	case kind == reflect.Pointer, kind == reflect.Slice, kind == reflect.Array, kind == reflect.Map && t.Key().Kind() == reflect.String:
		l.kind, l.elem = kind, newLayout(t.Elem(), made)
	case kind == reflect.Struct:
		fields, ok := plainFields(nil, t, nil)
		if !ok || slices.ContainsFunc(fields, plainField.judgesZero) {
			break
		}
		for _, f := range fields {
			l.fields = append(l.fields, layoutField{f, newLayout(f.typ, made)})
		}
		l.kind = kind
		l.sorted = slices.SortedFunc(slices.Values(l.fields), func(a, b layoutField) int { return strings.Compare(a.name, b.name) })
	}
	return l
}

func pointerIs[I any](t reflect.Type) bool {
	return reflect.PointerTo(t).Implements(reflect.TypeFor[I]())
}

// judgesZero reports whether a method decides if the field is left out.
func (f plainField) judgesZero() bool {
	type zeroer interface{ IsZero() bool }
	return f.omitZero && (pointerIs[zeroer](f.typ) || f.typ.Implements(reflect.TypeFor[zeroer]()))
}

// omits reports whether the field is left out with this value.
func (f *plainField) omits(v reflect.Value) bool {
	if f.omitEmpty {
		switch kind := v.Kind(); {
		case kind == reflect.String, kind == reflect.Slice, kind == reflect.Map, kind == reflect.Array:
			if v.Len() == 0 {
				return true
			}
		case kind <= reflect.Float64, kind == reflect.Pointer, kind == reflect.Interface:
			return v.IsZero()
		}
	}
	return f.omitZero && v.IsZero()
}
