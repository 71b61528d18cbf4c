package toolcmd

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

func (a *app) gateStopCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "stop",
		Short: "Stop the local node that gate init has started",
		Long: `Stop the local node that "gate init" has started. Its data is kept, and it starts again
when a gate or a command needs it.`,
		Example: "  deliberd gate stop",
		Args:    cli.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if !a.Cfg.Autostart {
				return &cli.UsageError{Message: "there is no local node: the configuration does not set autostart", Fix: "`deliberd gate init` creates one; name its deliberd.yaml with --config"}
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), a.Timeout)
			defer cancel()
			stopped, err := a.LocalNode().Stop(ctx)
			if err != nil {
				return err
			}
			return a.Show(map[string]bool{"stopped": stopped}, func(w io.Writer) {
				fmt.Fprintln(w, map[bool]string{true: "stopped", false: "the local node is not running"}[stopped])
			})
		},
	}
}
