package ucd

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// Quote is [strconv.Quote] with the pinned tables.
func Quote(s string) string { return unescapePrintable(strconv.QuoteToASCII(s)) }

// Sprintf is [fmt.Sprintf] with the pinned tables for %q, which escapes what is not printable.
func Sprintf(format string, args ...any) string {
	if !strings.Contains(format, "q") {
		return fmt.Sprintf(format, args...) // this form also tells go vet to check the callers
	}
	return fmt.Sprintf(format, pinQuoted(format, args)...)
}

// Errorf is [fmt.Errorf] with the pinned tables for %q.
func Errorf(format string, args ...any) error {
	if !strings.Contains(format, "q") {
		return fmt.Errorf(format, args...)
	}
	return fmt.Errorf(format, pinQuoted(format, args)...)
}

var (
	directive = lazyregexp.New(`%[-+# 0-9.*\[\]]*[^-+# 0-9.*\[\]]`)
	operand   = lazyregexp.New(`\[[0-9]+\]|\*`)
)

// pinQuoted wraps the arguments that the format prints with %q.
func pinQuoted(format string, args []any) []any {
	pinned := slices.Clone(args)
	next := 0
	for _, d := range directive.FindAllString(format, -1) {
		for _, o := range operand.FindAllString(d, -1) {
			if n, err := strconv.Atoi(strings.Trim(o, "[]")); err == nil {
				next = n - 1
			} else {
				next++
			}
		}
		verb := d[len(d)-1]
		if verb == 'q' && next >= 0 && next < len(args) {
			pinned[next] = quoted{args[next]}
		}
		if verb != '%' {
			next++
		}
	}
	return pinned
}

// quoted prints its value with %+q, which uses no table, and then restores what is printable.
// A width pads the whole value, not each element of a slice.
type quoted struct{ value any }

func (q quoted) Format(f fmt.State, verb rune) {
	if verb != 'q' || f.Flag('+') || f.Flag('#') {
		fmt.Fprintf(f, fmt.FormatString(f, verb), q.value)
		return
	}
	format := "%+q"
	if precision, ok := f.Precision(); ok {
		format = "%+." + strconv.Itoa(precision) + "q"
	}
	text := unescapePrintable(fmt.Sprintf(format, q.value))
	if width, ok := f.Width(); ok {
		if f.Flag('-') {
			width = -width
		}
		text = fmt.Sprintf("%*s", width, text)
	}
	_, _ = io.WriteString(f, text) // fmt's buffer takes everything
}

var escape = lazyregexp.New(`\\(u[0-9a-f]{4}|U[0-9a-f]{8}|.)`)

func unescapePrintable(ascii string) string {
	if !strings.Contains(ascii, `\`) {
		return ascii
	}
	return escape.ReplaceAllStringFunc(ascii, func(e string) string {
		if r, err := strconv.ParseInt(e[2:], 16, 32); err == nil && IsPrint(rune(r)) {
			return string(rune(r))
		}
		return e
	})
}
