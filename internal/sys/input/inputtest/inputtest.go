// Package inputtest saves a text as editors, shells and mail programs do.
package inputtest

import (
	"encoding/binary"
	"strings"
	"unicode/utf16"
)

// Variants are files with the content of text, by how they were saved.
func Variants(text string) map[string][]byte {
	text = strings.TrimRight(text, "\n") + "\n"
	windows := strings.ReplaceAll(text, "\n", "\r\n")
	return map[string][]byte{
		"CRLF":              []byte(windows),
		"CR":                []byte(strings.ReplaceAll(text, "\n", "\r")),
		"byte order mark":   []byte("\ufeff" + text),
		"UTF-16LE and CRLF": UTF16(binary.LittleEndian, windows),
		"UTF-16BE":          UTF16(binary.BigEndian, text),
		"no final line end": []byte(strings.TrimRight(text, "\n")),
		"blank lines":       []byte(text + " \n\n"),
	}
}

// UTF16 encodes text with a byte order mark.
func UTF16(order binary.AppendByteOrder, text string) (raw []byte) {
	for _, unit := range utf16.Encode([]rune("\ufeff" + text)) {
		raw = order.AppendUint16(raw, unit)
	}
	return raw
}

// Fold breaks lines after 76 characters, as mail does.
func Fold(text string) string {
	var out strings.Builder
	column := 0
	for _, r := range text {
		if column++; r == '\n' {
			column = 0
		} else if column > 76 {
			out.WriteByte('\n')
			column = 1
		}
		out.WriteRune(r)
	}
	return out.String()
}
