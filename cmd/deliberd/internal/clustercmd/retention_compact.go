package clustercmd

import (
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/service/compact"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/store"
)

func (a *app) retentionCompact() *cobra.Command {
	var scratch string
	cmd := &cobra.Command{
		Use:   "compact",
		Short: "Return a stopped node's archived space to the file system",
		Long: `Replace a stopped node's state.db by a verified copy without the space that archiving and
erasure have freed. Run it on the node's machine, as the node's user. It needs no approval.

If the node's disk has no room for the copy, name another disk with --scratch. That disk
may hold the only copy for a while, so it must keep its files across a reboot: do not use /tmp.
After an interruption, repeat the command. "deliberd help full-disk" has the whole procedure.`,
		Example: "  deliberd retention compact --config lab/deliberd.yaml\n  deliberd retention compact --data data --scratch /mnt/disk",
		Args:    cli.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			r, err := compact.Run(cmd.Context(), a.Cfg.Data, scratch)
			if errors.Is(err, store.ErrDamaged) {
				return machine.Refuse(node.CodeCorrupt, "see `deliberd help recovery`", "%v", err)
			}
			if err != nil {
				return err
			}
			return a.Show(r, func(w io.Writer) {
				fmt.Fprintf(w, "compacted %s from %s to %s\n", r.File, cli.Size(uint64(r.Before)), cli.Size(uint64(r.After)))
			})
		},
	}
	cmd.Flags().StringVar(&scratch, "scratch", "", "directory on another disk in which to make the copy")
	a.AddFlags(cmd.Flags(), []string{"data"})
	return cmd
}
