// Package plainjson encodes as encoding/json does, but does not escape <, > and &.
// The output is not canonical: for that, see package canon.
package plainjson

import (
	"bytes"

	"github.com/deliberd/deliberd/internal/base/canon"
)

// Line returns v as one line of JSON with its newline.
func Line(v any) (line []byte, err error) {
	err = canon.LendUnescaped(v, func(text []byte) { line = bytes.Clone(append(text, '\n')) })
	return line, err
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
