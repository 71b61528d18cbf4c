// Package sse reads server-sent events (the text/event-stream format of HTML).
//
// The reader of go-sse, against which it is tested, drops the field retry, and scans an event
// again after every read: a Coalition's snapshot of many megabytes would take minutes.
package sse

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"strconv"
	"time"
)

// ErrTooLarge ends a stream at an event that exceeds the reader's limit.
var ErrTooLarge = errors.New("an event of the stream is too large")

// Event is one message of a stream. It may have an ID and no data.
type Event struct {
	ID   string // its own; "" if it has none
	Type string
	Data []byte
}

// Reader reads one stream.
type Reader struct {
	// Retry is set whenever the server names the pause before a new connection.
	Retry time.Duration

	in      *bufio.Reader
	most    int
	begun   bool
	afterCR bool // a line feed that follows belongs to the last line
}

// NewReader reads events of at most so many bytes.
func NewReader(in io.Reader, most int) *Reader {
	return &Reader{in: bufio.NewReaderSize(in, 32<<10), most: most}
}

// Next returns the next event, or the error that ended the stream: io.EOF at an orderly
// end. An event that is cut short is dropped.
func (r *Reader) Next() (e Event, _ error) {
	for hasData := false; ; {
		line, err := r.line(r.most - len(e.Data))
		if err != nil {
			return Event{}, err
		}
		if len(line) == 0 && (hasData || e.ID != "" || e.Type != "") {
			return e, nil
		}
		name, value, _ := bytes.Cut(line, []byte(":"))
		switch value = bytes.TrimPrefix(value, []byte(" ")); string(name) {
		case "data":
			if hasData {
				value = append(append(e.Data, '\n'), value...)
			}
			e.Data, hasData = value, true
		case "event":
			e.Type = string(value)
		case "id":
			if !bytes.Contains(value, []byte{0}) {
				e.ID = string(value)
			}
		case "retry":
			if ms, err := strconv.ParseUint(string(value), 10, 31); err == nil {
				r.Retry = time.Duration(ms) * time.Millisecond
			}
		}
	}
}

// line reads up to CR, LF or CR LF, and never waits for more than that.
func (r *Reader) line(most int) (line []byte, _ error) {
	for end := -1; end < 0; {
		if _, err := r.in.Peek(1); err != nil {
			return nil, err
		}
		text, _ := r.in.Peek(r.in.Buffered()) // it is there
		used := len(text)
		if r.afterCR && text[0] == '\n' {
			used, text = 1, nil
		}
		r.afterCR = false
		if end = bytes.IndexAny(text, "\r\n"); end >= 0 {
			used, r.afterCR, text = end+1, text[end] == '\r', text[:end]
		}
		if line = append(line, text...); len(line) > most {
			return nil, ErrTooLarge
		}
		_, _ = r.in.Discard(used)
	}
	if !r.begun {
		line, r.begun = bytes.TrimPrefix(line, []byte("\ufeff")), true
	}
	return line, nil
}
