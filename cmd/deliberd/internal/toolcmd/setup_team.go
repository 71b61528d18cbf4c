package toolcmd

// On a laptop that has joined a team, gate init and sdk init use the team's cluster and the laptop's agent, so that
// all requests reach one inbox.

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/internal/service/policycache"
)

// chooseJoined is [setup.choose], but prefers the team to the local node. The local node stays if it already has what
// is being set up, which exists reports, or if the command asks for people or keys, which a laptop cannot add to a team.
func (s *setup) chooseJoined(cmd *cobra.Command, exists func() bool) error {
	if s.dir != "" {
		return s.choose(cmd)
	}
	given := s.Config
	if slices.ContainsFunc([]string{"person", "key", "reset"}, cmd.Flags().Changed) ||
		cmd.Flags().Changed("approver-key") && s.keep != keptInBrowser {
		err := s.choose(cmd)
		if s.Config != given {
			s.WarnOfTeam()
		}
		return err
	}
	if err := s.LoadTeamUnless(cmd, exists); err != nil || s.Team.Config != "" {
		return err
	}
	s.Config = given
	return s.choose(cmd)
}

// starterApproval is the line of a gate's starting policy that says who approves.
func (a *app) starterApproval(server string) string {
	if a.Team.Config == "" {
		return "acp: {domain: tools." + server + ", human: true, classification: 1} # only the gate and the approvers can read the call"
	}
	domain, _, _ := strings.Cut(strings.TrimPrefix(a.Team.Policy, policycache.Prefix), "@")
	return "agora: {domain: " + domain + "} # the team's rule says who approves"
}

// keepsPolicies reports whether the settings' directory is deliberd's own, so that the gates' policies belong there.
func (a *app) keepsPolicies() bool { return a.Cfg.Autostart || a.Team.Config != "" }
