package sse

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	oracle "github.com/tmaxmax/go-sse"
)

func readAll(r *Reader) (all []string, _ error) {
	for {
		e, err := r.Next()
		if err != nil {
			return all, err
		}
		all = append(all, fmt.Sprintf("%s|%s|%s", e.ID, e.Type, e.Data))
	}
}

func TestAStreamReadsTheSameWithAnyLineEndsAndInAnyPieces(t *testing.T) {
	t.Parallel()
	const stream = "\ufeffretry: 250\nid: 1\n\n: comment\n\nevent: a\ndata:x\ndata\ndata:  y\u2028\nid: 2\nid: \x00\n\nretry: soon\ndata: {}\n\ndata: cut short\n"
	want := []string{"1||", "2|a|x\n\n y\u2028", "||{}"}
	for _, end := range []string{"\n", "\r\n", "\r"} {
		for _, pieces := range []func(io.Reader) io.Reader{iotest.DataErrReader, iotest.OneByteReader} {
			r := NewReader(pieces(strings.NewReader(strings.ReplaceAll(stream, "\n", end))), 100)
			if got, err := readAll(r); !slices.Equal(got, want) || err != io.EOF || r.Retry != 250*time.Millisecond {
				t.Errorf("with %q: %q, %v, retry %s; want %q", end, got, err, r.Retry, want)
			}
		}
	}
}

// endless repeats a text, and counts the bytes that were taken.
type endless struct {
	text string
	read int
}

func (e *endless) Read(b []byte) (int, error) {
	for i := range b {
		b[i] = e.text[(e.read+i)%len(e.text)]
	}
	e.read += len(b)
	return len(b), nil
}

func TestAnEndlessEventIsRefusedAtTheLimit(t *testing.T) {
	t.Parallel()
	const most = 100_000
	for _, text := range []string{"x", "data: xxxxxxxxxx\n", "data\n"} {
		in := &endless{text: text}
		if _, err := NewReader(in, most).Next(); !errors.Is(err, ErrTooLarge) || in.read > 6*most {
			t.Errorf("%q: %v after %d bytes", text, err, in.read)
		}
	}
}

func FuzzDataIsReadAsGoSSEReadsIt(f *testing.F) {
	f.Add("id: 1\r\ndata: a\rdata\n\nevent: b\ndata:c\r\n\r\n:x\n\ndata: d")
	f.Add("data: a\r\n\ndata: b\n\n")
	f.Fuzz(func(t *testing.T, stream string) {
		if strings.Contains(stream, "\ufeff") { // go-sse also drops it after blank lines
			return
		}
		var got, want []string
		for e, err := range oracle.Read(strings.NewReader(stream), &oracle.ReadConfig{MaxEventSize: 1 << 24}) {
			if err == nil && e.Data != "" {
				want = append(want, e.Type+"|"+e.Data)
			}
		}
		r := NewReader(strings.NewReader(stream), 1<<24)
		for e, err := r.Next(); err == nil; e, err = r.Next() {
			if len(e.Data) > 0 {
				got = append(got, e.Type+"|"+string(e.Data))
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}
