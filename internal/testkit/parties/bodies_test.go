package parties

import (
	"encoding/json"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"sync"
	"testing"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

// form is the part of a JSON Schema from which random bodies are made.
type form struct {
	Pattern              string
	Enum                 []any
	Items                *form
	Properties           map[string]*form
	AdditionalProperties *form
	Required             []string

	text   json.RawMessage
	once   sync.Once
	sample any
	match  *regexp.Regexp
}

func (f *form) UnmarshalJSON(text []byte) error {
	type keywords form
	if f.text = slices.Clone(text); text[0] != '{' {
		return nil
	}
	return json.Unmarshal(text, (*keywords)(f))
}

// prepare computes a value that the form accepts, and compiles its pattern where Go can.
func (f *form) prepare(t testing.TB) {
	f.once.Do(func() {
		if err := json.Unmarshal(machinetest.Sample(t, f.text), &f.sample); err != nil {
			t.Fatal(err)
		}
		f.match, _ = regexp.Compile(f.Pattern) // without one, any hint is tried
	})
}

// catalog makes random bodies for every kind of action from its schema alone, so that a new kind
// or field is tried without further work.
type catalog struct {
	t     testing.TB
	kinds map[string]machine.Kind
	forms map[string]*form
}

func newCatalog(t testing.TB) *catalog {
	c := &catalog{t: t, kinds: allKinds(), forms: map[string]*form{}}
	for name, kind := range c.kinds {
		c.forms[name] = new(form)
		if err := json.Unmarshal(kind.Schema, c.forms[name]); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
	}
	return c
}

// hints are values that mean something in the present state, by the name of the field that takes
// them. Those under the empty name are tried in any field of text whose pattern they match.
type hints map[string][]any

// body tries a few times to make a body that the kind decodes, and returns the last attempt.
func (c *catalog) body(r *rand.Rand, kind string, h hints) (body object) {
	for range 12 {
		body = c.value(r, "", c.forms[kind], h).(object)
		if _, err := c.kinds[kind].Decode(canon.MustMarshal(body)); err == nil {
			break
		}
	}
	return body
}

func pick[T any](r *rand.Rand, from []T) T { return from[r.IntN(len(from))] }

func (c *catalog) value(r *rand.Rand, name string, f *form, h hints) any {
	switch {
	case f.Items != nil:
		items := []any{c.value(r, name, f.Items, h)}
		for r.IntN(2) == 0 {
			items = append(items, c.value(r, name, f.Items, h))
		}
		return items
	case f.Enum != nil && (h[name] == nil || r.IntN(4) == 0):
		return pick(r, f.Enum)
	case name != "" && h[name] != nil && f.Enum == nil:
		return c.hinted(r, f, h[name])
	case f.Enum != nil:
		return pick(r, h[name])
	case f.Properties != nil || name == "":
		out, rarity := object{}, 2+r.IntN(5) // of the optional fields
		for _, field := range slices.Sorted(maps.Keys(f.Properties)) {
			if slices.Contains(f.Required, field) || r.IntN(rarity) == 0 {
				out[field] = c.value(r, field, f.Properties[field], h)
			}
		}
		return out
	case f.Pattern != "":
		return c.hinted(r, f, h[""])
	}
	f.prepare(c.t)
	return f.sample
}

// hinted picks a hint that has the form's pattern, or else the form's sample.
func (c *catalog) hinted(r *rand.Rand, f *form, values []any) any {
	f.prepare(c.t)
	for _, i := range r.Perm(len(values)) {
		if text, isText := values[i].(string); !isText || f.match == nil || f.match.MatchString(text) {
			return values[i]
		}
	}
	return f.sample
}
