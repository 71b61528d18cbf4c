package schema

import (
	"errors"
	"fmt"
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/ucd"
)

// text is a string.
type text struct {
	length   span // characters
	maxBytes int
	enum     []string
	pattern  *regexp.Regexp
	format   *Format
}

func newText(t tags) (*text, error) {
	length, err1 := t.span("minLength", "maxLength")
	maxBytes, err2 := t.count("maxBytes", unbounded)
	enum, err3 := t.list("enum")
	s := &text{length: length, maxBytes: maxBytes, enum: renamed(enum, "EMPTY", "")}
	if err := errors.Join(err1, err2, err3); err != nil {
		return nil, err
	}
	pattern, hasPattern := t.take("pattern")
	if hasPattern {
		var err error
		if s.pattern, err = compilePattern(pattern); err != nil {
			return nil, err
		}
	}
	if name, ok := t.take("is"); ok {
		if s.format = formatNamed(name); s.format == nil {
			return nil, ucd.Errorf("there is no format %q", name)
		}
		if hasPattern {
			return nil, fmt.Errorf("a format has a pattern already")
		}
		s.length.max = min(s.length.max, s.format.most)
	}
	return s, nil
}

// compilePattern takes what Go reads as ECMAScript does, whose patterns are
// JSON Schema's.
func compilePattern(p string) (*regexp.Regexp, error) {
	re, err := regexp.Compile(p) // unicode: \p, \P and flags are refused below
	if err != nil {
		return nil, err
	}
	for _, other := range []string{`\A`, `\z`, `\Q`, `\a`, `\p`, `\P`, `\x{`, `[[:`, `\s`, `\S`, "(?P", "(?i", "(?s", "(?m", "(?U", "(?-"} {
		if strings.Contains(p, other) {
			return nil, ucd.Errorf("pattern %q: %s means something else in ECMAScript: write the characters out", p, other)
		}
	}
	if tree, err := syntax.Parse(p, syntax.Perl); err != nil || hasPoint(tree) {
		return nil, ucd.Errorf(`pattern %q: the point means something else in ECMAScript: write [^\n]`, p)
	}
	return re, nil
}

func hasPoint(r *syntax.Regexp) bool {
	return r.Op == syntax.OpAnyCharNotNL || slices.ContainsFunc(r.Sub, hasPoint)
}

func (s *text) keywords() keywords {
	k := keywords{"type": "string"}
	s.write(k)
	return k
}

func (s *text) write(k keywords) {
	s.length.write(k, "minLength", "maxLength")
	if s.enum != nil {
		k["enum"] = s.enum
	}
	if s.pattern != nil {
		k["pattern"] = s.pattern.String()
	}
	if s.format != nil {
		if s.format.pattern != "" {
			k["pattern"] = s.format.pattern
		}
		if name := s.format.keyword(); name != "" {
			k["format"] = name
		}
	}
	if s.maxBytes != unbounded {
		k["description"] = fmt.Sprintf("At most %d bytes.", s.maxBytes)
	}
}

func (s *text) check(w *canon.Walker) *fault {
	if w.Peek() != '"' {
		return wrong(w, s)
	}
	start := *w
	body := w.Text()
	if s.length.bounded() {
		if n := utf8.RuneCount(body); !s.length.holds(n) {
			if n == 0 {
				return wrong(&start, s)
			}
			return &fault{after: fmt.Sprintf(" has %d characters", n), fix: s.fix()}
		}
	}
	switch {
	case len(body) > s.maxBytes:
		return &fault{after: fmt.Sprintf(" has %d bytes", len(body)), fix: fmt.Sprintf("give at most %d bytes", s.maxBytes)}
	case s.enum != nil && !slices.ContainsFunc(s.enum, func(e string) bool { return e == string(body) }),
		s.format != nil && !s.format.match(body),
		s.pattern != nil && !s.pattern.Match(body):
		return wrong(&start, s)
	}
	return nil
}

func (s *text) fix() string {
	switch {
	case s.enum != nil:
		return "use " + list(renamed(s.enum, "", "the empty string"), "or")
	case s.format != nil && s.length.bounded():
		return "give " + s.format.words + ", " + s.length.String() + " characters"
	case s.format != nil:
		return "give " + s.format.words
	}
	fix := "give a text"
	if s.length == (span{1, unbounded}) {
		fix += " that is not empty"
	} else if s.length.bounded() {
		fix += " of " + s.length.String() + " characters"
	}
	if s.pattern != nil {
		fix += " that matches " + s.pattern.String()
	}
	return fix
}

// renamed is a copy of an enum with one value replaced.
func renamed(enum []string, old, next string) []string {
	enum = slices.Clone(enum)
	if i := slices.Index(enum, old); i >= 0 {
		enum[i] = next
	}
	return enum
}
