package main

import (
	"os"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/mutate"
)

func TestEveryMutantHasSeedsOrAPlan(t *testing.T) {
	all, err := mutate.Load("testdata")
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range all {
		seeds, err := ownSeeds(m)
		if err == nil && len(seeds) == 0 {
			_, err = os.Stat(storedPlan("../../../..", m))
		}
		if err != nil || m.Check[0] != "virtual" {
			t.Errorf("%s has the check %v: %v", m.File, m.Check, err)
		}
	}
}

func TestSeedsAreNumbersAndRanges(t *testing.T) {
	if got, err := parseSeeds([]string{"7", "2-4"}); err != nil || !slices.Equal(got, []uint64{7, 2, 3, 4}) {
		t.Errorf("%v, %v", got, err)
	}
	for _, bad := range []string{"", "x", "-1", "4-2", "1-2-3"} {
		if got, err := parseSeeds([]string{bad}); err == nil {
			t.Errorf("%q gives %v", bad, got)
		}
	}
}
