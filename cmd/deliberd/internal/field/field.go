// Package field selects one value of a JSON document by a dotted path, such as items.0.subject.
package field

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Path is the names and array indexes that lead to a value.
type Path []string

// special are the characters that are part of a name only after a backslash.
const special = `.[]\`

// Parse reads a path. Brackets are refused, so that items[0] is an error before a command
// acts, and not a missing field afterwards.
func Parse(text string) (Path, error) {
	if !utf8.ValidString(text) || strings.ContainsFunc(text, unicode.IsControl) {
		return nil, errors.New("which has a control character or is not UTF-8")
	}
	var path Path
	var name strings.Builder
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '\\':
			i++
			if i == len(text) || !strings.Contains(special, text[i:i+1]) {
				return nil, errors.New(`but a backslash may only precede . [ ] or \`)
			}
			name.WriteByte(text[i])
		case '[', ']':
			return nil, errors.New("but an array index follows a dot, as in items.0.subject")
		case '.':
			path = append(path, name.String())
			name.Reset()
		default:
			name.WriteByte(text[i])
		}
	}
	path = append(path, name.String())
	if slices.Contains(path, "") {
		return nil, errors.New("which has an empty name; write a path such as action_id or items.0.subject")
	}
	return path, nil
}

// String is the text that [Parse] reads as this path.
func (p Path) String() string {
	var text strings.Builder
	for i, name := range p {
		if i > 0 {
			text.WriteByte('.')
		}
		for _, r := range name {
			if strings.ContainsRune(special, r) {
				text.WriteByte('\\')
			}
			text.WriteRune(r)
		}
	}
	return text.String()
}

// Missing says where a path leaves a document, and what the document has there.
type Missing struct {
	Found  Path     // the part of the path that exists
	Fields []string // the paths of the fields there, if it is an object
	Items  int      // its length if it is an array, and -1 otherwise
}

func (m *Missing) Error() string {
	subject := "the result"
	if len(m.Found) > 0 {
		subject = m.Found.String()
	}
	switch {
	case len(m.Fields) > 0:
		return fmt.Sprintf("%s has the fields %s", subject, strings.Join(m.Fields, ", "))
	case m.Items == 0:
		return subject + " is an empty array"
	case m.Items > 0:
		return fmt.Sprintf("%s is an array whose last index is %d", subject, m.Items-1)
	}
	return subject + " has no fields"
}

// In returns the value at the path, exactly as the document writes it.
func (p Path) In(document json.RawMessage) (json.RawMessage, *Missing) {
	for i, name := range p {
		var object map[string]json.RawMessage
		var array []json.RawMessage
		switch {
		case json.Unmarshal(document, &object) == nil: // null too
			value, ok := object[name]
			if !ok {
				return nil, missingIn(p[:i], object)
			}
			document = value
		case json.Unmarshal(document, &array) == nil:
			index, err := strconv.ParseUint(name, 10, 31)
			if err != nil || int(index) >= len(array) {
				return nil, &Missing{Found: p[:i], Items: len(array)}
			}
			document = array[index]
		default:
			return nil, missingIn(p[:i], nil)
		}
	}
	return document, nil
}

func missingIn(found Path, object map[string]json.RawMessage) *Missing {
	m := &Missing{Found: found, Items: -1}
	for _, name := range slices.Sorted(maps.Keys(object)) {
		m.Fields = append(m.Fields, slices.Concat(found, Path{name}).String())
	}
	return m
}
