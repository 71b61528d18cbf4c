// Package mintconfig reads the two configurations from which the Mint makes an MCP
// server, a bookable resource and a read-only device, and the tests that go with
// one. A configuration is data: no code is generated from it. The package is pure.
package mintconfig

import (
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/base/ucd"
)

// The templates.
const (
	Resource = "resource"
	Device   = "device"
)

// Day is the length of a day in minutes.
const Day = 24 * 60

// Config describes one physical thing.
type Config struct {
	Template string `json:"template"`
	Name     string `json:"name"`

	// Of a resource.
	Windows       []Window `json:"windows,omitzero"`       // when it can be booked
	TimeZone      string   `json:"time_zone,omitzero"`     // of the windows, as an IANA name
	Duration      int      `json:"duration,omitzero"`      // minutes of one slot
	Limit         int      `json:"limit,omitzero"`         // holds at once, confirmed ones included
	Prerequisites []string `json:"prerequisites,omitzero"` // what the owner must vouch for before a hold

	// Of a device.
	Fields          []Field `json:"fields,omitzero"`
	IntervalSeconds int     `json:"interval_seconds,omitzero"` // how often it is read
}

// Window is a part of a day, in minutes from midnight. End is excluded.
type Window struct {
	Start int `json:"start"`
	End   int `json:"end"`
}

// Field is one quantity that a device measures.
type Field struct {
	ID        string   `json:"id"`
	Unit      string   `json:"unit"`
	Threshold *float64 `json:"threshold,omitzero"`       // a reading above it is an alarm; nil: none is
	Lower     *float64 `json:"lower_threshold,omitzero"` // and so is a reading below this
}

// Over reports whether a reading is beyond either threshold.
func (f Field) Over(value float64) bool {
	return f.Threshold != nil && value > *f.Threshold || f.Under(value)
}

// Under reports whether a reading is below the lower threshold.
func (f Field) Under(value float64) bool { return f.Lower != nil && value < *f.Lower }

// Problem is one mistake in a configuration or a tests file.
type Problem struct {
	Path    []string // keys and list indexes, from the top of the document
	Message string
}

// Error implements error.
func (p Problem) Error() string {
	if len(p.Path) == 0 {
		return p.Message
	}
	return strings.Join(p.Path, ".") + ": " + p.Message
}

type report []Problem

// unless records a problem at a dotted path if ok is false.
func (r *report) unless(ok bool, at, format string, args ...any) bool {
	if !ok {
		*r = append(*r, Problem{strings.Split(at, "."), ucd.Sprintf(format, args...)})
	}
	return ok
}

// decode is strict, but takes 60.0 for 60.
func decode(text []byte, v any) []Problem {
	canonical, err := canon.Canonicalize(text)
	if err == nil {
		err = canon.Decode(canonical, v)
	}
	if err != nil {
		return []Problem{{Message: canon.Detail(err)}}
	}
	return nil
}

// Parse reads a configuration from JSON. It refuses unknown keys.
func Parse(text []byte) (Config, []Problem) {
	var written Written
	if problems := decode(text, &written); problems != nil {
		return Config{}, problems
	}
	c, problems := written.config()
	if problems != nil {
		return c, problems
	}
	for _, name := range []string{Resource, Device} {
		if len(c.Template) == len(name) && ucd.ToLower(c.Template) == name { // the same length: ASCII only
			c.Template = name
		}
	}
	return c, c.Check()
}

// Check reports everything that is wrong with a configuration.
func (c Config) Check() []Problem {
	var r report
	r.unless(isLine(c.Name, 1, 120), "name", "must be one line of 1 to 120 characters")
	switch c.Template {
	case Resource:
		r.unless(c.Fields == nil && c.IntervalSeconds == 0, "template", "a resource takes no fields or interval_seconds")
		c.checkResource(&r)
	case Device:
		r.unless(c.Windows == nil && c.Duration == 0 && c.Limit == 0 && c.Prerequisites == nil, "template", "a device takes no windows, duration, limit or prerequisites")
		r.unless(c.TimeZone == "", "time_zone", "only a resource has one")
		c.checkDevice(&r)
	default:
		r.unless(false, "template", "must be resource or device")
	}
	return r
}

