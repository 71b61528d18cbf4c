package clustercmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/demo"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
)

// devOptions are the flags of deliberd dev.
type devOptions struct {
	nodes      int
	dir, http  string
	demo, exit bool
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

With --demo, example agents run and narrate two Deliberatic rounds (one with a
clear winner, one contested), an ACP proposal, an Agora round and a Coalition.
With --exit, the cluster then stops. Otherwise it keeps running until interrupted,
and you can use the agents' keys with other commands.

With --byzantine, which needs a program built with -tags byzantine, the leader
attacks the cluster for as long as it runs. The demo then shows the attack, the
recovery, a contested round and the proofs.`,
		Example: "  deliberd dev --demo --exit\n  deliberd dev --nodes 4 --dir mycluster\n  deliberd dev kill 2 --dir mycluster",
		Args:    cli.Args(),
		RunE:    func(cmd *cobra.Command, _ []string) error { return a.dev(cmd.Context(), o) },
	}
	f := cmd.Flags()
	f.IntVar(&o.nodes, "nodes", 4, "number of nodes")
	f.StringVar(&o.dir, "dir", "", "data directory (default "+cli.DevDir+"; a temporary directory with --exit or --a2a-tck)")
	f.StringVar(&o.http, "http", "127.0.0.1:7700", "HTTP listen address of the first node; the others use the following ports, or any free ports if the port is 0")
	f.BoolVar(&o.demo, "demo", false, "run and narrate example decisions")
	f.BoolVar(&o.exit, "exit", false, "exit after the demo instead of serving requests")
	f.BoolVar(&o.testKit, "a2a-tck", false, "answer unauthenticated A2A calls as the A2A test kit (TCK) expects; loopback addresses only")
	f.StringVar(&o.byzantine, "byzantine", "", "attack that the leader carries out, such as fork or censor; test build only")
	cmd.AddCommand(a.devKillCommand(), a.devHealCommand())
	return cmd
}

// dev runs the cluster until it is told to stop, or the demo is over.
func (a *app) dev(ctx context.Context, o devOptions) (err error) {
	if o.nodes < 1 || o.nodes > membership.MaxVoters {
		return &cli.UsageError{Message: fmt.Sprintf("--nodes is %d; a cluster has 1 to %d nodes", o.nodes, membership.MaxVoters), Fix: "add --nodes 4"}
	}
	if err := o.checkAttack(); err != nil {
		return err
	}
	if o.dir == "" && (o.exit || o.testKit) {
		if o.dir, err = os.MkdirTemp("", "deliberd-dev-"); err != nil {
			return err
		}
		defer os.RemoveAll(o.dir)
	} else if o.dir == "" {
		o.dir = cli.DevDir
	}
	log := slog.New(slog.NewTextHandler(a.Err, &slog.HandlerOptions{Level: slog.LevelError}))
	if o.demo && o.byzantine != "" {
		log = slog.New(slog.DiscardHandler) // the demo tells what the nodes would log of the attack
	}
	starting, cancel := context.WithTimeout(ctx, a.Timeout)
	defer cancel()
	c, err := embedded.Start(starting, embedded.Config{Nodes: o.nodes, Dir: o.dir, HTTP: o.http, Logger: log,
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
func (a *app) devPlay(ctx context.Context, c *embedded.Cluster, o devOptions) error {
	told := a.Out
	if a.JSON {
		told = io.Discard
	}
	fmt.Fprintf(told, "%d nodes agree on a leader:\n", c.Len())
	for i := range c.Len() {
		mark := ""
		if i == c.Leader(ctx) {
			mark = " (leads)"
		}
		fmt.Fprintf(told, "  node %d  %s  %s%s\n", i+1, c.Node(i).ID(), c.Node(i).URL(), mark)
	}
	ctx, cancel := context.WithTimeout(ctx, 2*a.Timeout)
	defer cancel()
	members, err := devMembers(ctx, c)
	if err != nil {
		return err
	}
	attack := demo.Attack{Name: o.byzantine, Start: func(n *node.Node) { startAttack(n, o.byzantine) }}
	var report any
	switch {
	case o.demo && o.byzantine != "":
		report, err = demo.PlayAttack(ctx, c, members, attack, told)
	case o.demo:
		report, err = demo.Play(ctx, c, members, told)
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
	return a.Show(report, nil)
}

// devMembers are the demo's agents: from their key files, or registered anew.
func devMembers(ctx context.Context, c *embedded.Cluster) (map[string]*client.Identity, error) {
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
	for name, id := range members {
		if !known[name] {
			if err := id.Create(filepath.Join(c.KeysDir(), name+".json")); err != nil {
				return nil, err
			}
		}
	}
	return members, nil
}

// devServe leaves a configuration that finds the cluster and the keys, says
// what to try next, and takes kill and heal until ctx ends.
func (a *app) devServe(ctx context.Context, c *embedded.Cluster, o devOptions) error {
	dir, err := filepath.Abs(o.dir)
	if err != nil {
		return err
	}
	if !a.JSON && o.byzantine == "" { // under attack, the link could take as long as a reset
		a.devConsole(ctx, c)
	}
	config := filepath.Join(dir, "deliberd.yaml")
	text := fmt.Sprintf("# Written by deliberd dev: client settings for this cluster.\nnode: [%s]\ndata: .\nkeys: keys\nas: ada\n", strings.Join(c.URLs(), ", "))
	if err := os.WriteFile(config, []byte(text), 0o600); err != nil {
		return err
	}
	if !a.JSON {
		fmt.Fprintf(a.Out, "\nkeys of the operator and the agents: %s\ntry next:\n  deliberd --config %s round list\n  deliberd dev kill 2 --dir %s\nstop with interrupt\n", c.KeysDir(), config, dir)
	}
	return devListen(ctx, dir, c)
}

// devPerson is the human among the demo's principals.
const devPerson = "kim"

// devConsole prints a sign-in link. The cluster is useful without one, so a failure only warns.
func (a *app) devConsole(ctx context.Context, c *embedded.Cluster) {
	ctx, cancel := context.WithTimeout(ctx, a.Timeout)
	defer cancel()
	var link SignInLink
	operator, err := c.Client(c.Operator())
	if err == nil {
		link, err = ConsoleLink(ctx, operator, c.Node(0).URL(), devPerson, time.Hour)
	}
	if err != nil {
		fmt.Fprintf(a.Err, "no link to the console (%v); try `deliberd console --as %s` later\n", err, devPerson)
		return
	}
	fmt.Fprintf(a.Out, "\nconsole, as %s (the link works once, within an hour):\n  %s\n", devPerson, link.URL)
}
