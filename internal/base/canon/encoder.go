package canon

import (
	"bytes"
	"encoding"
	"encoding/json"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode/utf8"
	"unsafe"
)

// style is how an encoder departs from [json.Marshal].
type style uint8

const (
	standard  style = iota // not at all
	unescaped              // <, > and & stay as they are
	byName                 // unescaped, and the fields of most structs are sorted
)

// encoder gives the bytes and the errors of encoding/json. It writes the usual values
// itself, which is faster, and hands all others to that package.
type encoder struct {
	out   []byte
	style style
	json  *json.Encoder // appends to out
}

var encoders = sync.Pool{New: func() any {
	e := new(encoder)
	e.json = json.NewEncoder(e)
	return e
}}

// Lend passes use the text that [json.Marshal] gives for v, and takes it back afterwards.
func Lend(v any, use func(text []byte)) error { return lend(v, standard, use) }

// LendUnescaped is [Lend] without the escaping of <, > and &.
func LendUnescaped(v any, use func(text []byte)) error { return lend(v, unescaped, use) }

func lend(v any, s style, use func(text []byte)) error {
	e := encoders.Get().(*encoder)
	defer e.release()
	text, err := e.encode(v, s)
	if err == nil {
		use(text)
	}
	return err
}

// encode returns a text that is valid until release.
func (e *encoder) encode(v any, s style) (text []byte, err error) {
	e.out, e.style = e.out[:0], s
	e.json.SetEscapeHTML(s == standard)
	if v == nil || !e.value(reflect.ValueOf(v), layoutOf(reflect.TypeOf(v)), 0) || e.lacksEscapes() {
		e.out = e.out[:0]
		err = e.json.Encode(v)
	}
	return e.out, err
}

func (e *encoder) release() {
	if cap(e.out) <= 256<<10 {
		encoders.Put(e)
	}
}

// Write takes one value from encoding/json, which ends it with a newline.
func (e *encoder) Write(line []byte) (int, error) {
	e.out = append(e.out, bytes.TrimSuffix(line, []byte("\n"))...)
	return len(line), nil
}

// value appends v. If it reports false, encoding/json has to encode the whole text.
func (e *encoder) value(v reflect.Value, l *layout, depth int) bool {
	switch l.kind {
	case reflect.String:
		return e.text(v.String())
	case reflect.Bool:
		e.out = strconv.AppendBool(e.out, v.Bool())
	case reflect.Int64:
		e.out = strconv.AppendInt(e.out, v.Int(), 10)
	case reflect.Uint64:
		e.out = strconv.AppendUint(e.out, v.Uint(), 10)
	case reflect.Invalid, encodesItself, encodesText:
		return e.delegate(v, l)
	default:
		return depth < MaxDepth && e.container(v, l, depth+1)
	}
	return true
}

func (e *encoder) container(v reflect.Value, l *layout, depth int) bool {
	switch {
	case l.kind == reflect.Struct:
		return e.fields(v, l, depth)
	case l.kind != reflect.Array && v.IsNil():
		e.out = append(e.out, "null"...)
		return true
	case l.kind == reflect.Pointer:
		return e.value(v.Elem(), l.elem, depth)
	case l.kind == reflect.Interface:
		return v.Type().NumMethod() == 0 && e.value(v.Elem(), layoutOf(v.Elem().Type()), depth)
	case l.kind == reflect.Map:
		return e.members(v, l, depth)
	}
	e.out = append(e.out, '[')
	for i := range v.Len() {
		if !e.item(v.Index(i), l.elem, depth) {
			return false
		}
	}
	return e.end(']')
}

// item appends a value and a comma.
func (e *encoder) item(v reflect.Value, l *layout, depth int) bool {
	ok := e.value(v, l, depth)
	e.out = append(e.out, ',')
	return ok
}

// end closes a list of items.
func (e *encoder) end(bracket byte) bool {
	e.out = append(bytes.TrimSuffix(e.out, []byte(",")), bracket)
	return true
}

func (e *encoder) fields(v reflect.Value, l *layout, depth int) bool {
	fields := l.fields
	if e.style == byName {
		fields = l.sorted
	}
	e.out = append(e.out, '{')
	for i := range fields {
		f := &fields[i]
		if value := v.FieldByIndex(f.index); !f.omits(value) {
			if e.out = append(e.out, f.label...); !e.item(value, f.layout, depth) {
				return false
			}
		}
	}
	return e.end('}')
}

func (e *encoder) members(v reflect.Value, l *layout, depth int) bool {
	keys := v.MapKeys()
	slices.SortFunc(keys, func(a, b reflect.Value) int { return strings.Compare(a.String(), b.String()) })
	e.out = append(e.out, '{')
	for _, key := range keys {
		ok := e.text(key.String())
		if e.out = append(e.out, ':'); !ok || !e.item(v.MapIndex(key), l.elem, depth) {
			return false
		}
	}
	return e.end('}')
}

// delegate has v encoded by its own method, or else by encoding/json.
func (e *encoder) delegate(v reflect.Value, l *layout) bool {
	if v.CanAddr() {
		v = v.Addr()
	}
	value := v.Interface()
	if m, ok := value.(json.Marshaler); ok {
		text, err := m.MarshalJSON()
		return err == nil && text != nil && e.raw(text)
	}
	if m, ok := value.(encoding.TextMarshaler); ok && l.kind == encodesText {
		text, err := m.MarshalText()
		return err == nil && e.text(unsafe.String(unsafe.SliceData(text), len(text))) // which only copies it
	}
	return e.json.Encode(value) == nil
}

// raw appends what a json.Marshaler has returned, which may be invalid or have white space.
func (e *encoder) raw(text []byte) bool {
	if q := (quick{raw: text, anyOrder: true}); !q.value(1) || q.at != len(text) {
		return e.json.Encode(json.RawMessage(text)) == nil
	}
	e.out = append(e.out, text...)
	return true
}

func (e *encoder) text(s string) bool {
	if plainPrefix([]byte(s)) < len(s) {
		e.out = AppendText(e.out, s)
		return utf8.ValidString(s)
	}
	e.out = append(append(append(e.out, '"'), s...), '"')
	return true
}

// lacksEscapes finds the characters that encoding/json escapes and RFC 8785 does not.
func (e *encoder) lacksEscapes() bool {
	has := func(char string) bool { return bytes.Contains(e.out, []byte(char)) }
	return e.style == standard && (has("<") || has(">") || has("&")) || has("\xe2") && (has("\u2028") || has("\u2029"))
}
