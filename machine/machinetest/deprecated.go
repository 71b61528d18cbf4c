package machinetest

import (
	"encoding/json"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/deliberd/deliberd/internal/base/canon"
)

// Cases fails the test unless both the schema and the decoder accept exactly the texts that map to true.
//
// Deprecated: Use [Bodies].
func Cases(t testing.TB, schema json.RawMessage, decode func(json.RawMessage) error, cases map[string]bool) {
	t.Helper()
	s := Schema(t, schema)
	for text, want := range cases {
		if err := Valid(t, s, []byte(text)); (err == nil) != want {
			t.Errorf("schema on %.200s: got %v, want accepted: %v", text, err, want)
		}
		if err := decode(json.RawMessage(text)); (err == nil) != want {
			t.Errorf("decoder on %.200s: got %v, want accepted: %v", text, err, want)
		}
	}
}

// Agree is [Cases] for lists of texts, which it first brings into canonical form.
//
// Deprecated: Use [Bodies].
func Agree(t testing.TB, schema json.RawMessage, decode func(json.RawMessage) error, good, bad []string) {
	t.Helper()
	for want, texts := range map[bool][]string{true: good, false: bad} {
		cases := map[string]bool{}
		for _, text := range texts {
			raw, err := canon.Canonicalize([]byte(text))
			if err != nil {
				t.Fatalf("%s: %v", text, err)
			}
			cases[string(raw)] = want
		}
		Cases(t, schema, decode, cases)
	}
}

// FuzzDecoders fails when a decoder accepts a text that the schema of the same name refuses.
//
// Deprecated: Use [FuzzBodies].
func FuzzDecoders(f *testing.F, schema func(name string) (json.RawMessage, error), decoders map[string]func(json.RawMessage) error) {
	f.Helper()
	schemas := map[string]*jsonschema.Schema{}
	for name := range decoders {
		raw, err := schema(name)
		if err != nil {
			f.Fatal(err)
		}
		schemas[name] = Schema(f, raw)
	}
	f.Fuzz(func(t *testing.T, body string) {
		text, err := canon.Canonicalize([]byte(body))
		if err != nil {
			return
		}
		for name, decode := range decoders {
			if err := Valid(t, schemas[name], text); err != nil && decode(text) == nil {
				t.Fatalf("%s accepts what its schema refuses: %s: %v", name, text, err)
			}
		}
	})
}
