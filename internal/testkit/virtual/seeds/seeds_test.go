package main

import (
	"os"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/mutate"
)

func TestEveryMutantAppliesToTheCodeAndHasSeedsOrAPlan(t *testing.T) {
	root, err := mutate.ModuleRoot(".")
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range mutants {
		_, noPlan := os.Stat(m.plan(root))
		if _, err := m.apply(root); err != nil || len(m.seeds) == 0 && noPlan != nil {
			t.Errorf("%s has the seeds %v: %v", m.name, m.seeds, err)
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
