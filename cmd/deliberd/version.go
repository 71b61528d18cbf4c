package main

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

func (a *app) versionCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the version, commit, data format and state-machine version",
		Long: `Prints the version and commit of this build, the data format that it writes,
and the highest state-machine version that it supports.`,
		Example: "  deliberd version --json",
		Args:    cli.Args(),
		RunE: func(*cobra.Command, []string) error {
			v := cli.ThisVersion()
			return a.Show(v, func(w io.Writer) { fmt.Fprintln(w, "deliberd", v) })
		},
	}
}
