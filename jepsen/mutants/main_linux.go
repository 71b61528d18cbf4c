package main

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/deliberd/deliberd/internal/testkit/mutate"
)

// fastPathTest passes once nodes that take Raft's fast path for heartbeats have diverged.
const fastPathTest = "test -tags e2e ./jepsen/pauses -run TestWithTheFastPathADivergenceIsFound -control 5m -timeout 10m"

type options struct {
	pattern, part, out, write string
	runs, skip                int
	long                      bool
	play                      player
}

func main() {
	var o options
	flag.StringVar(&o.pattern, "run", "", "try only mutants whose name matches this regular expression")
	flag.StringVar(&o.part, "part", "1/1", "of the mutants, counted by turns, the k-th of n parts: k/n")
	flag.IntVar(&o.runs, "runs", 8, "runs of one mutant at most")
	flag.IntVar(&o.skip, "skip-seeds", 0, "continue a search of the generated adversary after so many seeds")
	flag.BoolVar(&o.long, "long", false, "also try Raft's fast path for heartbeats, for up to five minutes")
	flag.StringVar(&o.out, "out", "", "keep the reports of all runs in this folder")
	flag.StringVar(&o.write, "write", "", "update the rows of the mutants that ran in this file, relative to the module")
	flag.Parse()
	mutate.Main(o.main)
}

func (o options) main(ctx context.Context, root string) error {
	all, err := mutate.Load(filepath.Join(root, "jepsen/mutants/testdata"))
	if err != nil {
		return err
	}
	chosen, err := mutate.Select(all, o.pattern, o.part)
	if err != nil {
		return err
	}
	scratch, err := os.MkdirTemp("", "mutants")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	out := cmp.Or(o.out, scratch)
	if err := os.MkdirAll(out, 0o755); err != nil {
		return err
	}
	o.play = processes(out)
	trials, err := mutate.Run(ctx, root, chosen, 1, o.check)
	fmt.Print(mutate.Table(trials))
	if err == nil && o.write != "" {
		err = mutate.UpdatePage(filepath.Join(root, o.write), all, trials)
	}
	if err != nil || !o.long {
		return err
	}
	return tryFastPath(ctx, root)
}

func tryFastPath(ctx context.Context, root string) error {
	test := exec.CommandContext(ctx, "go", strings.Fields(fastPathTest)...)
	test.Dir = root
	out, err := test.CombinedOutput()
	if err != nil {
		return fmt.Errorf("heartbeat-fast-path: %w: %w\n%s", mutate.ErrSurvived, err, out)
	}
	fmt.Println("\nheartbeat-fast-path: a divergence was found")
	return nil
}
