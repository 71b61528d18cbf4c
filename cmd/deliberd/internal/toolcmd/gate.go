package toolcmd

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/interrupt"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/gate/transport"
	"github.com/deliberd/deliberd/internal/service/policycache"
)

// GateOptions are the flags of deliberd gate, and what follows "--".
type GateOptions struct {
	logPlaces []string // the possible defaults of stateDir for a policy in a repository, the best first

	Policy, url, audit, key string
	headers, command        []string
	workdir, secretsKey     string
	dryRun                  bool
	stateDir                string
	hold                    string         // names a starting policy of the hook
	trusted                 []string       // whose yes answers an agent's own prompt, under a policy in the cluster
	parsed                  *policy.Policy // instead of the file

	me *client.Identity // whose calls are queued for the activity log, once that is known

	source *policycache.Source // of a policy in the cluster, once it is opened
	cached string              // the path of its files, without their endings
}

func (a *app) gateCommand() *cobra.Command {
	o := &GateOptions{}
	cmd := &cobra.Command{
		Use:   "gate [flags] -- COMMAND...",
		Short: "Proxy an MCP server and hold tool calls until the cluster approves them",
		Long: `Run as a proxy for an MCP server. Configure the MCP client to start this command
instead of the server's. "gate init" sets everything up and prints that configuration.

A tool call that the policy selects waits for the cluster's decision. If approved, it
is forwarded once. Otherwise the client is told who objected and why. Example policy:

  server: files
  takeover: true
  rules:
    - tools: [read_*, list_*]
      then: allow
    - tools: [write_file]
      when: args.path.within("/srv/docs")
      agora: {voters: [ada, ben, cyd], approvals: 2}
    - tools: [move_file]
      acp: {domain: ops.files, human: true}
  otherwise: deny`,
		Example: `  deliberd gate --policy gate.yaml --as gate -- npx -y @modelcontextprotocol/server-filesystem /srv
  deliberd gate --policy gate.yaml --as gate --url https://tools.example/mcp --header 'Authorization: Bearer $TOKEN'`,
		Args:              o.beforeCommand(cli.Args()),
		Annotations:       map[string]string{cli.MethodNote: "gate.hold gate.release gate.consume gate.get"},
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error { return a.loadGate(cmd, o) },
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.serveGate(cmd.Context(), o, transport.Streams(a.In, cli.Unescaped(a.Out)))
		},
	}
	f := cmd.PersistentFlags()
	f.StringVar(&o.Policy, "policy", "gate.yaml", "policy file, or domain:NAME for the one in a domain's record; it says which calls are allowed and who decides on the others")
	f.StringVar(&o.key, "key", "", "identity that proposes the calls: an identity file, or a name in the keys directory (default: --as)")
	f.StringVar(&o.url, "url", "", "URL of a Streamable HTTP MCP server, instead of COMMAND")
	f.StringArrayVar(&o.headers, "header", nil, "HTTP header for --url, as 'Name: value'; $VARIABLES are expanded from the environment (repeatable)")
	f.StringVar(&o.workdir, "workdir", "", "working directory of COMMAND (default: the current directory)")
	o.stateFlags(f)
	f.StringVar(&o.secretsKey, "secrets-key", "", "key file for the HMACs of secret arguments, created if missing (default: NAME.secrets.key next to the identity file)")
	f.BoolVar(&o.dryRun, "dry-run", false, "report what would happen to each call, without proposing or forwarding it")
	cmd.AddCommand(a.gateInitCommand(o), a.gateCheckCommand(o), a.gateCallCommand(o), a.stopCommand())
	return cmd
}

// loadGate loads the settings. With a local node or a team, the identity and the policy default to
// those of gate init.
func (a *app) loadGate(cmd *cobra.Command, o *GateOptions) error {
	err := a.LoadTeamUnless(cmd, func() bool { return a.hasGate(o) })
	a.defaultRequester(o)
	if err == nil && a.keepsPolicies() && !cmd.Flags().Changed("policy") {
		o.Policy = cmp.Or(a.localPolicy(o), o.Policy)
	}
	return err
}

// hasGate reports whether a gate has a policy for the local node: that of gate init, or a file of the user's.
// So has a gate that names one of that node's keys.
func (a *app) hasGate(o *GateOptions) bool {
	team, _ := cli.TeamFile() // without a home directory there is no local node either
	return a.localPolicy(o) != "" || cli.Exists(o.Policy) && !isBelow(filepath.Dir(team))(o.Policy) ||
		o.key != "" && cli.Exists(a.IdentityPath(o.key))
}

