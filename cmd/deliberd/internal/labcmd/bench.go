package labcmd

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/bench"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/interrupt"
	"github.com/deliberd/deliberd/machine"
)

func (a *app) benchCommand() *cobra.Command {
	var o bench.Options
	cmd := &cobra.Command{
		Use:   "bench",
		Short: "Benchmark writes and verdicts on this machine against plain Raft",
		Long: `Start four deliberd nodes and four plain hashicorp/raft nodes in this process,
on the same storage backends, and alternate the same writes between them: first
from one client, then from many, then at a fixed rate. Also measure the latency of
verdicts, distant nodes under load, Coalition throughput, disk usage and larger
clusters. No running cluster is used.

The default settings take about ten minutes, and --quick under one. Keep the machine
otherwise idle. A cluster of 31 voters needs about 1.1 GB of scratch space. If a size is
too large for the machine, the run waits for it to time out, and then reports the rest.`,
		Example: `  deliberd bench --quick
  deliberd bench --quick --voters 4,7,10
  deliberd bench --scratch /var/tmp --out results`,
		Args: cli.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			defer interrupt.CleansUp("removing the benchmark's clusters")()
			report, err := bench.Run(cmd.Context(), o, func(n int) { fmt.Fprintf(a.Err, "restart %d of %d\n", n, o.Restarts) })
			if err != nil && cmd.Context().Err() != nil {
				return machine.Refuse("interrupted", "fewer --restarts or --voters take less time", "the benchmark was interrupted")
			}
			if err != nil {
				return err
			}
			return a.Show(report, func(w io.Writer) { fmt.Fprint(w, report.Tables()) })
		},
	}
	o.Flags(cmd.Flags())
	return cmd
}
