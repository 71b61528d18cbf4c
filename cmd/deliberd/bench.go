package main

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/bench"
	"github.com/deliberd/deliberd/machine"
)

func (a *app) benchCommand() *cobra.Command {
	var o bench.Options
	cmd := &cobra.Command{
		Use:   "bench",
		Short: "Measure writes and verdicts on this machine, beside bare Raft",
		Long: `Starts four nodes of deliberd and four of bare hashicorp/raft on the same
stores, all in this process, and gives them the same writes in turns: from one
client, then from many. Then it delays all traffic between the nodes and times
fast and contested verdicts. It touches no running cluster.

The defaults take about two minutes. Keep the machine quiet meanwhile.`,
		Example: `  deliberd bench
  deliberd bench --restarts 1 --verdicts 0
  deliberd bench --scratch /var/tmp --out results`,
		Args: args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			report, err := bench.Run(cmd.Context(), o, func(n int) { fmt.Fprintf(a.err, "restart %d of %d\n", n, o.Restarts) })
			if err != nil && cmd.Context().Err() != nil {
				return machine.Refuse("interrupted", "fewer --restarts take less time", "the benchmark was interrupted")
			}
			if err != nil {
				return err
			}
			return a.show(report, func(w io.Writer) { fmt.Fprint(w, report.Tables()) })
		},
	}
	o.Flags(cmd.Flags())
	return cmd
}
