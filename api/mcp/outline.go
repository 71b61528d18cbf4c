package mcp

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
)

// Sizes in bytes.
const (
	maxOutline = 64 << 10
	// pageBytes leaves room for a summary within what Claude Code, Codex and Gemini CLI pass
	// to a model whole, which is about 40,000 bytes.
	pageBytes = 24 << 10
)

// Outline writes JSON as indented lines of "name: value". Whatever is more than a plain
// word is quoted, with line breaks and invisible characters escaped, so that nobody's text
// passes for a line of the outline. To stay within 64 KiB it shortens the longest texts
// first, then leaves out the end; whole reports that it has done neither.
func Outline(text []byte) (outline string, whole bool) { return outlineWithin(text, maxOutline) }

// ShortOutline is the [Outline] that fits one page of 24 KiB.
func ShortOutline(text []byte) (outline string, whole bool) { return outlineWithin(text, pageBytes) }

func outlineWithin(text []byte, limit int) (outline string, whole bool) {
	v := decodeOutlined(text)
	var o outliner
	for i, longest := range []int{limit, 8000, 2000, 500, 130} {
		o = outliner{longest: longest, limit: limit}
		o.write("", "", "", v)
		if o.Len() <= limit {
			return strings.TrimSuffix(o.String(), "\n"), i == 0
		}
	}
	const more = "(the rest is too long to show)"
	head := o.String()[:limit-len(more)]
	return head[:strings.LastIndexByte(head, '\n')+1] + more, false
}

// OutlinePage is one page, counted from 1, of the [Outline] that leaves nothing out, and the number
// of pages. A long text is written in parts, each quoted on its own line and joined by +.
func OutlinePage(text []byte, page int) (outline string, pages int) {
	o := outliner{wanted: page, pages: 1, paged: true}
	o.write("", "", "", decodeOutlined(text))
	return strings.TrimSuffix(o.String(), "\n"), o.pages
}

func decodeOutlined(text []byte) (v any) {
	dec := json.NewDecoder(bytes.NewReader(text))
	dec.UseNumber()
	if dec.Decode(&v) != nil {
		return string(text)
	}
	return v
}

type outliner struct {
	strings.Builder
	longest int // characters of a text
	limit   int // bytes of all

	paged         bool // only the wanted page is kept, and no text is shortened
	wanted, pages int
	filled        int // bytes of the last page
}

// partLength is the characters of one part of a long text. Escaped, it still fits a page.
const partLength = 2000

// add appends whole lines.
func (o *outliner) add(lines string) {
	if !o.paged {
		o.WriteString(lines)
		return
	}
	for line := range strings.Lines(lines) {
		if o.filled += len(line); o.filled > pageBytes {
			o.pages, o.filled = o.pages+1, len(line)
		}
		if o.pages == o.wanted {
			o.WriteString(line)
		}
	}
}

func (o *outliner) full() bool { return !o.paged && o.Len() > o.limit }

// write adds a value. Its first line begins with first, and further lines with indent.
func (o *outliner) write(first, indent, name string, v any) {
	if o.full() {
		return
	}
	if !nested(v) {
		o.add(first + o.scalar(name, v) + "\n")
		return
	}
	items, _ := v.([]any)
	for _, item := range items {
		o.write(first+"- ", indent+"  ", name, item)
		first = indent
	}
	members, _ := v.(map[string]any)
	for _, key := range slices.Sorted(maps.Keys(members)) {
		if o.full() {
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

var plainWord = lazyregexp.New(`^[A-Za-z0-9][A-Za-z0-9._@/-]*$`)

func (o *outliner) text(s string) string {
	switch n := utf8.RuneCountInString(s); {
	case o.paged && n > partLength:
		var parts []string
		for part := range slices.Chunk([]rune(s), partLength) {
			parts = append(parts, quote(string(part)))
		}
		return strings.Join(parts, "\n+ ")
	case !o.paged && n > o.longest:
		return fmt.Sprintf("%s (and %d more characters)", quote(fmt.Sprintf("%.*s", o.longest, s)), n-o.longest)
	}
	if plainWord.MatchString(s) && !json.Valid([]byte(s)) { // "true" and "12" keep their quotes
		return s
	}
	return quote(s)
}

// quote also escapes the letters and marks without a glyph, which strconv leaves.
func quote(s string) string { return toolcall.Escape(strconv.Quote(s)) }
