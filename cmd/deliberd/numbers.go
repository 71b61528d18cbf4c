package main

import (
	"regexp"
	"strconv"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/internal/sys/input"
)

// These read the numbers of flags that are strings, because they may be left out or
// must keep every digit.

// isDecimal accepts an exact decimal in JSON's spelling: it is sent as it is written.
var isDecimal = regexp.MustCompile(`^(0|[1-9][0-9]*)(\.[0-9]+)?$`).MatchString

// isUnit accepts an exact decimal from 0 to 1.
var isUnit = regexp.MustCompile(`^(0(\.[0-9]{1,18})?|1(\.0{1,18})?)$`).MatchString

// decimalText is a number in JSON's spelling. Text that is not a number stays as it is.
func decimalText(text string) string {
	if x, err := input.Number(text); err == nil && !isDecimal(text) {
		return strconv.FormatFloat(x, 'f', -1, 64)
	}
	return text
}

// decimalFlag reads an exact decimal.
func decimalFlag(flag, text string) (acp.Decimal, error) {
	if !isDecimal(decimalText(text)) {
		return acp.Decimal{}, usage("%s is %q, not a decimal such as 0.85", flag, text)
	}
	d, err := acp.ParseDecimal(decimalText(text))
	if err != nil {
		return d, usage("%s: %v", flag, err)
	}
	return d, nil
}

// unitFlag is [decimalFlag] for a share. The cluster judges its range.
func unitFlag(flag, text string) (acp.Decimal, error) {
	if x, err := input.Number(text); err == nil && x >= 2 {
		_, err := shareFlag(flag, text)
		return acp.Decimal{}, err
	}
	return decimalFlag(flag, text)
}

// claimFlag is [unitFlag] of a flag that may be left out.
func claimFlag(flag, text string) (*acp.Decimal, error) {
	if text == "" {
		return nil, nil
	}
	d, err := unitFlag(flag, text)
	return &d, err
}

// shareFlag reads a number from 0 to 1, or a percentage.
func shareFlag(flag, text string) (float64, error) {
	x, err := input.Share(text)
	if err != nil {
		return 0, usage("%s is %q, %v", flag, text, err)
	}
	return x, nil
}

// numberFlag reads a number in [0, most].
func numberFlag(flag, text string, most float64) (float64, error) {
	if most == 1 {
		return shareFlag(flag, text)
	}
	x, err := input.Number(text)
	if err != nil || x < 0 || x > most {
		return 0, usage("%s is %q; use a number from 0 to %g", flag, text, most)
	}
	return x, nil
}
