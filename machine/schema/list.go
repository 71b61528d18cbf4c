package schema

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/ucd"
)

// array is a list of values of one type.
type array struct {
	item   value
	length span
	unique bool
}

func (c compiler) array(t tags, item func() (value, error)) (*array, error) {
	length, err1 := t.span("minItems", "maxItems")
	unique, ok := t.take("uniqueItems")
	if ok && unique != "true" {
		return nil, ucd.Errorf(`uniqueItems:%q: write "true" or leave it out`, unique)
	}
	of, err2 := item()
	return &array{item: of, length: length, unique: ok}, errors.Join(err1, err2)
}

func (a *array) keywords() keywords {
	k := keywords{"type": "array", "items": a.item.keywords()}
	a.length.write(k, "minItems", "maxItems")
	if a.unique {
		k["uniqueItems"] = true
	}
	return k
}

func (a *array) check(w *canon.Walker) *fault {
	if w.Peek() != '[' {
		return wrong(w, a)
	}
	n := 0
	var few [fewItems][]byte
	seen := few[:0]
	for w.Next(']') {
		if a.unique {
			item := *w
			seen = append(seen, same(item.Value()))
		}
		if f := a.item.check(w); f != nil {
			return f.at(fmt.Sprintf("[%d]", n))
		}
		n++
	}
	if !a.length.holds(n) {
		return &fault{after: fmt.Sprintf(" has %d items", n), fix: a.fix()}
	}
	if i := repeated(seen); i >= 0 {
		f := &fault{after: " is " + show(seen[i]) + " again", fix: "list it once"}
		return f.at(fmt.Sprintf("[%d]", i))
	}
	return nil
}

func (a *array) fix() string {
	if a.length.bounded() {
		return "give a list of " + a.length.String() + " items"
	}
	return "give a list"
}

// same spells a value so that equal ones have equal bytes.
func same(raw []byte) []byte {
	if len(raw) > 0 && raw[0] == '"' && bytes.IndexByte(raw, '\\') < 0 {
		return raw
	}
	if text, err := canon.Canonicalize(raw); err == nil {
		return text
	}
	return raw
}

// fewItems is up to how many items are compared one by one.
const fewItems = 16

// repeated finds the first item that stood before; -1 if there is none.
func repeated(items [][]byte) int {
	if len(items) <= fewItems {
		for i, item := range items {
			for _, other := range items[:i] {
				if bytes.Equal(item, other) {
					return i
				}
			}
		}
		return -1
	}
	seen := make(map[string]struct{}, len(items))
	for i, item := range items {
		if _, ok := seen[string(item)]; ok {
			return i
		}
		seen[string(item)] = struct{}{}
	}
	return -1
}
