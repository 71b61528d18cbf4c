package toolcmd

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

// stopCommand is gate stop and hook stop: gates and hooks share one local node.
func (a *app) stopCommand(group string) *cobra.Command {
	return &cobra.Command{
		Use:   "stop",
		Short: "Stop the local node, which hooks and gates share",
		Long: `Stop the local node that "hook install", "gate init" or "sdk init" has started. Its data
is kept, and it starts again when a hook, a gate or a command needs it.`,
		Example: "  deliberd " + group + " stop",
		Args:    cli.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if !a.Cfg.Autostart {
				return &cli.UsageError{Message: "there is no local node: the configuration does not set autostart", Fix: "`deliberd hook install` and `deliberd gate init` create one; name its deliberd.yaml with --config"}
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
