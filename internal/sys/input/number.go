package input

import (
	"errors"
	"math"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// The functions that parse one value return errors that continue a sentence:
// `--minutes is "x": not a whole number`.

var (
	leadingZeros = lazyregexp.New(`^(-?)[0_]+([0-9])`)
	grouped      = lazyregexp.New(`^[-+]?[1-9][0-9]{0,2}[,.][0-9]{3}$`)
	wholeFloat   = lazyregexp.New(`^-?[0-9]+(\.0{1,2}|(\.[0-9]+)?[eE]\+?[0-9]{1,2})$`)

	errGrouped = errors.New("the separator may group thousands or begin a fraction; write the number without grouping")
)

// decimal removes what would make strconv read a number as octal, and writes out
// whole numbers such as 5.0 and 1e6.
func decimal(text string) string {
	text = strings.TrimPrefix(strings.TrimSpace(text), "+")
	if wholeFloat.MatchString(text) {
		if x, err := strconv.ParseFloat(text, 64); err == nil && math.Abs(x) < 1<<53 {
			return strconv.FormatFloat(x, 'f', -1, 64)
		}
	}
	return leadingZeros.ReplaceAllString(text, "$1$2")
}

func wholeError(text string, err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, strconv.ErrRange):
		return errors.New("the number is too large")
	case grouped.MatchString(strings.TrimSpace(text)):
		return errGrouped
	}
	return errors.New("not a whole number")
}

// Int parses a whole number that fits into so many bits. A leading zero does not
// make it octal; only a prefix such as 0x changes the base.
func Int(text string, bits int) (int64, error) {
	n, err := strconv.ParseInt(decimal(text), 0, bits)
	return n, wholeError(text, err)
}

// Uint is [Int] for a number that cannot be negative.
func Uint(text string, bits int) (uint64, error) {
	if n, err := Int(text, 64); err == nil && n < 0 {
		return 0, errors.New("not a whole number of 0 or more")
	}
	n, err := strconv.ParseUint(decimal(text), 0, bits)
	return n, wholeError(text, err)
}

// Number parses a finite number or a percentage. It takes a decimal comma where
// that cannot group thousands.
func Number(text string) (float64, error) {
	text, percent := strings.CutSuffix(strings.TrimSpace(text), "%")
	if text = strings.TrimSpace(text); strings.Contains(text, ",") && grouped.MatchString(text) {
		return 0, errGrouped
	}
	if text = strings.Replace(text, ",", ".", 1); percent {
		text += "e-2" // a division would round twice
	}
	x, err := strconv.ParseFloat(text, 64)
	if err != nil || math.IsNaN(x) || math.IsInf(x, 0) {
		return 0, errors.New("not a number")
	}
	return x, nil
}

// Share parses a number from 0 to 1, or a percentage.
func Share(text string) (float64, error) {
	x, err := Number(text)
	switch text = strings.TrimSpace(text); {
	case err == nil && x >= 0 && x <= 1:
		return x, nil
	case err == nil && x > 1 && x <= 100 && !strings.HasSuffix(text, "%"):
		return 0, errors.New("not a number from 0 to 1; if it is a percentage, write " + text + "%")
	}
	return 0, errors.New("not a number from 0 to 1, or a percentage such as 80%")
}
