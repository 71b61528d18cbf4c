package eval

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"

	"github.com/deliberd/deliberd/machine"
)

const byteOrderMark = "\ufeff"

// decode returns a file's text in UTF-8, with LF line endings and no byte order marks.
func decode(file string, raw []byte) (string, error) {
	const fix = "export the sheet as CSV, preferably in UTF-8"
	for _, magic := range []string{"PK\x03\x04", "\xd0\xcf\x11\xe0", "\x1f\x8b"} {
		if bytes.HasPrefix(raw, []byte(magic)) {
			return "", machine.Refuse(CodeEncoding, fix, "%s is a workbook or an archive, not a CSV file", file).With("file", file)
		}
	}
	decoded, err := encodingOf(raw).NewDecoder().Bytes(raw)
	if err != nil {
		return "", machine.Refuse(CodeEncoding, fix, "%s cannot be decoded: %v", file, err).With("file", file)
	}
	text := strings.NewReplacer("\r\n", "\n", "\r", "\n", byteOrderMark, "").Replace(string(decoded))
	text = strings.TrimSuffix(text, "\x1a") // the end-of-file mark of DOS
	if at := strings.IndexByte(text, 0); at >= 0 {
		return "", place{file: file, line: 1 + strings.Count(text[:at], "\n")}.refuse(CodeEncoding, fix, "the file contains binary data")
	}
	return text, nil
}

// encodingOf recognizes UTF-16 by its byte order mark or by a first character in ASCII.
// Text that is not valid UTF-8 is taken as Windows-1252, which Excel writes by default.
// Another single-byte encoding only garbles names: equal cells stay equal.
func encodingOf(raw []byte) encoding.Encoding {
	switch {
	case len(raw) < 2:
		return encoding.Nop
	case raw[0] == 0xff && raw[1] == 0xfe, raw[0] != 0 && raw[1] == 0:
		return unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)
	case raw[0] == 0xfe && raw[1] == 0xff, raw[0] == 0 && raw[1] != 0:
		return unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)
	case utf8.Valid(raw):
		return encoding.Nop
	case bytes.HasPrefix(raw, []byte(byteOrderMark)):
		return unicode.UTF8
	}
	return charmap.Windows1252
}
