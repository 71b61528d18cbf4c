package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/localnode"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/panel"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node"
)

const (
	localOperator = "operator"
	localGate     = "gate"
	// The first port that the local node tries. It keeps the one it gets, because a browser's
	// key belongs to one origin.
	localPort = 7680
	startTime = 2 * time.Minute // a start may migrate the data directory
)

// localConfig is the configuration file of the node that gate init creates.
func localConfig() (string, error) {
	dir, ok := localnode.Dir("gate")
	if !ok {
		return "", machine.Refuse(panel.CodeNoDataDir, "set HOME or XDG_DATA_HOME, or name a directory with --dir", "there is no home directory to keep data in")
	}
	return filepath.Abs(filepath.Join(dir, "deliberd.yaml"))
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

// namesCluster reports whether the loaded settings, or a key in the keys directory, point to a cluster.
func (a *app) namesCluster(key string) bool {
	return exists(a.configPath()) || a.cfg.source["node"] != "" || a.cfg.source["keys"] != "" ||
		a.cfg.As != "" && exists(a.identityPath(a.cfg.As)) || key != "" && exists(a.identityPath(key))
}

// loadOrLocal is load, but where nothing names a cluster it uses the node of gate init, if there is one.
func (a *app) loadOrLocal(cmd *cobra.Command, _ []string) error {
	key, _ := cmd.Flags().GetString("key") // only the gate has it
	if err := a.load(cmd); err != nil || a.namesCluster(key) {
		return err
	}
	if config, err := localConfig(); err == nil && exists(config) {
		a.config = config
		return a.load(cmd)
	}
	return nil
}

// orLocal makes a command and its subcommands fall back to the node of gate init.
func (a *app) orLocal(cmd *cobra.Command) *cobra.Command {
	cmd.PersistentPreRunE = a.loadOrLocal
	return cmd
}

func (a *app) localNode() localnode.Node { return localnode.Node{Config: a.configPath()} }

// autostarting makes a client start the node whenever it cannot connect to it.
func (a *app) autostarting() client.Option {
	transport, dial := http.DefaultTransport.(*http.Transport).Clone(), new(net.Dialer).DialContext
	transport.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		if err == nil || ctx.Err() != nil || address != a.cfg.HTTP {
			return conn, err
		}
		if err := a.startLocal(ctx); err != nil {
			return nil, err
		}
		return dial(ctx, network, address)
	}
	return client.WithHTTP(&http.Client{Transport: transport})
}

func (a *app) startLocal(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, startTime)
	defer cancel()
	return a.localNode().Start(ctx)
}

// foundLocal creates what is missing of the local node. The configuration comes last, so the
// next run completes one that was interrupted.
func (a *app) foundLocal(person string) (err error) {
	if exists(a.configPath()) {
		return nil
	}
	a.cfg.Listen = []string{"/ip4/127.0.0.1/tcp/0"}
	if a.cfg.HTTP, err = a.freeHTTP(); err != nil {
		return err
	}
	if g, err := node.LoadGenesis(a.cfg.Data); err == nil {
		if err := pinIdentity(a.identityPath(localOperator), g.Hash()); err != nil {
			return err
		}
	} else if _, err := a.initAlone(localOperator, "deliberd gate"); err != nil {
		return err
	}
	file := a.cfg
	file.As, file.Autostart, file.LogLevel = person, true, "warn"
	_, err = a.describeNode(&founded{}, file)
	return err
}

// freeHTTP is the configured address, or else the first free one from localPort.
func (a *app) freeHTTP() (string, error) {
	if a.cfg.source["http"] != "" {
		if _, port, _ := net.SplitHostPort(a.cfg.HTTP); port == "0" || port == "" {
			return "", usage("--http is %q; the local node needs a fixed port", a.cfg.HTTP)
		}
		return a.cfg.HTTP, cmp.Or(a.cfg.checkNode(), a.checkPorts())
	}
	var err error
	for port := localPort; port < localPort+20; port++ {
		a.cfg.HTTP = fmt.Sprintf("127.0.0.1:%d", port)
		if err = a.checkPorts(); err == nil {
			break
		}
	}
	return a.cfg.HTTP, err
}

func (a *app) gateStopCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "stop",
		Short: "Stop the local node that gate init has started",
		Long: `Stop the local node that "gate init" has started. Its data is kept, and it starts again
when a gate or a command needs it.`,
		Example: "  deliberd gate stop",
		Args:    args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if !a.cfg.Autostart {
				return &usageError{"there is no local node: the configuration does not set autostart", "`deliberd gate init` creates one; name its deliberd.yaml with --config"}
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), a.timeout)
			defer cancel()
			stopped, err := a.localNode().Stop(ctx)
			if err != nil {
				return err
			}
			return a.show(map[string]bool{"stopped": stopped}, func(w io.Writer) {
				fmt.Fprintln(w, map[bool]string{true: "stopped", false: "the local node is not running"}[stopped])
			})
		},
	}
}
