package cli

import (
	"strconv"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/input"
)

// These read the numbers of flags that are strings, because they may be left out or
// must keep every digit.

// isDecimal accepts an exact decimal in JSON's spelling: it is sent as it is written.
var isDecimal = lazyregexp.New(`^(0|[1-9][0-9]*)(\.[0-9]+)?$`).MatchString

// IsUnit accepts an exact decimal from 0 to 1.
var IsUnit = lazyregexp.New(`^(0(\.[0-9]{1,18})?|1(\.0{1,18})?)$`).MatchString

// DecimalText is a number in JSON's spelling. Text that is not a number stays as it is.
func DecimalText(text string) string {
	if x, err := input.Number(text); err == nil && !isDecimal(text) {
		return strconv.FormatFloat(x, 'f', -1, 64)
	}
	return text
}

// DecimalFlag reads an exact decimal.
func DecimalFlag(flag, text string) (acp.Decimal, error) {
	if !isDecimal(DecimalText(text)) {
		return acp.Decimal{}, Usage("%s is %q, not a decimal such as 0.85", flag, text)
	}
	d, err := acp.ParseDecimal(DecimalText(text))
	if err != nil {
		return d, Usage("%s: %v", flag, err)
	}
	return d, nil
}

// UnitFlag is [DecimalFlag] for a share. The cluster judges its range.
func UnitFlag(flag, text string) (acp.Decimal, error) {
	if x, err := input.Number(text); err == nil && x >= 2 {
		_, err := ShareFlag(flag, text)
		return acp.Decimal{}, err
	}
	return DecimalFlag(flag, text)
}

// ClaimFlag is [UnitFlag] of a flag that may be left out.
func ClaimFlag(flag, text string) (*acp.Decimal, error) {
	if text == "" {
		return nil, nil
	}
	d, err := UnitFlag(flag, text)
	return &d, err
}

// ShareFlag reads a number from 0 to 1, or a percentage.
func ShareFlag(flag, text string) (float64, error) {
	x, err := input.Share(text)
	if err != nil {
		return 0, Usage("%s is %q, %v", flag, text, err)
	}
	return x, nil
}

// NumberFlag reads a number in [0, most].
func NumberFlag(flag, text string, most float64) (float64, error) {
	if most == 1 {
		return ShareFlag(flag, text)
	}
	x, err := input.Number(text)
	if err != nil || x < 0 || x > most {
		return 0, Usage("%s is %q; use a number from 0 to %g", flag, text, most)
	}
	return x, nil
}
