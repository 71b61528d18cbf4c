package agentcall

import (
	"slices"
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
		if target, ok := o.get("-v"); ok && len(o.rest) > 0 {
			s = s.withPrinted(target, o.rest)
		}
	}
	return s
}

// withAnyText adds the hint that some variables may have any text, or the builtin's own if none is named.
// An exact value stays, because zsh has no mapfile. [line.overwrite] forgets those of read.
func (l *line) withAnyText(targets []value, own string, s state) state {
	if len(targets) == 0 {
		targets = exactly(own)
	}
	for _, target := range targets {
		if name, _, _ := strings.Cut(target.text, "["); syntax.ValidName(name) && l.spend(len(s.hints)) {
			s.hints = s.hints.with(name, gap)
		}
	}
	return s
}

// withPrinted is the state after printf -v. The variable keeps its earlier hints too, because dash lacks that option.
func (s state) withPrinted(target value, args []value) state {
	name, _, isElement := strings.Cut(target.text, "[")
	if !syntax.ValidName(name) {
		return s
	}
	patterns := []Pattern{gap}
	if !isElement {
		patterns = fewPatterns(slices.Concat(s.hints[name], s.hints.ofFormat(args[0], args[1:])))
	}
	v := value{is: foreign}
	if allExact(args) && len(patterns) == 1 && patterns[0].Known() {
		v = value{text: string(patterns[0])}
	}
	s = s.with(name, v)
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
