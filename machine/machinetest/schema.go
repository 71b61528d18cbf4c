package machinetest

import (
	"bytes"
	"encoding/json"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// Schema compiles a JSON Schema that refers to no other.
func Schema(t testing.TB, raw json.RawMessage) *jsonschema.Schema {
	t.Helper()
	doc, err := jsonschema.UnmarshalJSON(bytes.NewReader(raw))
	if err != nil {
		t.Fatal(err)
	}
	c := jsonschema.NewCompiler()
	c.UseLoader(jsonschema.SchemeURLLoader{}) // nothing is fetched
	c.DefaultDraft(jsonschema.Draft2020)
	c.AssertFormat()
	if err := c.AddResource("urn:deliberd:test", doc); err != nil {
		t.Fatal(err)
	}
	s, err := c.Compile("urn:deliberd:test")
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// Valid judges a text, which is JSON, by a schema.
func Valid(t testing.TB, s *jsonschema.Schema, text []byte) error {
	t.Helper()
	doc, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return s.Validate(doc)
}

// agree fails the test unless a schema and a decoder both accept every good
// text and both refuse every bad one. Texts are brought into canonical form
// first, as they are inside an action.
func agree(t testing.TB, schema json.RawMessage, decode func(json.RawMessage) error, good, bad []string) {
	t.Helper()
	s := Schema(t, schema)
	for i, text := range append(append([]string{}, good...), bad...) {
		raw, err := canon.Canonicalize([]byte(text))
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		want := i < len(good)
		if err := Valid(t, s, raw); (err == nil) != want {
			t.Errorf("schema, accept=%v: %s: %v", want, text, err)
		}
		if err := decode(raw); (err == nil) != want {
			t.Errorf("decoder, accept=%v: %s: %v", want, text, err)
		}
	}
}

// AgreeOn fails the test when a schema accepts a text that the decoder
// refuses, or the other way round. It is for fuzz targets: a text that is no
// JSON is skipped.
func AgreeOn(t testing.TB, s *jsonschema.Schema, decode func(json.RawMessage) error, text []byte) {
	t.Helper()
	raw, err := canon.Canonicalize(text)
	if err != nil || canon.CheckIntegers(raw) != nil {
		return
	}
	schema, decoder := Valid(t, s, raw), decode(raw)
	if (schema == nil) != (decoder == nil) {
		t.Fatalf("%s\nschema: %v\ndecoder: %v", raw, schema, decoder)
	}
}

// Bodies fails the test unless every good text is a body of its kind, or the
// parameters of its query, and no bad one is, for the decoder and for the
// schema that readers see alike. Every method of the machine needs both.
func Bodies(t *testing.T, m machine.Machine, cases map[string]Texts) {
	t.Helper()
	for name, method := range methods(m) {
		c := cases[name]
		if len(c[0]) == 0 || len(c[1]) == 0 {
			t.Errorf("%s has no cases", name)
		}
		t.Run(name, func(t *testing.T) { agree(t, method.schema, method.decode, c[0], c[1]) })
	}
}

// Texts are JSON texts that a method takes, and then others that it refuses.
type Texts [2][]string

type method struct {
	schema json.RawMessage
	decode func(json.RawMessage) error
}

func methods(m machine.Machine) map[string]method {
	out := map[string]method{}
	for _, k := range m.Kinds() {
		out[k.Name] = method{k.Schema, func(text json.RawMessage) error { _, err := k.Decode(text); return err }}
	}
	for _, q := range m.Queries() {
		out[q.Name] = method{q.Schema, func(text json.RawMessage) error { _, err := q.Decode(text); return err }}
	}
	return out
}

// FuzzBodies runs texts past every method of the machines: none takes what its
// schema refuses. What the schema accepts may still be refused, for a reason
// that no schema can say. It starts from a sample of every method.
func FuzzBodies(f *testing.F, machines ...machine.Machine) {
	f.Helper()
	type compiled struct {
		name string
		method
		schema *jsonschema.Schema
	}
	var all []compiled
	for _, m := range machines {
		for name, method := range methods(m) {
			all = append(all, compiled{name, method, Schema(f, method.schema)})
			f.Add(string(Sample(f, method.schema)))
		}
	}
	f.Fuzz(func(t *testing.T, body string) {
		text, err := canon.Canonicalize([]byte(body))
		if err != nil || canon.CheckIntegers(text) != nil {
			return
		}
		for _, m := range all {
			if m.decode(text) == nil {
				if err := Valid(t, m.schema, text); err != nil {
					t.Fatalf("%s takes what its schema refuses: %s: %v", m.name, text, err)
				}
			}
		}
	})
}
