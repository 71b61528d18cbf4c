package card

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// tree is a JSON value as encoding/json decodes it into an any.
type tree = any

// signedTexts is what a signature of the card may have been made over. A2A
// §8.4.1 is one text; but its SDKs of 2026 sign three, which differ where a card
// holds empty members, characters outside ASCII, or numbers:
//
//   - as the text has it: required members always, extension parameters as they are;
//   - without anything empty at any depth;
//   - the same as Python's json.dumps writes it.
//
// Each says the same about the agent, so each is as good.
func signedTexts(full map[string]tree) ([][]byte, error) {
	lean := dropEmpty(full)
	out := make([][]byte, 0, 3)
	for _, t := range []tree{lean, full} {
		text, err := canon.Marshal(t)
		if err != nil {
			return nil, malformed("%v", err)
		}
		out = append(out, text)
	}
	out = append(out, appendPython(nil, lean))
	return slices.CompactFunc(out, func(a, b []byte) bool { return string(a) == string(b) }), nil
}

func malformed(format string, args ...any) error {
	return machine.Refuse(CodeMalformed, "send the signed agent card of A2A 1.0", format, args...)
}

// present keeps of an object the members that are signed.
func present(where string, raw tree, of message) (map[string]tree, error) {
	from, ok := raw.(map[string]tree)
	if !ok {
		return nil, malformed("%s is not an object", where)
	}
	out := map[string]tree{}
	for name, m := range of { // order: each member is looked at by itself
		value := from[name]
		if value == nil {
			if m.presence == required {
				out[name] = m.zero()
			}
			continue
		}
		kept, err := m.read(name, value)
		if err != nil {
			return nil, err
		}
		if m.presence != plain || !empty(kept) && kept != false {
			out[name] = kept
		}
	}
	return out, nil
}

// zero is the value of a required member that is left out.
func (m member) zero() tree {
	switch m.kind {
	case text:
		return ""
	case texts, objects:
		return []tree{}
	case object:
		out, _ := present("", map[string]tree{}, m.of) // an empty object has no member of a wrong type
		return out
	default:
		return map[string]tree{}
	}
}

// read checks a member's type, and keeps what is signed of its value.
func (m member) read(name string, value tree) (tree, error) {
	switch v := value.(type) {
	case string:
		if m.kind == text {
			return v, nil
		}
	case bool:
		if m.kind == flag {
			return v, nil
		}
	case []tree:
		if m.kind == texts || m.kind == objects {
			return m.readAll(name, v)
		}
	case map[string]tree:
		switch m.kind {
		case free:
			return v, nil
		case object:
			return present(name, v, m.of)
		case named, labels:
			out := map[string]tree{}
			for key, item := range v { // order: each item is looked at by itself
				kept, err := m.item(name, item)
				if err != nil {
					return nil, err
				}
				out[key] = kept
			}
			return out, nil
		}
	}
	return nil, malformed("the card's member %s has a value of another type", name)
}

func (m member) readAll(name string, items []tree) (tree, error) {
	out := make([]tree, 0, len(items))
	for _, item := range items {
		kept, err := m.item(name, item)
		if err != nil {
			return nil, err
		}
		out = append(out, kept)
	}
	return out, nil
}

func (m member) item(name string, item tree) (tree, error) {
	if m.of != nil {
		return present("an item of "+name, item, m.of)
	}
	return member{kind: text}.read(name, item)
}

func empty(t tree) bool {
	switch v := t.(type) {
	case nil:
		return true
	case string:
		return v == ""
	case []tree:
		return len(v) == 0
	case map[string]tree:
		return len(v) == 0
	}
	return false
}

// dropEmpty leaves out null, "", [] and {} at every depth, and what becomes
// empty by that.
func dropEmpty(t tree) tree {
	switch v := t.(type) {
	case []tree:
		out := []tree{}
		for _, item := range v {
			if item = dropEmpty(item); !empty(item) {
				out = append(out, item)
			}
		}
		return out
	case map[string]tree:
		out := map[string]tree{}
		for name, item := range v { // order: each member is looked at by itself
			if item = dropEmpty(item); !empty(item) {
				out[name] = item
			}
		}
		return out
	}
	return t
}

// appendPython writes a tree as json.dumps(sort_keys=True, separators=(",", ":"))
// does, where every number is a float.
func appendPython(out []byte, t tree) []byte {
	switch v := t.(type) {
	case string:
		return appendASCII(out, v)
	case float64:
		return append(out, pythonFloat(v)...)
	case []tree:
		out = append(out, '[')
		for i, item := range v {
			if i > 0 {
				out = append(out, ',')
			}
			out = appendPython(out, item)
		}
		return append(out, ']')
	case map[string]tree:
		out = append(out, '{')
		for i, name := range slices.Sorted(maps.Keys(v)) {
			if i > 0 {
				out = append(out, ',')
			}
			out = appendPython(append(appendASCII(out, name), ':'), v[name])
		}
		return append(out, '}')
	}
	return fmt.Append(out, t) // true, false
}

func appendASCII(out []byte, s string) []byte {
	out = append(out, '"')
	for _, r := range s {
		switch {
		case strings.ContainsRune("\"\\\b\f\n\r\t", r):
			quoted := canon.AppendText(nil, string(r))
			out = append(out, quoted[1:len(quoted)-1]...)
		case r >= ' ' && r <= '~':
			out = append(out, byte(r))
		case r > 0xffff:
			high, low := utf16.EncodeRune(r)
			out = fmt.Appendf(out, `\u%04x\u%04x`, high, low)
		default:
			out = fmt.Appendf(out, `\u%04x`, r)
		}
	}
	return append(out, '"')
}

func pythonFloat(f float64) string {
	if size := math.Abs(f); f != 0 && (size < 1e-4 || size >= 1e16) {
		return strconv.FormatFloat(f, 'e', -1, 64)
	}
	s := strconv.FormatFloat(f, 'f', -1, 64)
	if !strings.Contains(s, ".") {
		s += ".0"
	}
	return s
}