func (c Config) checkResource(r *report) {
	timed := r.unless(c.Duration >= 1 && c.Duration <= Day, "duration", "must be 1 to %d minutes", Day)
	r.unless(c.Limit >= 1 && c.Limit <= Day, "limit", "must be 1 to %d holds", Day)
	r.unless(isLine(c.TimeZone, 0, 64), "time_zone", "must be a name such as Europe/Berlin")
	if r.unless(len(c.Windows) >= 1 && len(c.Windows) <= 48, "windows", "must list 1 to 48 windows") {
		for i, w := range c.Windows {
			at := "windows." + strconv.Itoa(i)
			if r.unless(0 <= w.Start && w.Start < w.End && w.End <= Day, at, "needs 0 <= start < end <= %d, in minutes from midnight", Day) {
				r.unless(!timed || w.End-w.Start >= c.Duration, at, "is shorter than one slot of %d minutes", c.Duration)
				r.unless(!slices.ContainsFunc(c.Windows[:i], func(o Window) bool { return o.Start < w.End && w.Start < o.End }), at, "overlaps an earlier window")
			}
		}
	}
	if r.unless(len(c.Prerequisites) <= 16, "prerequisites", "must list at most 16") {
		for i, p := range c.Prerequisites {
			r.unless(isLine(p, 1, 120) && slices.Index(c.Prerequisites, p) == i, "prerequisites."+strconv.Itoa(i), "must be one line of 1 to 120 characters, listed once")
		}
	}
}

var fieldID = lazyregexp.New(`^[A-Za-z][A-Za-z0-9_-]{0,47}$`)

func (c Config) checkDevice(r *report) {
	r.unless(c.IntervalSeconds >= 1 && c.IntervalSeconds <= 60*Day, "interval_seconds", "must be 1 to %d", 60*Day)
	if !r.unless(len(c.Fields) >= 1 && len(c.Fields) <= 32, "fields", "must list 1 to 32 fields") {
		return
	}
	for i, f := range c.Fields {
		at := "fields." + strconv.Itoa(i)
		r.unless(fieldID.MatchString(f.ID), at+".id", "must be a letter and up to 47 letters, digits, hyphens or underscores")
		r.unless(slices.IndexFunc(c.Fields, func(o Field) bool { return o.ID == f.ID }) == i, at+".id", "%q is used twice", f.ID)
		r.unless(isLine(f.Unit, 0, 32), at+".unit", "must be one line of at most 32 characters")
		r.unless(f.Lower == nil || f.Threshold == nil || *f.Lower <= *f.Threshold,
			at+".lower_threshold", "must not be above threshold")
	}
}

// Joiners and no-break spaces are part of words and emoji, although they print nothing.
const unprinted = "\u200c\u200d\u00a0\u202f\u3000"

func isLine(text string, least, most int) bool {
	return utf8.RuneCountInString(ucd.TrimSpace(text)) >= least && utf8.RuneCountInString(text) <= most &&
		!strings.ContainsFunc(text, func(r rune) bool { return !ucd.IsPrint(r) && !strings.ContainsRune(unprinted, r) })
}

// Slots lists what can be booked, in order: each window cut into slots from its start.
// The configuration must have passed Check.
func (c Config) Slots() (slots []Window) {
	for _, w := range c.Windows {
		for start := w.Start; start+c.Duration <= w.End; start += c.Duration {
			slots = append(slots, Window{start, start + c.Duration})
		}
	}
	slices.SortFunc(slots, func(a, b Window) int { return a.Start - b.Start })
	return slots
}
