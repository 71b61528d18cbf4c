package canon

import (
	"encoding"
	"encoding/json"
	"reflect"
	"slices"
	"strconv"
	"unicode/utf8"
	"unsafe"
)

// Unmarshal is [json.Unmarshal] with the same results and errors, and as lax. It is
// several times faster where no name differs only in case, and the types are those of [planOf].
func Unmarshal(raw []byte, v any) error {
	if (&scanner{raw: raw, lax: true}).decode(v) {
		return nil
	}
	return json.Unmarshal(raw, v)
}

// decodeDirect fills what v points to in one pass. If it reports false, it has set
// nothing that encoding/json would not set too.
func decodeDirect(raw []byte, v any) bool { return (&scanner{raw: raw}).decode(v) }

func (s *scanner) decode(v any) bool {
	p, raw := reflect.ValueOf(v), s.raw
	if p.Kind() != reflect.Pointer || p.IsNil() {
		return false
	}
	into := p.Elem()
	plan := planOf(into.Type())
	if plan.kind == reflect.Invalid || plan.kind == decodesItself || plan.kind == decodesText || plan.kind == reflect.Pointer {
		return false
	}
	// encoding/json sets nothing if the text is no JSON. Only a zero value can be put back.
	zero := into.IsZero()
	if !zero && Check(raw) != nil {
		return false
	}
	s.space()
	ok := s.fill(into, plan, 1)
	if s.space(); ok && s.at == len(raw) {
		return true
	}
	if zero {
		into.SetZero()
	}
	return false
}

// fill decodes the next value, and reports false on anything that it leaves to encoding/json.
func (s *scanner) fill(into reflect.Value, p *plan, depth int) bool {
	switch c := s.peek(); {
	case depth > MaxDepth:
		return false
	case p.kind == decodesItself:
		text := s.rawValue(depth)
		return text != nil && into.Addr().Interface().(json.Unmarshaler).UnmarshalJSON(text) == nil
	case c == 'n':
		if p.kind != reflect.Pointer && p.kind != reflect.Slice && p.kind != reflect.Map || !s.word("null") {
			return false
		}
		into.SetZero()
		return true
	case p.kind == reflect.Pointer:
		if into.IsNil() {
			into.Set(reflect.New(into.Type().Elem()))
		}
		return s.fill(into.Elem(), p.elem, depth)
	case c == '"' && p.kind == reflect.String:
		text, err := s.str()
		into.SetString(s.keep(text))
		return err == nil
	case c == '"' && p.kind == decodesText:
		text, err := s.str()
		return err == nil && into.Addr().Interface().(encoding.TextUnmarshaler).UnmarshalText(text) == nil
	case c == '{' && p.kind == reflect.Struct:
		return s.fillStruct(into, p, depth)
	case c == '{' && p.kind == reflect.Map:
		return s.fillMap(into, p, depth)
	case c == '[' && p.kind == reflect.Slice:
		return s.fillSlice(into, p, depth)
	case c == '[' && p.kind == reflect.Array:
		n := 0
		return s.list(']', func() bool { n++; return n <= into.Len() && s.fill(into.Index(n-1), p.elem, depth+1) }) && n == into.Len()
	case p.kind == reflect.Bool && (s.word("true") || s.word("false")):
		into.SetBool(c == 't')
		return true
	default:
		return (c == '-' || c >= '0' && c <= '9') && s.fillNumber(into, p)
	}
}

// sharedUpTo is the size of a text whose strings share one allocation, which each of them keeps alive.
const sharedUpTo = 1 << 10

// keep copies a string that has just been read.
func (s *scanner) keep(text []byte) string {
	if len(s.raw) > sharedUpTo {
		return string(text)
	}
	if len(text) >= len(s.spare) {
		s.spare = make([]byte, len(text)+(len(s.raw)-s.at)*3/4)
	}
	n := copy(s.spare, text)
	kept := unsafe.String(unsafe.SliceData(s.spare), n) // these bytes are never written again
	s.spare = s.spare[n:]
	return kept
}

