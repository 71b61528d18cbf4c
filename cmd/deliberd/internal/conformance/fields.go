package conformance

// C-05 must tell an unknown field from other faults, which all have the code schema_invalid. So an invalid
// envelope is checked against the published schemas, by a validator whose errors have a type for each fault.

import (
	"bytes"
	"errors"
	"slices"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/santhosh-tekuri/jsonschema/v6/kind"

	"github.com/deliberd/deliberd/coalition"
)

// unknownField reports whether an envelope has a field that its schema lacks. Without a pack, ext is one.
func (s sent) unknownField() bool {
	if s.invalid == nil {
		offer, _ := s.message.Body().(coalition.Offer)
		return offer.Ext != nil
	}
	if _, err := coalition.Receive(s.text); err != nil { // no schema applies to ambiguous JSON
		return false
	}
	return exceedsSchema("envelope", s.text) || exceedsSchema(strings.TrimPrefix(string(s.Type), "coalition."), s.Payload)
}

// exceedsSchema reports whether the named schema exists, and the text has a field that it does not define.
func exceedsSchema(name string, text []byte) bool {
	published, exists := coalition.Schema(name)
	value, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if !exists || err != nil {
		return false
	}
	id, compiler := coalition.SchemaBase+name+".json", jsonschema.NewCompiler()
	document, _ := jsonschema.UnmarshalJSON(bytes.NewReader(published)) // package coalition has written it
	_ = compiler.AddResource(id, document)                              // only a second one can conflict
	wrong, invalid := errors.AsType[*jsonschema.ValidationError](compiler.MustCompile(id).Validate(value))
	return invalid && namesUnknownField(wrong)
}

func namesUnknownField(e *jsonschema.ValidationError) bool {
	_, unknown := e.ErrorKind.(*kind.AdditionalProperties)
	return unknown || slices.ContainsFunc(e.Causes, namesUnknownField)
}
