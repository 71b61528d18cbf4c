package cli

import (
	"context"
	"net"
	"net/http"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/localnode"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/panel"
	"github.com/deliberd/deliberd/internal/sys/datahome"
	"github.com/deliberd/deliberd/machine"
)

// The identities of the local node.
const (
	LocalOperator = "operator"
	LocalGate     = "gate" // the requester
)

const startTime = 2 * time.Minute // a start may migrate the data directory

// LocalConfig is the configuration file of the node that gate init creates.
func LocalConfig() (string, error) {
	dir, ok := datahome.Dir("gate")
	if !ok {
		return "", machine.Refuse(panel.CodeNoDataDir, "set HOME or XDG_DATA_HOME, or name a directory with --dir", "there is no home directory to keep data in")
	}
	return filepath.Abs(filepath.Join(dir, "deliberd.yaml"))
}

// NamesCluster reports whether the loaded settings, or a key in the keys directory, point to a cluster.
func (a *App) NamesCluster(key string) bool {
	return Exists(a.ConfigPath()) || a.Cfg.Source["node"] != "" || a.Cfg.Source["keys"] != "" ||
		a.Cfg.As != "" && Exists(a.IdentityPath(a.Cfg.As)) || key != "" && Exists(a.IdentityPath(key))
}

// LoadOrLocal is load, but where nothing names a cluster it uses the node of gate init, if there is one.
func (a *App) LoadOrLocal(cmd *cobra.Command, _ []string) error {
	key, _ := cmd.Flags().GetString("key") // only the gate has it
	if err := a.Load(cmd); err != nil || a.NamesCluster(key) {
		return err
	}
	if config, err := LocalConfig(); err == nil && Exists(config) {
		a.Config = config
		return a.Load(cmd)
	}
	return nil
}

// OrLocal makes a command and its subcommands fall back to the team that this account has joined, or else to the
// node of gate init. They act as a person, so an identity whose key only that node has keeps them there.
func (a *App) OrLocal(cmd *cobra.Command) *cobra.Command {
	cmd.PersistentPreRunE = func(cmd *cobra.Command, _ []string) error {
		return a.LoadTeamUnless(cmd, func() bool { return Exists(a.IdentityPath(a.Cfg.As)) })
	}
	return cmd
}

// OrLocalReader is [App.OrLocal] for commands that approve nothing. If the person's key is encrypted
// or only in a browser, they act as the requester. A team that this account has joined comes first.
func (a *App) OrLocalReader(cmd *cobra.Command) *cobra.Command {
	cmd.PersistentPreRunE = func(cmd *cobra.Command, _ []string) error {
		if joined, err := a.LoadTeam(cmd); joined || err != nil {
			return err
		}
		err := a.LoadOrLocal(cmd, nil)
		if _, unread := client.ReadIdentity(a.IdentityPath(a.Cfg.As)); unread != nil && a.Cfg.Autostart && a.Cfg.Source["as"] == a.ConfigPath() {
			a.Cfg.As = LocalGate
		}
		return err
	}
	return cmd
}

func (a *App) LocalNode() localnode.Node { return localnode.Node{Config: a.ConfigPath()} }

// autostarting makes a client start the node whenever it cannot connect to it.
func (a *App) autostarting() client.Option {
	transport, dial := http.DefaultTransport.(*http.Transport).Clone(), new(net.Dialer).DialContext
	transport.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		if err == nil || ctx.Err() != nil || address != a.Cfg.HTTP {
			return conn, err
		}
		if err := a.StartLocal(ctx); err != nil {
			return nil, err
		}
		return dial(ctx, network, address)
	}
	return client.WithHTTP(&http.Client{Transport: transport})
}

// LocalDevicesPage is the console's page on which a browser with scopes acts for the operator.
func (a *App) LocalDevicesPage() string { return ConsoleAddress(a.Cfg.Node[0]) + "/#/devices" }

// StopLocal ends the local node, and reports whether it was running.
func (a *App) StopLocal(ctx context.Context) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, a.Timeout)
	defer cancel()
	return a.LocalNode().Stop(ctx)
}

func (a *App) StartLocal(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, startTime)
	defer cancel()
	return a.LocalNode().Start(ctx)
}
