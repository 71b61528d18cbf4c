package labcmd

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/jepsen"
	"github.com/deliberd/deliberd/jepsen/check"
	"github.com/deliberd/deliberd/jepsen/cluster"
	"github.com/deliberd/deliberd/jepsen/nemesis"
	"github.com/deliberd/deliberd/machine"
)

// read takes a schedule from a file or from a run's folder, and says what of it cannot run here.
// It refuses a strict schedule of which anything cannot. command is the subcommand that was given the path.
func (h *harness) read(command, path string) (jepsen.Schedule, error) {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		path = filepath.Join(path, jepsen.ScheduleFile)
	}
	f, err := input.Read(path, input.MaxValue)
	if err != nil {
		return jepsen.Schedule{}, machine.Refuse(machine.CodeNotFound, "name a schedule, or the directory of a run", "%v", err)
	}
	s, err := jepsen.ParseSchedule(f.Text)
	if err != nil {
		return s, cli.InFile(path, err)
	}
	var used []nemesis.Nemesis
	for _, fault := range s.Faults {
		n, _ := nemesis.Find(fault.Nemesis) // the schedule has been checked
		switch lack := h.Missing[n.Needs]; {
		case s.Strict && lack != nil && n.Needs == cluster.TestBuild:
			return s, needsTestBuild("the fault "+n.Name, command, path)
		case s.Strict && lack != nil:
			return s, &cli.UsageError{
				Message: fmt.Sprintf("the fault %s needs %s: %v", n.Name, n.Needs, lack),
				Fix:     "provide that, or remove `strict` from the schedule to skip the fault",
			}
		case !slices.ContainsFunc(used, func(other nemesis.Nemesis) bool { return other.Name == n.Name }):
			used = append(used, n)
		}
	}
	h.app.leaveOut(used, h.Missing)
	return s, nil
}

func (a *app) jepsenReplayCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "replay SCHEDULE", Short: "Replay a schedule from a file or a run directory", Args: cli.Args("SCHEDULE"),
		Example: "  deliberd jepsen replay jepsen-runs/first --times 5",
	}
	h, times := a.newHarness(cmd), cmd.Flags().Int("times", 1, "number of replays; the command reports how many fail")
	cmd.RunE = func(cmd *cobra.Command, given []string) error {
		s, err := h.read(cmd.Name(), given[0])
		switch {
		case err != nil:
			return err
		case *times < 1:
			return cli.Usage("--times is %d, not at least 1", *times)
		case *times == 1:
			return h.single(cmd.Context(), s)
		}
		totals, began := jepsen.Totals{}, time.Now()
		for range *times {
			run, dir, err := h.next(cmd.Context(), s)
			if err != nil {
				return err
			}
			totals.Add(run, dir)
		}
		return a.showTotals(totals, time.Since(began))
	}
	return cmd
}

// shrinking is the search for a smaller schedule that fails one checker.
type shrinking struct {
	*harness `json:"-"`
	Checker  string `json:"checker"`
	File     string `json:"file"`    // of the smallest schedule so far
	Failed   int    `json:"failed"`  // of the last replays
	Replays  int    `json:"replays"` // how many those are
	tries    int
}

func (a *app) jepsenShrinkCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "shrink SCHEDULE", Short: "Reduce a failing schedule to a smaller one that fails the same checker", Args: cli.Args("SCHEDULE"),
		Long: `Search for a schedule with fewer faults, operations and nodes that fails the same
checker, and report how many replays of it fail. The smallest schedule so far is
always in schedule.yaml in the output directory, so it is safe to interrupt.`,
		Example: "  deliberd jepsen shrink jepsen-runs/first --tries 3",
	}
	k := &shrinking{harness: a.newHarness(cmd)}
	cmd.Flags().IntVar(&k.tries, "tries", 2, "number of runs a schedule must pass to count as passing")
	cmd.Flags().IntVar(&k.Replays, "times", 5, "number of replays of the final schedule")
	cmd.Flags().StringVar(&k.Checker, "checker", "", "checker that must fail (default: the first that fails)")
	cmd.RunE = func(cmd *cobra.Command, given []string) error {
		if k.tries < 1 || k.Replays < 1 {
			return cli.Usage("--tries and --times are at least 1")
		}
		if k.Checker != "" && !slices.ContainsFunc(check.Checkers, func(c check.Checker) bool { return c.Name == k.Checker }) {
			return cli.Usage("there is no checker %q; `deliberd jepsen list` shows them", k.Checker)
		}
		k.File = filepath.Join(k.out, jepsen.ScheduleFile)
		if _, err := os.Stat(k.File); err == nil {
			return cli.Usage("--out: there is a %s already", k.File)
		}
		s, err := k.read(cmd.Name(), given[0])
		if err != nil {
			return err
		}
		return k.shrink(cmd.Context(), s)
	}
	return cmd
}

func (k *shrinking) shrink(ctx context.Context, s jepsen.Schedule) error {
	if failed, err := k.fails(ctx, s, k.tries); err != nil {
		return err
	} else if !failed {
		return machine.Refuse("not_reproduced", "raise --tries, or name the program that failed with --binary", "the schedule passed %d times", k.tries)
	}
	small, err := jepsen.Shrink(s, func(s jepsen.Schedule) (bool, error) { return k.fails(ctx, s, k.tries) })
	if err != nil {
		return err
	}
	for range k.Replays {
		if failed, err := k.fails(ctx, small, 1); err != nil {
			return err
		} else if failed {
			k.Failed++
		}
	}
	extent := func(s jepsen.Schedule) string {
		return fmt.Sprintf("%d faults, %d workloads, %d clients, %d nodes, %v", len(s.Faults), len(s.Workloads), s.Clients, s.Nodes, s.Duration)
	}
	return k.app.Show(k, func(w io.Writer) {
		cli.Facts(w, "from", extent(s), "to", extent(small), "fails", fmt.Sprintf("%s in %d/%d replays", k.Checker, k.Failed, k.Replays), "schedule", k.File)
	})
}

// fails runs a schedule until the checker fails, and keeps the schedule then.
func (k *shrinking) fails(ctx context.Context, s jepsen.Schedule, tries int) (bool, error) {
	for range tries {
		run, _, err := k.next(ctx, s)
		if err != nil {
			return false, err
		}
		failed := run.Failed()
		if k.Checker == "" && len(failed) > 0 {
			k.Checker = failed[0]
		}
		if slices.Contains(failed, k.Checker) {
			return true, os.WriteFile(k.File, s.Encode(), 0o644)
		}
	}
	return false, nil
}
