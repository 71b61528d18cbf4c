package acp_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/shopspring/decimal"
	"pgregory.net/rapid"

	"github.com/deliberd/deliberd/acp"
	_ "github.com/deliberd/deliberd/internal/testmode" // seeds rapid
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

func TestTheUnitIntervalEndsAtOneHoweverManyPlacesANumberHas(t *testing.T) {
	for places := range 7 {
		zeros := strings.Repeat("0", places)
		for text, want := range map[string]bool{"1." + zeros + "0": true, "1." + zeros + "1": false, "1e" + strconv.Itoa(places): places == 0} {
			if d, err := acp.ParseDecimal(text); err != nil || d.InUnit() != want {
				t.Errorf("%s: %v, %v", text, d.InUnit(), err)
			}
		}
	}
}
