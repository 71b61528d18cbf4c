package cli

import (
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/panel"
	"github.com/deliberd/deliberd/internal/sys/datahome"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
)

// Team names the team that this account has last joined with an invitation.
type Team struct {
	Config string `json:"config"` // has the nodes and the agent's identity
	Policy string `json:"policy"` // as --policy takes it
}

// TeamFile is where the [Team] is kept. Each cluster's settings and keys are in a directory beside it.
func TeamFile() (string, error) {
	dir, ok := datahome.Dir("team")
	if !ok {
		return "", machine.Refuse(panel.CodeNoDataDir, "set HOME or XDG_DATA_HOME", "there is no home directory to keep data in")
	}
	return filepath.Abs(filepath.Join(dir, "joined.json"))
}

// Save makes this the team that commands use.
func (t Team) Save() error {
	path, err := TeamFile()
	if err != nil {
		return err
	}
	text, err := json.MarshalIndent(t, "", "  ")
	if err != nil {
		return err
	}
	return disk.WriteFile(path, append(text, '\n'), 0o600)
}

// LoadTeam is [App.Load], but where nothing names a cluster it uses the team that this account has
// joined. It reports whether it does, and then sets [App.Team].
func (a *App) LoadTeam(cmd *cobra.Command) (bool, error) {
	key, _ := cmd.Flags().GetString("key") // only the gate has it
	if err := a.Load(cmd); err != nil {
		return false, err
	}
	path, homeless := TeamFile()
	f, err := input.Read(path, input.MaxValue)
	if homeless != nil || errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	var team Team
	if err == nil {
		err = f.JSON(&team)
	}
	if a.NamesCluster(key) && (err != nil || !a.namesAgentOf(team)) {
		return false, nil
	}
	if err == nil {
		a.Team, a.Config = team, team.Config
		err = a.Load(cmd)
	}
	if err != nil {
		return false, Advise(err, "run `deliberd hook install` with your invitation again, or delete %s to leave the team", path)
	}
	return true, nil
}

// namesAgentOf reports whether only the variables of sdk init name a cluster, with the team's agent.
func (a *App) namesAgentOf(team Team) bool {
	if Exists(a.ConfigPath()) || !strings.HasPrefix(a.Cfg.Source["as"], "environment") {
		return false
	}
	return filepath.Dir(a.Cfg.As) == filepath.Join(filepath.Dir(team.Config), "keys")
}

// LoadTeamUnless is [App.LoadOrLocal], but a team that this account has joined comes before the local node. What was
// set up on that node must keep working, so the command stays there if belongs, which sees that node's settings, says so.
func (a *App) LoadTeamUnless(cmd *cobra.Command, belongs func() bool) error {
	given := a.Config
	if err := a.LoadOrLocal(cmd, nil); err != nil {
		return err
	}
	if a.Config != given && belongs() {
		a.WarnOfTeam()
		return nil
	}
	a.Config = given
	if joined, err := a.LoadTeam(cmd); joined || err != nil {
		return err
	}
	return a.LoadOrLocal(cmd, nil)
}

// WarnOfTeam is for a command that uses the local node. It says nothing unless this account has joined a team.
func (a *App) WarnOfTeam() {
	if file, err := TeamFile(); err == nil && Exists(file) {
		a.Warn("this command uses the local node, and not the team that this account has joined; `deliberd help team` says why")
	}
}

// OrTeam makes a command that only talks to a cluster fall back to the team that this account has joined.
func (a *App) OrTeam(cmd *cobra.Command) *cobra.Command {
	cmd.PersistentPreRunE = func(cmd *cobra.Command, _ []string) error {
		_, err := a.LoadTeam(cmd)
		return err
	}
	return cmd
}

// TeamsConsole is where the owner of a laptop answers requests, because the laptop has only its agent's key. It is
// empty unless the settings are those of a joined team.
func (a *App) TeamsConsole() string {
	return Yes(a.Team.Config != "", ConsoleAddress(cmp.Or(a.Cfg.Node...))+"/")
}
