// Package visible escapes the characters of a text that a reader cannot see, or that act on
// the terminal or on the text around them.
package visible

import (
	"fmt"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/deliberd/deliberd/internal/base/ucd"
)

// Glyph reports whether a character is the ASCII space or has a glyph. Letters and marks
// that are Default_Ignorable_Code_Point, and the blank Braille pattern, have none.
func Glyph(r rune) bool {
	switch r {
	case 0x034f, 0x115f, 0x1160, 0x17b4, 0x17b5, 0x2800, 0x3164, 0xffa0:
		return false
	}
	if 0x180b <= r && r <= 0x180f || 0xfe00 <= r && r <= 0xfe0f || 0xe0100 <= r && r <= 0xe01ef {
		return false
	}
	return ucd.IsPrint(r)
}

// Text writes control, invisible and direction-changing characters as JSON's \uXXXX, so
// that a JSON text keeps its value. Invalid UTF-8 becomes U+FFFD.
//
// Line feeds, tabs and spaces stay. So do the joiners and the emoji selector that
// scripts and emoji need, but only directly after a glyph outside ASCII.
func Text(text string) string {
	var out strings.Builder
	out.Grow(len(text))
	var before rune // 0 after an escape
	for _, r := range text {
		if shown(before, r) {
			out.WriteRune(r)
			before = r
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			fmt.Fprintf(&out, `\u%04x`, unit)
		}
		before = 0
	}
	return out.String()
}

const (
	nonJoiner     = 0x200c
	joiner        = 0x200d
	emojiSelector = 0xfe0f
)

func shown(before, r rune) bool {
	switch r {
	case '\n', '\t', 0x00a0, 0x2009, 0x202f, 0x3000: // the spaces of ordinary typography
		return true
	case nonJoiner, joiner, emojiSelector:
		return before >= utf8.RuneSelf && Glyph(before) || before == emojiSelector && r == joiner
	}
	return ' ' <= r && r <= '~' || Glyph(r)
}
