package clustercmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/interrupt"
	"github.com/deliberd/deliberd/internal/base/plainjson"
	"github.com/deliberd/deliberd/internal/demo"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
)

// devOptions are the flags of deliberd dev.
type devOptions struct {
	nodes      int
	dir, http  string
	demo, exit bool
	detach     bool
	testKit    bool
	byzantine  string
}

// The attacks of the test build, and how a node begins one. Other builds have none.
var (
	devAttacks  []string
	startAttack func(n *node.Node, name string)
)

func (a *app) devCommand() *cobra.Command {
	var o devOptions
	cmd := &cobra.Command{
		Use:   "dev",
		Short: "Run a development cluster in a single process",
		Long: `Run a development cluster in a single process, with real libp2p, Raft and disk
storage. All state is kept in its data directory, so a restart resumes where the
cluster stopped.

With --detach, the cluster runs in the background. The command returns when it is
ready, and "deliberd dev stop" stops it.

With --demo, an agent's call waits until two people approve it, a node forges the
record and is caught, and the true record is verified offline. Agents then decide a
clear round and a close one, which PBFT certifies. A reported outcome vindicates a
dissent and changes the ratings. An ACP proposal, an Agora round and a Coalition follow.
With --exit, the cluster then stops. Otherwise it keeps running until you stop it.

The keys directory has the operator, the agents ada, ben, cyd, dee and eve, and the
person kim. The demo adds the person lee.

With --byzantine, which needs a program built with -tags byzantine, the leader
attacks the cluster for as long as it runs. The demo then shows the attack, the
recovery, a contested round and the proofs.`,
		Example: "  deliberd dev --demo --exit\n  deliberd dev --detach --dir lab\n" +
			"  deliberd dev kill 2 --dir lab\n  deliberd dev stop --dir lab",
		Args: cli.Args(),

		PersistentPreRunE: a.loadDev,
		RunE:              func(cmd *cobra.Command, _ []string) error { return a.dev(cmd.Context(), o) },
	}
	f := cmd.Flags()
	f.IntVar(&o.nodes, "nodes", 4, "number of nodes")
	f.StringVar(&o.dir, "dir", "", "data directory (default "+cli.DevDir+"; a temporary directory with --exit, or with --a2a-tck in the foreground)")
	f.StringVar(&o.http, "http", "127.0.0.1:7700", "HTTP listen address of the first node; the others use the following ports, or any free ports if the port is 0")
	f.BoolVar(&o.demo, "demo", false, "run and narrate example decisions")
	f.BoolVar(&o.exit, "exit", false, "exit after the demo instead of serving requests")
	f.BoolVar(&o.detach, "detach", false, "run in the background, and return when the cluster is ready")
	f.BoolVar(&o.testKit, "a2a-tck", false, "answer unauthenticated A2A calls as the A2A test kit (TCK) expects; loopback addresses only")
	f.StringVar(&o.byzantine, "byzantine", "", "attack that the leader carries out, such as fork or censor; test build only")
	cmd.AddCommand(a.devStopCommand(), a.devKillCommand(), a.devHealCommand())
	return cmd
}

// loadDev accepts that the settings name the file that the cluster is about to write, as they
// do when DELIBERD_CONFIG is still set from an earlier cluster.
func (a *app) loadDev(cmd *cobra.Command, _ []string) error {
	dir, _ := cmd.Flags().GetString("dir") // dev and its subcommands have the flag
	own, err := filepath.Abs(filepath.Join(cmp.Or(dir, cli.DevDir), "deliberd.yaml"))
	if named, _ := filepath.Abs(a.ConfigPath()); err == nil && named == own {
		a.Config, a.ConfigMayLack = a.ConfigPath(), true
	}
	return a.Load(cmd)
}

// dev runs the cluster until it is told to stop, or the demo is over.
func (a *app) dev(ctx context.Context, o devOptions) (err error) {
	if o.nodes < 1 || o.nodes > membership.MaxVoters {
		return &cli.UsageError{Message: fmt.Sprintf("--nodes is %d; a cluster has 1 to %d nodes", o.nodes, membership.MaxVoters), Fix: "add --nodes 4"}
	}
	if err := o.checkAttack(); err != nil {
		return err
	}
	if o.detach && o.exit {
		return &cli.UsageError{Message: "--detach keeps the cluster running, and --exit stops it", Fix: "use only one of them"}
	}
	if o.detach {
		o.dir = cmp.Or(o.dir, cli.DevDir)
		return a.devDetach(ctx, o)
	}
	defer interrupt.CleansUp("stopping the cluster")()
	if o.dir == "" && (o.exit || o.testKit) {
		if o.dir, err = os.MkdirTemp("", "deliberd-dev-"); err != nil {
			return err
		}
		defer os.RemoveAll(o.dir)
	} else if o.dir == "" {
		o.dir = cli.DevDir
	}
	dir, err := filepath.Abs(o.dir)
	if err != nil {
		return fmt.Errorf("find the cluster's directory: %w", err)
	}
	if !o.exit || cli.Exists(dir) { // a start with --exit that fails leaves no directory behind
		release, err := devClaim(ctx, o.dir)
		if err != nil {
			return err
		}
		defer release()
	}
	log := slog.New(slog.NewTextHandler(a.Err, &slog.HandlerOptions{Level: slog.LevelError}))
	if o.demo && o.byzantine != "" {
		log = slog.New(slog.DiscardHandler) // the demo tells what the nodes would log of the attack
	}
	starting, cancel := context.WithTimeout(ctx, a.Timeout)
	defer cancel()
	c := &devCluster{dir: dir, attacked: o.byzantine != ""}
	c.Cluster, err = embedded.Start(starting, embedded.Config{Nodes: o.nodes, Dir: o.dir, HTTP: o.http, Logger: log,
		Tune: func(_ int, n *node.Config) {
			n.A2ATestKit, n.CoalitionStart, n.Rooms, n.SearchURL = o.testKit, a.Cfg.DevGoalAccess(), a.Cfg.CheckedRooms(), a.Cfg.SearchURL
		}})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	if o.testKit {
		if err := a.announceTestKit(ctx, c.Node(0).URL()); err != nil {
			return err
		}
	}
	if err := a.devPlay(ctx, c, o); err != nil || o.exit {
		return err
	}
	return a.devServe(ctx, c, o)
}

