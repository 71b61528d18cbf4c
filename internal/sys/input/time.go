package input

import (
	"errors"
	"math"
	"strings"
	"time"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

var (
	durationPart = lazyregexp.New(`^([0-9]+\.?[0-9]*|\.[0-9]+) *([a-zA-Zµμ]+) *`)
	isoDuration  = lazyregexp.New(`^P([0-9.]+W)?([0-9.]+D)?(?:T([0-9.]+H)?([0-9.]+M)?([0-9.]+S)?)?$`)

	errDuration = errors.New("not a duration such as 90s, 10m, 24h or 7d")
)

// units gives each unit as a multiple of one that package time knows.
var units = func() map[string]unit {
	all := map[string]unit{}
	for names, u := range map[string]unit{
		"ns": {1, "ns"}, "us µs μs": {1, "us"}, "ms msec": {1, "ms"}, "s sec secs second seconds": {1, "s"}, "m min mins minute minutes": {1, "m"},
		"h hr hrs hour hours": {1, "h"}, "d day days": {24, "h"}, "w week weeks": {7 * 24, "h"},
	} {
		for name := range strings.FieldsSeq(names) {
			all[name] = u
		}
	}
	return all
}()

type unit struct {
	times time.Duration
	of    string
}

// Duration parses what [time.ParseDuration] does, and also days of 24 hours and
// weeks, units in words or capitals ("2 days", "1H 30min"), and ISO 8601 (PT5M).
func Duration(text string) (time.Duration, error) {
	text = strings.TrimSpace(text)
	if d, err := time.ParseDuration(text); err == nil {
		return d, nil
	}
	if m := isoDuration.FindStringSubmatch(text); m != nil {
		text = strings.ToLower(strings.Join(m[1:], ""))
	}
	if _, err := Number(text); err == nil {
		return 0, errors.New("not a duration such as 90s; add a unit: s, m, h or d")
	}
	rest, negative := strings.CutPrefix(text, "-")
	var sum time.Duration
	for first := true; first || rest != ""; first = false {
		m := durationPart.FindStringSubmatch(rest)
		if m == nil {
			return 0, errDuration
		}
		part, err := durationOf(m[1], m[2], first)
		if err != nil {
			return 0, err
		}
		if sum += part; sum < 0 {
			return 0, errTooLong
		}
		rest = rest[len(m[0]):]
	}
	if negative {
		sum = -sum
	}
	return sum, nil
}

var errTooLong = errors.New("the duration is too long")

func durationOf(count, name string, first bool) (time.Duration, error) {
	u, known := units[strings.ToLower(name)]
	switch lower := strings.ToLower(name); {
	case name == "M" && first:
		return 0, errors.New("a capital M may mean minutes or months; write m for minutes, or a number of days such as 30d")
	case strings.HasPrefix(lower, "mo"), strings.HasPrefix(lower, "y"):
		return 0, errors.New("months and years differ in length; write a number of days, such as 30d")
	case !known:
		return 0, errDuration
	}
	d, err := time.ParseDuration(count + u.of)
	if err != nil || d > math.MaxInt64/u.times {
		return 0, errTooLong
	}
	return d * u.times, nil
}

var (
	// zoned splits a time into what precedes the zone, the zone, and a year after it.
	zoned   = lazyregexp.New(`^(.*[0-9]:?[0-9]{2}(?:[.,][0-9]+)?) ?(Z|UTC|GMT|UT|(?:UTC|GMT)?[-+][0-9]{2}(?::?[0-9]{2})?)(?: \(?[A-Z][A-Z ]+\)?)?( [0-9]{4})?$`)
	slashed = lazyregexp.New(`^[0-9]{1,2}[/.-][0-9]{1,2}[/.-][0-9]{2,4}\b`)
	clocked = lazyregexp.New(`[0-9]:[0-9]{2}`)

	timeLayouts = []string{
		"2006-01-02T15:04:05", "2006-01-02 15:04:05", "2006-01-02T15:04", "2006-01-02 15:04", "20060102T150405", "2006/01/02 15:04:05", "2006/01/02 15:04",
		"Mon, 2 Jan 2006 15:04:05", "Mon, 2 Jan 2006 15:04", "Mon 2 Jan 2006 15:04:05", "2 Jan 2006 15:04:05", "2 Jan 2006 15:04", "Mon Jan 2 15:04:05 2006", "Mon Jan 2 2006 15:04:05",
	}
)

// Time parses a time with a zone in any usual form, or a date, which begins at
// midnight UTC. It refuses what depends on the reader's zone or country.
func Time(text string) (time.Time, error) {
	text = strings.ToUpper(strings.Join(strings.Fields(text), " "))
	if t, err := time.Parse(time.DateOnly, text); err == nil {
		return t, nil
	}
	m := zoned.FindStringSubmatch(text)
	if m != nil {
		offset := strings.ReplaceAll(strings.TrimLeft(m[2], "ZUTCGM"), ":", "")
		offset += "+0000"[len(offset):]
		for _, layout := range timeLayouts {
			if t, err := time.Parse(layout+" -0700", m[1]+m[3]+" "+offset); err == nil {
				return t, nil
			}
		}
	}
	switch {
	case slashed.MatchString(text):
		return time.Time{}, errors.New("day and month could be in either order; begin with the year, as in 2026-01-15")
	case m == nil && clocked.MatchString(text):
		return time.Time{}, errors.New("a time needs a zone such as Z, UTC or +01:00, as in 2026-01-15T08:00:00Z")
	}
	return time.Time{}, errors.New("not a date or time such as 2026-01-15 or 2026-01-15T08:00:00Z")
}
