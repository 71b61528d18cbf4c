package main

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/mutate"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/jepsen"
	"github.com/deliberd/deliberd/jepsen/check"
)

func mutants(t *testing.T) []mutate.Mutant {
	t.Helper()
	all, err := mutate.Load("testdata")
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// try runs a check with scripted results instead of clusters.
func try(t *testing.T, check string, fails func(control bool, seed uint64) string) error {
	t.Helper()
	m := mutants(t)[0]
	m.Check = strings.Fields(check)
	play := func(_ context.Context, _ *mutate.Tree, name string, s jepsen.Schedule) ([]string, error) {
		return strings.Fields(fails(name != m.Name, s.Seed)), nil
	}
	_, err := mutate.Run(t.Context(), "../..", []mutate.Mutant{m}, 1, options{runs: 2, play: play}.check)
	return err
}

func TestEveryCheckerHasAMutantWithASchedule(t *testing.T) {
	// coverage judges the run and not the program, so its negative controls in jepsen/check are all that can test it.
	expected := map[string]bool{"coverage": true}
	for _, m := range mutants(t) {
		if m.Check[0] != "jepsen" || len(m.Check) != 3 {
			t.Fatalf("%s has the check %v", m.File, m.Check)
		}
		schedule, checker := m.Check[1], m.Check[2]
		expected[checker] = true
		if _, err := scheduleOf(schedule, 1); err != nil || (schedules[schedule] == "" && schedule != adversary) {
			t.Errorf("%s has no schedule: %v", m.File, err)
		}
	}
	for _, c := range check.Checkers {
		if !expected[c.Name] {
			t.Errorf("no mutant is for %s", c.Name)
		}
		delete(expected, c.Name)
	}
	if len(expected) > 0 {
		t.Errorf("there are no checkers %v", expected)
	}
}

func TestOnlyTheExpectedCheckerCatchesAndOnlyIfTheControlPasses(t *testing.T) {
	testmode.E2E(t)
	for _, c := range []struct {
		checker, mutantFails, controlFails string
		want                               error
	}{
		{"queue", "queue gap-free", "", nil},
		{"queue", "bounded-recovery gap-free", "", mutate.ErrSurvived},
		{"queue", "queue", "receipts", mutate.ErrControl},
		{"queue", "queue", "bounded-recovery", mutate.ErrControl},
		{"termination", "termination", "", nil},
		{"termination", "termination", "bounded-recovery", mutate.ErrControl},
	} {
		err := try(t, "jepsen log "+c.checker, func(control bool, _ uint64) string {
			if control {
				return c.controlFails
			}
			return c.mutantFails
		})
		if !errors.Is(err, c.want) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestTheControlGetsEachFailingSeedUntilItPassesInTime(t *testing.T) {
	testmode.E2E(t)
	var controls []uint64
	err := try(t, "jepsen adversary memory", func(control bool, seed uint64) string {
		if !control {
			return map[uint64]string{5: "memory", 17: "memory", 30: "memory"}[seed]
		}
		controls = append(controls, seed)
		return map[uint64]string{5: "progress"}[seed]
	})
	if err != nil || !slices.Equal(controls, []uint64{5, 17}) {
		t.Errorf("controls %v: %v", controls, err)
	}
}
