package effects

import (
	"slices"
	"strings"
	"testing"
)

func TestACopyOfADirectoryMayCreateItsTarget(t *testing.T) {
	written := Describe(Command{Words: []string{"cp", "-r", "template/", "site/"}}).Written
	if want := []string{"site/", "site/template"}; !slices.Equal(written, want) {
		t.Errorf("it writes %q, want %q", written, want)
	}
}

func TestRsyncAlsoWritesItsLogAndItsBatch(t *testing.T) {
	for line, want := range map[string][]string{
		"rsync -a new/ src/ --log-file run.log":         {"src/", "run.log"},
		"rsync -a --log-file=run.log new/ host:src/":    {"run.log"},
		"rsync -a new/ src/ --write-batch batch":        {"src/", "batch"},
		"rsync -a --only-write-batch batch new/ src/":   {"src/", "batch"},
		"rsync -a --exclude-from skipped.txt new/ src/": {"src/"},
	} {
		if written := Describe(Command{Words: strings.Fields(line)}).Written; !slices.Equal(written, want) {
			t.Errorf("%s writes %q, want %q", line, written, want)
		}
	}
}
