package labcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/flags"
	"github.com/deliberd/deliberd/jepsen"
	"github.com/deliberd/deliberd/jepsen/cluster"
	"github.com/deliberd/deliberd/jepsen/report"
	"github.com/deliberd/deliberd/machine"
)

// harness is what the commands share that run schedules.
type harness struct {
	jepsen.Harness
	app  *app
	out  string
	runs int
}

// newHarness gives a command the harness's flags, and probes the machine before it runs.
func (a *app) newHarness(cmd *cobra.Command) *harness {
	h := &harness{app: a}
	cmd.Flags().StringVar(&h.Binary, "binary", "", "deliberd executable for the nodes (default: this one)")
	cmd.Flags().StringVar(&h.out, "out", "", "new directory for the schedule, report and logs (default: under jepsen-runs)")
	cmd.PreRunE = func(*cobra.Command, []string) (err error) {
		if h.out == "" {
			h.out = filepath.Join("jepsen-runs", time.Now().Format("20060102-150405"))
		}
		if h.Binary == "" {
			h.Binary, err = os.Executable()
		} else if h.Binary, err = filepath.Abs(h.Binary); err == nil {
			_, err = exec.LookPath(h.Binary)
		}
		if err != nil {
			return cli.Usage("--binary: %v", err)
		}
		h.Missing = cluster.Probe(h.Binary)
		return nil
	}
	return h
}

// single runs one schedule and shows each fault and verdict.
func (h *harness) single(ctx context.Context, s jepsen.Schedule) error {
	fmt.Fprintf(h.app.Err, "seed %d: %d nodes, %d clients, %d faults in %v\n", s.Seed, s.Nodes, s.Clients, len(s.Faults), s.Duration)
	h.OnFault = h.app.showFault
	run, err := h.Run(ctx, s, h.out)
	if err != nil {
		return unjudged(err, h.out)
	}
	return h.app.showJudged(run, h.out)
}

// next runs one of many schedules, in a numbered folder.
func (h *harness) next(ctx context.Context, s jepsen.Schedule) (*report.Run, string, error) {
	h.runs++
	dir := filepath.Join(h.out, fmt.Sprintf("%03d", h.runs))
	run, err := h.Run(ctx, s, dir)
	if err == nil {
		h.app.showBriefly(run, dir)
	}
	return run, dir, unjudged(err, dir)
}

func unjudged(err error, dir string) error {
	if errors.Is(err, context.Canceled) {
		return machine.Refuse("interrupted", dir+" has what was observed so far", "the run was interrupted")
	}
	return err
}