func (a *app) defaultRequester(o *GateOptions) {
	if a.Cfg.Autostart && a.Cfg.Source["as"] == a.ConfigPath() { // that is the person
		o.key = cmp.Or(o.key, cli.LocalGate)
	}
}

// beforeCommand takes the server's command from behind "--" and checks the arguments before it.
func (o *GateOptions) beforeCommand(check cobra.PositionalArgs) cobra.PositionalArgs {
	return func(cmd *cobra.Command, given []string) error {
		if at := cmd.ArgsLenAtDash(); at >= 0 {
			given, o.command = given[:at], given[at:]
		}
		switch {
		case (len(o.command) == 0) == (o.url == ""):
			return &cli.UsageError{Message: cmd.CommandPath() + " needs one MCP server", Fix: "end the line with -- and the server's command, or add --url"}
		case len(o.headers) > 0 && o.url == "":
			return cli.Usage("--header goes with --url")
		}
		return check(cmd, given)
	}
}

// serveGate serves one client.
func (a *app) serveGate(ctx context.Context, o *GateOptions, caller transport.Conn) error {
	return a.withGate(ctx, o, slog.New(slog.NewTextHandler(a.Err, nil)), gate.Files{}, func(g *gate.Gate) error {
		defer interrupt.CleansUp("stopping the MCP server")()
		server, err := o.connect()
		if err != nil {
			return err
		}
		defer a.sendMeanwhile(ctx, o)()
		return g.Serve(ctx, caller, server)
	})
}

// withGate makes the gate that the options describe. more has further files that `protect: [gate]` covers.
func (a *app) withGate(ctx context.Context, o *GateOptions, log *slog.Logger, more gate.Files, f func(*gate.Gate) error) (err error) {
	cfg := gate.Config{DryRun: o.dryRun, Log: log}
	if cfg.Policy, err = a.policyOf(ctx, o); err != nil {
		return err
	}
	if o.source != nil && o.parsed == nil {
		cfg.Updates = o.source
	}
	identity := a.IdentityPath(cmp.Or(o.key, a.Cfg.As, cli.LocalGate))
	cfg.SecretsKey, cfg.Files = cmp.Or(o.secretsKey, secretsKeyOf(identity)), a.gateFiles(o, identity)
	cfg.Files.Own = append(cfg.Files.Own, more.Own...)
	cfg.Files.Readable = append(cfg.Files.Readable, more.Readable...)
	if !o.dryRun {
		a.Cfg.As = cmp.Or(o.key, a.Cfg.As)
		if cfg.Client, err = a.DialTo(a.Cfg.Node, false, client.Proven()); err != nil {
			return err
		}
	}
	if err := o.makeStateDir(); err != nil {
		return err
	}
	cfg.Files.Own = append(cfg.Files.Own, o.unusedLogs()...)
	cfg.Files.Readable = append(cfg.Files.Readable, o.unusedLogs()...)
	if cfg.Audit, err = gate.OpenAudit(o.auditPath()); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, cfg.Audit.Close()) }()
	if err := o.openQueue(cfg); err != nil {
		log.Warn("calls are not sent to the activity log", "error", err)
	}
	g, err := gate.New(cfg)
	if err != nil {
		return err
	}
	if !o.dryRun {
		defer interrupt.CleansUp("withdrawing open requests and reporting results")()
	}
	return f(g)
}

// connect starts the server, or prepares to reach it.
func (o *GateOptions) connect() (transport.Conn, error) {
	if o.url == "" {
		if info, err := os.Stat(cmp.Or(o.workdir, ".")); o.workdir != "" && (err != nil || !info.IsDir()) {
			return nil, cli.Usage("--workdir %s is not a directory", o.workdir)
		}
		cmd := exec.Command(o.command[0], o.command[1:]...)
		cmd.Dir, cmd.Stderr = o.workdir, os.Stderr
		conn, err := transport.Command(cmd)
		if err != nil {
			return nil, &cli.UsageError{Message: "cannot start " + o.command[0] + ": " + cli.RootCause(err).Error(), Fix: "name the server's program behind --"}
		}
		return conn, nil
	}
	header := http.Header{}
	for _, line := range o.headers {
		name, value, ok := strings.Cut(line, ":")
		if !ok {
			return nil, cli.Usage("a --header is not of the form 'Name: value'")
		}
		header.Add(strings.TrimSpace(name), os.ExpandEnv(strings.TrimSpace(value)))
	}
	conn, err := transport.HTTP(o.url, header)
	if err != nil {
		return nil, cli.Usage("--url: %v", err)
	}
	return conn, nil
}
