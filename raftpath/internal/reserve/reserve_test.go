package reserve

import (
	"fmt"
	"strings"
	"testing"
)

// ofFour has so many bytes left, and takes "SHARE:TEXT" for a remedy.
func ofFour(left *uint64) *Reserve {
	return &Reserve{
		Draw: func(keep uint64) bool { return *left >= keep },
		Remedy: func(action []byte) (string, int) {
			share, _, is := strings.Cut(string(action), ":")
			if !is {
				return "", 0
			}
			return share, 4
		},
	}
}

func TestAShareIsBoundedAndACopyCostsNothing(t *testing.T) {
	left := uint64(afterDeadlines)
	r, taken := ofFour(&left), 0
	for i := range 10_000 {
		action := fmt.Append(nil, "dune:", i)
		if r.Spend(action) {
			taken += cost(action)
		}
		if !r.Spend([]byte("acme:repeated")) {
			t.Fatalf("copy %d of another's remedy is refused", i)
		}
	}
	if taken == 0 || taken > pool/4 {
		t.Errorf("one of four has taken %d of %d bytes", taken, pool)
	}
	if !r.Spend([]byte("acme:next")) || r.Spend([]byte("dune:next")) || r.Spend([]byte("ordinary")) {
		t.Error("want only acme's remedy to be taken")
	}
	r.Refill()
	if !r.Spend([]byte("dune:next")) {
		t.Error("the share is not refilled")
	}
}

func TestDeadlinesStopBeforeRemediesAndThoseBeforeFollowers(t *testing.T) {
	for left, want := range map[uint64][3]bool{
		30 << 20: {true, true, true}, 20 << 20: {false, true, true}, 6 << 20: {false, false, true}, 2 << 20: {},
	} {
		r := ofFour(&left)
		got := [3]bool{r.ForDeadline(), r.Spend([]byte("acme:revoke")), r.ForEntries()}
		if got != want {
			t.Errorf("with %d MiB: %v, want %v", left>>20, got, want)
		}
	}
}
