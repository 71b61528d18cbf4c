// Package coalitioncmd has the commands for Coalitions, their packs, the Mint and the Steward.
package coalitioncmd

import (
	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

type app struct{ *cli.App }

// Commands returns this package's top-level commands.
func Commands(shared *cli.App) []*cobra.Command {
	a := &app{shared}
	return cli.InGroup(cli.GroupDecide,
		a.coalitionCommand(),
		a.packCommand(),
		a.mintCommand(),
		a.stewardCommand(),
	)
}
