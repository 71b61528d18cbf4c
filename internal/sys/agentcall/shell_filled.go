package agentcall

import (
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// filledBy is the state after a builtin that fills variables with its input or its output.
func (l *line) filledBy(command string, args []value, s state) state {
	switch command {
	case "read":
		o := readOptions(args, "", "-a -d -i -n -N -p -t -u")
		if array, ok := o.get("-a"); ok {
			o.rest = []value{array}
		}
		s = l.withAnyText(o.rest, "REPLY", s)
		if o.has("-n -p -t") { // zsh may take the word after these for a name
			s = l.withAnyText(readOptions(args, "", "-d -u").rest, "REPLY", s)
		}
	case "mapfile", "readarray":
		s = l.withAnyText(readOptions(args, "", "-c -C -d -n -O -s -u").rest, "MAPFILE", s)
	case "printf":
		o := readOptions(args, "", "-v")
		if name, ok := o.get("-v"); ok && len(o.rest) > 0 {
			s = s.withFilled(name, s.hints.ofFormat(o.rest[0], o.rest[1:])...)
		}
	}
	return s
}

// withAnyText gives any text to some variables, or to the builtin's own if none is named.
func (l *line) withAnyText(names []value, own string, s state) state {
	if len(names) == 0 {
		names = exactly(own)
	}
	for _, name := range names {
		if l.spend(s.size() + len(s.hints)) {
			s = s.withFilled(name, gap)
		}
	}
	return s
}

// withFilled makes a variable unknown but for some patterns. Those of one element say nothing of the whole.
func (s state) withFilled(target value, patterns ...Pattern) state {
	name, _, isElement := strings.Cut(target.text, "[")
	if !syntax.ValidName(name) {
		return s
	} else if isElement {
		patterns = []Pattern{gap}
	}
	if old := s.lookup(name); old.is < produced || old.scratch {
		s = s.with(name, value{is: foreign})
	}
	s.hints = s.hints.with(name, patterns...)
	return s
}

// conversion matches the conversions of printf that take one argument each, and a percent sign that stands for itself.
var conversion = lazyregexp.New(`%(%|[-+ #0-9.]*[A-Za-z]|\([^)]*\)T)`)

// ofFormat lists what printf may print.
func (h hints) ofFormat(format value, args []value) []Pattern {
	if format.is != exact || strings.ContainsAny(conversion.ReplaceAllString(format.text, ""), `%\`) {
		return []Pattern{gap}
	}
	all, end := []Pattern{""}, 0
	for _, at := range conversion.FindAllStringIndex(format.text, -1) {
		printed := []Pattern{"%"}
		if spec := format.text[at[0]:at[1]]; spec != "%%" {
			printed = h.ofConversion(spec, args)
			if len(args) > 0 && !args[0].splits { // one that splits may also be the argument of the next conversion
				args = args[1:]
			}
		}
		all, end = continued(continued(all, []Pattern{Pattern(format.text[end:at[0]])}), printed), at[1]
	}
	if len(args) > 0 { // the format may be used again, and then ends as it does here
		all = continued(all, []Pattern{gap})
	}
	return continued(all, []Pattern{Pattern(format.text[end:])})
}

// plainNumber matches the conversions that print a number or a date without a space before it.
var plainNumber = lazyregexp.New(`^%((0\d*)?[diu]|\(%[FYs][^/)]*\)T)$`)

// ofConversion lists what one conversion prints for the first of the arguments that are left.
func (h hints) ofConversion(spec string, args []value) []Pattern {
	switch {
	case plainNumber.MatchString(spec):
		return []Pattern{numberGap}
	case spec != "%s":
		return []Pattern{gap}
	case len(args) == 0:
		return []Pattern{""}
	case args[0].splits:
		return []Pattern{gap}
	}
	return h.patterns(args[0])
}
