//go:build !linux

package labcmd

import (
	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

func (a *app) jepsenCommand() *cobra.Command {
	return &cobra.Command{
		Use: "jepsen", Short: "Test real node processes under injected faults", Example: "  deliberd jepsen run", DisableFlagParsing: true,
		RunE: func(*cobra.Command, []string) error {
			return &cli.UsageError{Message: "the harness needs Linux", Fix: "run it in a virtual machine or a container"}
		},
	}
}
