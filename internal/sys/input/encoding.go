package input

import (
	"bytes"
	"encoding/binary"
	"unicode/utf16"
	"unicode/utf8"
)

const (
	bom        = "\ufeff"
	saveAsUTF8 = "save the file as UTF-8"
)

// wideEncodings are recognized by their byte order marks, the longer marks first.
var wideEncodings = []struct {
	mark  string
	order binary.ByteOrder
}{
	{"\xff\xfe\x00\x00", binary.LittleEndian}, {"\x00\x00\xfe\xff", binary.BigEndian},
	{"\xff\xfe", binary.LittleEndian}, {"\xfe\xff", binary.BigEndian},
}

// Decode converts the bytes of a text file to a [File]. It removes a byte order
// mark, converts UTF-16 and UTF-32 that have one, and turns line ends into \n.
// Any other bytes that are not UTF-8 are refused, never replaced, and so is NUL.
func Decode(name string, raw []byte) (File, error) {
	whole := true
	for _, e := range wideEncodings {
		if rest, ok := bytes.CutPrefix(raw, []byte(e.mark)); ok {
			raw, whole = narrow(rest, len(e.mark), e.order)
			break
		}
	}
	f := File{name, unixLines(bytes.TrimLeft(raw, bom))}
	if !whole {
		return File{}, f.At(len(f.Text), saveAsUTF8, "the file begins as UTF-16 or UTF-32, but has an incomplete or invalid character here")
	}
	if at := bytes.IndexByte(f.Text, 0); at >= 0 {
		return File{}, f.At(at, saveAsUTF8, "a NUL byte: this is a binary file, or UTF-16 without a byte order mark")
	}
	if err := f.checkUTF8(); err != nil {
		return File{}, err
	}
	return f, nil
}

// narrow converts code units of 2 or 4 bytes to UTF-8, up to the first invalid one.
func narrow(raw []byte, size int, order binary.ByteOrder) (text []byte, whole bool) {
	text = make([]byte, 0, len(raw)/size)
	for ; len(raw) >= size; raw = raw[size:] {
		r := rune(order.Uint16(raw))
		if size == 4 {
			r = rune(order.Uint32(raw))
		} else if utf16.IsSurrogate(r) && len(raw) >= 4 {
			if pair := utf16.DecodeRune(r, rune(order.Uint16(raw[2:]))); pair != utf8.RuneError {
				r, raw = pair, raw[2:]
			}
		}
		if !utf8.ValidRune(r) {
			return text, false
		}
		text = utf8.AppendRune(text, r)
	}
	return text, len(raw) == 0
}

// unixLines removes the carriage returns at the end of each line. Elsewhere they
// are line ends only in a text that has no others.
func unixLines(text []byte) []byte {
	if !bytes.Contains(text, []byte("\r")) {
		return text
	}
	if !bytes.Contains(bytes.TrimRight(text, "\n"), []byte("\n")) {
		return bytes.ReplaceAll(bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")), []byte("\r"), []byte("\n"))
	}
	out := make([]byte, 0, len(text))
	for line := range bytes.Lines(text) {
		out = append(out, bytes.TrimRight(line, "\r\n")...)
		if last := line[len(line)-1]; last == '\n' || last == '\r' {
			out = append(out, '\n')
		}
	}
	return out
}

func (f File) checkUTF8() error {
	if utf8.Valid(f.Text) {
		return nil
	}
	for at := 0; ; {
		r, size := utf8.DecodeRune(f.Text[at:])
		if r == utf8.RuneError && size == 1 {
			return f.At(at, "save or pass the text as UTF-8", "the byte 0x%02X is not UTF-8; the text may be in an encoding such as Windows-1252", f.Text[at])
		}
		at += size
	}
}
