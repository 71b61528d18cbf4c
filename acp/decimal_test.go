package acp_test

import (
	"fmt"
	"math/big"
	"strconv"
	"strings"
	"testing"

	"github.com/shopspring/decimal"
	"pgregory.net/rapid"

	"github.com/deliberd/deliberd/acp"
	_ "github.com/deliberd/deliberd/internal/testkit/testmode" // seeds rapid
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

func TestAWeightIsTheExactProductOfShortAndLongFactors(t *testing.T) {
	t.Parallel()
	literals := []string{"0", "1", "1.0", "0.5", "0.50", "0.05", "0.99", "0.999999", "0.999999999", "0.9999999999", "0.9999999999999999999999", "1e-30"}
	exact := func(text string) *big.Rat { r, _ := new(big.Rat).SetString(text); return r }
	for _, a := range literals {
		for _, b := range literals {
			for _, c := range literals {
				var factors [3]acp.Decimal
				want := big.NewRat(1, 1)
				for i, text := range []string{a, b, c} {
					factors[i], _ = acp.ParseDecimal(text)
					want.Mul(want, exact(text))
				}
				if got := acp.Weight(factors[0], factors[1], factors[2]).String(); exact(got).Cmp(want) != 0 {
					t.Fatalf("%s × %s × %s = %s", a, b, c, got)
				}
			}
		}
	}
}
