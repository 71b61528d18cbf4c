package labcmd

import (
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/flags"
	"github.com/deliberd/deliberd/jepsen"
	"github.com/deliberd/deliberd/jepsen/check"
	"github.com/deliberd/deliberd/jepsen/cluster"
	"github.com/deliberd/deliberd/jepsen/nemesis"
)

func (a *app) jepsenAttacksCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "attacks [ATTACK...]", Short: "Keep each Byzantine attack up for a whole run, and check that the cluster recovers under it",
		Long: `Run each attack of the test build, or only the named ones, on a new cluster with
one operator per voter and the default election timeout. While the attack lasts,
a new write must be attested at least every 10 seconds, and after the first 10
seconds the throughput must be at least half of that before the attack. All other
checkers apply too.`,
		Example: "  deliberd jepsen attacks\n  deliberd jepsen attacks fork censor --from leader",
	}
	h, f := a.newHarness(cmd), cmd.Flags()
	from := f.StringSlice("from", []string{"leader", "follower", "pair"}, "who attacks: the leader or a follower of four voters, or that pair among seven")
	flags.Lower(f, "from")
	length := f.Duration("duration", 20*time.Second, "how long each attack lasts")
	share := new(float64)
	flags.Share(f, share, "throughput", 0.5, "required share of the fault-free throughput; 0 only reports it")
	cmd.RunE = func(cmd *cobra.Command, attacks []string) error {
		if len(attacks) == 0 {
			attacks = nemesis.Attacks()
		}
		var schedules []jepsen.Schedule
		for _, attack := range attacks {
			attack = strings.ToLower(attack)
			for _, who := range *from {
				s, err := jepsen.AttackSchedule(attack, who, *length)
				if s.Throughput = *share; err == nil {
					err = s.Check()
				}
				if err != nil {
					return err
				}
				schedules = append(schedules, s)
			}
		}
		if len(schedules) == 0 {
			return cli.Usage("attacks need at least one --from")
		}
		if h.Missing[cluster.TestBuild] != nil {
			return needsTestBuild("an attack", append([]string{"attacks"}, cmd.Flags().Args()...)...)
		}
		totals, began := jepsen.Totals{}, time.Now()
		for i, s := range schedules {
			dir := filepath.Join(h.out, s.Faults[0].Nemesis+"-"+(*from)[i%len(*from)])
			run, err := h.Run(cmd.Context(), s, dir)
			if err != nil {
				return unjudged(err, dir)
			}
			a.showBriefly(run, dir)
			totals.Add(run, dir)
		}
		return a.showTotals(totals, time.Since(began))
	}
	return cmd
}

func describeProgress(p *check.Progress) string {
	text := fmt.Sprintf("longest outage %v", p.Outage.Round(10*time.Millisecond))
	if p.Before > 0 {
		text += fmt.Sprintf(", then %.0f writes/s (%.0f%% of %.0f)", p.After, 100*p.After/p.Before, p.Before)
	}
	return text
}
