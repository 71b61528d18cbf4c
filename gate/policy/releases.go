package policy

// A team has one policy, and its laptops are upgraded one by one. Release 0.5.0 refuses the keys that it does not
// know, so a policy can give each side its own lines, with marks that are comments to that release.

import (
	"bytes"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

var (
	laterMark   = lazyregexp.New(`^( *)#after-0\.5\.0 `)
	earlierMark = lazyregexp.New(` #only-0\.5\.0\s*$`)
)

// presentLines is a policy's text as this release reads it. Each line keeps its number.
func presentLines(text []byte) (present []byte) {
	if !bytes.Contains(text, []byte("-0.5.0")) {
		return text
	}
	for line := range bytes.Lines(text) {
		if earlierMark.MatchString(string(line)) {
			line = []byte("\n")
		}
		present = append(present, laterMark.ReplaceAllString(string(line), "$1")...)
	}
	return present
}
