// Seeds runs whole nodes in virtual time under the plans of a range of seeds, one process for each.
//
//	go run ./internal/testkit/virtual/seeds 1-200           # all must pass
//	go run ./internal/testkit/virtual/seeds -trace 17       # print the plan and the trace anyway
//	go run ./internal/testkit/virtual/seeds -mutants .      # each mutant's seeds must find it
//	go run ./internal/testkit/virtual/seeds -mutants NAME 1-200   # look for seeds that find it
//	go run ./internal/testkit/virtual/seeds -search 10m 7   # search over plans from seed 7; also with -mutants
//
// A failing seed's plan and trace are printed, or written to the directory -out.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"runtime"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/internal/testkit/mutate"
)

func main() {
	var r runner
	flag.IntVar(&r.parallel, "p", runtime.NumCPU(), "how many seeds run at once")
	flag.BoolVar(&r.trace, "trace", false, "show the plan and the trace of seeds that pass, too")
	flag.StringVar(&r.out, "out", "", "write plans and traces to this directory instead of printing them")
	flag.DurationVar(&r.budget, "search", 0, "search over plans for so much CPU time, from one seed")
	pattern := flag.String("mutants", "", "take out the repairs whose names match, one at a time")
	flag.Parse()
	if err := run(&r, *pattern, flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "seeds:", err)
		os.Exit(1)
	}
}

func run(r *runner, pattern string, args []string) (err error) {
	seeds, err := parseSeeds(args)
	if err != nil {
		return err
	}
	if r.budget > 0 && len(seeds) != 1 {
		return errors.New("a search needs one seed")
	}
	if r.root, err = mutate.ModuleRoot("."); err != nil {
		return err
	}
	if r.scratch, err = os.MkdirTemp("", "deliberd-seeds-"); err != nil {
		return err
	}
	defer os.RemoveAll(r.scratch)
	if pattern == "" {
		return r.campaign(seeds)
	}
	return r.mutants(pattern, seeds)
}

// parseSeeds reads numbers, and ranges such as 1-200.
func parseSeeds(args []string) (seeds []uint64, err error) {
	for _, arg := range args {
		from, to, isRange := strings.Cut(arg, "-")
		if !isRange {
			to = from
		}
		first, errFirst := strconv.ParseUint(from, 10, 63)
		last, errLast := strconv.ParseUint(to, 10, 63)
		if errFirst != nil || errLast != nil || last < first {
			return nil, fmt.Errorf("%q is neither a seed nor a range such as 1-200", arg)
		}
		for seed := first; seed <= last; seed++ {
			seeds = append(seeds, seed)
		}
	}
	return seeds, nil
}
