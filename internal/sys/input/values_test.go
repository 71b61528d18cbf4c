package input

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// table checks a parser. A wanted result that begins with ! is a part of the error.
func table[T any](t *testing.T, parse func(string) (T, error), cases map[string]string) {
	t.Helper()
	for text, want := range cases {
		got, err := parse(text)
		if cause, refused := strings.CutPrefix(want, "!"); refused && (err == nil || !strings.Contains(err.Error(), cause)) || !refused && (err != nil || fmt.Sprint(got) != want) {
			t.Errorf("%q: got %v, %v; want %s", text, got, err, want)
		}
	}
}

func TestWholeNumbersAreDecimalUnlessAPrefixSaysOtherwise(t *testing.T) {
	t.Parallel()
	table(t, func(s string) (int64, error) { return Int(s, 32) }, map[string]string{
		"045": "45", "090": "90", "-010": "-10", "0": "0", "000": "0", " +7 ": "7", "0x1f": "31", "0o17": "15", "1_000": "1000", "0_10": "10", "5.0": "5", "1e3": "1000",
		"1,000": "!thousands", "1.000": "!thousands", "1.5": "!whole", "1.55e1": "!whole", "": "!whole", "ten": "!whole", "2147483648": "!too large",
	})
	table(t, func(s string) (uint64, error) { return Uint(s, 64) }, map[string]string{"018446744073709551615": "18446744073709551615", "+08": "8", "-1": "!0 or more"})
}

func TestSharesTakePercentagesAndRefuseWhatMayBeOne(t *testing.T) {
	t.Parallel()
	table(t, Share, map[string]string{
		"80%": "0.8", "80 %": "0.8", "0.7%": "0.007", "57%": "0.57", ".5": "0.5", "0,8": "0.8", "0,125": "0.125", "1": "1", "0": "0", "100%": "1",
		"80": "!write 80%", "101%": "!from 0 to 1", "-0.1": "!from 0 to 1", "NaN": "!from 0 to 1", "%": "!from 0 to 1",
	})
	table(t, Number, map[string]string{"1,5": "1.5", "1.500": "1.5", "1,500": "!thousands", "inf": "!not a number", "150%": "1.5"})
}

func TestDurationsTakeDaysAndWords(t *testing.T) {
	t.Parallel()
	table(t, Duration, map[string]string{
		"2d": "48h0m0s", "1d12h": "36h0m0s", "1.5D": "36h0m0s", "1w": "168h0m0s", "2 days": "48h0m0s", "1H 30M": "1h30m0s", "90 min": "1h30m0s", "-1d": "-24h0m0s",
		"0": "0s", "1m30s": "1m30s", "PT5M": "5m0s", "P1DT2H": "26h0m0s",
		"30": "!add a unit", "5M": "!minutes or months", "1y": "!differ in length", "P1M": "!not a duration", "": "!not a duration", "d": "!not a duration", "2d x": "!not a duration",
		"999999d": "!too long", "100000d100000d": "!too long",
	})
}

func TestTimesTakeAnyFormWithAZone(t *testing.T) {
	t.Parallel()
	cases := map[string]string{
		"2026-12-25": "2026-12-25T00:00:00Z", "2026-12-25 12:23Z": "2026-12-25T12:23:00Z", "2026-12-25T12:23:20.25Z": "2026-12-25T12:23:20.25Z",
		"2026-12-25 12:23:20": "!needs a zone", "2026-12-25 12:23:20 CST": "!needs a zone", "01/02/2026": "!either order", "2026-13-01": "!not a date", "now": "!not a date",
	}
	for _, text := range []string{
		"2026-12-25 12:23:20Z", "2026-12-25t12:23:20z", "2026-12-25 12:23:20 UTC", "2026-12-25T13:23:20+01:00", "2026-12-25 13:23:20+01", "2026-12-25 07:23:20 -0500 EST",
		"20261225T122320Z", "Fri, 25 Dec 2026 12:23:20 GMT", "Fri, 25 Dec 2026 17:53:20 +0530", "Fri Dec 25 12:23:20 UTC 2026", "Fri Dec 25 13:23:20 2026 +0100",
		"Fri Dec 25 2026 13:23:20 GMT+0100 (Central European Standard Time)",
	} {
		cases[text] = "2026-12-25T12:23:20Z"
	}
	table(t, func(s string) (string, error) {
		at, err := Time(s)
		return at.UTC().Format(time.RFC3339Nano), err
	}, cases)
}

func TestListsAreTrimmedAndKeywordsTakeAnyCase(t *testing.T) {
	t.Parallel()
	table(t, func(s string) (string, error) {
		items, err := List(s)
		return strings.Join(items, "|"), err
	}, map[string]string{"mia, tom , zoe": "mia|tom|zoe", "a,\r\nb\n": "a|b", `a, "b,c"`: "a|b,c", " ": "", `a"b`: "!double quote"})
	table(t, func(s string) (string, error) { return Keyword(s, "yes", "first_come") }, map[string]string{"YES": "yes", " First-Come": "first_come", "y": "!one of yes, first_come"})
	table(t, Bool, map[string]string{"TRUE": "true", "Yes ": "true", "off": "false", "0": "false", "maybe": "!true or false"})
}
