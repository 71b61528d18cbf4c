package clustercmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/membership"
)

// LocalUpgrade is what upgrade tells of the local node.
type LocalUpgrade struct {
	Restarted bool   `json:"restarted"`
	From      uint64 `json:"from"`
	Version   uint64 `json:"version"`           // in force now
	Latest    uint64 `json:"latest"`            // of this program
	Confirm   string `json:"confirm,omitempty"` // the page on which a signed-in browser makes the switch
}

// orLocalUpgrade makes the command upgrade the local node, if it has no VERSION or nothing names a cluster.
func (a *app) orLocalUpgrade(cmd *cobra.Command) *cobra.Command {
	cluster := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, given []string) (err error) {
		named := a.NamesCluster("")
		if err := a.LoadOrLocal(cmd, nil); err != nil {
			return err
		}
		version := uint64(fsm.Version)
		switch {
		case len(given) == 0 && !a.talksToLocal():
			return &cli.UsageError{
				Message: "deliberd upgrade needs VERSION, because it is not used on a local node",
				Fix:     fmt.Sprintf("add the version, such as %d", version),
			}
		case len(given) == 0:
		case named || !a.talksToLocal():
			return cluster(cmd, given)
		default:
			if version, err = versionOf(given[0]); err != nil {
				return err
			}
		}
		if cmd.Flags().Changed("without") {
			return &cli.UsageError{Message: "--without names voters, and the local node is the only one", Fix: "leave it out"}
		}
		return a.upgradeLocal(cmd, version, len(given) == 0 && a.Attended())
	}
	return cmd
}

// talksToLocal reports whether the settings are a local node's, and no flag or variable names another node.
func (a *app) talksToLocal() bool {
	source := a.Cfg.Source["node"]
	other := func(node string) bool { return strings.TrimSuffix(node, "/") != "http://"+a.Cfg.HTTP }
	return a.Cfg.Autostart && (source == "" || source == a.ConfigPath() || !slices.ContainsFunc(a.Cfg.Node, other))
}

// localReader names a key that can read the node's version, if possible without a passphrase.
func (a *app) localReader() string {
	files, _ := os.ReadDir(a.Cfg.Keys) // without any, the operator's is reported as missing
	names := []string{cli.LocalGate}
	for _, file := range files { // a set-up may have had --key
		if name, ok := strings.CutSuffix(file.Name(), ".json"); ok && !strings.HasSuffix(name, ".spare") {
			names = append(names, name)
		}
	}
	for _, name := range names {
		if _, err := client.ReadIdentity(a.IdentityPath(name)); err == nil {
			return name
		}
	}
	return cli.LocalOperator
}

// upgradeLocal restarts the local node with this program, and switches its version if a key here can.
func (a *app) upgradeLocal(cmd *cobra.Command, version uint64, ask bool) (err error) {
	if version > fsm.Version {
		return cli.Usage("VERSION is %d, and this program supports at most %d", version, fsm.Version)
	}
	dry, _ := cmd.Flags().GetBool("dry-run") // withPreview has declared it
	out := LocalUpgrade{Restarted: !dry, Latest: fsm.Version}
	operator, named := cli.LocalOperator, cmd.Flags().Changed("as")
	if named {
		operator = a.Cfg.As
	} else {
		a.Cfg.As = a.localReader()
	}
	if _, err := a.Me(); err != nil { // before anything is stopped
		return err
	}
	if !dry {
		if _, err := a.StopLocal(cmd.Context()); err != nil {
			return err
		}
	}
	if err := a.StartLocal(cmd.Context()); err != nil {
		return err
	}
	if out.From, err = a.localVersion(cmd, !dry); err != nil {
		return err
	}
	out.Version = out.From
	inBrowser := !cli.Exists(a.IdentityPath(cli.LocalOperator))
	if me, err := a.Me(); err == nil && me.ID == cli.LocalOperator { // its key is kept elsewhere
		inBrowser = false
	}
	var lacksScope bool
	if inBrowser && out.From < version {
		err = a.Call(cmd, func(ctx context.Context, c *client.Client) (err error) {
			lacksScope, err = PredatesScope(ctx, c, ScopeUpgrade)
			return err
		})
	}
	var next string
	switch {
	case err != nil, out.From >= version:
	case lacksScope:
		next = "It keeps working at this version. Its keys are only in a browser that was signed in without the power to switch it."
	case inBrowser:
		out.Confirm = a.LocalDevicesPage()
		next = fmt.Sprintf("To switch to version %d, open this page in your signed-in browser, and press Upgrade:\n\n%s",
			fsm.Version, out.Confirm)
	case dry:
		next = fmt.Sprintf("It then switches to version %d, which cannot be undone.", version)
	case ask && !a.agreesToSwitch(cmd, out.From, version):
		next = "Run the command again to switch."
	default:
		a.Cfg.As = operator
		err = a.Call(cmd, func(ctx context.Context, c *client.Client) error {
			answer, _, err := client.Do(ctx, c, membership.KindUpgrade, membership.Upgrade{Version: version})
			if answer.Done {
				out.Version = version
			} else {
				next = fmt.Sprintf("The switch to version %d waits for other operators or nodes.", version)
			}
			return err
		})
	}
	if err != nil {
		return err
	}
	return a.Show(out, func(w io.Writer) {
		fmt.Fprintf(w, "The local node %shas state-machine version %d.\n", cli.Yes(!dry, "runs this program, and "), out.Version)
		fmt.Fprintln(w, cmp.Or(cli.Yes(dry, "Without --dry-run, it is restarted with this program."), "It has been restarted."))
		if next != "" {
			fmt.Fprintln(w, next)
		}
	})
}

func (a *app) agreesToSwitch(cmd *cobra.Command, from, to uint64) bool {
	question := fmt.Sprintf("Switch from state-machine version %d to %d? That cannot be undone. [y/N] ", from, to)
	typed, _ := a.Prompt(cmd.Context(), question) // an interruption is a no
	yes, _ := input.Bool(typed)
	return yes
}

// localVersion returns the version in force. After a restart, it first waits until the node has announced this program's.
func (a *app) localVersion(cmd *cobra.Command, restarted bool) (version uint64, _ error) {
	announced := func(m membership.Node) bool { return m.Speaks >= fsm.Version }
	err := a.Call(cmd, func(ctx context.Context, c *client.Client) error {
		for {
			roster, err := client.Query(ctx, c, membership.QueryMembers, membership.None{})
			if err != nil {
				return err
			}
			version, err = c.Version(ctx)
			if err != nil || !restarted || version >= fsm.Version || slices.ContainsFunc(roster.Members, announced) {
				return err
			}
			if err := sleep.For(ctx, 50*time.Millisecond); err != nil {
				return err
			}
		}
	})
	return version, err
}
