package effects

import (
	"slices"
	"testing"
)

func TestACopyOfADirectoryMayCreateItsTarget(t *testing.T) {
	written := Describe(Command{Words: []string{"cp", "-r", "template/", "site/"}}).Written
	if want := []string{"site/", "site/template"}; !slices.Equal(written, want) {
		t.Errorf("it writes %q, want %q", written, want)
	}
}
