// The console verifies a file without WebAssembly only if it has the form that Go would write. This file derives those
// forms from the types that the Go verifier decodes. web/src/proof/shape.ts defines the notation.

package generate

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/trustfile"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/proof"
)

// shapes holds the fields of each struct, by the struct's name.
type shapes map[string]map[string]string

// proofShapes is the console's table of those forms, with the Go verifier's limits.
func proofShapes() (string, error) {
	structs := shapes{}
	for _, decoded := range []any{
		trustfile.File{}, proof.Proof{}, fsm.Record{}, fsm.EntryData{}, fsm.Kept{},
		membership.VotersChanged{}, machine.Approval{}, sign.Action{},
	} {
		structs.of(reflect.TypeOf(decoded))
	}
	table := map[string]any{"maxBytes": canon.MaxBytes, "maxVoters": pbft.MaxMembers, "structs": structs}
	text, err := json.MarshalIndent(table, "", "  ")
	if err != nil {
		return "", fmt.Errorf("encode the shapes of proofs: %w", err)
	}
	return string(text) + "\n", nil
}

// of names a type's shape, and adds the structs in it. No value fits a name that the console does not know.
func (s shapes) of(t reflect.Type) string {
	if t == reflect.TypeFor[json.RawMessage]() {
		return "any"
	}
	switch t.Kind() {
	case reflect.Interface:
		return "any"
	case reflect.Pointer:
		return s.of(t.Elem())
	case reflect.Slice:
		return "[]" + s.of(t.Elem())
	case reflect.Map:
		return "map[" + s.of(t.Key()) + "]" + s.of(t.Elem())
	case reflect.Struct:
		fields := map[string]string{}
		for _, field := range reflect.VisibleFields(t) {
			fields[strings.Replace(field.Tag.Get("json"), ",omitempty", "?", 1)] = s.of(field.Type)
		}
		s[t.String()] = fields
	}
	return t.String()
}
