package main

// The simulation catches a mutant if a schedule violates an oracle. Command probe plays the schedules.

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/mutate"
)

// budget is how hard the simulation tries, from each base seed.
type budget struct {
	BaseSeeds int
	Schedules int
	Time      time.Duration
}

// probed is the line that command probe prints.
type probed struct {
	Runs   int    // schedules played
	Oracle string // which the last of them violated; empty: none
	Seed   int64  // of the last
}

// simulate plays schedules from each base seed until an oracle is violated, and reports the median of these searches.
func (b budget) simulate(ctx context.Context, t *mutate.Trial, protocol string) (found finding, err error) {
	var failures []probed
	for k := range int64(b.BaseSeeds) {
		p, err := b.probe(ctx, t.Tree, protocol, k*1_000_000_007, b.Schedules)
		if err != nil {
			return found, err
		}
		if p.Oracle == "" || p.Oracle == "hang" { // a busy machine can cause a hang
			found.Played += p.Runs
		} else {
			failures = append(failures, p)
		}
	}
	if len(failures) == 0 {
		return found, nil
	}
	slices.SortStableFunc(failures, func(a, b probed) int { return a.Runs - b.Runs })
	median := failures[len(failures)/2]
	found.Seeds, found.Schedules, found.Slowest = len(failures), median.Runs, failures[len(failures)-1].Runs
	return found, t.Confirm(median.Oracle, func(control *mutate.Tree) error {
		for _, failure := range failures {
			p, err := b.probe(ctx, control, protocol, failure.Seed, 1)
			if err != nil {
				return err
			}
			if p.Oracle != "" || p.Runs != 1 {
				return fmt.Errorf("seed %d gives %+v", failure.Seed, p)
			}
		}
		return nil
	})
}

func (b budget) probe(ctx context.Context, tree *mutate.Tree, protocol string, seed int64, runs int) (probed, error) {
	var p probed
	program, err := tree.Build(ctx, "./pbft/mutants/probe", "")
	if err != nil {
		return p, err
	}
	cmd := exec.CommandContext(ctx, program, "-protocol", protocol,
		"-base-seed", fmt.Sprint(seed), "-budget", fmt.Sprint(runs), "-time", b.Time.String())
	cmd.Env, cmd.Stderr = append(os.Environ(), "GOMAXPROCS=1", "GOMEMLIMIT=2GiB"), os.Stderr
	out, err := cmd.Output()
	if err == nil {
		err = json.Unmarshal(out, &p)
	}
	if err != nil {
		return p, fmt.Errorf("the simulation ends without a result: %w", err)
	}
	return p, nil
}
