package clustercmd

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
	"sync"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/time/rate"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/interrupt"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/raftpath"
)

func (a *app) runCommand() *cobra.Command {
	var invitation, genesis string
	var yes bool
	cmd := &cobra.Command{
		Use:   "run",
		Short: "Run a node from its data directory",
		Long: `Run a node from its data directory until it receives SIGINT or SIGTERM.

With --join, the node first joins a cluster with an invitation, unless it has already
joined. The same command line therefore works for every start, even after the
invitation's file has been deleted or replaced.

With --genesis, it first founds a cluster, unless it has. It shows the genesis, and asks
before it signs as the node's operator. It then waits for the other founders' nodes to
send their signatures, and sets itself up as "init --genesis" does. The signed genesis
is genesis.json in the data directory.

On SIGHUP, the node reloads its TLS certificate and log_level, and logs which other
settings have changed and need a restart.`,
		Example: "  deliberd run\n  deliberd run --data /var/lib/deliberd --join @invitation.txt",
		Args:    cli.Args(),

		Annotations: map[string]string{cli.OwnWarnings: "yes"},
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := a.Cfg.CheckNode(); err != nil {
				return err
			}
			if genesis != "" && invitation != "" {
				return cli.Usage("give only one of --genesis and --join")
			}
			if genesis != "" {
				if err := a.found(cmd, genesis, yes); err != nil {
					return err
				}
			}
			if invitation != "" {
				if err := a.checkPorts(); err != nil { // before the invitation is spent
					return err
				}
				if err := a.join(cmd.Context(), invitation, true); err != nil {
					return err
				}
			}
			return a.runNode(cmd)
		},
	}
	cmd.Flags().StringVar(&invitation, "join", "", "invitation to join with: the invitation line, @FILE, or - for standard input")
	cmd.Flags().StringVar(&genesis, "genesis", "", "genesis file to sign, and to found the cluster with")
	cmd.Flags().BoolVar(&yes, "yes", false, "sign the genesis without asking; required outside a terminal")
	a.NodeFlags(cmd.Flags())
	return cmd
}

// nodeConfig is what the settings mean to package node.
func (a *app) nodeConfig() node.Config {
	log := a.Logger()
	var networks []netip.Prefix
	for _, text := range a.Cfg.WebhookNets {
		networks = append(networks, netip.MustParsePrefix(text)) // settings.check has read it
	}
	return node.Config{
		Rooms: a.Cfg.CheckedRooms(), Dir: a.Cfg.Data, Listen: a.Cfg.Listen, Announce: a.Cfg.Announce, Peers: a.Cfg.Peers, HTTP: a.Cfg.HTTP,
		TLSCert: a.Cfg.TLSCert, TLSKey: a.Cfg.TLSKey, InsecureHTTP: a.Cfg.InsecureHTTP, PublicURL: a.Cfg.PublicURL, PrivateAgents: a.Cfg.PrivateAgents, StewardURL: a.Cfg.StewardURL, CoalitionStart: a.Cfg.GoalAccess, ToolActivity: a.Cfg.ToolActivity, SearchURL: a.Cfg.SearchURL, WebhookNetworks: networks, HTTPNames: a.Cfg.HTTPNames, PublicMetrics: a.Cfg.PublicMetrics, Logger: log,
		Timing: a.Cfg.Timing(), OnProgress: progressLog(log), SSOURL: a.Cfg.SSOURL,
	}
}

func (a *app) runNode(cmd *cobra.Command) error {
	ctx := cmd.Context()
	if a.Cfg.Autostart {
		release, err := a.LocalNode().Claim(ctx)
		if err != nil {
			return err
		}
		defer release()
	}
	cfg := a.nodeConfig()
	for _, warning := range a.nodeWarnings() {
		cfg.Logger.Warn(warning)
	}
	defer interrupt.CleansUp("stopping the node")()
	n, err := node.Start(ctx, cfg)
	if ctx.Err() != nil && errors.Is(err, context.Canceled) { // while a migration waits
		cfg.Logger.Info("stopped")
		return nil
	}
	if err != nil {
		return err
	}
	if a.Cfg.Autostart {
		release, err := a.LocalNode().Ready(ctx)
		if err != nil {
			return errors.Join(err, n.Close())
		}
		defer release()
	}
	started := map[string]any{"node_id": n.ID(), "cluster_id": n.Cluster(), "http": n.URL(), "addrs": n.Addrs()}
	err = a.Show(started, func(w io.Writer) {
		cli.Facts(w, "node", n.ID(), "cluster", n.Cluster(), "http", n.URL(), "listening", strings.Join(n.Addrs(), ", "))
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
		running, stop := context.WithCancel(ctx)
		var spare sync.WaitGroup
		spare.Go(func() { registerSpare(running, n, a.IdentityPath(a.Cfg.As), cfg.Logger) })
		err = n.Wait(ctx)
		stop()
		spare.Wait()
	}
	if err = errors.Join(err, n.Close()); err == nil {
		cfg.Logger.Info("stopped")
	}
	return err
}

// reload takes the log level from the configuration again and the certificate
// from its files, and names the settings that have changed and need a restart.
func (a *app) reload(cmd *cobra.Command, log *slog.Logger, certificate func() error) {
	again := &app{&cli.App{Flags: a.Flags, Config: a.Config, ConfigMayLack: a.ConfigMayLack}}
	err := again.Load(cmd)
	if err == nil {
		a.Level.Set(cli.LogLevels[again.Cfg.LogLevel])
		err = certificate()
	}
	if err != nil {
		log.Error("reload: the old settings stay", "err", err)
		return
	}
	log.Info("reloaded the TLS certificate and the log level", "log_level", a.Level.Level())
	if late := needRestart(&a.Cfg, &again.Cfg); len(late) > 0 {
		log.Warn("changed settings that hold after a restart only", "settings", strings.Join(late, ", "))
	}
}

// needRestart lists the node's settings that differ in another configuration
// and are read at the start only.
func needRestart(s, other *cli.Settings) (keys []string) {
	for _, k := range cli.Knobs {
		if k.Key != "log_level" && !slices.Contains(cli.ClientKnobs, k.Key) && cli.YAMLValue(k.At(s)) != cli.YAMLValue(k.At(other)) {
			keys = append(keys, k.Key)
		}
	}
	return keys
}

func (a *app) joinCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:         "join INVITATION [DIR]",
		Annotations: map[string]string{cli.MethodNote: string(membership.KindJoin)},
		Short:       "Join a cluster with an invitation",
		Long: `Join a cluster. INVITATION is the invitation line, @FILE, or - for standard input.

The command generates the node's keys in DIR (default: the current directory), proves
to a member that it holds the invitation, and writes deliberd.yaml if there is none.
The invitation's secret never leaves this machine. It is safe to run the command again.

If another operator made the invitation for you, the command confirms the node with your
operator key, if --as names it or the keys directory has it. See "operator confirm".`,
		Example: "  deliberd join @invitation.txt node5 && deliberd run --config node5/deliberd.yaml",
		Args:    cli.Maybe("INVITATION", "DIR"),

		PersistentPreRunE: a.LoadIn(1),
		RunE: func(cmd *cobra.Command, given []string) error {
			if err := a.Cfg.CheckNode(); err != nil {
				return err
			}
			if err := a.choosePorts(); err != nil {
				return err
			}
			again := a.isFounded()
			if err := a.join(cmd.Context(), given[0], false); err != nil {
				return err
			}
			return a.joined(again)
		},
	}
	a.NodeFlags(cmd.Flags())
	return cmd
}

