package main

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/jepsen/check"
)

func TestEveryQuoteStandsInTheSourceOnce(t *testing.T) {
	if _, err := sources("../..", mutants); err != nil {
		t.Fatal(err)
	}
	for _, quote := range []string{"no such line", "return"} {
		if _, err := sources("../..", []mutant{{edits: []edit{{"fsm/ids.go", quote, ""}}}}); err == nil {
			t.Errorf("%q passes as a quote", quote)
		}
	}
}

func TestEveryCheckerHasAMutantWithAScheduleAndGuardedEdits(t *testing.T) {
	// coverage judges the run and not the program, so its negative controls in jepsen/check are all that can test it.
	expected := map[string]bool{"coverage": true}
	for _, m := range mutants {
		expected[m.checker] = true
		if s, err := scheduleOf(m.schedule, 1); err != nil || schedules[m.schedule] == "" && s.Progress == 0 {
			t.Errorf("%s has no schedule: %v", m.name, err)
		}
		if slices.ContainsFunc(m.edits, func(e edit) bool { return !strings.Contains(e.to, "MUTANT") }) {
			t.Errorf("%s changes the control", m.name)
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
	for _, c := range []struct {
		checker, mutantFails, controlFails string
		want                               error
	}{
		{"queue", "queue gap-free", "", nil},
		{"queue", "bounded-recovery gap-free", "", errSurvived},
		{"queue", "queue", "receipts", errControl},
		{"queue", "queue", "bounded-recovery", errControl},
		{"termination", "termination", "", nil},
		{"termination", "termination", "bounded-recovery", errSurvived},
	} {
		r := runner{runs: 2, play: func(mutant, _ string, _ int) ([]string, error) {
			if mutant == "" {
				return strings.Fields(c.controlFails), nil
			}
			return strings.Fields(c.mutantFails), nil
		}}
		if _, err := r.all([]mutant{{name: "m", checker: c.checker, schedule: "log"}}); !errors.Is(err, c.want) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestTheAdversaryTriesSeedsInOrderAndTheControlGetsTheOneThatFails(t *testing.T) {
	var controls []uint64
	r := runner{runs: 2, play: func(mutant, schedule string, run int) ([]string, error) {
		s, err := scheduleOf(schedule, run)
		if mutant == "" {
			controls = append(controls, s.Seed)
		} else if s.Seed == 17 {
			return []string{"memory"}, err
		}
		return nil, err
	}}
	results, err := r.all([]mutant{{name: "m", checker: "memory", schedule: adversary}})
	if err != nil || results[0].runs != 17 || !slices.Equal(controls, []uint64{17}) {
		t.Errorf("%+v, controls %v: %v", results, controls, err)
	}
}
