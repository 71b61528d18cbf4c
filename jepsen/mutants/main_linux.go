package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"github.com/deliberd/deliberd/internal/testkit/mutate"
	"github.com/deliberd/deliberd/jepsen"
	"github.com/deliberd/deliberd/jepsen/cluster"
)

type options struct {
	pattern, part, out, write string
	runs, skip                int
	long                      bool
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
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // a second signal ends the process
	err := o.main(ctx)
	if stop(); err == nil {
		return
	}
	fmt.Fprintln(os.Stderr, "mutants:", err)
	if errors.Is(err, errSurvived) || errors.Is(err, errControl) {
		os.Exit(1)
	}
	os.Exit(2)
}

func (o options) choose() ([]mutant, error) {
	pattern, err := regexp.Compile(o.pattern)
	if err != nil {
		return nil, err
	}
	chosen, err := mutate.Part(slices.DeleteFunc(slices.Clone(mutants), func(m mutant) bool { return !pattern.MatchString(m.name) }), o.part)
	switch {
	case err != nil:
		return nil, err
	case len(chosen) == 0:
		return nil, fmt.Errorf("part %s has no mutant that matches %q", o.part, o.pattern)
	}
	return chosen, nil
}

func (o options) main(ctx context.Context) error {
	chosen, err := o.choose()
	if err != nil {
		return err
	}
	root, err := mutate.ModuleRoot(".")
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "mutants")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	out := cmp.Or(o.out, dir)
	binary, err := build(ctx, root, dir)
	if err := errors.Join(err, os.MkdirAll(out, 0o755)); err != nil {
		return err
	}
	h := jepsen.Harness{Binary: binary, Missing: cluster.Probe(binary)}
	results, err := runner{o.runs, o.skip, h.Missing, player(ctx, h, out)}.all(chosen)
	fmt.Print(table(results))
	if err == nil && o.write != "" {
		err = updatePage(filepath.Join(root, o.write), results)
	}
	if err == nil && o.long {
		if err := goCommand(ctx, root, strings.Fields(fastPathTest)...); err != nil {
			return fmt.Errorf("%w: heartbeat-fast-path: %w", errSurvived, err)
		}
		fmt.Println("\nheartbeat-fast-path: a divergence was found")
	}
	return err
}
