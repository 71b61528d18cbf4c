package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/mutate"
)

func TestEveryMutantNamesASimulationOrTestsThatExist(t *testing.T) {
	all, err := mutate.Load("testdata")
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range all {
		if slices.Contains(slices.Concat(engines...), detector{"sim", strings.Join(m.Check, " ")}) {
			continue
		}
		if m.Check[0] != "test" || len(m.Check) < 3 {
			t.Errorf("%s has the unknown check %v", m.File, m.Check)
		}
		files, _ := filepath.Glob(filepath.Join("../..", m.Check[1], "*_test.go")) // a bad pattern finds no test
		for _, test := range m.Check[2:] {
			declares := func(file string) bool {
				text, err := os.ReadFile(file)
				return err == nil && strings.Contains(string(text), "\nfunc "+test+"(")
			}
			if !slices.ContainsFunc(files, declares) {
				t.Errorf("%s: %s has no %s", m.File, m.Check[1], test)
			}
		}
	}
}

func TestOtherDetectorsCountOnlyIfAFlagAsksForThem(t *testing.T) {
	for _, c := range []struct {
		options     options
		check, want string
	}{
		{options{}, "sim pbft", "sim"},
		{options{}, "test ./bftpath TestX", "driver"},
		{options{quick: true}, "sim finality", "sim log"},
		{options{quick: true}, "test ./client TestX", "test"},
		{options{use: "trace,model"}, "sim views", "trace"},
	} {
		var names []string
		for _, d := range c.options.detectors(mutate.Mutant{Check: strings.Fields(c.check)}) {
			names = append(names, d.name)
		}
		if strings.Join(names, " ") != c.want {
			t.Errorf("%+v: got %v", c, names)
		}
	}
}
