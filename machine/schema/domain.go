package schema

import (
	"bytes"
	"reflect"
	"unicode/utf8"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/ucd"
)

// anyDomain is the pattern of a [Domain]. It leaves out that characters beyond ASCII must be visible.
const anyDomain = anyLabel + `(\.` + anyLabel + `)*`

const anyLabel = `[^\x00-\x2c\x2e\x2f\x3a-\x40\x5b-\x5e\x60\x7b-\xa0]+`

// isAnyDomain is isDomain with the letters, marks, numbers, punctuation and symbols beyond ASCII.
func isAnyDomain(s []byte) bool {
	if isDomain(s) {
		return true
	}
	return isDomain(bytes.Map(func(r rune) rune {
		if r >= utf8.RuneSelf && r != utf8.RuneError && ucd.IsPrint(r) {
			return 'x'
		}
		return r
	}, s))
}

// asciiDomains are the formats that state-machine version 1 has in place of two of today's.
var asciiDomains = map[*Format]*Format{
	Domain: {Domain.name, `^` + domain + `$`, Domain.most, "a domain such as risk.credit: labels of A-Z a-z 0-9 _ - joined by points", isDomain},
	DomainPattern: {DomainPattern.name, `^(\*|` + domain + `(\.\*)?)$`, DomainPattern.most, DomainPattern.words, func(s []byte) bool {
		return string(s) == "*" || isDomain(bytes.TrimSuffix(s, []byte(".*")))
	}},
}

// InVersion1 is [In] as state-machine version 1 has it: a domain is ASCII.
func InVersion1(t reflect.Type) (*Schema, error) { return InVersion(t, 1) }

func (c compiler) text(rules tags) (*text, error) {
	s, err := newText(rules)
	if err == nil && c.version == feature.UnicodeDomains-1 && asciiDomains[s.format] != nil {
		s.format = asciiDomains[s.format]
	}
	return s, err
}
