package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/jepsen"
	"github.com/deliberd/deliberd/jepsen/cluster"
	"github.com/deliberd/deliberd/jepsen/nemesis"
)

// result is what became of a mutant.
type result struct {
	mutant
	runs    int // until it was caught, or all that were made
	caught  bool
	others  []string // further checkers that failed in the last run
	skipped error    // why this machine cannot run its schedule
}

func (r result) outcome() string {
	switch {
	case r.skipped != nil:
		return fmt.Sprint("skipped: ", r.skipped)
	case !r.caught:
		return fmt.Sprint("SURVIVED ", r.runs)
	}
	return fmt.Sprint(r.runs)
}

// runner tries mutants, one at a time.
type runner struct {
	runs    int
	skip    int // seeds of the adversary
	missing cluster.Missing
	// play makes one run with a mutant, or with "" of the control, and names the checkers that failed.
	play func(mutant, schedule string, run int) ([]string, error)
}

// timed are the checkers that a busy machine can make fail.
var timed = []string{"bounded-recovery", "termination", "progress"}

// paired reports whether a failure counts only if the control passes the same run right afterwards.
func (m mutant) paired() bool { return slices.Contains(timed, m.checker) || m.schedule == adversary }

// try runs a mutant until its checker fails.
func (r runner) try(m mutant) (result, error) {
	res := result{mutant: m, skipped: r.lacks(m.schedule)}
	most := r.runs
	if m.schedule == adversary {
		res.runs, most = r.skip, most*seedsPerRun
	}
	for res.skipped == nil && !res.caught && res.runs < most {
		res.runs++
		failed, err := r.play(m.name, m.schedule, res.runs)
		if res.caught = slices.Contains(failed, m.checker); res.caught && m.paired() {
			res.caught, err = r.passes(m.schedule, res.runs)
		}
		if err != nil {
			return res, err
		}
		res.others = slices.DeleteFunc(failed, func(c string) bool { return c == m.checker })
	}
	return res, nil
}

func (r runner) lacks(schedule string) error {
	s, _ := scheduleOf(schedule, 1) // play reports a wrong one
	for _, f := range s.Faults {
		if n, _ := nemesis.Find(f.Nemesis); r.missing[n.Needs] != nil {
			return fmt.Errorf("%s needs %s (%w)", n.Name, n.Needs, r.missing[n.Needs])
		}
	}
	return nil
}

var (
	errControl  = errors.New("the control fails")
	errSurvived = errors.New("a mutant survived")
)

// passes runs the control once. It errs if that fails a checker which does not depend on time.
func (r runner) passes(schedule string, run int) (bool, error) {
	failed, err := r.play("", schedule, run)
	if slices.ContainsFunc(failed, func(c string) bool { return !slices.Contains(timed, c) }) {
		err = fmt.Errorf("%w %v under the schedule %s", errControl, failed, schedule)
	}
	return len(failed) == 0, err
}

func (r runner) control(schedule string) error {
	for run := 1; run <= r.runs; run++ {
		if ok, err := r.passes(schedule, run); ok || err != nil {
			return err
		}
	}
	return fmt.Errorf("%w to recover in time, in %d runs of the schedule %s", errControl, r.runs, schedule)
}

// all tries the mutants, and the control on each of their schedules.
func (r runner) all(chosen []mutant) (results []result, err error) {
	controlled := map[string]bool{}
	for _, m := range chosen {
		res, failed := r.try(m)
		if failed == nil && res.caught {
			if !controlled[m.schedule] && !m.paired() {
				failed = r.control(m.schedule)
			}
			controlled[m.schedule] = true
		}
		if failed != nil {
			return results, errors.Join(err, failed)
		}
		if results = append(results, res); !res.caught && res.skipped == nil {
			err = errors.Join(err, fmt.Errorf("%w: %s", errSurvived, m.name))
		}
	}
	return results, err
}

// player runs real clusters, each with a folder of its own in out.
func player(ctx context.Context, h jepsen.Harness, out string) func(string, string, int) ([]string, error) {
	return func(mutant, schedule string, run int) ([]string, error) {
		s, err := scheduleOf(schedule, run)
		if err != nil {
			return nil, err
		}
		if h.Env = nil; mutant != "" {
			h.Env = []string{variable + "=" + mutant}
		}
		name, began := cmp.Or(mutant, "control-"+schedule), time.Now()
		dir, err := os.MkdirTemp(out, fmt.Sprintf("%s-%d-", name, run))
		if err != nil {
			return nil, err
		}
		judged, err := h.Run(ctx, s, dir)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		fmt.Fprintf(os.Stderr, "%-28s run %d, %v, %d operations: %s\n", name, run, time.Since(began).Round(time.Second), judged.Operations, cmp.Or(strings.Join(judged.Failed(), " "), "passes"))
		return judged.Failed(), nil
	}
}
