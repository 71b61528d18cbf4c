package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/mutate"
)

type options struct {
	pattern  string
	budget   budget
	quick    bool
	json     bool
	write    string
	use      string
	parallel int
	part     string
	quotes   bool
}

func main() {
	var o options
	flag.StringVar(&o.pattern, "run", "", "try only mutants whose name matches this regular expression")
	flag.IntVar(&o.budget.BaseSeeds, "base-seeds", 5, "how many times the simulation starts anew")
	flag.IntVar(&o.budget.Schedules, "budget", 200_000, "schedules from each base seed at most")
	flag.DurationVar(&o.budget.Time, "time", 10*time.Minute, "time for each base seed at most")
	flag.BoolVar(&o.quick, "quick", false, "one base seed and a small budget: any detector may catch, none has to be the simulation")
	flag.BoolVar(&o.json, "json", false, "print JSON, one mutant a line, instead of the table")
	flag.StringVar(&o.write, "write", "", "write the table to this file, relative to the module")
	flag.StringVar(&o.use, "detectors", "", "use only these, separated by commas: sim, rules, model, driver, log, views, trace")
	flag.IntVar(&o.parallel, "parallel", 2, "mutants tried at a time")
	flag.StringVar(&o.part, "part", "1/1", "of the mutants, counted by turns, the k-th of n parts: k/n")
	flag.BoolVar(&o.quotes, "quotes", false, "only check that every patch applies, in one place")
	flag.Parse()
	mutate.Main(o.main)
}

func (o options) main(ctx context.Context, root string) error {
	paths := flag.Args()
	if o.write != "" && (o.use != "" || o.quick || len(paths) > 0) {
		return errors.New("-write needs the committed mutants and the full effort: not with patches, -detectors or -quick")
	}
	if len(paths) == 0 {
		paths = []string{filepath.Join(root, "pbft/mutants/testdata")}
	}
	if o.quick {
		o.budget = budget{BaseSeeds: 1, Schedules: 1_500, Time: 20 * time.Second}
	}
	all, err := mutate.Load(paths...)
	if err != nil {
		return err
	}
	chosen, err := mutate.Select(all, o.pattern, o.part)
	if err != nil {
		return err
	}
	if o.quotes {
		return mutate.Stale(root, chosen)
	}
	trials, err := mutate.Run(ctx, root, chosen, o.parallel, o.check)
	if trials == nil {
		return err
	}
	if o.write != "" {
		err = errors.Join(err, mutate.UpdatePage(filepath.Join(root, o.write), all, trials))
	}
	if !o.json {
		fmt.Print(mutate.Table(trials))
		return err
	}
	for _, t := range trials {
		err = errors.Join(err, json.NewEncoder(os.Stdout).Encode(lineOf(t)))
	}
	return err
}

// line is what -json prints for a mutant.
type line struct {
	Mutant string `json:"mutant"`
	Breaks string `json:"breaks"`
	Unseen string `json:"unseen,omitempty"`
	finding
	Err string `json:"error,omitempty"`
}

func lineOf(t *mutate.Trial) line {
	l := line{Mutant: t.Name, Breaks: t.Fault, Unseen: t.Header.Get("Unseen")}
	l.finding, _ = t.Finding.(finding)
	if t.Err != nil && !errors.Is(t.Err, mutate.ErrSurvived) {
		l.Err = t.Err.Error()
	}
	return l
}
