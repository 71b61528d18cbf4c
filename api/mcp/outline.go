package mcp

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// maxOutline is the most bytes of an outline: about what clients let through to a model.
const maxOutline = 64 << 10

// Outline writes JSON as indented lines of "name: value". Whatever is more than a plain
// word is quoted, with line breaks and invisible characters escaped, so that nobody's text
// passes for a line of the outline. To stay within 64 KiB it shortens the longest texts
// first, then leaves out the end; whole reports that it has done neither.
func Outline(text []byte) (outline string, whole bool) {
	dec := json.NewDecoder(bytes.NewReader(text))
	dec.UseNumber()
	var v any
	if dec.Decode(&v) != nil {
		v = string(text)
	}
	var o outliner
	for i, longest := range []int{maxOutline, 8000, 2000, 500, 130} {
		o = outliner{longest: longest}
		o.write("", "", "", v)
		if o.Len() <= maxOutline {
			return strings.TrimSuffix(o.String(), "\n"), i == 0
		}
	}
	const more = "(the rest is too long to show)"
	head := o.String()[:maxOutline-len(more)]
	return head[:strings.LastIndexByte(head, '\n')+1] + more, false
}

type outliner struct {
	strings.Builder
	longest int // characters of a text
}

// write adds a value. Its first line begins with first, and further lines with indent.
func (o *outliner) write(first, indent, name string, v any) {
	if o.Len() > maxOutline {
		return
	}
	if !nested(v) {
		o.WriteString(first + o.scalar(name, v) + "\n")
		return
	}
	items, _ := v.([]any)
	for _, item := range items {
		o.write(first+"- ", indent+"  ", name, item)
		first = indent
	}
	members, _ := v.(map[string]any)
	for _, key := range slices.Sorted(maps.Keys(members)) {
		if o.Len() > maxOutline {
			return
		}
		lead := first + o.text(key) + ": "
		if nested(members[key]) {
			lead = first + o.text(key) + ":\n" + indent + "  "
		}
		o.write(lead, indent+"  ", key, members[key])
		first = indent
	}
}

// nested reports whether a value takes lines of its own.
func nested(v any) bool {
	items, _ := v.([]any)
	members, _ := v.(map[string]any)
	return len(items)+len(members) > 0
}

func (o *outliner) scalar(name string, v any) string {
	switch v := v.(type) {
	case string:
		return o.text(v)
	case json.Number:
		return string(v) + meaning(name, v)
	case map[string]any:
		return "{}"
	case nil:
		return "null"
	}
	return fmt.Sprint(v)
}

// meaning spells out times and billionths, which models tend to misread.
func meaning(name string, number json.Number) string {
	const year2001, year2286 = 1e12, 1e13 // in ms since 1970; less is a duration
	switch n, err := number.Int64(); {
	case err != nil:
	case strings.HasSuffix(name, "_nano"):
		return " (" + strconv.FormatFloat(float64(n)/1e9, 'f', -1, 64) + ")"
	case (strings.HasSuffix(name, "_ms") || strings.HasSuffix(name, "At")) && n >= year2001 && n < year2286:
		return " (" + time.UnixMilli(n).UTC().Format(time.RFC3339) + ")"
	}
	return ""
}

var plainWord = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._@/-]*$`)

func (o *outliner) text(s string) string {
	if n := utf8.RuneCountInString(s); n > o.longest {
		return fmt.Sprintf("%.*q (and %d more characters)", o.longest, s, n-o.longest)
	}
	if plainWord.MatchString(s) && !json.Valid([]byte(s)) { // "true" and "12" keep their quotes
		return s
	}
	return strconv.Quote(s)
}
