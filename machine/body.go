package machine

import (
	"bytes"
	"encoding/json"
	"reflect"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/machine/schema"
)

// Checker is a body or a query's parameters with a rule that no schema can
// say. Check errs with a [*Refusal].
type Checker interface{ Check() error }

// DoorChecker is a body whose full check takes long. A door refuses what
// CheckAtDoor refuses; in apply the machine does the same within its [Work].
type DoorChecker interface{ CheckAtDoor() error }

// Decode reads an action's body: what the schema of B accepts and B's Check, if
// it has one, does not refuse. The text has passed package canon's checks.
func Decode[B any](body json.RawMessage) (B, error) {
	s, err := schema.In(reflect.TypeFor[B]())
	if err != nil {
		var none B
		return none, err
	}
	return decode[B](s, body)
}

func decode[B any](s *schema.Schema, body json.RawMessage) (B, error) {
	var b B
	err := decodeInto(&b, s, body)
	return b, err
}

func decodeInto(target any, s *schema.Schema, body json.RawMessage) error {
	if v := s.Check(body); v != nil {
		return refusalOf(v)
	}
	if err := schema.Unmarshal(body, target); err != nil {
		if r, ok := IsRefusal(err); ok { // of a type that decodes itself
			return r
		}
		return Malformed("%v", err)
	}
	if c, ok := target.(Checker); ok {
		return c.Check()
	}
	return nil
}

// decodeParams reads a query's parameters, which come unchecked. No parameters
// at all are an empty object.
func decodeParams[P any](s *schema.Schema, params json.RawMessage) (P, error) {
	params = orEmptyObject(params)
	if err := canon.Check(params); err != nil {
		var none P
		return none, Malformed("%v", err)
	}
	return decode[P](s, params)
}

func orEmptyObject(params json.RawMessage) json.RawMessage {
	if len(bytes.TrimFunc(params, ucd.IsSpace)) == 0 {
		return json.RawMessage("{}")
	}
	return params
}

func refusalOf(v *schema.Violation) *Refusal {
	code := v.Code
	if code == "" {
		code = CodeMalformed
	}
	return Refuse(code, v.Fix, "%s", v.Message)
}

// Malformed is the refusal of what is not the shape that a schema describes.
func Malformed(format string, args ...any) *Refusal {
	return Refuse(CodeMalformed, "send what the kind's schema describes", format, args...)
}
