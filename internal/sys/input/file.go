// Package input reads what users write: the files they name, and the numbers,
// durations, times, shares, lists and keywords in flags, settings and files.
//
// Input with one meaning is accepted in any usual form. Input with two meanings
// is refused with an [*Error]. All of this happens before signing and before
// verifying; wire formats and a node's own files do not pass through here.
//
//	f, err := input.Read(path, 1<<20) // or input.Source{Stdin: in}.File / .Value
//	err = f.YAML(&config)             // or f.JSON(&config), f.CheckJSON(), f.Text
//
// Package flags applies the same rules to a command line.
package input

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/deliberd/deliberd/machine"
)

// Error is input that cannot be read, with its position if it has one.
type Error struct {
	Name         string // of the file or flag
	Line, Column int    // from 1, in characters; 0 if unknown
	Cause        string
	Fix          string // what to do next
	Err          error  // the underlying error, if any
}

func (e *Error) Error() string {
	switch {
	case e.Line > 0:
		return strings.TrimPrefix(fmt.Sprintf("%s: line %d, column %d: %s", e.Name, e.Line, e.Column, e.Cause), ": ")
	case e.Name != "":
		return e.Name + ": " + e.Cause
	}
	return e.Cause
}

func (e *Error) Unwrap() error { return e.Err }

// Refusal gives an [*Error] about a file's content the code under which its kind of
// file is refused. It returns other errors as they are, such as that of a missing file.
func Refusal(code string, err error) error {
	var e *Error
	if !errors.As(err, &e) || errors.Is(err, ErrTooLong) || errors.As(err, new(*fs.PathError)) {
		return err
	}
	r := machine.Refuse(code, e.Fix, "%s", e)
	if e.Line > 0 {
		r = r.With("line", e.Line).With("column", e.Column)
	}
	return r
}

// ErrTooLong is the cause of an [Error] about a file that exceeds its limit.
var ErrTooLong = errors.New("too long")

// File is decoded text and the name by which errors refer to it.
type File struct {
	Name string
	Text []byte // UTF-8 without a byte order mark; lines end in \n
}

// Read reads and decodes a file whose text has at most limit bytes.
// The error for a missing file matches [fs.ErrNotExist].
func Read(path string, limit int64) (File, error) {
	f, err := os.Open(path)
	if err != nil {
		return File{}, unreadable(path, err)
	}
	defer f.Close()
	return ReadFrom(path, f, limit)
}

// ReadFrom is [Read] for an open stream.
func ReadFrom(name string, r io.Reader, limit int64) (File, error) {
	most := 2*limit + 4 // UTF-16 or CRLF may double a text
	raw, err := io.ReadAll(io.LimitReader(r, most+1))
	if err != nil {
		return File{}, unreadable(name, err)
	}
	if int64(len(raw)) <= most {
		if f, err := Decode(name, raw); err != nil || int64(len(f.Text)) <= limit {
			return f, err
		}
	}
	return File{}, &Error{Cause: fmt.Sprintf("%s is longer than %d bytes", name, limit), Fix: "check that this is the right file, or shorten it", Err: ErrTooLong}
}

func unreadable(name string, err error) error {
	cause := err
	if path := (*fs.PathError)(nil); errors.As(err, &path) {
		cause = path.Err
	}
	return &Error{Cause: "cannot read " + name + ": " + cause.Error(), Fix: "name a file that you can read", Err: err}
}

// Trimmed is the text without white space at its end.
func (f File) Trimmed() string { return string(bytes.TrimRightFunc(f.Text, unicode.IsSpace)) }

// Lines is the text of a line-based format, such as a signed checkpoint: no white
// space around any line or around the text, and one final line end.
func (f File) Lines() []byte {
	var out []byte
	for line := range bytes.Lines(bytes.TrimSpace(f.Text)) {
		out = append(append(out, bytes.TrimSpace(line)...), '\n')
	}
	return out
}

// Token is text that cannot contain white space, such as an invitation, without
// the line breaks, indentation and quotation marks that mail adds.
func Token(text string) string {
	var out strings.Builder
	for line := range strings.Lines(strings.TrimPrefix(text, bom)) {
		for _, part := range strings.Fields(strings.TrimLeft(line, "> \t")) {
			out.WriteString(part)
		}
	}
	return out.String()
}

// At is an error at a byte offset of the text.
func (f File) At(offset int, fix, format string, args ...any) *Error {
	before := f.Text[:max(0, min(offset, len(f.Text)))]
	line := before[bytes.LastIndexByte(before, '\n')+1:]
	return &Error{Name: f.Name, Line: bytes.Count(before, []byte("\n")) + 1, Column: utf8.RuneCount(line) + 1, Cause: fmt.Sprintf(format, args...), Fix: fix}
}

// Source resolves the ways in which a command line names input.
type Source struct {
	Stdin io.Reader
}

// File reads a file, or standard input for "-".
func (s Source) File(path string, limit int64) (File, error) {
	if path == "-" && s.Stdin != nil {
		return ReadFrom("standard input", s.Stdin, limit)
	}
	return Read(path, limit)
}

// MaxValue is the longest file that [Source.Value] reads.
const MaxValue = 1 << 20

// Value reads the value of a flag or argument with the given name. @FILE is the
// file's text without white space at its end, @- is standard input, and a leading
// @@ stands for one plain @. Any other value stands for itself.
func (s Source) Value(name, value string) (File, error) {
	path, named := strings.CutPrefix(value, "@")
	if !named || strings.HasPrefix(path, "@") {
		f := File{name, []byte(path)}
		return f, f.checkUTF8()
	}
	f, err := s.File(path, MaxValue)
	if e := (*Error)(nil); errors.As(err, &e) && errors.As(err, new(*fs.PathError)) {
		e.Name, e.Cause = name, "a value that begins with @ names a file; "+e.Cause
		e.Fix = "name a file that you can read, or write @@ for a plain @ at the start of a value"
	}
	f.Text = []byte(f.Trimmed())
	return f, err
}
