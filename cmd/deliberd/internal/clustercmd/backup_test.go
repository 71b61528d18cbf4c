package clustercmd

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
)

func TestAFileIsWrittenWholeAndReplacedOnlyOnRequest(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "backup")
	writing := func(text string, then func() error) func(io.Writer) error {
		return func(w io.Writer) error {
			_, err := io.WriteString(w, text)
			return errors.Join(err, then())
		}
	}
	succeed, fail := func() error { return nil }, func() error { return io.ErrUnexpectedEOF }
	for _, step := range []struct {
		name    string
		replace bool
		write   func(io.Writer) error
		fails   bool
		want    string
	}{
		{"another writer is faster", false, writing("mine", func() error { return os.WriteFile(path, []byte("theirs"), 0o600) }), true, "theirs"},
		{"the file exists", false, writing("mine", succeed), true, "theirs"},
		{"the download fails", true, writing("half", fail), true, "theirs"},
		{"replaced", true, writing("mine", succeed), false, "mine"},
	} {
		err := writeWhole(path, step.replace, step.write)
		files, _ := os.ReadDir(filepath.Dir(path))
		content, _ := os.ReadFile(path)
		if got := string(content); (err != nil) != step.fails || got != step.want || len(files) != 1 {
			t.Errorf("%s: error %v, content %q, files %v; want %q alone", step.name, err, got, files, step.want)
		}
	}
}
