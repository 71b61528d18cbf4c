package toolcmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clientconfig"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
)

// checkReplacement warns if a default replaces the policy or the cluster of the installed hook, because other people
// may then approve its calls. It refuses that with --accept-recovery, which is meant for the cluster that the hook has.
func (s *setup) checkReplacement(cmd *cobra.Command, agent clientconfig.Client) error {
	hook, _ := agent.Installed() // the settings have just been read
	if hook == nil || s.Team.Config != "" {
		return nil
	}
	var change string
	switch named := s.dir != "" || cmd.Flags().Changed("config"); {
	case s.local && !named && hook.Flag("--config") != s.ConfigPath():
		change = "no cluster is named, so the local node"
	case !cmd.Flags().Changed("policy") && hook.Flag("--policy") != s.o.Policy:
		change = "no policy is named, so " + s.o.Policy
	default:
		return nil
	}
	installed := "the installed hook has: " + agentcall.Quote(flagsOf(hook)...)
	if cmd.Flags().Changed("accept-recovery") {
		return &cli.UsageError{
			Message: fmt.Sprintf("%s would replace that of the hook of %s", change, agent),
			Fix:     "add the flags of the earlier installation; " + installed,
		}
	}
	s.Warn(fmt.Sprintf("%s replaces that of the hook of %s; %s", change, agent, installed))
	return nil
}
