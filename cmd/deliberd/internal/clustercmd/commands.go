// Package clustercmd has the commands that found, run and operate a cluster, and those
// that manage its identities.
package clustercmd

import (
	"slices"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

type app struct{ *cli.App }

// Commands returns this package's top-level commands. underAgent are further subcommands of agent.
func Commands(shared *cli.App, underAgent ...*cobra.Command) []*cobra.Command {
	a := &app{shared}
	return slices.Concat(
		cli.InGroup(cli.GroupNode,
			a.devCommand(),
			a.initCommand(),
			a.runCommand(),
			a.inviteCommand(),
			a.operatorCommand(),
			a.joinCommand(),
			a.removeCommand(),
			a.renewCommand(),
			a.upgradeCommand(),
			a.OrTeam(a.statusCommand()),
			a.doctorCommand(),
			a.OrTeam(a.peersCommand()),
			a.OrTeam(a.guiltCommand()),
			a.recoverCommand(),
			a.retentionCommand(),
			a.backupCommand(),
			a.restoreCommand(),
			a.genesisCommand(),
		),
		cli.InGroup(cli.GroupPeople,
			a.agentCommand(underAgent),
			a.OrLocal(a.consoleCommand()),
			a.tokenCommand(),
			a.OrLocal(a.domainCommand()),
		),
		cli.InGroup(cli.GroupCheck,
			a.archiveCommand(),
			a.configCommand(),
		),
	)
}
