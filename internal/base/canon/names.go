package canon

import (
	"encoding/json"
	"reflect"
	"strings"
	"sync"

	"github.com/deliberd/deliberd/internal/base/ucd"
)

var (
	unmarshaler = reflect.TypeFor[json.Unmarshaler]()
	rawMessage  = reflect.TypeFor[json.RawMessage]()
)

// exactNames walks a text beside the type it will be decoded into and refuses
// a member whose name is not exactly that of a field: encoding/json would
// match "ID" to a field named "id". The text has passed [Check]; where it is
// no JSON after all the walk ends, and the decoder says so.
func exactNames(raw []byte, t reflect.Type) error {
	w := Walk(raw)
	return w.names(t)
}

// names walks one value that will be decoded into a t.
func (w *Walker) names(t reflect.Type) error {
	for t != nil && t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	shape := shapeOf(t)
	switch {
	case w.Peek() == '{' && (shape.fields != nil || shape.holds && shape.kind == reflect.Map):
		return w.members(shape)
	case w.Peek() == '[' && shape.holds && shape.kind != reflect.Map:
		return w.items(shape.elem)
	}
	w.skip()
	return nil
}

func (w *Walker) members(shape *shape) error {
	for w.Next('}') {
		name := w.Name()
		inside := shape.elem
		if shape.fields != nil {
			var known bool
			if inside, known = shape.fields[string(name)]; !known {
				return &Error{Code: UnknownField, Offset: -1, Detail: ucd.Sprintf("there is no member %q", name)}
			}
		}
		if err := w.names(inside); err != nil {
			return err
		}
	}
	return nil
}

func (w *Walker) items(t reflect.Type) error {
	for w.Next(']') {
		if err := w.names(t); err != nil {
			return err
		}
	}
	return nil
}

// shape is what the walk needs to know of a type.
type shape struct {
	kind   reflect.Kind
	fields map[string]reflect.Type // of a struct that decodes itself by its fields
	elem   reflect.Type            // of a map, slice or array
	holds  bool                    // elem holds such structs
}

var shapes sync.Map // reflect.Type -> *shape

func shapeOf(t reflect.Type) *shape {
	if t == nil {
		return &shape{}
	}
	if got, ok := shapes.Load(t); ok {
		return got.(*shape)
	}
	s := &shape{kind: t.Kind()}
	switch {
	case t == rawMessage || t.Implements(unmarshaler) || reflect.PointerTo(t).Implements(unmarshaler):
		s.kind = reflect.Invalid
	case s.kind == reflect.Struct:
		s.fields = map[string]reflect.Type{}
		collectFields(t, s.fields)
	case s.kind == reflect.Map || s.kind == reflect.Slice || s.kind == reflect.Array:
		s.elem, s.holds = t.Elem(), holdsStruct(t.Elem())
	}
	shapes.Store(t, s)
	return s
}

func holdsStruct(t reflect.Type) bool {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice || t.Kind() == reflect.Array || t.Kind() == reflect.Map {
		if t == rawMessage {
			return false
		}
		t = t.Elem()
	}
	return t.Kind() == reflect.Struct
}

func collectFields(t reflect.Type, into map[string]reflect.Type) {
	for i := range t.NumField() {
		f := t.Field(i)
		tag := f.Tag.Get("json")
		name, _, _ := strings.Cut(tag, ",")
		if f.Anonymous && name == "" {
			ft := f.Type
			if ft.Kind() == reflect.Pointer {
				ft = ft.Elem()
			}
			if ft.Kind() == reflect.Struct {
				collectFields(ft, into)
				continue
			}
		}
		if tag == "-" || !f.IsExported() {
			continue
		}
		if name == "" {
			name = f.Name
		}
		into[name] = f.Type
	}
}
