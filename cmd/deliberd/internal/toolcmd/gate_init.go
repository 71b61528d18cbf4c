package toolcmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clientconfig"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clustercmd"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/flags"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/panel"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

var plainName = lazyregexp.New(`^[A-Za-z0-9_][A-Za-z0-9._@-]{0,63}$`)

// gateInit is one run of deliberd gate init.
type gateInit struct {
	*app
	o                 *GateOptions
	dir, person, name string
	clients           []string
	local             bool // the node is gate init's own
}

// GateSetup is what gate init tells.
type GateSetup struct {
	Policy       string                          `json:"policy"`
	Written      bool                            `json:"written"` // false: the policy was there
	Tools        []GatedTool                     `json:"tools"`
	Config       string                          `json:"config,omitempty"`
	Gate         string                          `json:"gate"`
	Console      clustercmd.SignInLink           `json:"console"`
	ClientConfig map[string]map[string]mcpServer `json:"client_config"`
	ClientFiles  []clientFile                    `json:"client_files,omitempty"`
}

// mcpServer is an entry of an MCP client's configuration.
type mcpServer struct {
	Command string            `json:"command"`
	Args    []string          `json:"args"`
	Env     map[string]string `json:"env,omitempty"`
}

func (a *app) gateInitCommand(o *GateOptions) *cobra.Command {
	g := &gateInit{app: a, o: o}
	cmd := &cobra.Command{
		Use:   "init [flags] -- COMMAND...",
		Short: "Set up a gate for an MCP server: a policy, identities and a local node",
		Long: `Set up everything that a gate needs, and print a link to the console, where you
approve calls.

With --client, the command writes the gate's entry into that client's settings, with a
timeout above the policy's and without the client's own prompt. Otherwise it prints
the entry.

The starting policy lets only the tools pass that the server marks as read-only. All
other calls wait for a person.

If no cluster is configured, the command creates a node in your data directory. That
node runs in the background, and starts again whenever a gate needs it. With a
configured cluster, run the command as one of its operators.

Running the command again keeps the policy and the identities, updates the client's
entry, and prints a new link.`,
		Example:           "  deliberd gate init --client claude-code -- npx -y @modelcontextprotocol/server-filesystem /srv\n  deliberd gate init --as ops --person kim --url https://tools.example/mcp",
		Args:              o.beforeCommand(cli.Args()),
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error { return g.choose(cmd) },
		RunE:              func(cmd *cobra.Command, _ []string) error { return g.run(cmd) },
	}
	f := cmd.Flags()
	f.StringVar(&g.dir, "dir", "", "use a local node in this directory, even if a cluster is configured (default: deliberd/gate in your data directory)")
	f.StringVar(&g.person, "person", "", "ID of the person who approves calls (default: your user name)")
	f.StringVar(&g.name, "name", "", "server name that approvers see (default: the name that the server gives)")
	f.StringSliceVar(&g.clients, "client", nil, "write the entry into this MCP client's settings: claude-code, codex or gemini (repeatable)")
	flags.Keywords(f, "client", clientconfig.Clients...)
	a.AddFlags(f, []string{"http"})
	return cmd
}

// choose loads the settings of the configured cluster, or else those of the local node.
func (g *gateInit) choose(cmd *cobra.Command) (err error) {
	if g.dir == "" {
		if err := g.Load(cmd); err != nil || g.NamesCluster("") {
			g.local = g.Cfg.Autostart
			return err
		}
		g.Config, err = cli.LocalConfig()
	} else {
		g.Config, err = filepath.Abs(filepath.Join(g.dir, "deliberd.yaml"))
	}
	if g.local, g.ConfigMayLack = true, true; err != nil {
		return err
	}
	if err := g.Load(cmd); err != nil {
		return err
	}
	if cli.Exists(g.Config) && !g.Cfg.Autostart {
		return &cli.UsageError{Message: g.Config + " does not set autostart, so it is not a local node's", Fix: "name it with --config instead, or use another directory"}
	}
	return nil
}

