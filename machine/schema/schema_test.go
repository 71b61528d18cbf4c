package schema_test

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"pgregory.net/rapid"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine/machinetest"
	"github.com/deliberd/deliberd/machine/schema"
)

func in[T any](t testing.TB) *schema.Schema { return made(t, schema.In, reflect.TypeFor[T]()) }

func made(t testing.TB, make func(reflect.Type) (*schema.Schema, error), of reflect.Type) *schema.Schema {
	t.Helper()
	s, err := make(of)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// sameVerdict holds a text in canonical form against the reference, and the
// text as it stands against its canonical form.
func sameVerdict(t interface{ Fatalf(string, ...any) }, s *schema.Schema, ref *jsonschema.Schema, text []byte) (ok bool) {
	plain, err := canon.Canonicalize(text)
	if err != nil {
		return false
	}
	doc, err := jsonschema.UnmarshalJSON(bytes.NewReader(plain))
	if err != nil {
		t.Fatalf("%s: %v", plain, err)
	}
	v, want := s.Check(plain), ref.Validate(doc)
	if (v == nil) != (want == nil) {
		t.Fatalf("%s: check says %v, the reference %v", plain, v, want)
	}
	raw := s.Check(text)
	if raw == nil && v != nil {
		t.Fatalf("%s is taken, but not its canonical form: %v", text, v)
	}
	return raw == nil
}

var good = []string{
	`{"id":"01ARZ3NDEKTSV4RRFFQ69G5FAV","title":"x","domain":"a.b","c":true}`,
	`{"id":"01ARZ3NDEKTSV4RRFFQ69G5FAV","title":"é\u00e9\ud83d\ude00xy","choice":"yes","slug":"a-b","at":"2024-02-29T23:59:59.5+01:00","tau":9.99,"a":true,"c":false,
	 "small":-128,"count":9007199254740991,"any":null,"task":{"x":[null]},"voters":[{"id":"bob"},{"id":"eve","weight":2.0}],"tags":["a","b","\u0063"],
	 "ranks":[0.1,1],"weights":{"x":1,"y":255},"pair":[1,-2],"share":0.5,"free":{"x":{}},"windows":{"collect_ms":1}}`,
	`{"id":"01ARZ3NDEKTSV4RRFFQ69G5FAV","title":"x","voters":[{"id":"bob"}],"tau_nano":1e10,"b":false,"share":"1/2","windows":{},
	 "tags":["a","b","c","d","e","f","g","h","i","j","k","l","m","n","o","p","q"]}`,
}

func TestWhatFitsTheSchemaIsTakenAndDecoded(t *testing.T) {
	s := in[body](t)
	ref := machinetest.Schema(t, s.Text())
	for _, text := range good {
		if !sameVerdict(t, s, ref, []byte(text)) {
			t.Errorf("%s: %v", text, s.Check([]byte(text)))
		}
		if err := schema.Unmarshal([]byte(text), &body{}); err != nil {
			t.Error(err)
		}
	}
}

// values are what a mutation may put anywhere.
var values = []string{
	`null`, `true`, `false`, `0`, `-0`, `1`, `2`, `-1`, `1.0`, `2.5`, `1e1`, `10`, `9.999`, `-128`, `-129`, `127`, `128`, `255`, `256`, `1e-7`, `10000000000`, `10000000001`,
	`2592000000`, `9007199254740991`, `9007199254740992`, `-9007199254740992`, `1e300`, `""`, `"a"`, `"yes"`, `"Yes"`, `"a.b"`, `"a..b"`, `"a."`, `"a-b"`, `"a-"`, `"abcdef"`,
	`"éééééé"`, `"ééééé"`, `"\n"`, `"\ud83d\ude00"`, `"a.b.c.d.e.f.g.h"`, `"2024-02-30T00:00:00Z"`, `"2023-02-28T23:59:60Z"`, `"0000-01-01T00:00:00.123456789-23:59"`,
	`"01ARZ3NDEKTSV4RRFFQ69G5FAV"`, `"81ARZ3NDEKTSV4RRFFQ69G5FAV"`, `{}`, `[]`, `[1]`, `[1,2]`, `[1,1.0]`, `[0.5,0.25]`, `["a"]`, `["a","\u0061"]`, `[null]`, `[{}]`, `{"x":1}`, `{"x":null}`,
	`{"id":"a"}`, `[{"id":"a"}]`, `[{"id":"a"},{"id":"a"},{"id":"a"},{"id":"a"}]`, `{"collect_ms":1}`, `{"collect_ms":0}`,
}

// names are those of members, and some that are none.
var names = []string{"id", "title", "choice", "domain", "slug", "at", "tau", "tau_nano", "a", "b", "c", "small", "count", "any", "task", "voters", "tags", "ranks", "weights", "pair", "share", "free", "windows", "weight", "collect_ms", "Title", "Hidden", "common"}

// mutate changes a few places of a decoded text.
func mutate(t *rapid.T, v any) any {
	if rapid.IntRange(0, 9).Draw(t, "replace") == 0 {
		return json.RawMessage(rapid.SampledFrom(values).Draw(t, "value"))
	}
	switch v := v.(type) {
	case map[string]any:
		out := map[string]any{}
		for name, item := range v { // order: rapid's draws then follow it, which costs shrinking only
			if rapid.IntRange(0, 19).Draw(t, "drop") > 0 {
				out[name] = mutate(t, item)
			}
		}
		for range rapid.IntRange(0, 1).Draw(t, "more") {
			out[rapid.SampledFrom(names).Draw(t, "name")] = json.RawMessage(rapid.SampledFrom(values).Draw(t, "value"))
		}
		return out
	case []any:
		out := []any{}
		for _, item := range v {
			for range rapid.SampledFrom([]int{1, 1, 1, 1, 1, 0, 2}).Draw(t, "times") {
				out = append(out, mutate(t, item))
			}
		}
		return out
	}
	return v
}

func TestCheckAndTheTextOfTheSchemaAcceptTheSame(t *testing.T) {
	for _, dir := range []struct {
		name string
		make func(reflect.Type) (*schema.Schema, error)
	}{{"in", schema.In}, {"out", schema.Out}} {
		t.Run(dir.name, func(t *testing.T) {
			s := made(t, dir.make, reflect.TypeFor[body]())
			ref := machinetest.Schema(t, s.Text())
			taken, refused := 0, 0
			rapid.Check(t, func(rt *rapid.T) {
				var doc any
				dec := json.NewDecoder(strings.NewReader(rapid.SampledFrom(good).Draw(rt, "text")))
				dec.UseNumber()
				if err := dec.Decode(&doc); err != nil {
					rt.Fatal(err)
				}
				text, err := json.Marshal(mutate(rt, doc))
				if err != nil {
					rt.Fatal(err)
				}
				if !sameVerdict(rt, s, ref, text) {
					refused++
					return
				}
				taken++
				if err := schema.Unmarshal(text, &body{}); err != nil && dir.name == "in" {
					rt.Fatalf("%s is taken and cannot be decoded: %v", text, err)
				}
			})
			if taken == 0 || refused == 0 {
				t.Errorf("%d were taken, %d refused: one side is untried", taken, refused)
			}
		})
	}
}

func FuzzCheck(f *testing.F) {
	for _, text := range append(good, values...) {
		f.Add([]byte(text))
	}
	s := in[body](f)
	ref := machinetest.Schema(f, s.Text())
	f.Fuzz(func(t *testing.T, text []byte) {
		v := s.Check(text) // whatever the text, it ends
		if canon.Check(text) != nil || !sameVerdict(t, s, ref, text) {
			return
		}
		if err := schema.Unmarshal(text, &body{}); err != nil || v != nil {
			t.Fatalf("%s: %v, %v", text, v, err)
		}
	})
}
