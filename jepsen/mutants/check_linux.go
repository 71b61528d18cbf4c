package main

// The check "jepsen SCHEDULE CHECKER" runs clusters of a mutant under a schedule until that checker fails.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/testkit/mutate"
	"github.com/deliberd/deliberd/jepsen"
	"github.com/deliberd/deliberd/jepsen/cluster"
	"github.com/deliberd/deliberd/jepsen/nemesis"
)

// timed are the checkers that a busy machine can make fail. If the control fails only these, the next run decides.
var timed = []string{"bounded-recovery", "termination", "progress"}

var errSlow = errors.New("it does not recover in time")

// player runs a cluster of a tree's program, and returns the checkers that failed. The name is for reports.
type player func(ctx context.Context, tree *mutate.Tree, name string, s jepsen.Schedule) ([]string, error)

func (o options) check(ctx context.Context, t *mutate.Trial) (unconfirmed error) {
	if t.Check[0] != "jepsen" || len(t.Check) != 3 {
		return errors.New(`the check must be "jepsen SCHEDULE CHECKER"`)
	}
	schedule, checker := t.Check[1], t.Check[2]
	first, last := 1, o.runs
	if schedule == adversary {
		first, last = o.skip+1, o.runs*seedsPerRun
	}
	for run := first; run <= last; run++ {
		s, err := scheduleOf(schedule, run)
		if err != nil {
			return err
		}
		failed, err := o.play(ctx, t.Tree, t.Name, s)
		if err != nil {
			return err
		}
		if !slices.Contains(failed, checker) {
			continue
		}
		finding := fmt.Sprint("run ", run)
		others := slices.DeleteFunc(failed, func(c string) bool { return c == checker })
		if len(others) > 0 {
			finding += ", with " + strings.Join(others, ", ")
		}
		unconfirmed = t.Confirm(finding, func(control *mutate.Tree) error {
			return passed(o.play(ctx, control, "control-"+schedule, s))
		})
		if !errors.Is(unconfirmed, errSlow) {
			break
		}
	}
	return unconfirmed
}

// passed turns the checkers that the control has failed into an error.
func passed(failed []string, err error) error {
	switch {
	case err != nil || len(failed) == 0:
		return err
	case slices.ContainsFunc(failed, func(c string) bool { return !slices.Contains(timed, c) }):
		return errors.New(strings.Join(failed, ", "))
	}
	return errSlow
}

// processes plays with real processes. Each run has a directory of its own in out.
func processes(out string) player {
	return func(ctx context.Context, tree *mutate.Tree, name string, s jepsen.Schedule) ([]string, error) {
		binary, err := tree.Build(ctx, "./cmd/deliberd", "byzantine")
		if err != nil {
			return nil, err
		}
		h := jepsen.Harness{Binary: binary, Missing: cluster.Probe(binary)}
		for _, f := range s.Faults {
			if n, _ := nemesis.Find(f.Nemesis); h.Missing[n.Needs] != nil {
				return nil, fmt.Errorf("%w: %s needs %s (%w)", mutate.ErrSkipped, n.Name, n.Needs, h.Missing[n.Needs])
			}
		}
		dir, err := os.MkdirTemp(out, fmt.Sprintf("%s-%d-", name, s.Seed))
		if err != nil {
			return nil, err
		}
		judged, err := h.Run(ctx, s, dir)
		if err != nil {
			return nil, err
		}
		verdict := cmp.Or(strings.Join(judged.Failed(), " "), "passes")
		fmt.Fprintf(os.Stderr, "%-40s run %d, %d operations: %s\n", name, s.Seed, judged.Operations, verdict)
		return judged.Failed(), nil
	}
}