func (s *scanner) word(w string) bool {
	q := quick{raw: s.raw, at: s.at}
	ok := q.word(w)
	s.at = q.at
	return ok
}

// rawValue passes any value and returns its text; nil if [Check] would refuse it,
// except that a lax scanner may pass duplicate members.
func (s *scanner) rawValue(depth int) []byte {
	start := s.at
	if q := (quick{s.raw, s.at, s.lax}); q.value(depth) {
		s.at = q.at
	} else if s.value(depth) != nil {
		return nil
	}
	return s.raw[start:s.at]
}

func (s *scanner) fillNumber(into reflect.Value, p *plan) bool {
	start := s.at
	if s.number() != nil {
		return false
	}
	switch text := string(s.raw[start:s.at]); p.kind {
	case reflect.Int64:
		if n, err := strconv.ParseInt(text, 10, 64); err == nil && !into.OverflowInt(n) {
			into.SetInt(n)
			return true
		}
	case reflect.Uint64:
		if n, err := strconv.ParseUint(text, 10, 64); err == nil && !into.OverflowUint(n) {
			into.SetUint(n)
			return true
		}
	case reflect.Float64:
		if f, err := strconv.ParseFloat(text, 64); err == nil {
			into.SetFloat(f)
			return true
		}
	}
	return false
}

// list passes the bracket at hand, and calls item at each item up to the bracket end.
func (s *scanner) list(end byte, item func() bool) bool {
	s.at++
	if s.space(); s.peek() == end {
		s.at++
		return true
	}
	for item() {
		s.space()
		next := s.peek()
		if s.at++; next != ',' {
			return next == end
		}
		s.space()
	}
	return false
}

// name passes a member's name and the colon.
func (s *scanner) name() (name []byte, ok bool) {
	if s.peek() != '"' {
		return nil, false
	}
	name, err := s.str()
	if s.space(); err != nil || s.peek() != ':' {
		return nil, false
	}
	s.at++
	s.space()
	return name, true
}

func (s *scanner) fillStruct(into reflect.Value, p *plan, depth int) bool {
	at := -1
	return s.list('}', func() bool {
		name, ok := s.name()
		if at = p.find(name, at+1); at < 0 {
			return ok && s.lax && p.ignores(name) && s.rawValue(depth+1) != nil
		}
		return ok && s.fill(into.FieldByIndex(p.fields[at].index), p.fields[at].plan, depth+1)
	})
}

// ignores reports whether encoding/json would skip a member, too: it matches names in any case.
func (p *plan) ignores(name []byte) bool {
	for _, c := range name {
		if c >= utf8.RuneSelf {
			return false
		}
	}
	return !slices.ContainsFunc(p.fields, func(f planField) bool { return equalASCII(f.name, name) })
}

// equalASCII compares names without their case bit, which may also equate other characters.
func equalASCII(a string, b []byte) bool {
	if len(a) != len(b) {
		return false
	}
	for i := range b {
		if a[i]|0x20 != b[i]|0x20 {
			return false
		}
	}
	return true
}

func (s *scanner) fillMap(into reflect.Value, p *plan, depth int) bool {
	t := into.Type()
	if into.IsNil() {
		into.Set(reflect.MakeMap(t))
	}
	key, value := reflect.New(t.Key()).Elem(), reflect.New(t.Elem()).Elem()
	return s.list('}', func() bool {
		name, ok := s.name()
		key.SetString(string(name))
		if value.SetZero(); !ok || !s.fill(value, p.elem, depth+1) {
			return false
		}
		into.SetMapIndex(key, value)
		return true
	})
}

func (s *scanner) fillSlice(into reflect.Value, p *plan, depth int) bool {
	if into.Cap() > 0 { // encoding/json would decode into the old items
		return false
	}
	ok := s.list(']', func() bool {
		n := into.Len()
		if n == into.Cap() {
			into.Grow(4)
		}
		into.SetLen(n + 1)
		return s.fill(into.Index(n), p.elem, depth+1)
	})
	if into.IsNil() {
		into.Set(reflect.MakeSlice(into.Type(), 0, 0))
	}
	return ok
}
