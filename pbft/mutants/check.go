package main

// A mutant must be caught by the check in its header. With -quick or -detectors, other checks of its engine count too.

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/testkit/mutate"
)

// detector is a check, written as in a header, with its name in -detectors and -json.
type detector struct{ name, check string }

// engines lists the detectors of each engine, in the order in which they are tried.
var engines = [][]detector{
	{
		{"sim", "sim pbft"},
		{"rules", "test ./pbft/quorum .*"},
		{"rules", "test ./pbft .*"},
		{"model", "test ./pbft/model .*"},
	},
	{{"driver", "test ./bftpath .*"}},
	{{"sim", "sim finality"}, {"log", "test ./attest .*"}},
	{
		{"sim", "sim views"},
		{"views", "test ./internal/rules/views/sim .*"},
		{"views", "test ./internal/rules/views .*"},
		{"views", "test ./internal/rules/views/signing .*"},
		{"trace", "test ./internal/rules/views/model TestTracesOfTheMachineFollowTheRules"},
	},
}

// detectors returns what may catch a mutant. The protocol or package of its own check tells its engine.
func (o options) detectors(m mutate.Mutant) []detector {
	all := []detector{{m.Check[0], strings.Join(m.Check, " ")}}
	sameTarget := func(d detector) bool { return strings.Fields(d.check)[1] == m.Check[1] }
	for _, engine := range engines {
		if i := slices.IndexFunc(engine, sameTarget); i >= 0 {
			all[0].name = engine[i].name
			all = slices.Compact(append(all, engine...))
		}
	}
	switch {
	case o.use != "":
		names := strings.Split(o.use, ",")
		return slices.DeleteFunc(all, func(d detector) bool { return !slices.Contains(names, d.name) })
	case o.quick:
		return all
	}
	return all[:1]
}

// finding is what the detectors have seen of a mutant.
type finding struct {
	Detector  string `json:"detector,omitempty"`  // empty: it was not caught
	Oracle    string `json:"oracle,omitempty"`    // or the test that failed first
	Schedules int    `json:"schedules,omitempty"` // median over the base seeds that caught it
	Slowest   int    `json:"slowest,omitempty"`   // of them
	Seeds     int    `json:"seeds,omitempty"`     // how many they are
	Played    int    `json:"played,omitempty"`    // schedules in which the simulation saw nothing
}

func (f finding) String() string {
	if f.Seeds == 0 {
		return f.Oracle
	}
	return fmt.Sprintf("%s at schedule %d", f.Oracle, f.Schedules)
}

func (o options) check(ctx context.Context, t *mutate.Trial) (err error) {
	var found finding
	for _, d := range o.detectors(t.Mutant) {
		switch words := strings.Fields(d.check); {
		case words[0] == "sim" && len(words) == 2:
			found, err = o.budget.simulate(ctx, t, words[1])
		case words[0] == "test" && len(words) > 2:
			err = t.Tests(ctx, words[1], strings.Join(words[2:], "|"))
		default:
			err = fmt.Errorf(`the check %q is neither "sim PROTOCOL" nor "test PACKAGE TEST..."`, d.check)
		}
		if err != nil {
			return err
		}
		if t.Caught() {
			found.Detector, found.Oracle = d.name, fmt.Sprint(t.Finding)
			break
		}
	}
	t.Finding = found
	return nil
}