// join uses an invitation, unless the node is a member: then only an invitation to
// another cluster, or the node's removal, is an error. A node that is starting hears of its removal
// from enough voters, so no single one is asked about an unused invitation.
func (a *app) join(ctx context.Context, text string, starting bool) error {
	cfg := a.nodeConfig()
	g, founder, member := a.membership()
	inv, err := a.readInvitation(text)
	if err != nil && member {
		cfg.Logger.Info("this node is a member already, and needs no invitation", "invitation", cli.Describe(err).Message)
		return nil
	}
	if err != nil {
		return err
	}
	limited, cancel := context.WithTimeout(ctx, a.Timeout)
	defer cancel()
	var unconfirmedFor string
	if cfg.Announce = a.announced(); founder {
		err = inv.CheckGenesis(g.Hash())
	} else {
		unconfirmedFor, err = node.Redeem(limited, cfg, inv)
	}
	if err == nil && unconfirmedFor != "" {
		a.confirmJoined(ctx, cfg, inv, unconfirmedFor)
	}
	if founder && err == nil || member && err != nil && cli.Describe(err).Code == node.CodeFounded {
		if !starting {
			if err := node.CheckMember(limited, cfg, inv); err != nil {
				return err
			}
		}
		cfg.Logger.Warn("this node is a member already, so the invitation is unused; `deliberd invite withdraw` cancels it")
		return nil
	}
	return err
}

func (a *app) readInvitation(text string) (membership.Invitation, error) {
	text, err := a.TokenValue("the invitation", text)
	if err != nil {
		return membership.Invitation{}, err
	}
	return membership.ParseInvitation(text)
}

// membership reports whether the node has founded its cluster, and whether it has founded or
// joined it. A join writes peers.json last, so one that was interrupted is repeated.
func (a *app) membership() (g membership.Genesis, founder, member bool) {
	g, err := node.LoadGenesis(a.Cfg.Data)
	if err != nil {
		return g, false, false
	}
	keys, err := node.LoadKeys(a.Cfg.Data)
	if err != nil {
		return g, false, false
	}
	founder = slices.ContainsFunc(g.Voters, func(v membership.Voter) bool { return v.Node == keys.ID() })
	return g, founder, founder || cli.Exists(filepath.Join(a.Cfg.Data, "peers.json"))
}

func (a *app) joined(again bool) error {
	g, err := node.LoadGenesis(a.Cfg.Data)
	if err != nil {
		return err
	}
	keys, err := node.LoadKeys(a.Cfg.Data)
	if err != nil {
		return err
	}
	out := Founded{ClusterID: g.Hash(), NodeID: keys.ID(), Unchanged: again}
	if _, err := a.describeNode(&out, a.Cfg); err != nil {
		return err
	}
	a.warnOfSetup(out)
	return a.Show(out, func(w io.Writer) {
		cli.Facts(w, "joined", out.ClusterID, "node", out.NodeID, "data", out.Data)
		fmt.Fprintf(w, "next: deliberd run --config %s\n", out.Config)
	})
}

// progressLog tells how a catch-up goes: its beginning, a line every ten
// seconds, and its end.
func progressLog(log *slog.Logger) func(raftpath.Progress) {
	var last time.Time                                       // raftpath reports one at a time
	lines := rate.NewLimiter(rate.Every(10*time.Second), 10) // a peer can end a catch-up with every beat
	return func(p raftpath.Progress) {
		switch {
		case !p.Done && time.Since(last) < 10*time.Second || !lines.Allow():
		case p.Done:
			last = time.Time{}
			log.Info("caught up", "from", p.From, "index", p.Index, "took", p.Elapsed)
		default:
			last = time.Now()
			log.Info("catching up", "from", p.From, "bytes", p.Bytes, "of", p.Of, "index", p.Index, "target", p.Target)
		}
	}
}