func (o devOptions) checkAttack() error {
	switch {
	case o.byzantine == "":
		return nil
	case devAttacks == nil:
		return &cli.UsageError{Message: "--byzantine needs the test build; this program has no attacks", Fix: "go run -tags byzantine ./cmd/deliberd dev --demo --byzantine " + o.byzantine}
	case !slices.Contains(devAttacks, o.byzantine):
		return &cli.UsageError{Message: fmt.Sprintf("there is no attack %.64q", o.byzantine), Fix: "use one of " + strings.Join(devAttacks, ", ")}
	case membership.Faults(o.nodes) == 0:
		return &cli.UsageError{Message: fmt.Sprintf("%d nodes tolerate no Byzantine voter", o.nodes), Fix: "add --nodes 4"}
	}
	return nil
}

// devPlay registers the agents and plays the demo if it is wanted.
func (a *app) devPlay(ctx context.Context, c *devCluster, o devOptions) error {
	told := io.Writer(&c.story)
	if !a.JSON {
		printDevNodes(a.Out, c.nodes(ctx))
		told = io.MultiWriter(a.Out, told)
	}
	ctx, cancel := context.WithTimeout(ctx, 2*a.Timeout)
	defer cancel()
	members, err := devMembers(ctx, c.Cluster, o.demo && o.byzantine == "")
	if err != nil {
		return err
	}
	attack := demo.Attack{Name: o.byzantine, Start: func(n *node.Node) { startAttack(n, o.byzantine) }}
	var report any
	switch {
	case o.demo && o.byzantine != "":
		report, err = demo.PlayAttack(ctx, c.Cluster, members, attack, told)
	case o.demo:
		report, err = demo.Play(ctx, c.Cluster, members, told)
	case o.byzantine != "":
		at := max(c.Leader(ctx), 0)
		attack.Start(c.Node(at))
		fmt.Fprintf(told, "node %d attacks: %s\n", at+1, o.byzantine)
		return nil
	default:
		return nil
	}
	if err != nil || !a.JSON {
		return err
	}
	c.report = plainjson.MustMarshal(report)
	return a.Show(c.report, nil)
}

// devMembers are the demo's agents: from their key files, or registered anew.
func devMembers(ctx context.Context, c *embedded.Cluster, withApprovers bool) (map[string]*client.Identity, error) {
	members := map[string]*client.Identity{}
	files, err := filepath.Glob(filepath.Join(c.KeysDir(), "*.json"))
	if err != nil {
		return nil, err
	}
	known := map[string]bool{}
	for _, file := range files {
		id, err := client.ReadIdentity(file)
		if err != nil {
			return nil, err
		}
		members[id.ID], known[id.ID] = id, true
	}
	if err := demo.Cast(ctx, c, members); err != nil {
		return nil, err
	}
	if withApprovers {
		if _, err := demo.CastApprovers(ctx, c, members); err != nil {
			return nil, err
		}
	}
	for name, id := range members {
		if !known[name] {
			if err := id.Create(filepath.Join(c.KeysDir(), name+".json")); err != nil {
				return nil, err
			}
		}
	}
	return members, nil
}

// devServe writes a configuration that finds the cluster and the keys, says what to try
// next, and serves the other dev commands until the cluster is to stop.
func (a *app) devServe(ctx context.Context, c *devCluster, o devOptions) error {
	l, err := devListen(o.dir)
	if err != nil {
		return err
	}
	defer l.Close()
	var info devInfo
	if !a.JSON {
		info = c.describe(ctx, a.Timeout)
	}
	text := fmt.Sprintf("# Written by deliberd dev: client settings for this cluster.\nnode: [%s]\ndata: .\nkeys: keys\nas: ada\n", strings.Join(c.URLs(), ", "))
	if err := os.WriteFile(c.config(), []byte(text), 0o600); err != nil {
		return fmt.Errorf("write the cluster's client settings: %w", err)
	}
	if !a.JSON {
		a.printDevUse(a.Out, info, o.dir)
		fmt.Fprintf(a.Out, "stop it with Ctrl-C, or with:\n  deliberd dev stop --dir %s\n", agentcall.Quote(o.dir))
	}
	release, err := devProcess(o.dir).Ready(ctx)
	if ctx.Err() != nil && err != nil {
		return nil // interrupted, which is how the cluster is stopped
	}
	if err != nil {
		return err
	}
	defer release()
	return a.devControl(ctx, l, c)
}
