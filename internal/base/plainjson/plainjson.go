// Package plainjson encodes as encoding/json does, but does not escape <, > and &.
// The output is not canonical: for that, see package canon.
package plainjson

import (
	"bytes"
	"encoding/json"
)

// Line returns v as one line of JSON with its newline.
func Line(v any) ([]byte, error) {
	var text bytes.Buffer
	enc := json.NewEncoder(&text)
	enc.SetEscapeHTML(false)
	err := enc.Encode(v)
	return text.Bytes(), err
}

// Marshal is [Line] without the newline.
func Marshal(v any) ([]byte, error) {
	text, err := Line(v)
	return bytes.TrimSuffix(text, []byte("\n")), err
}

// MustMarshal is [Marshal] for values that always have an encoding. It panics on others.
func MustMarshal(v any) []byte {
	text, err := Marshal(v)
	if err != nil {
		panic(err)
	}
	return text
}
