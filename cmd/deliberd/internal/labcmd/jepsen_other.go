//go:build !linux

package labcmd

import (
	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

func (a *app) jepsenCommand() *cobra.Command {
	return &cobra.Command{
		Use: "jepsen", Short: "Test real node processes under injected faults", Example: "  deliberd jepsen run", DisableFlagParsing: true,
		RunE: func(_ *cobra.Command, given []string) error {
			return &cli.UsageError{
				Message: "the harness needs Linux",
				Fix: "in a clone on Linux, such as a virtual machine or a container, run `" +
					inTestBuild(append([]string{"jepsen"}, given...)...) + "`; on this system, `" +
					inTestBuild("dev", "--demo", "--exit", "--byzantine", "equivocate") + "` shows a lying voter",
			}
		},
	}
}