func (g *gateInit) run(cmd *cobra.Command) error {
	ctx := cmd.Context()
	clients, err := g.chosenClients()
	if err != nil {
		return err
	}
	l, err := g.listTools(ctx, *g.o, nil) // first, so that a mistyped command leaves nothing behind
	if err != nil {
		return err
	}
	if len(l.tools) == 0 {
		return &cli.UsageError{Message: "the server has no tools", Fix: "check its command; a server without tools needs no gate"}
	}
	if err := g.nameBoth(); err != nil {
		return err
	}
	if g.local {
		unlock, err := g.ensureNode(cmd)
		if err != nil {
			return err
		}
		defer unlock()
	}
	out := GateSetup{Gate: g.o.key}
	if out.Written, err = g.ensurePolicy(g.o, l, g.name, cmd.Flags().Changed("policy")); err != nil {
		return err
	}
	p, err := g.o.ReadPolicy()
	if err == nil {
		err = p.Check(l.policyTools())
	}
	if err != nil {
		return cli.Advise(err, "%s; or delete %s to get a new one", g.DescribeTyped(err).Fix, g.o.Policy)
	}
	err = g.Call(cmd, func(ctx context.Context, c *client.Client) (err error) {
		out.Console, err = g.enrolBoth(ctx, c, p)
		return err
	})
	const orLocal = "; or add --dir DIR to use a local node instead of the configured cluster"
	switch code := client.CodeOf(err); {
	case code == machine.CodeNotAuthorized, code == client.CodeNoIdentity:
		return cli.Advise(err, "add --as OPERATOR"+orLocal)
	case code == machine.CodeUnknownKind, code == "method_not_found":
		return cli.Advise(err, "gate init needs state-machine version 2: run this build on every node"+orLocal)
	case err != nil:
		return err
	}
	out.Policy, out.Tools = g.o.Policy, l.gated(p)
	entry, err := g.entry()
	if err != nil {
		return err
	}
	if out.ClientFiles, err = g.install(clients, entry, p); err != nil {
		return err
	}
	return g.report(out, p.Server, entry)
}

// nameBoth settles the names of the gate and the person.
func (g *gateInit) nameBoth() error {
	g.o.key = cmp.Or(g.o.key, localGate)
	if g.local {
		g.person = cmp.Or(g.person, g.Cfg.As)
	}
	if user := label(cmp.Or(os.Getenv("USER"), os.Getenv("USERNAME"))); user != clustercmd.LocalOperator && user != g.o.key {
		g.person = cmp.Or(g.person, user)
	}
	g.person = cmp.Or(g.person, "me")
	for _, name := range []string{g.person, g.o.key} {
		if !plainName.MatchString(name) || strings.HasSuffix(name, ".json") || g.person == g.o.key || g.local && name == clustercmd.LocalOperator {
			return cli.Usage("%q cannot be used: --person and --key take two different names of letters, digits and . _ @ -, other than an operator's", name)
		}
	}
	return nil
}

// ensureNode creates and starts the local node. Other runs of gate init wait until unlock.
func (g *gateInit) ensureNode(cmd *cobra.Command) (unlock func(), err error) {
	if err := os.MkdirAll(filepath.Dir(g.ConfigPath()), 0o700); err != nil {
		return nil, err
	}
	if unlock, err = g.LocalNode().Lock(cmd.Context(), "init"); err != nil {
		return nil, err
	}
	if err = clustercmd.FoundLocal(g.App, g.person); err == nil {
		g.Cfg = cli.Defaults() // a later --http does not move the node
		g.Cfg.StartAt(filepath.Dir(g.ConfigPath()))
		err = g.Cfg.ReadFile(g.ConfigPath(), true)
	}
	if g.Cfg.As = clustercmd.LocalOperator; err == nil {
		err = g.StartLocal(cmd.Context())
	}
	if err != nil {
		unlock()
	}
	return unlock, err
}

// enrolBoth registers the gate and the person, and makes the person's link.
func (g *gateInit) enrolBoth(ctx context.Context, operator *client.Client, p *policy.Policy) (clustercmd.SignInLink, error) {
	var domains []string // only gate init's own: a grant in any other is a say in other decisions
	for _, r := range p.Rules {
		if r.ACP != nil && r.ACP.Domain == "tools."+p.Server {
			domains = []string{r.ACP.Domain}
		}
	}
	if err := g.ensurePrincipal(ctx, operator, g.o.key, machine.Agent, domains, "0"); err != nil {
		return clustercmd.SignInLink{}, err
	}
	if err := g.ensurePrincipal(ctx, operator, g.person, machine.Human, domains, "1"); err != nil {
		return clustercmd.SignInLink{}, err
	}
	return clustercmd.ConsoleLink(ctx, operator, g.LiveNode(ctx), g.person, clustercmd.LinkLife)
}

// ensurePrincipal registers an identity and grants it the domains, as far as that is missing.
func (g *gateInit) ensurePrincipal(ctx context.Context, operator *client.Client, name string, kind machine.PrincipalKind, domains []string, weight string) error {
	known, err := client.Query(ctx, operator, registry.QueryGet, registry.GetParams{ID: name})
	switch {
	case client.CodeOf(err) == machine.CodeNotFound:
		err = g.registerAs(ctx, operator, name, kind)
	case err != nil:
	case known.Kind != kind || !known.Active:
		err = cli.Usage("%s is registered, but not as an active %s; choose another name with --person or --key", name, kind)
	case kind == machine.Agent:
		if id, err := client.ReadIdentity(g.IdentityPath(name)); err != nil || id.Key().KID() != known.JWK.KID {
			return &cli.UsageError{Message: fmt.Sprintf("%s is registered with a key that is not in %s", name, g.IdentityPath(name)), Fix: "copy its identity file there, or choose another name with --key"}
		}
	}
	for _, domain := range domains {
		if err == nil && !slices.ContainsFunc(known.Grants, func(grant machine.Grant) bool { return registry.Covers(grant.Pattern, domain) }) {
			_, _, err = client.Do(ctx, operator, registry.KindGrant, registry.Grant{Principal: name, Pattern: domain, Authority: registry.NewDecimal(weight), Trust: registry.NewDecimal(weight)})
		}
	}
	return err
}

