// Package ucd classifies, maps and quotes characters by a fixed version of the Unicode
// Character Database.
//
// The standard library's tables change with the Go release. A replicated rule that used
// them would decide differently on nodes built with different releases, and a later build
// would replay an old log to another state. Each function here returns what its namesake in
// the standard library returns under Go 1.26, whichever release compiles it.
package ucd

import (
	"iter"
	"strings"
)

// Version is the Unicode version of the tables. Changing it changes replicated rules.
const Version = "15.0.0"

// A table gives code points a value, 0 unless one of its sorted runs says otherwise.
type table []struct{ first, last, value rune }

func (t table) at(r rune) rune {
	// Most text is ASCII, whose runs are the first few.
	lo, hi := 0, len(t)
	if r < 0x80 {
		hi = min(hi, 3)
	}
	for lo < hi {
		switch mid := (lo + hi) / 2; {
		case r < t[mid].first:
			hi = mid
		case r > t[mid].last:
			lo = mid + 1
		default:
			return t[mid].value
		}
	}
	return 0
}

// IsLetter reports whether r is in category L.
func IsLetter(r rune) bool { return letters.at(r) != 0 }

// IsDigit reports whether r is in category Nd.
func IsDigit(r rune) bool { return digits.at(r) != 0 }

// IsMark reports whether r is in category M.
func IsMark(r rune) bool { return marks.at(r) != 0 }

// IsSpace reports whether r has the White_Space property.
func IsSpace(r rune) bool { return spaces.at(r) != 0 }

// IsPrint reports whether r is U+0020 or in one of the categories L, M, N, P and S.
func IsPrint(r rune) bool { return printable.at(r) != 0 }

// ToLower is [strings.ToLower] with the pinned tables.
func ToLower(s string) string { return strings.Map(func(r rune) rune { return r + lower.at(r) }, s) }

// ToUpper is [strings.ToUpper] with the pinned tables.
func ToUpper(s string) string { return strings.Map(func(r rune) rune { return r + upper.at(r) }, s) }

// TrimSpace is [strings.TrimSpace] with the pinned tables.
func TrimSpace(s string) string { return strings.TrimFunc(s, IsSpace) }

// Fields is [strings.Fields] with the pinned tables.
func Fields(s string) []string { return strings.FieldsFunc(s, IsSpace) }

// FieldsSeq is [strings.FieldsSeq] with the pinned tables.
func FieldsSeq(s string) iter.Seq[string] { return strings.FieldsFuncSeq(s, IsSpace) }
