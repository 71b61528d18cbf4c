package machine

import (
	"bytes"
	"encoding/json"
	"io/fs"
	"maps"
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/ucd"
)

// DecodeBody fills v from an action's body. It refuses an unknown field, a value of the wrong
// type and a top-level field that is null as malformed.
//
// Deprecated: Use [Decode], or declare the action with [DeclareAction].
func DecodeBody(body json.RawMessage, v any) error {
	var fields map[string]json.RawMessage
	if err := canon.Decode(body, v); err != nil {
		return Malformed("%s", canon.Detail(err))
	}
	if json.Unmarshal(body, &fields) != nil || fields == nil {
		return Malformed("not an object")
	}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		if string(fields[name]) == "null" {
			return Refuse(CodeMalformed, "leave the field out", "%q is null", name)
		}
	}
	return nil
}

// DecodeParams is [DecodeBody] for a query's parameters, which may be empty.
//
// Deprecated: Declare the query with [DeclareQuery].
func DecodeParams(params json.RawMessage, v any) error { return DecodeBody(orEmptyObject(params), v) }

// DecodeExact reads a body that must encode to the same canonical JSON again, and lets shape judge it.
//
// Deprecated: Use [Decode], with a Check method in place of shape.
func DecodeExact[T any](body json.RawMessage, shape func(T) *Refusal) (T, error) {
	var v T
	text, err := body, canon.CheckCanonical(body)
	if err != nil {
		text, err = canon.CanonicalizeIntegers(body)
	}
	if err == nil {
		err = canon.DecodeChecked(text, &v)
	}
	if err != nil {
		return v, Malformed("%v", err)
	}
	if again, err := canon.Marshal(v); err != nil || !bytes.Equal(again, text) {
		return v, Malformed("a field is missing, null or empty")
	}
	if r := shape(v); r != nil {
		return v, r
	}
	return v, nil
}

// DecodeExactParams is [DecodeExact] for a query's parameters, which may be empty.
//
// Deprecated: Declare the query with [DeclareQuery].
func DecodeExactParams[T any](params json.RawMessage, shape func(T) *Refusal) (T, error) {
	return DecodeExact(orEmptyObject(params), shape)
}

// Decoded decodes an action's body and passes it to do.
//
// Deprecated: Declare the action with [DeclareAction].
func Decoded[S, B any](s S, ctx Ctx, a Action, decode func(json.RawMessage) (B, error), do func(S, Ctx, Action, B) (any, []Event, error)) (any, []Event, error) {
	body, err := decode(a.Body)
	if err != nil {
		return nil, nil, err
	}
	return do(s, ctx, a, body)
}

// ReadSchema returns the file schema/NAME.json.
//
// Deprecated: [DeclareAction] derives [Kind.Schema] from the body's Go type.
func ReadSchema(files fs.FS, name string) (json.RawMessage, error) {
	text, err := fs.ReadFile(files, "schema/"+name+".json")
	if err != nil {
		return nil, ucd.Errorf("no schema %q", name)
	}
	return text, nil
}

// MustSchema is [ReadSchema] that panics on an error.
//
// Deprecated: [DeclareAction] derives [Kind.Schema] from the body's Go type.
func MustSchema(files fs.FS, name string) json.RawMessage {
	text, err := ReadSchema(files, name)
	if err != nil {
		panic(err)
	}
	return text
}

// Before lists all ids that are due before a stamp, the earliest first.
//
// Deprecated: Use [Schedule.Settle], which bounds the work of one log entry.
func (s Schedule) Before(tx Tx, end Stamp) ([]string, error) { return s.next(tx, end, -1) }
