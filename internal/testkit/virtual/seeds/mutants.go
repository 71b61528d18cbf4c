package main

// Each patch in testdata takes one repair out of the product. Its check, "virtual PROMISE...", catches it if a run
// breaks one of these promises. A run does not repeat exactly, so a mutant has several seeds in its header's field
// Seeds, or else several attempts at a stored plan.

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/testkit/mutate"
)

const planAttempts = 4

func storedPlan(root string, m mutate.Mutant) string {
	return filepath.Join(root, virtual, "testdata", m.Name+".json")
}

func ownSeeds(m mutate.Mutant) ([]uint64, error) {
	return parseSeeds(strings.Fields(m.Header.Get("Seeds")))
}

// mutants tries those whose names match, one at a time, since the seeds of each run in parallel.
func (r *runner) mutants(pattern string, seeds []uint64) error {
	all, err := mutate.Load(filepath.Join(r.root, virtual, "seeds/testdata"))
	if err != nil {
		return err
	}
	chosen, err := mutate.Select(all, pattern, "1/1")
	if err != nil {
		return err
	}
	check := func(_ context.Context, t *mutate.Trial) error { return r.check(t, seeds) }
	_, err = mutate.Run(context.Background(), r.root, chosen, 1, check)
	return err
}

func (r *runner) check(t *mutate.Trial, seeds []uint64) error {
	var found *outcome
	err := r.hunt(t, seeds, func(o outcome) (more bool) {
		fmt.Printf("%s: %v\n", t.Name, o)
		if o.failed && (r.trace || r.budget > 0) {
			r.show(t.Name, o)
		}
		if o.Violation != nil && slices.Contains(t.Check[1:], o.Violation.Promise) {
			found = &o
		}
		return found == nil
	})
	if found == nil {
		return err
	}
	return t.Confirm(found.Violation.Promise, func(control *mutate.Tree) error {
		program, err := build(control)
		if err != nil {
			return err
		}
		o := r.one(program, found.seed, found.flags...)
		if o.failed {
			r.show("control", o)
			return errors.New(o.String())
		}
		return nil
	})
}

// hunt shows f the outcomes of a mutant until it returns false. Given seeds all run, to show which of them find it.
func (r *runner) hunt(t *mutate.Trial, seeds []uint64, f func(outcome) (more bool)) error {
	own, err := ownSeeds(t.Mutant)
	if err != nil {
		return err
	}
	program, err := build(t.Tree)
	switch {
	case err != nil:
		return err
	case r.budget > 0:
		fmt.Printf("%s: %v\n", t.Name, r.explore(program, seeds[0], f))
	case len(seeds) > 0:
		r.each(program, seeds, func(o outcome) bool {
			f(o)
			return true
		})
	case len(own) > 0:
		r.each(program, own, f)
	default:
		for i, more := 0, true; more && i < planAttempts; i++ {
			more = f(r.one(program, 0, "-plan="+storedPlan(r.root, t.Mutant)))
		}
	}
	return nil
}