func (a *app) jepsenRunCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "run",
		Short: "Start a cluster, inject faults under client load, and check the history",
		Long: `Start a cluster of separate processes, inject faults while clients run, heal the
faults, and check what the clients and nodes observed.

When run as root, each node gets its own network namespace and disk. Otherwise the
faults that need those are skipped. With --soak, the command keeps starting new
clusters and varies their size, workloads, nemeses and overlap. Ctrl-C heals all
faults and cleans up.`,
		Example: "  deliberd jepsen run\n  deliberd jepsen run --nemesis partition,kill --target leader --seed 7\n  deliberd jepsen run --soak 8h --duration 2m",
		Args:    cli.Args(),
	}
	h, s, mix := a.newHarness(cmd), jepsen.DefaultSchedule(), jepsen.Mix{}
	f := cmd.Flags()
	f.Uint64Var(&s.Seed, "seed", 0, "seed that determines the schedule (default: random)")
	f.IntVar(&s.Nodes, "nodes", s.Nodes, "number of nodes, 3 to 7")
	f.StringSliceVar(&s.Workloads, "workload", s.Workloads, "workloads that the clients run; see jepsen list")
	f.IntVar(&s.Clients, "clients", s.Clients, "number of clients, shared among the workloads")
	f.DurationVar(&s.Think, "think", s.Think, "mean pause between a client's operations")
	f.DurationVar(&s.Duration, "duration", s.Duration, "length of the period in which faults start")
	f.DurationVar(&s.Election, "election", s.Election, "Raft election timeout of the nodes")
	f.DurationVar(&s.Recovery, "recovery", s.Recovery, "time limit for the cluster to converge after the last fault")
	f.StringSliceVar(&mix.Nemeses, "nemesis", nil, "nemeses (fault injectors) or groups of them to use; see jepsen list (default: all)")
	f.StringSliceVar(&mix.Targets, "target", nil, "which nodes the faults target; see jepsen list (default: all targets)")
	flags.Lower(f, "workload", "nemesis", "target")
	f.IntVar(&mix.Overlap, "overlap", 2, "maximum number of simultaneous faults, 0 to 5")
	soak := f.Duration("soak", 0, "keep starting new runs for this long")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if *soak < 0 {
			return cli.Usage("--soak is negative")
		}
		if !f.Changed("seed") {
			s.Seed = rand.Uint64N(1e9)
		}
		chosen, err := mix.Chosen()
		if err != nil {
			return err
		}
		if mix.Nemeses = a.leaveOut(chosen, h.Missing); len(mix.Nemeses) == 0 {
			return cli.Usage("none of these nemeses can run here")
		}
		if *soak > 0 {
			return h.soak(cmd, s, mix, *soak)
		}
		if s, err = jepsen.Generate(s, mix); err != nil {
			return err
		}
		return h.single(cmd.Context(), s)
	}
	return cmd
}

// soak shows its totals also when it is interrupted.
func (h *harness) soak(cmd *cobra.Command, s jepsen.Schedule, mix jepsen.Mix, length time.Duration) (err error) {
	var totals jepsen.Totals
	began := time.Now()
	for ; err == nil && time.Since(began) < length; s.Seed++ {
		err = h.soakOnce(cmd, s, mix, &totals)
	}
	if totals.Runs == 0 {
		return err
	}
	return cmp.Or(h.app.showTotals(totals, time.Since(began)), err)
}

func (h *harness) soakOnce(cmd *cobra.Command, base jepsen.Schedule, all jepsen.Mix, totals *jepsen.Totals) error {
	s, mix, err := jepsen.Rotate(base, all)
	if err != nil {
		return err
	}
	if cmd.Flags().Changed("nodes") {
		s.Nodes = base.Nodes
	}
	if cmd.Flags().Changed("overlap") {
		mix.Overlap = all.Overlap
	}
	if s, err = jepsen.Generate(s, mix); err != nil {
		return err
	}
	run, dir, err := h.next(cmd.Context(), s)
	if err == nil {
		totals.Add(run, dir)
	}
	return err
}

// showTotals errs if a run failed.
func (a *app) showTotals(t jepsen.Totals, took time.Duration) error {
	err := a.Show(t, func(w io.Writer) {
		outage := ""
		if t.Outage > 0 {
			outage = t.Outage.Round(10 * time.Millisecond).String()
		}
		cli.Facts(w, "runs", fmt.Sprintf("%d in %v, %d/%d failed", t.Runs, took.Round(time.Second), len(t.Failed), t.Runs),
			"operations", fmt.Sprintf("%d, %d acknowledged", t.Operations, t.Acknowledged),
			"faults", fmt.Sprintf("%d, %.0f an hour; %d nemeses seen to have an effect", t.Faults, float64(t.Faults)/took.Hours(), len(t.Effects)),
			"longest outage", outage, "correct nodes", describeUsage(t.Peak),
			"recovery", fmt.Sprintf("median %v, longest %v", t.Recoveries[t.Runs/2].Round(time.Millisecond), t.Recoveries[t.Runs-1].Round(time.Millisecond)))
	})
	if len(t.Failed) > 0 {
		return machine.Refuse(codeViolated, "`deliberd jepsen report DIR` shows why", "these runs failed: %s", strings.Join(t.Failed, ", "))
	}
	if t.Untested == t.Runs {
		return errAllSkipped
	}
	return err
}
