// Package decidecmd has the commands of ACP, Agora, Deliberatic and Bounce, and those
// that answer, follow and verify their decisions.
package decidecmd

import (
	"slices"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

type app struct{ *cli.App }

// Commands returns this package's top-level commands.
func Commands(shared *cli.App) []*cobra.Command {
	a := &app{shared}
	return slices.Concat(
		cli.InGroup(cli.GroupPeople,
			a.OrTeam(a.reputationCommand()),
		),
		cli.InGroup(cli.GroupDecide,
			a.OrLocal(a.inboxCommand()),
			a.OrLocalReader(a.standingCommand()),
			a.OrLocal(a.acpCommand()),
			a.OrLocal(a.agoraCommand()),
			a.OrTeam(a.roundCommand()),
			a.OrTeam(a.bounceCommand()),
			a.OrLocal(a.webhookCommand()),
		),
		cli.InGroup(cli.GroupCheck,
			a.OrTeam(a.constitutionCommand()),
			a.semanticsCommand(),
			a.OrTeam(a.evidenceCommand()),
			a.OrLocalReader(a.proofCommand()),
		),
	)
}

// AgentCommands returns this package's subcommands of agent.
func AgentCommands(shared *cli.App) []*cobra.Command {
	a := &app{shared}
	return []*cobra.Command{a.OrTeam(a.agentInbox())}
}
