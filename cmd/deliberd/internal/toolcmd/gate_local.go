package toolcmd

import (
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/panel"
)

// stopCommand is gate stop, whichever command has made the local node.
func (a *app) stopCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "stop",
		Short: "Stop the local node, whichever command has started it",
		Long: `Stop the local node that "hook install", "gate init", "sdk init" or "exec" has started.
Its data is kept, and it starts again when a hook, a gate or a command needs it.`,
		Example:           "  deliberd gate stop",
		Args:              cli.Args(),
		PersistentPreRunE: a.loadLocal,
		RunE: func(cmd *cobra.Command, _ []string) error {
			stopped, err := a.StopLocal(cmd.Context())
			if err != nil {
				return err
			}
			return a.Show(map[string]bool{"stopped": stopped}, func(w io.Writer) {
				fmt.Fprintln(w, map[bool]string{true: "stopped", false: "the local node is not running"}[stopped])
			})
		},
	}
}

func (a *app) hookStop() *cobra.Command {
	cmd := a.stopCommand()
	cmd.Short, cmd.Example = "Stop the local node; another name for 'gate stop'", "  deliberd hook stop"
	return cmd
}

// loadLocal loads a local node's settings, even where the shell or the directory names another cluster.
func (a *app) loadLocal(cmd *cobra.Command, _ []string) error {
	if err := a.Load(cmd); err != nil || a.Cfg.Autostart {
		return err
	}
	named := slices.ContainsFunc([]string{"config", "node"}, cmd.Flags().Changed)
	if config, err := cli.LocalConfig(); err == nil && cli.Exists(config) && !named {
		a.Config = config
		if err := a.Load(cmd); err != nil || a.Cfg.Autostart {
			return err
		}
	}
	return &cli.UsageError{
		Message: "there is no local node: the configuration does not set autostart",
		Fix:     "`deliberd hook install` and `deliberd gate init` create one; name its deliberd.yaml with --config",
	}
}

// localPerson is the local node's own person, whom DELIBERD_AS may hide behind a program.
func (a *app) localPerson() (string, error) {
	file := cli.Defaults()
	err := file.ReadFile(a.ConfigPath(), false)
	return file.As, err
}

// commandLineHere is a command for this node. It names the configuration unless that is the usual one.
func (a *app) commandLineHere(words ...string) string {
	if standard, _ := cli.LocalConfig(); a.Config != "" && a.Config != standard {
		words = append(words, "--config", a.Config)
	}
	return panel.Command(words...)
}
