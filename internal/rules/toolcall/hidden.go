package toolcall

import (
	"bytes"
	"slices"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// HiddenPrefix and 64 hex digits are the string that a call records in place of a secret.
const HiddenPrefix = "hidden:hmac-sha256:"

// hiddenString matches such a string in compact JSON, with a colon if it names a field.
var hiddenString = lazyregexp.New(`(^|[\[,:])"` + HiddenPrefix + `[0-9a-f]{64}":?`)

// markHidden writes (hidden) for each hidden value in canonical JSON. The mark has no
// quotes, so no argument can imitate it.
func markHidden(value []byte) []byte {
	return hiddenString.ReplaceAllFunc(value, func(match []byte) []byte {
		if bytes.HasSuffix(match, []byte(":")) {
			return match
		}
		before, _, _ := bytes.Cut(match, []byte(`"`))
		return slices.Concat(before, []byte("(hidden)"))
	})
}
