package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

func TestTheCommandsOfTheGuideToDecidingWork(t *testing.T) {
	t.Parallel()
	wantGuideOutput(t, "docs/guide/decide.md",
		"2 yes, 1 no, 0 abstain; 3 of 3 voted status approved", "ben no not on a Friday",
		"outcome rejected", "ben endorse 0.4 0.9 0.7 0.252 - cyd challenge 0.8 0.4 0.9 0.288 no rollback plan",
		"1.125, above τ 0.15", "2 repeated", `proven "pump A" by ada`, "one of them could have lied",
		"outcome converged", "Invoices are due within 30 days.")
}

func TestTheCommandsOfTheDeliberaticGuideWork(t *testing.T) {
	t.Parallel()
	out := follow(t, "docs/reference/deliberatic.md")
	for _, want := range []string{"0.27, above τ 0.15", "conflict: gap within tau", "deliberatic.certified", "3 of 4 voters"} {
		if !strings.Contains(out, want) {
			t.Errorf("the commands do not print %q:\n%s", want, out)
		}
	}
}

// The table in deliberatic.md must show what the program computes for the page's graph.
func TestTheWorkedStrengthsAreTheComputedOnes(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile(filepath.Join(repository, "docs/reference/deliberatic.md"))
	if err != nil {
		t.Fatal(err)
	}
	_, graph, _ := strings.Cut(string(page), "<< 'END'\n")
	graph, _, _ = strings.Cut(graph, "END\n")
	var out bytes.Buffer
	if code := run(t.Context(), []string{"semantics", "-"}, strings.NewReader(graph), &out, &out); code != cli.ExitDone {
		t.Fatalf("semantics exited with %d, want 0:\n%s", code, &out)
	}
	rows := regexp.MustCompile(`(?m)^\| ([A-E]) \| (\S+) \| (\S+) \| (\S+) \| (\S+) \| .+ \| (\S+) \|$`).FindAllStringSubmatch(string(page), -1)
	if len(rows) != 5 {
		t.Fatalf("the table has %d arguments, want 5", len(rows))
	}
	for _, row := range rows {
		id, value, width, weight, rho, sigma := row[1], row[2], row[3], row[4], row[5], row[6]
		if given := fmt.Sprintf(`{"id": %q, "evidence": [{"value": %s, "width": %s}]`, id, value, width); !strings.Contains(graph, given) {
			t.Errorf("the table has %s, but the graph does not:\n%s", given, graph)
		}
		if computed := fmt.Sprintf(`(?m)^%s .* \Q%s\E +\Q%s\E +\S+ +\Q%s\E +exact$`, id, weight, rho, sigma); !regexp.MustCompile(computed).Match(out.Bytes()) {
			t.Errorf("the table gives %s w = %s, ρ = %s and σ = %s, but the program prints:\n%s", id, weight, rho, sigma, &out)
		}
	}
}

func TestTheCommandsOfTheConstitutionGuideWork(t *testing.T) {
	t.Parallel()
	out := follow(t, "docs/reference/constitution.md")
	for _, want := range []string{"pass  An ordinary position passes", "changed boundary budget", `version 1 of "Harbour operations" was ratified by operator`, "(missing_facts)", "(constitution_violated)",
		"token_budget <= 0.9 * task.allocated_tokens", "preference", "+0.12", "two thirds of the participants, a human's review (no-way-back, people)",
		"the review of operator", "certified by"} {
		if !strings.Contains(out, want) {
			t.Errorf("the commands do not print %q:\n%s", want, out)
		}
	}
}

func TestTheCommandsOfTheReputationGuideWork(t *testing.T) {
	t.Parallel()
	out := follow(t, "docs/reference/reputation.md")
	for _, want := range []string{"rejected the winner", "vindicated  operator", "vindicated  6.0"} {
		if !strings.Contains(out, want) {
			t.Errorf("the commands do not print %q:\n%s", want, out)
		}
	}
}

func TestTheCommandsOfTheCoalitionGuideWork(t *testing.T) {
	t.Parallel()
	wantGuideOutput(t, "docs/guide/rooms.md",
		"as mia", `mia does "cook for five on Friday"`, "what cook for five on Friday", "to do: cook for five", "as guest-1", "Hold the fair", "answer waiting", "answer yes", "receipts", "visible events")
}
