package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/netip"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/raftpath"
)

func (a *app) runCommand() *cobra.Command {
	var invitation string
	cmd := &cobra.Command{
		Use:   "run",
		Short: "Run a node from its data directory",
		Long: `Run a node from its data directory until it receives SIGINT or SIGTERM.

With --join, the node first joins a cluster with an invitation, unless it has already
joined. The same command line therefore works for every start, even after the
invitation's file has been deleted or replaced.

On SIGHUP, the node reloads its TLS certificate and log_level, and logs which other
settings have changed and need a restart.`,
		Example: "  deliberd run\n  deliberd run --data /var/lib/deliberd --join @invitation.txt",
		Args:    args(),

		Annotations: map[string]string{ownWarnings: "yes"},
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := a.cfg.checkNode(); err != nil {
				return err
			}
			if invitation != "" {
				if err := a.checkPorts(); err != nil { // before the invitation is spent
					return err
				}
				if err := a.join(cmd.Context(), invitation); err != nil {
					return err
				}
			}
			return a.runNode(cmd)
		},
	}
	cmd.Flags().StringVar(&invitation, "join", "", "invitation to join with: the invitation line, @FILE, or - for standard input")
	a.nodeFlags(cmd.Flags())
	return cmd
}

// nodeConfig is what the settings mean to package node.
func (a *app) nodeConfig() node.Config {
	log := a.logger()
	var networks []netip.Prefix
	for _, text := range a.cfg.WebhookNets {
		networks = append(networks, netip.MustParsePrefix(text)) // settings.check has read it
	}
	return node.Config{
		Rooms: a.cfg.checkedRooms(), Dir: a.cfg.Data, Listen: a.cfg.Listen, Announce: a.cfg.Announce, Peers: a.cfg.Peers, HTTP: a.cfg.HTTP,
		TLSCert: a.cfg.TLSCert, TLSKey: a.cfg.TLSKey, InsecureHTTP: a.cfg.InsecureHTTP, PublicURL: a.cfg.PublicURL, PrivateAgents: a.cfg.PrivateAgents, StewardURL: a.cfg.StewardURL, CoalitionStart: a.cfg.GoalAccess, ToolActivity: a.cfg.ToolActivity, SearchURL: a.cfg.SearchURL, WebhookNetworks: networks, HTTPNames: a.cfg.HTTPNames, PublicMetrics: a.cfg.PublicMetrics, Logger: log,
		Timing: a.cfg.timing(), OnProgress: progressLog(log),
	}
}

func (a *app) runNode(cmd *cobra.Command) error {
	ctx := cmd.Context()
	if a.cfg.Autostart {
		release, err := a.localNode().Claim(ctx)
		if err != nil {
			return err
		}
		defer release()
	}
	cfg := a.nodeConfig()
	for _, warning := range a.nodeWarnings() {
		cfg.Logger.Warn(warning)
	}
	n, err := node.Start(ctx, cfg)
	if ctx.Err() != nil && errors.Is(err, context.Canceled) { // while a migration waits
		cfg.Logger.Info("stopped")
		return nil
	}
	if err != nil {
		return err
	}
	if a.cfg.Autostart {
		release, err := a.localNode().Ready(ctx)
		if err != nil {
			return errors.Join(err, n.Close())
		}
		defer release()
	}
	started := map[string]any{"node_id": n.ID(), "cluster_id": n.Cluster(), "http": n.URL(), "addrs": n.Addrs()}
	err = a.show(started, func(w io.Writer) {
		facts(w, "node", n.ID(), "cluster", n.Cluster(), "http", n.URL(), "listening", strings.Join(n.Addrs(), ", "))
	})
	hangUps := make(chan os.Signal, 1)
	signal.Notify(hangUps, syscall.SIGHUP)
	defer signal.Stop(hangUps)
	go func() {
		for {
			select {
			case <-hangUps:
				a.reload(cmd, cfg.Logger, n.Reload)
			case <-ctx.Done():
				return
			}
		}
	}()
	if err == nil {
		err = n.Wait(ctx)
	}
	if err = errors.Join(err, n.Close()); err == nil {
		cfg.Logger.Info("stopped")
	}
	return err
}

// reload takes the log level from the configuration again and the certificate
// from its files, and names the settings that have changed and need a restart.
func (a *app) reload(cmd *cobra.Command, log *slog.Logger, certificate func() error) {
	again := &app{flags: a.flags, config: a.config, configMayLack: a.configMayLack}
	err := again.load(cmd)
	if err == nil {
		a.level.Set(logLevels[again.cfg.LogLevel])
		err = certificate()
	}
	if err != nil {
		log.Error("reload: the old settings stay", "err", err)
		return
	}
	log.Info("reloaded the TLS certificate and the log level", "log_level", a.level.Level())
	if late := a.cfg.needRestart(&again.cfg); len(late) > 0 {
		log.Warn("changed settings that hold after a restart only", "settings", strings.Join(late, ", "))
	}
}

