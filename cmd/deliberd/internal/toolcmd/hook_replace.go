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
	var setting, fallback string
	switch named := s.dir != "" || cmd.Flags().Changed("config"); {
	case s.local && !named && hook.Flag("--config") != s.ConfigPath():
		setting, fallback = "cluster", "the local node"
	case !cmd.Flags().Changed("policy") && hook.Flag("--policy") != s.o.Policy:
		setting, fallback = "policy", s.o.Policy
	default:
		return nil
	}
	installed := "the installed hook has: " + agentcall.Quote(flagsOf(hook)...)
	if cmd.Flags().Changed("accept-recovery") {
		return &cli.UsageError{
			Message: fmt.Sprintf("no %s is named, so %s would replace the installed hook's %[1]s", setting, fallback),
			Fix:     "add the flags of the earlier installation; " + installed,
		}
	}
	s.Warn(fmt.Sprintf("no %s is named, so %s replaces the installed hook's %[1]s; %[3]s", setting, fallback, installed))
	return nil
}
