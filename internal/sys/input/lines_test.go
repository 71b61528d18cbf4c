package input

import (
	"errors"
	"io"
	"strings"
	"testing"
)

func FuzzLinesAreThoseOfTheTextWithinTheLimit(f *testing.F) {
	long := strings.Repeat("x", 9000)
	for _, text := range []string{"", "\n\n", "abc\nabcd\nab\r\na", long + "\nb\n" + long} {
		f.Add(text, uint16(3))
		f.Add(text, uint16(len(long)))
	}
	f.Fuzz(func(t *testing.T, text string, limit uint16) {
		lines := NewLines(strings.NewReader(text), int(limit))
		for want := range strings.Lines(text) {
			var wantErr error
			if want = strings.TrimSuffix(want, "\n"); len(want) > int(limit) {
				want, wantErr = "", ErrTooLong
			}
			if got, err := lines.Next(); string(got) != want || !errors.Is(err, wantErr) {
				t.Fatalf("got %.20q, %v; want %.20q, %v", got, err, want, wantErr)
			}
		}
		if _, err := lines.Next(); err != io.EOF {
			t.Errorf("after the last line: %v", err)
		}
	})
}
