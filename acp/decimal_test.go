package acp_test

import (
	"fmt"
	"testing"

	"github.com/shopspring/decimal"
	"pgregory.net/rapid"

	"github.com/deliberd/deliberd/acp"
)

func TestDecimalsAreWrittenAsTheLibraryWritesThem(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		digits := rapid.StringMatching(`-?[1-9][0-9]{22}`).Draw(t, "digits")
		digits = digits[:rapid.IntRange(2, 23).Draw(t, "length")]
		for _, coefficient := range []string{digits, digits + "00", "0", "1", "9223372036854775808"} {
			for exp := -25; exp < 3; exp++ {
				literal := fmt.Sprintf("%se%d", coefficient, exp)
				d, err := acp.ParseDecimal(literal)
				if want := decimal.RequireFromString(literal).String(); err != nil || d.String() != want {
					t.Fatalf("%s: %s, %v, want %s", literal, d, err, want)
				}
			}
		}
	})
}
