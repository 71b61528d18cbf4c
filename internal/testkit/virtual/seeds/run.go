package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/deliberd/deliberd/internal/testkit/mutate"
)

// runner builds the test of package virtual, and runs it for seeds.
type runner struct {
	root, scratch, out string
	parallel           int
	trace              bool
	budget             time.Duration // of a search, in CPU time; 0: there is none
}

// outcome is what one seed came to. The exported fields are the test's line of JSON.
type outcome struct {
	seed   uint64
	flags  []string // with the seed, they repeat the plan
	cpu    time.Duration
	failed bool
	output []byte

	Violation                          *struct{ Promise, Detail string }
	Voters, Entries, Actions, Resets   int
	Duration, Wait, Age, Read, Overdue time.Duration
	Peaks                              map[string]int
	States                             []string
	Plan                               json.RawMessage
}

func (o outcome) String() string {
	verdict := "ok"
	if o.Violation != nil {
		verdict = "FAILED " + o.Violation.Promise + ": " + o.Violation.Detail
	} else if o.failed {
		verdict = "FAILED outside the checkers"
	}
	return fmt.Sprintf("seed %d: %d voters, %.0f s, %d entries, %d actions, %d resets, wait %.1f s, age %.1f s, CPU %.1f s: %s",
		o.seed, o.Voters, o.Duration.Seconds(), o.Entries, o.Actions, o.Resets, o.Wait.Seconds(), o.Age.Seconds(), o.cpu.Seconds(), verdict)
}

const virtual = "./internal/testkit/virtual"

// build compiles the test, and returns the program.
func build(tree *mutate.Tree) (string, error) {
	return tree.BuildTests(context.Background(), virtual, "byzantine")
}

var resultLine = regexp.MustCompile(`result: (\{.*\})`)

func (r *runner) one(program string, seed uint64, flags ...string) outcome {
	test := exec.Command(program, "-test.run=^TestSeed$", "-test.v", fmt.Sprint("-seed=", seed), fmt.Sprint("-trace=", r.trace))
	test.Args = append(test.Args, flags...)
	test.Env = append(os.Environ(), "GOGC=400")
	out, err := test.CombinedOutput()
	o := outcome{seed: seed, flags: flags, failed: err != nil, output: out}
	if state := test.ProcessState; state != nil {
		o.cpu = state.UserTime() + state.SystemTime()
	} else {
		o.output = []byte(err.Error())
	}
	if line := resultLine.FindSubmatch(out); line == nil || json.Unmarshal(line[1], &o) != nil {
		o.failed = true
	}
	return o
}

// each runs seeds in parallel, and shows f their outcomes one at a time, until it returns false.
func (r *runner) each(program string, seeds []uint64, f func(outcome) (more bool)) {
	var all errgroup.Group
	var mu sync.Mutex
	all.SetLimit(max(1, r.parallel))
	more := true
	for _, seed := range seeds {
		all.Go(func() error {
			mu.Lock()
			wanted := more
			mu.Unlock()
			if wanted {
				o := r.one(program, seed)
				mu.Lock()
				defer mu.Unlock()
				more = f(o) && more
			}
			return nil
		})
	}
	_ = all.Wait() // never errs
}

// show prints an outcome's plan and trace, or writes them to a file.
func (r *runner) show(name string, o outcome) {
	if r.out != "" {
		file := filepath.Join(r.out, fmt.Sprintf("%s-%d.txt", name, o.seed))
		err := errors.Join(os.MkdirAll(r.out, 0o700), os.WriteFile(file, o.output, 0o600))
		if err == nil && o.Plan != nil {
			err = os.WriteFile(strings.TrimSuffix(file, "txt")+"json", append(o.Plan, '\n'), 0o600)
		}
		if err == nil {
			return
		}
		fmt.Println(err)
	}
	fmt.Printf("%s\n", o.output)
}

// campaign runs seeds that must all pass.
func (r *runner) campaign(seeds []uint64) error {
	if len(seeds) == 0 {
		return errors.New("name seeds, such as 1-200")
	}
	tree, err := mutate.NewTree(r.root, nil)
	if err != nil {
		return err
	}
	defer tree.Remove()
	program, err := build(tree)
	if err != nil {
		return err
	}
	if r.budget > 0 {
		return r.searchAll(program, seeds[0])
	}
	var all []outcome
	var failed []uint64
	r.each(program, seeds, func(o outcome) bool {
		if o.failed || r.trace {
			r.show("seed", o)
		}
		if fmt.Println(o); o.failed {
			failed = append(failed, o.seed)
		}
		o.output = nil
		all = append(all, o)
		return true
	})
	summarize(all)
	if len(failed) > 0 {
		return fmt.Errorf("%d of %d seeds have failed: %v", len(failed), len(seeds), failed)
	}
	return nil
}

// summarize prints totals and extremes for each size of cluster.
func summarize(all []outcome) {
	bySize := map[int][]outcome{}
	for _, o := range all {
		bySize[o.Voters] = append(bySize[o.Voters], o)
	}
	for _, voters := range slices.Sorted(maps.Keys(bySize)) {
		var sum outcome
		group := bySize[voters]
		for _, o := range group {
			sum.Duration, sum.cpu, sum.Actions, sum.Resets = sum.Duration+o.Duration, sum.cpu+o.cpu, sum.Actions+o.Actions, sum.Resets+o.Resets
		}
		wait := slices.MaxFunc(group, func(a, b outcome) int { return cmp.Compare(a.Wait, b.Wait) })
		age := slices.MaxFunc(group, func(a, b outcome) int { return cmp.Compare(a.Age, b.Age) })
		fmt.Printf("%d voters: %d seeds, %.0f virtual s in %.0f CPU s, %d actions, %d resets; "+
			"longest wait %.1f s (seed %d), oldest timestamp %.1f s (seed %d)\n",
			voters, len(group), sum.Duration.Seconds(), sum.cpu.Seconds(), sum.Actions, sum.Resets,
			wait.Wait.Seconds(), wait.seed, age.Age.Seconds(), age.seed)
	}
}