// needRestart lists the node's settings that differ in another configuration
// and are read at the start only.
func (s *settings) needRestart(other *settings) (keys []string) {
	for _, k := range knobs {
		if k.key != "log_level" && !slices.Contains(clientKnobs, k.key) && yamlValue(k.at(s)) != yamlValue(k.at(other)) {
			keys = append(keys, k.key)
		}
	}
	return keys
}

func (a *app) joinCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:         "join INVITATION [DIR]",
		Annotations: map[string]string{methodNote: string(membership.KindJoin)},
		Short:       "Join a cluster with an invitation",
		Long: `Join a cluster. INVITATION is the invitation line, @FILE, or - for standard input.

The command generates the node's keys in DIR (default: the current directory), proves
to a member that it holds the invitation, and writes deliberd.yaml if there is none.
The invitation's secret never leaves this machine. It is safe to run the command again.`,
		Example: "  deliberd join @invitation.txt node5 && deliberd run --config node5/deliberd.yaml",
		Args:    maybe("INVITATION", "DIR"),

		PersistentPreRunE: a.loadIn(1),
		RunE: func(cmd *cobra.Command, given []string) error {
			if err := a.cfg.checkNode(); err != nil {
				return err
			}
			if err := a.choosePorts(); err != nil {
				return err
			}
			again := a.isFounded()
			if err := a.join(cmd.Context(), given[0]); err != nil {
				return err
			}
			return a.joined(again)
		},
	}
	a.nodeFlags(cmd.Flags())
	return cmd
}

// join uses an invitation, unless the node is a member: then only an invitation to
// another cluster, or the node's removal, is an error.
func (a *app) join(ctx context.Context, text string) error {
	cfg := a.nodeConfig()
	g, founder, member := a.membership()
	inv, err := a.readInvitation(text)
	if err != nil && member {
		cfg.Logger.Info("this node is a member already, and needs no invitation", "invitation", describe(err).Message)
		return nil
	}
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, a.timeout)
	defer cancel()
	if cfg.Announce = a.announced(); founder {
		err = inv.CheckGenesis(g.Hash())
	} else {
		err = node.Join(ctx, cfg, inv)
	}
	if founder && err == nil || member && err != nil && describe(err).Code == node.CodeFounded {
		cfg.Logger.Warn("this node is a member already, so the invitation is unused; `deliberd invite withdraw` cancels it")
		return nil
	}
	return err
}

func (a *app) readInvitation(text string) (membership.Invitation, error) {
	text, err := a.tokenValue("the invitation", text)
	if err != nil {
		return membership.Invitation{}, err
	}
	return membership.ParseInvitation(text)
}

// membership reports whether the node has founded its cluster, and whether it has founded or
// joined it. A join writes peers.json last, so one that was interrupted is repeated.
func (a *app) membership() (g membership.Genesis, founder, member bool) {
	g, err := node.LoadGenesis(a.cfg.Data)
	if err != nil {
		return g, false, false
	}
	keys, err := node.LoadKeys(a.cfg.Data)
	if err != nil {
		return g, false, false
	}
	founder = slices.ContainsFunc(g.Voters, func(v membership.Voter) bool { return v.Node == keys.ID() })
	return g, founder, founder || exists(filepath.Join(a.cfg.Data, "peers.json"))
}

func (a *app) joined(again bool) error {
	g, err := node.LoadGenesis(a.cfg.Data)
	if err != nil {
		return err
	}
	keys, err := node.LoadKeys(a.cfg.Data)
	if err != nil {
		return err
	}
	out := founded{ClusterID: g.Hash(), NodeID: keys.ID(), Unchanged: again}
	if _, err := a.describeNode(&out, a.cfg); err != nil {
		return err
	}
	a.warnOfSetup(out)
	return a.show(out, func(w io.Writer) {
		facts(w, "joined", out.ClusterID, "node", out.NodeID, "data", out.Data)
		fmt.Fprintf(w, "next: deliberd run --config %s\n", out.Config)
	})
}

// pinIdentity remembers the cluster in an identity file that does not name one yet.
func pinIdentity(path, cluster string) error {
	id, err := client.ReadIdentity(path)
	if err != nil || id.Cluster != "" {
		return err
	}
	id.Cluster = cluster
	return id.Replace(path)
}

// progressLog tells how a catch-up goes: its beginning, a line every ten
// seconds, and its end.
func progressLog(log *slog.Logger) func(raftpath.Progress) {
	var last time.Time // raftpath reports one at a time
	return func(p raftpath.Progress) {
		switch {
		case p.Done:
			last = time.Time{}
			log.Info("caught up", "from", p.From, "index", p.Index, "took", p.Elapsed)
		case time.Since(last) >= 10*time.Second:
			last = time.Now()
			log.Info("catching up", "from", p.From, "bytes", p.Bytes, "of", p.Of, "index", p.Index, "target", p.Target)
		}
	}
}
