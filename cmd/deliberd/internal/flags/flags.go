// Package flags makes a command line follow the rules of package input.
//
// Declare whole numbers, durations, booleans and lists with pflag as usual
// (IntVar, DurationVar, StringSliceVar): the root command passes every flag set to
// [Adopt]. A float or a string does not say what it holds, so declare those with
// [Share], [Number] and [Time], and mark keywords with [Keywords].
package flags

import (
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/deliberd/deliberd/internal/sys/input"
)

// rewrite turns a value as a user wrote it into the form that pflag reads correctly.
type rewrite func(string) (string, error)

func rewriting[T any](parse func(string) (T, error), format func(T) string) rewrite {
	return func(text string) (string, error) {
		v, err := parse(text)
		return format(v), err
	}
}

func signed(bits int) rewrite {
	return rewriting(func(s string) (int64, error) { return input.Int(s, bits) }, func(n int64) string { return strconv.FormatInt(n, 10) })
}

func unsigned(bits int) rewrite {
	return rewriting(func(s string) (uint64, error) { return input.Uint(s, bits) }, func(n uint64) string { return strconv.FormatUint(n, 10) })
}

func formatFloat(x float64) string { return strconv.FormatFloat(x, 'g', -1, 64) }

// rewrites has the pflag types whose meaning follows from the type alone.
var rewrites = map[string]rewrite{
	"int": signed(strconv.IntSize), "int32": signed(32), "int64": signed(64),
	"uint": unsigned(strconv.IntSize), "uint16": unsigned(16), "uint32": unsigned(32), "uint64": unsigned(64),
	"duration":    rewriting(input.Duration, time.Duration.String),
	"bool":        rewriting(input.Bool, strconv.FormatBool),
	"boolfunc":    rewriting(input.Bool, strconv.FormatBool),
	"stringSlice": func(item string) (string, error) { return item, nil },
	"intSlice":    signed(strconv.IntSize),
}

// value is a pflag value behind a rewrite. It keeps the name of its type.
type value struct {
	pflag.Value
	rewrite rewrite
}

func (v *value) Set(text string) error {
	text, err := v.rewrite(text)
	if err != nil {
		return err
	}
	return v.Value.Set(text)
}

// list is a pflag slice whose items are trimmed and rewritten.
type list struct {
	value
	pflag.SliceValue
	changed bool // the first value replaces the default
}

func (l *list) Set(text string) error {
	items, err := input.List(text)
	for i := 0; i < len(items) && err == nil; i++ {
		items[i], err = l.rewrite(items[i])
	}
	if err != nil {
		return err
	}
	if l.changed {
		items = append(l.GetSlice(), items...)
	}
	l.changed = true
	return l.Replace(items)
}

func wrap(f *pflag.Flag, r rewrite) {
	v := value{f.Value, r}
	if f.Value = &v; strings.HasSuffix(v.Type(), "Slice") {
		f.Value = &list{value: v, SliceValue: v.Value.(pflag.SliceValue)}
	}
	if f.DefValue == "0s" || f.DefValue == "[]" {
		f.DefValue = "" // pflag hides these defaults only for its own types
	}
}

// Adopt applies package input's rules to the whole numbers, durations, booleans and
// lists of a flag set.
func Adopt(set *pflag.FlagSet) {
	set.VisitAll(func(f *pflag.Flag) {
		if r, ok := rewrites[f.Value.Type()]; ok && Raw(f) {
			wrap(f, r)
		}
	})
}

// Raw reports whether pflag alone parses a flag's value.
func Raw(f *pflag.Flag) bool {
	switch f.Value.(type) {
	case *value, *list, *moment:
		return false
	}
	return true
}

// Share declares a flag for a number from 0 to 1, or a percentage.
func Share(set *pflag.FlagSet, p *float64, name string, initial float64, usage string) {
	set.Float64Var(p, name, initial, usage)
	wrap(set.Lookup(name), rewriting(input.Share, formatFloat))
}

// Number declares a flag for any finite number.
func Number(set *pflag.FlagSet, p *float64, name string, initial float64, usage string) {
	set.Float64Var(p, name, initial, usage)
	wrap(set.Lookup(name), rewriting(input.Number, formatFloat))
}

// Keywords lets a declared string or list flag take these words in any case. Other
// values pass unchanged, for the command or the cluster to accept or refuse.
func Keywords[T ~string](set *pflag.FlagSet, name string, words ...T) {
	wrap(set.Lookup(name), func(text string) (string, error) { return string(input.Fold(text, words...)), nil })
}

// Lower is [Keywords] for flags whose keywords are all in lower case, and too many to list.
func Lower(set *pflag.FlagSet, names ...string) {
	for _, name := range names {
		wrap(set.Lookup(name), func(text string) (string, error) { return strings.ToLower(strings.TrimSpace(text)), nil })
	}
}

// Time declares a flag for a date, or a time with a zone. An empty value is the zero time.
func Time(set *pflag.FlagSet, p *time.Time, name, usage string) {
	set.Var((*moment)(p), name, usage)
}

type moment time.Time

func (m *moment) Type() string { return "string" }

func (m *moment) String() string {
	if time.Time(*m).IsZero() {
		return ""
	}
	return time.Time(*m).Format(time.RFC3339Nano)
}

func (m *moment) Set(text string) (err error) {
	var t time.Time
	if text != "" {
		t, err = input.Time(text)
	}
	*m = moment(t)
	return err
}
