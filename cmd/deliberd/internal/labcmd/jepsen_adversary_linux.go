package labcmd

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/jepsen"
	"github.com/deliberd/deliberd/jepsen/cluster"
	"github.com/deliberd/deliberd/jepsen/history"
)

func (a *app) jepsenAdversaryCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "adversary", Short: "Run a Byzantine node whose role and behavior a seed generates", Args: cli.Args(),
		Long: `Run one new cluster for each seed. One node attacks as leader, follower, observer
or removed node on every peer protocol, or runs as two processes. The correct
nodes must keep attesting writes, stay within limits on memory, disk growth and
log volume, and blame no correct node. All other checkers apply too.`,
		Example: "  deliberd jepsen adversary --seed 7\n  deliberd jepsen adversary --soak 2h",
	}
	h, f := a.newHarness(cmd), cmd.Flags()
	seed := f.Uint64("seed", 0, "seed of the first run (default: random)")
	length := f.Duration("duration", 30*time.Second, "how long the node attacks in each run")
	soak := f.Duration("soak", 0, "keep starting runs with the next seeds for this long")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if !f.Changed("seed") {
			*seed = rand.Uint64N(1e9)
		}
		if _, err := jepsen.AdversarySchedule(*seed, *length); err != nil {
			return err
		}
		if h.Missing[cluster.TestBuild] != nil {
			return needsTestBuild("the adversary", "adversary")
		}
		return h.adversary(cmd, *seed, *length, *soak)
	}
	return cmd
}

// adversary shows its totals also when it is interrupted.
func (h *harness) adversary(cmd *cobra.Command, seed uint64, length, soak time.Duration) (err error) {
	var totals jepsen.Totals
	var replays []string
	began := time.Now()
	for ; totals.Runs == 0 || time.Since(began) < soak; seed++ {
		s, _ := jepsen.AdversarySchedule(seed, length) // the caller has checked the length
		dir := filepath.Join(h.out, fmt.Sprint("seed-", seed))
		run, failed := h.Run(cmd.Context(), s, dir)
		if err = unjudged(failed, dir); err != nil {
			break
		}
		h.app.showBriefly(run, dir)
		if totals.Add(run, dir); len(run.Failed()) > 0 {
			replays = append(replays, fmt.Sprintf("%v: deliberd jepsen adversary --seed %d --duration %v", run.Failed(), seed, length))
		}
	}
	for _, line := range replays {
		fmt.Fprintln(h.app.Err, "to replay", line)
	}
	if totals.Runs == 0 {
		return err
	}
	return cmp.Or(h.app.showTotals(totals, time.Since(began)), err)
}

func describeUsage(u history.Usage) string {
	return fmt.Sprintf("%d MiB of memory, %d MiB of disk growth, %d log lines a minute", u.MemoryMiB, u.DiskMiB, u.LogLines)
}
