// Package schema derives from a Go struct, its types and its tags, what a JSON
// text of it looks like: the JSON Schema (2020-12) that agents read, and a
// check that accepts exactly what that schema accepts.
//
//	type VoteBody struct {
//		Round  string `json:"round" is:"ulid" doc:"The round's id."`
//		Choice string `json:"choice" enum:"yes,no,abstain" code:"invalid_choice"`
//		Reason string `json:"reason,omitempty" maxLength:"2000"`
//	}
//
// A member may be left out if it is omitempty, omitzero or a pointer. Tags bear
// the names of JSON Schema's keywords: minLength, maxLength, pattern and enum
// ("a,b,c") for texts, minimum, maximum, exclusiveMinimum and exclusiveMaximum
// for numbers, minItems, maxItems and uniqueItems:"true" for lists. On a list or
// a map, what is said of texts and numbers holds for its items. Further tags:
//
//	doc       what the member means; also what a sender reads who left it out
//	is        a format: ulid domain domain-pattern principal peer key jws sha256
//	          date-time rfc3339 uri id26 detached-jws multiaddr name line; see [Format]
//	maxBytes  most bytes of a text, or of any JSON value as it is written
//	type      "object" lets a json.RawMessage or an any be an object only
//	code      the code of a [Violation] of this member
//	since     the state-machine version that introduced the member; see [InVersion]
//	optionalSince  the version from which the member may be left out
//	enumSince VALUE=VERSION, for each value of enum that a later version introduced
//	NAMEBefore VERSION:VALUE, the tag NAME as earlier versions have it; without a value, they lack it
//
// In an enum, EMPTY stands for the empty string.
//
// A blank field says which members exclude or replace each other:
//
//	_ struct{} `atMostOne:"tau,tau_nano" atLeastOne:"domain,participants;group"`
//
// (atLeastOneSince is like enumSince, for a single group),
// or which list must be there and not empty if a text has a certain value:
//
//	_ struct{} `needs:"audience=roles:roles"`
//
// A type that encodes itself says as what by a method JSONSchema() json.RawMessage:
// a JSON Schema without references. The check looks at its keyword type, lets
// null through only where that names it, and applies the field's tags to texts
// and numbers; all else is for the type's UnmarshalJSON to judge.
package schema

import (
	"encoding/json"
	"fmt"
	"reflect"
	"sync"

	"github.com/deliberd/deliberd/internal/base/canon"
)

// Schema is what a JSON text of one type looks like. It is safe for
// concurrent use.
type Schema struct {
	text json.RawMessage
	root value
}

// value is one place in a text: its keywords and the check of them.
type value interface {
	// keywords are those of JSON Schema; the caller may add to them.
	keywords() keywords
	// check passes one value and says what is wrong with it.
	check(w *canon.Walker) *fault
	// fix tells a sender what to write.
	fix() string
}

// keywords is a JSON Schema; an empty one accepts everything.
type keywords map[string]any

// MarshalJSON writes the schema that accepts everything as true.
func (k keywords) MarshalJSON() ([]byte, error) {
	if len(k) == 0 {
		return []byte("true"), nil
	}
	return json.Marshal(map[string]any(k))
}

var ins, outs sync.Map // reflect.Type -> *Schema

// In is the schema of what is sent to the cluster: it takes no unknown member,
// and null only where any value may stand. It errs where a tag is wrong, which
// is a mistake in the program. A type is compiled once.
func In(t reflect.Type) (*Schema, error) { return cached(&ins, t, compiler{}) }

// Out is the schema of what encoding/json writes of a value: nil pointers,
// slices and maps are null unless they are left out. It allows further
// members, so that answers can grow.
func Out(t reflect.Type) (*Schema, error) { return cached(&outs, t, compiler{out: true}) }

func cached(all *sync.Map, t reflect.Type, c compiler) (*Schema, error) {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if s, ok := all.Load(t); ok {
		return s.(*Schema), nil
	}
	root, err := c.value(t, tags{})
	if err != nil {
		return nil, fmt.Errorf("schema of %v: %w", t, err)
	}
	text, err := canon.Marshal(root.keywords())
	if err != nil {
		return nil, fmt.Errorf("schema of %v: %w", t, err)
	}
	s, _ := all.LoadOrStore(t, &Schema{text: text, root: root})
	return s.(*Schema), nil
}

// Text is the JSON Schema, in canonical JSON. It must not be changed.
func (s *Schema) Text() json.RawMessage { return s.text }

// Check says what is wrong with a text that has passed [canon.Check]; nil if
// the schema accepts it. Numbers are judged as the doubles that they are read
// as, whole numbers by their digits ("2.0" is whole).
func (s *Schema) Check(text []byte) *Violation {
	w := canon.Walk(text)
	if f := s.root.check(&w); f != nil {
		return f.violation()
	}
	return nil
}

// Unmarshal is json.Unmarshal for a text that a schema of [In] has accepted: it
// reads whole numbers in every spelling, "2.0" and "2e3" too.
func Unmarshal(text []byte, v any) error {
	err := canon.Unmarshal(text, v)
	if err == nil {
		return nil
	}
	plain, other := canon.Canonicalize(text)
	if other != nil {
		return err
	}
	return json.Unmarshal(plain, v)
}
