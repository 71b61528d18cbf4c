package schema

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/internal/base/ucd"
)

// tags are the rules of one field, by name. Who understands one takes it out;
// one that is left over says nothing of the field's type.
type tags map[string]string

// parseTags reads a field's tag. reflect passes over a tag that is not well
// written, and a rule would be lost in silence; here that is an error.
func parseTags(tag reflect.StructTag) (tags, error) {
	all := tags{}
	for rest := strings.TrimLeft(string(tag), " "); rest != ""; rest = strings.TrimLeft(rest, " ") {
		name, after, ok := strings.Cut(rest, ":")
		if !ok || name == "" || !strings.HasPrefix(after, `"`) {
			return nil, ucd.Errorf("the tag is not well written at %q", rest)
		}
		quoted, err := strconv.QuotedPrefix(after)
		if err != nil {
			return nil, fmt.Errorf("the tag %s is not well quoted", name)
		}
		if _, twice := all[name]; twice {
			return nil, fmt.Errorf("the tag %s stands twice", name)
		}
		all[name], _ = strconv.Unquote(quoted)
		rest = after[len(quoted):]
	}
	return all, nil
}

func (t tags) take(name string) (string, bool) {
	v, ok := t[name]
	delete(t, name)
	return v, ok
}

// count takes a number of characters, bytes or items; otherwise where there is no such tag.
func (t tags) count(name string, otherwise int) (int, error) {
	v, ok := t.take(name)
	if !ok {
		return otherwise, nil
	}
	n, err := strconv.Atoi(v)
	if err != nil || n < 0 {
		return 0, ucd.Errorf("%s:%q is no whole number from 0", name, v)
	}
	return n, nil
}

// span takes the least and the most of something.
func (t tags) span(least, most string) (s span, err error) {
	low, err1 := t.count(least, 0)
	high, err2 := t.count(most, unbounded)
	if err := errors.Join(err1, err2); err != nil {
		return span{}, err
	}
	if low > high {
		return span{}, fmt.Errorf("%s is above %s", least, most)
	}
	return span{low, high}, nil
}

// list takes names that are separated by commas.
func (t tags) list(name string) ([]string, error) {
	v, ok := t.take(name)
	if !ok {
		return nil, nil
	}
	items := strings.Split(v, ",")
	for i, item := range items {
		if item == "" || item != ucd.TrimSpace(item) || slices.Contains(items[:i], item) {
			return nil, ucd.Errorf("%s:%q holds an empty item, a repeated one, or spaces at a comma", name, v)
		}
	}
	return items, nil
}

// done errs if a tag is left over.
func (t tags) done() error {
	var left []string
	for name := range t { // order: sorted below
		left = append(left, name)
	}
	if len(left) == 0 {
		return nil
	}
	slices.Sort(left)
	return fmt.Errorf("the tag %s is unknown or says nothing of this type", left[0])
}

// unbounded is the most of what has no bound.
const unbounded = 1<<31 - 1

// span is how many characters, bytes or items there may be.
type span struct{ min, max int }

func (s span) holds(n int) bool { return n >= s.min && n <= s.max }

func (s span) String() string {
	switch {
	case s.min == s.max:
		return strconv.Itoa(s.min)
	case s.max == unbounded:
		return fmt.Sprintf("at least %d", s.min)
	case s.min == 0:
		return fmt.Sprintf("at most %d", s.max)
	}
	return fmt.Sprintf("%d to %d", s.min, s.max)
}

// bounded reports whether there is anything to say.
func (s span) bounded() bool { return s != span{0, unbounded} }

func (s span) write(into keywords, least, most string) {
	if s.min > 0 {
		into[least] = s.min
	}
	if s.max != unbounded {
		into[most] = s.max
	}
}
