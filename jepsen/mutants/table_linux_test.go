package main

import (
	"errors"
	"os"
	"regexp"
	"strings"
	"testing"
)

func TestTheCommittedListShowsEveryMutantAsDetected(t *testing.T) {
	text, err := os.ReadFile("README.md")
	if err != nil {
		t.Fatal(err)
	}
	const update = "go run ./jepsen/mutants -write jepsen/mutants/README.md"
	committed, detected := string(text), regexp.MustCompile(`^[1-9][0-9]* \|`)
	for _, m := range mutants {
		if outcome := strings.TrimPrefix(m.rowIn(committed), m.cells()); !detected.MatchString(outcome) {
			t.Errorf("README.md shows no detection of %s as it is defined now (%q): %s -run '^%[1]s$'", m.name, outcome, update)
		}
	}
	if !t.Failed() && committed != page(mutants, nil, committed) {
		t.Errorf("README.md differs from the generated page: %s -run '^%s$'", update, mutants[0].name)
	}
}

func TestOnlyTheRowsOfMutantsThatRanChange(t *testing.T) {
	ran, skipped, omitted := mutant{name: "ran"}, mutant{name: "skipped"}, mutant{name: "omitted"}
	redefined := mutant{name: "redefined", checker: "queue"}
	caught := func(m mutant, runs int) result { return result{mutant: m, runs: runs, caught: true} }
	previous := table([]result{caught(ran, 1), caught(skipped, 2), caught(omitted, 3), caught(redefined, 4)})

	redefined.checker = "gap-free"
	results := []result{caught(ran, 5), {mutant: skipped, skipped: errors.New("run as root")}}
	got := page([]mutant{ran, skipped, omitted, redefined}, results, previous)
	want := introduction + table([]result{caught(ran, 5), caught(skipped, 2), caught(omitted, 3)}) + fastPath
	if got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}
