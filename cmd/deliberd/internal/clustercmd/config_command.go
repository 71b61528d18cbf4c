package clustercmd

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/sys/disk"
)

func (a *app) configCommand() *cobra.Command {
	check := &cobra.Command{
		Use:   "check [FILE]",
		Short: "Validate a configuration and show each setting's value and source",
		Long: `Validate a configuration and show each setting's value and source: a flag, the
environment, the file or the default.

Unknown settings are errors. So is anything that "run" would reject on any machine:
a malformed address, a non-loopback HTTP address without TLS, or an unreadable TLS
key. "doctor" also checks whether a port is free or an address is local.

Unknown DELIBERD_ variables, keys that all users can read and a low file descriptor
limit are warnings.`,
		Example: "  deliberd config check deliberd.yaml",
		Args:    cli.Maybe("FILE"),
		// Its own loading: the file may be named as the argument.
		PersistentPreRunE: func(cmd *cobra.Command, given []string) error {
			if len(given) == 1 {
				a.Config = given[0]
			}
			if err := a.Load(cmd); err != nil {
				return err
			}
			return a.Cfg.CheckNode()
		},
		Annotations: map[string]string{cli.OwnWarnings: "yes"},
		RunE: func(*cobra.Command, []string) error {
			for _, warning := range a.nodeWarnings() {
				fmt.Fprintln(a.Err, "warning: "+warning)
			}
			return a.showConfig()
		},
	}
	a.NodeFlags(check.Flags())
	return cli.Group("config", "Validate the configuration", "  deliberd config check", check)
}

func (a *app) showConfig() error {
	type line struct {
		Value  any    `json:"value"`
		Source string `json:"source"`
	}
	out := map[string]line{}
	var rows [][]string
	for _, k := range cli.Knobs {
		source := a.Cfg.Source[k.Key]
		if source == "" {
			source = "default"
		}
		var value any
		text := ""
		switch at := k.At(&a.Cfg).(type) {
		case *string:
			value, text = *at, *at
		case *[]string:
			value, text = append([]string{}, *at...), strings.Join(*at, ", ")
		case *bool:
			value, text = *at, strconv.FormatBool(*at)
		}
		out[k.Key] = line{value, source}
		rows = append(rows, []string{k.Key, text, source})
	}
	return a.Show(out, func(w io.Writer) { cli.Table(w, "", []string{"SETTING", "VALUE", "FROM"}, rows) })
}

// writeConfig writes a commented deliberd.yaml; it leaves an existing one alone.
func writeConfig(path string, s cli.Settings) (written bool, err error) {
	err = disk.WriteNew(path, []byte(cli.ConfigText(s)), 0o644)
	if errors.Is(err, fs.ErrExist) {
		return false, nil
	}
	return err == nil, err
}
