// Package labcmd has the commands that measure and test deliberd itself: evaluations,
// simulations, benchmarks and fault injection.
package labcmd

import (
	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

type app struct{ *cli.App }

// Commands returns this package's top-level commands.
func Commands(shared *cli.App) []*cobra.Command {
	a := &app{shared}
	return cli.InGroup(cli.GroupCheck,
		a.evalCommand(),
		a.simCommand(),
		a.benchCommand(),
		a.jepsenCommand(),
	)
}
