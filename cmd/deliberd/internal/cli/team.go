package cli

import (
	"encoding/json"
	"errors"
	"io/fs"
	"path/filepath"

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
	if err := a.Load(cmd); err != nil || a.NamesCluster(key) {
		return false, err
	}
	path, homeless := TeamFile()
	f, err := input.Read(path, input.MaxValue)
	if homeless != nil || errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err == nil {
		err = f.JSON(&a.Team)
	}
	if err == nil {
		a.Config = a.Team.Config
		err = a.Load(cmd)
	}
	if err != nil {
		return false, Advise(err, "run `deliberd hook install` with your invitation again, or delete %s to leave the team", path)
	}
	return true, nil
}
