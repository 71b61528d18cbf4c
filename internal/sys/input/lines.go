package input

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
)

const (
	// MaxRecord is the longest line of a file that has one record in each line.
	MaxRecord = 64 << 20
	// MaxTyped is the longest line that is read as a person's answer.
	MaxTyped = 64 << 10
)

// Lines reads a stream of any length line by line, in linear time and bounded memory.
type Lines struct {
	in       *bufio.Reader
	limit    int
	skipping bool // the rest of a line that was too long
}

// NewLines reads lines of at most limit bytes, not counting their line feeds.
func NewLines(r io.Reader, limit int) *Lines { return &Lines{in: bufio.NewReader(r), limit: limit} }

// Next returns a line without its line feed, which the last line may lack, and then [io.EOF]. It fails with
// [ErrTooLong] as soon as a line exceeds the limit, because that line may never end. A further call skips its rest.
func (l *Lines) Next() (line []byte, _ error) {
	for {
		piece, err := l.in.ReadSlice('\n')
		goesOn := errors.Is(err, bufio.ErrBufferFull)
		if l.skipping {
			if l.skipping = goesOn; err != nil && !goesOn {
				return nil, err
			}
			continue
		}
		line = append(line, bytes.TrimSuffix(piece, []byte("\n"))...)
		switch {
		case len(line) > l.limit:
			l.skipping = goesOn
			cause := fmt.Sprintf("a line is longer than %d bytes", l.limit)
			return nil, &Error{Cause: cause, Fix: "check that this is the right input", Err: ErrTooLong}
		case err == nil, errors.Is(err, io.EOF) && len(line) > 0:
			return line, nil
		case !goesOn:
			return nil, err
		}
	}
}