// registerAs writes the key before the cluster knows it, so that no registered key is lost.
func (g *gateInit) registerAs(ctx context.Context, operator *client.Client, name string, kind machine.PrincipalKind) error {
	cluster, err := operator.Cluster(ctx)
	if err != nil {
		return err
	}
	id, path, err := g.OperatorIdentity(name)
	if err != nil {
		return err
	}
	if id.ID != name || id.Cluster != "" && id.Cluster != cluster {
		return &cli.UsageError{Message: path + " belongs to another identity or cluster", Fix: "choose another name with --person or --key"}
	}
	if err := cli.PinIdentity(path, cluster); err != nil {
		return err
	}
	body, err := registry.NewRegister(cluster, operator.Me().ID, name, kind, "", id.Key())
	if err == nil {
		_, _, err = client.Do(ctx, operator, registry.KindRegister, body)
	}
	return err
}

// entry starts the gate from any directory and with an empty environment.
func (g *gateInit) entry() (e mcpServer, err error) {
	if e.Command, err = os.Executable(); err != nil {
		return e, err
	}
	here, err := os.Getwd()
	if err != nil {
		return e, err
	}
	e.Args = []string{"gate", "--policy", g.o.Policy}
	paths := [][2]string{{"--as", g.IdentityPath(g.o.key)}, {"--cacert", g.Cfg.CACert}, {"--audit", g.o.audit}, {"--secrets-key", g.o.secretsKey}}
	if cli.Exists(g.ConfigPath()) {
		paths = append(paths, [2]string{"--config", g.ConfigPath()})
	}
	for _, p := range paths {
		if p[1] != "" {
			e.Args = append(e.Args, p[0], absoluteFrom(here, p[1]))
		}
	}
	if source := g.Cfg.Source["node"]; source != "" && source != g.ConfigPath() {
		e.Args = append(e.Args, "--node", strings.Join(g.Cfg.Node, ","))
	}
	if g.o.url != "" {
		e.Args = append(e.Args, "--url", g.o.url)
		for _, header := range g.o.headers {
			e.Args = append(e.Args, "--header", header)
		}
		return e, nil
	}
	server, workdir := g.o.command[0], absoluteFrom(here, g.o.workdir)
	if filepath.Base(server) == server {
		server, err = exec.LookPath(server)
	}
	e.Args = slices.Concat(e.Args, []string{"--workdir", workdir, "--", absoluteFrom(workdir, server)}, g.o.command[1:])
	e.Env = map[string]string{"PATH": os.Getenv("PATH")} // scripts find their interpreter there
	return e, err
}

func absoluteFrom(dir, path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(dir, path)
}

func (g *gateInit) report(out GateSetup, server string, entry mcpServer) error {
	out.ClientConfig = map[string]map[string]mcpServer{"mcpServers": {server: entry}}
	if cli.Exists(g.ConfigPath()) {
		out.Config = g.ConfigPath()
	}
	g.warnOfExposure(entry.Command)
	return g.Show(out, func(w io.Writer) {
		g.printGated(out.Tools)
		fmt.Fprintln(w)
		cli.Facts(w, "policy", out.Policy+cli.Yes(!out.Written, " (kept)"), "configuration", out.Config, "node", g.Cfg.Node[0]+cli.Yes(g.local, ", in the background until `deliberd gate stop`"), "approver", g.person)
		printClientStep(w, out)
		fmt.Fprintf(w, "\n2. Approve calls with `%s`, or in the console. This link signs one browser in, within %.0f minutes:\n\n%s\n", g.inboxCommandLine(), clustercmd.LinkLife.Minutes(), out.Console.URL)
	})
}

func (g *gateInit) inboxCommandLine() string {
	words := []string{"inbox"}
	if standard, _ := cli.LocalConfig(); g.Config != "" && g.Config != standard {
		words = append(words, "--config", g.Config)
	}
	if file := cli.Defaults(); !g.local || file.ReadFile(g.ConfigPath(), true) != nil || file.As != g.person {
		words = append(words, "--as", g.person)
	}
	return panel.Command(words...)
}
