package toolcmd

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clientconfig"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clustercmd"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/flags"
)

// gateInit is one run of deliberd gate init.
type gateInit struct {
	setup   setup
	name    string
	clients []string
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
	g := &gateInit{setup: setup{app: a, o: o}}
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
configured cluster, run the command as one of its operators. On a laptop that has joined
a team, it uses the team's cluster.

Add --approver-key browser or passphrase. Otherwise your key is an ordinary file, with
which an agent that has a shell can approve its own calls. The default is file, so that
scripts can run "deliberd approve --yes"; "hook install" defaults to browser, because its
agents always have a shell.

Running the command again keeps the policy and the identities, and updates the client's
entry.`,
		Example: "  deliberd gate init --client claude-code --approver-key browser -- npx -y @modelcontextprotocol/server-filesystem /srv\n  deliberd gate init --as ops --person kim --url https://tools.example/mcp",
		Args:    o.beforeCommand(cli.Args()),
		RunE:    func(cmd *cobra.Command, _ []string) error { return g.run(cmd) },
	}
	f := cmd.Flags()
	f.StringVar(&g.name, "name", "", "server name that approvers see (default: the name that the server gives)")
	f.StringSliceVar(&g.clients, "client", nil, "write the entry into this MCP client's settings: claude-code, codex or gemini (repeatable)")
	flags.Keywords(f, "client", clientconfig.Clients...)
	g.setup.declare(cmd, keptInFile)
	cmd.PersistentPreRunE = func(cmd *cobra.Command, _ []string) error {
		return g.setup.chooseJoined(cmd, func() bool { return g.setup.hasGate(o) })
	}
	return cmd
}

func (g *gateInit) run(cmd *cobra.Command) error {
	if g.setup.o.inCluster() {
		return &cli.UsageError{
			Message: "gate init writes a policy file, and " + g.setup.o.Policy + " is in the cluster",
			Fix:     "have your MCP client start `deliberd gate --policy " + g.setup.o.Policy + "` with a registered identity",
		}
	}
	ctx := cmd.Context()
	clients, err := g.chosenClients()
	if err != nil {
		return err
	}
	l, err := g.setup.listTools(ctx, *g.setup.o, nil) // first, so that a mistyped command leaves nothing behind
	if err != nil {
		return err
	}
	if len(l.tools) == 0 {
		return &cli.UsageError{Message: "the server has no tools", Fix: "check its command; a server without tools needs no gate"}
	}
	unlock, err := g.setup.begin(cmd)
	if err != nil {
		return err
	}
	defer unlock()
	out := GateSetup{Gate: g.setup.o.key}
	if out.Written, err = g.setup.ensurePolicy(g.setup.o, l, g.name, cmd.Flags().Changed("policy")); err != nil {
		return err
	}
	p, err := g.setup.policyOf(ctx, g.setup.o)
	if err == nil {
		err = p.Check(l.policyTools())
	}
	if err != nil {
		return cli.Advise(err, "%s; or delete %s to get a new one", g.setup.DescribeTyped(err).Fix, g.setup.o.Policy)
	}
	if out.Console, err = g.setup.enrol(cmd, p); err != nil {
		return err
	}
	out.Policy, out.Tools = g.setup.o.Policy, l.gated(p)
	entry, err := g.entry()
	if err != nil {
		return err
	}
	if out.ClientFiles, err = g.install(clients, entry, p); err != nil {
		return err
	}
	if err := g.setup.finish(cmd, entry.Command); err != nil {
		return err
	}
	return g.report(out, p.Server, entry)
}

// entry starts the gate from any directory and with an empty environment.
func (g *gateInit) entry() (e mcpServer, err error) {
	words, err := g.setup.commandLine("gate")
	if err != nil {
		return e, err
	}
	if e.Command, e.Args = words[0], words[1:]; g.setup.o.url != "" {
		e.Args = append(e.Args, "--url", g.setup.o.url)
		for _, header := range g.setup.o.headers {
			e.Args = append(e.Args, "--header", header)
		}
		return e, nil
	}
	server := g.setup.o.command[0]
	workdir, _ := filepath.Abs(g.setup.o.workdir) // commandLine has needed the directory too
	if filepath.Base(server) == server {
		server, err = exec.LookPath(server)
	}
	e.Args = slices.Concat(e.Args, []string{"--workdir", workdir, "--", absoluteFrom(workdir, server)}, g.setup.o.command[1:])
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
	if cli.Exists(g.setup.ConfigPath()) {
		out.Config = g.setup.ConfigPath()
	}
	g.warnOfExposure()
	return g.setup.Show(out, func(w io.Writer) {
		g.setup.printGated(out.Tools)
		fmt.Fprintln(w)
		cli.Facts(w, "policy", out.Policy+cli.Yes(!out.Written, " (kept)"), "audit log", cli.Yes(g.setup.o.stateDir != "", g.setup.o.auditPath()),
			"configuration", out.Config, "node", g.setup.nodeText(), "approver", cmp.Or(g.setup.person, out.Console.Principal))
		printClientStep(w, out)
		fmt.Fprint(w, "\n2. ")
		g.setup.printApproving(w, out.Console)
	})
}
