package toolcmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clientconfig"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clustercmd"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/sys/disk"
)

// proofMargin is what the hook waits beyond the policy's longest timeout.
const proofMargin = time.Minute

func (a *app) hookCommand() *cobra.Command {
	return cli.Group("hook", "Put an approval in front of the tools of Claude Code, Codex or Gemini CLI",
		"  deliberd hook install claude-code\n  deliberd hook status\n  deliberd hook check shell 'git push'",
		a.hookInstall(), a.hookUninstall(), a.hookStatus(), a.hookCheck(), a.hookReplay(), a.hookRun(),
		a.hookPrePush(), a.hookSend(), a.hookStop())
}

func agentNamed(name string) (clientconfig.Client, error) {
	c := clientconfig.Client(strings.ToLower(name))
	if !slices.Contains(clientconfig.Clients, c) {
		return c, cli.Usage("%q is not claude-code, codex or gemini", name)
	}
	return c, nil
}

// guardFlags declares the flags of a command that decides on calls without an MCP server.
func (o *GateOptions) guardFlags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&o.Policy, "policy", "", "policy file, or domain:NAME for the one in a domain's record (default: the one that 'deliberd hook install' has written)")
	f.StringVar(&o.key, "key", "", "identity that proposes the calls: an identity file, or a name in the keys directory (default: --as)")
	o.stateFlags(f)
}

// hookFlags declares the flags that an installed hook is given.
func (o *GateOptions) hookFlags(cmd *cobra.Command) {
	o.guardFlags(cmd)
	cmd.Flags().StringSliceVar(&o.trusted, "trusted-approvers", nil,
		"with a policy from the cluster, the principals whose yes also answers the agent's own prompt "+
			"('deliberd hook install' names the agent's owner by default)")
}

// hookPolicyPath is next to the local node's other policies, also if the hook uses another cluster.
func (a *app) hookPolicyPath(local bool) (string, error) {
	config, err := cli.LocalConfig()
	if local {
		config, err = filepath.Abs(a.ConfigPath())
	}
	return filepath.Join(filepath.Dir(config), "policies", "hook.yaml"), err
}

// loadGuard is [app.loadGate] with the hook's policy as the default, or with the team that this account has joined.
func (a *app) loadGuard(cmd *cobra.Command, o *GateOptions) error {
	joined, err := a.LoadTeam(cmd)
	if joined || err != nil {
		o.Policy, o.key = cmp.Or(o.Policy, a.Team.Policy), cmp.Or(o.key, a.Cfg.As)
		return err
	}
	err = a.LoadOrLocal(cmd, nil)
	if a.defaultRequester(o); err == nil && o.Policy == "" {
		o.Policy, err = a.hookPolicyPath(a.Cfg.Autostart)
	}
	return err
}

// warnOfOtherPolicy says so if a command uses the default policy, and an installed hook has another.
func (a *app) warnOfOtherPolicy(cmd *cobra.Command, o *GateOptions) {
	if cmd.Flags().Changed("policy") || o.hold != "" {
		return
	}
	for _, agent := range clientconfig.Clients {
		hook, _ := agent.Installed() // hook status reports settings that cannot be read
		if other := hook.Flag("--policy"); other != "" && other != o.Policy {
			a.Warn(fmt.Sprintf("this command uses %s, but the hook of %s uses %s; name that with --policy, and its cluster if it has one",
				o.Policy, agent, other))
		}
	}
}

// readKinds reads a policy for a hook or for exec.
func (a *app) readKinds(ctx context.Context, o *GateOptions) (*policy.Policy, error) {
	p, err := a.policyOf(ctx, o)
	if err != nil {
		return nil, err
	}
	o.parsed = p
	return p, cli.InFile(o.Policy, p.CheckKinds())
}

// HookSetup is what hook install tells.
type HookSetup struct {
	Settings clientFile            `json:"settings"`
	Policy   string                `json:"policy"`
	Written  bool                  `json:"written"`                  // false: the policy was there
	Hold     string                `json:"hold,omitempty"`           // the starting policy that the file is
	Earlier  string                `json:"earlier_policy,omitempty"` // where the replaced file is now
	Audit    string                `json:"audit"`
	Trusted  []string              `json:"trusted_approvers,omitempty"`
	Console  clustercmd.SignInLink `json:"console"`
	Skipped  []string              `json:"skipped,omitempty"` // why the agent would not run the hook yet
	Notes    []string              `json:"notes,omitempty"`   // what joining a team has left as it was
}

func (a *app) hookInstall() *cobra.Command {
	s := &setup{app: a, o: &GateOptions{}}
	cmd := &cobra.Command{
		Use:   "install AGENT",
		Short: "Add the hook to claude-code, codex or gemini, for a team or with a local node",
		Long: `Add the hook to the user settings of claude-code, codex or gemini, and print a link
to the console, where you approve calls. Other settings stay as they are.

With --join, the command takes the invitation from "deliberd agent invite". It makes the
agent's key on this machine, installs the team's policy, and opens your sign-in link.
Afterwards, other agents need no invitation. If the team's nodes have a certificate
from a private authority, add --cacert.

Otherwise all agents share one policy file. --hold chooses what it starts as:

` + holdChoices + `
Without --hold, a terminal is asked and a script gets all. "deliberd hook replay" shows
how often each would have asked in your recorded sessions.

If no cluster is configured, the command creates a node in your data directory. By
default no key that can approve is left in a file: only the browser that opens the
link has one. With a configured cluster, name with --as an agent identity that an
operator has registered and granted the policy's domain. With --policy domain:NAME, the
hook follows the policy in that domain's record.

That default, --approver-key browser, is stricter than that of "gate init" and
"sdk init", because a coding agent has a shell and could read a key file. That browser
adds further people, on its Devices page.

Running the command again with the same flags keeps the policy and the identities. Do so
after you raise a timeout in the policy. With --hold, a policy that differs is moved
aside and replaced.`,
		Example: "  deliberd hook install claude-code --hold risky\n  deliberd hook install claude-code --join @invitation.txt\n" +
			"  deliberd hook install codex --approver-key passphrase\n" +
			"  deliberd hook install gemini --node https://deliberd.example --as kim-laptop.json --policy domain:acme.agents",
		Args: cli.Args("AGENT"),
		RunE: func(cmd *cobra.Command, given []string) error {
			agent, err := agentNamed(given[0])
			if err != nil {
				return err
			}
			return s.installHook(cmd, agent)
		},
	}
	s.o.hookFlags(cmd)
	s.o.holdFlag(cmd, "starting policy to write: risky or all (default: keep the policy; without one, ask in a terminal, and otherwise all)")
	s.declare(cmd, keptInBrowser)
	s.declareJoin(cmd)
	return cmd
}

func (s *setup) installHook(cmd *cobra.Command, agent clientconfig.Client) (err error) {
	if runtime.GOOS == "windows" {
		return &cli.UsageError{Message: "the hook needs a POSIX shell", Fix: "run the agent and deliberd in WSL"}
	}
	if _, err := agent.SetHook(clientconfig.Hook{"deliberd"}, ""); err != nil { // first, so that broken settings leave nothing behind
		return err
	}
	var out HookSetup
	p := &policy.Policy{} // one in the cluster is fetched by the enrolled identity, and earns nobody a grant
	change := keepPolicy
	switch {
	case !s.o.inCluster():
		if p, change, err = s.placeHookPolicy(cmd); err != nil {
			return err
		}
	case cmd.Flags().Changed("hold"):
		return &cli.UsageError{
			Message: "--hold writes a policy file, and " + s.o.Policy + " is in the cluster",
			Fix:     "leave out --hold; `deliberd hook check --hold team` prints a policy that the domain's owners can set",
		}
	case s.local && (s.reset || !cli.Exists(s.ConfigPath())):
		return &cli.UsageError{Message: s.o.Policy + " is in a cluster, and none is named", Fix: "add --node and --as"}
	}
	if err := s.checkReplacement(cmd, agent); err != nil {
		return err
	}
	if s.Team.Config != "" {
		out.Notes = s.leftBehind(agent)
	}
	unlock, err := s.begin(cmd)
	if err != nil {
		return err
	}
	defer unlock()
	if out.Console, err = s.enrol(cmd, p); err != nil {
		return err
	}
	if err := s.refreshPolicy(cmd.Context(), s.o); err != nil {
		return err
	}
	if p, err = s.readKinds(cmd.Context(), s.o); err != nil {
		return err
	}
	hook, err := s.commandLine("hook", "run", string(agent), "--wait", (longestWait(p) + proofMargin).String())
	if err != nil {
		return err
	}
	if s.o.inCluster() && !cmd.Flags().Changed("trusted-approvers") && s.owner != "" {
		s.o.trusted = []string{s.owner}
	}
	if out.Trusted = s.o.trusted; len(out.Trusted) > 0 {
		hook = append(hook, "--trusted-approvers", strings.Join(out.Trusted, ","))
	}
	if !slices.Contains(hook, "--config") { // or a deliberd.yaml in the project would apply
		hook = append(hook, "--config", os.DevNull)
	}
	if change == createPolicy { // before a hook reads it
		if _, err := s.o.writeStarting(change); err != nil {
			return err
		}
	}
	if out.Settings, err = s.saveHook(s.o, agent, hook, s.consoleAddress()); err != nil {
		return err
	}
	if err := s.finish(cmd, hook[0]); err != nil {
		return err
	}
	if change == replacePolicy { // last, so that no failure hides where the earlier file is
		if out.Earlier, err = s.o.writeStarting(change); err != nil {
			return err
		}
	}
	out.Written, out.Hold = change != keepPolicy, s.o.hold
	if err := s.checkApprovers(cmd, s.o, p); err != nil {
		s.Warn(cli.Describe(err).Message)
	}
	status, _ := s.hookOf(cmd, agent) // the settings have just been read
	out.Skipped = status.Skipped
	out.Policy, out.Audit = cmp.Or(p.Origin(), s.o.Policy), s.o.auditPath()
	return s.Show(out, func(w io.Writer) { s.printHookSetup(w, agent, out) })
}

func (s *setup) printHookSetup(w io.Writer, agent clientconfig.Client, out HookSetup) {
	cli.Facts(w, "settings", out.Settings.Path+cli.Yes(!out.Settings.Written, " (unchanged)"),
		"policy", out.Policy+cli.Yes(!out.Written && !s.o.inCluster(), " (kept)"), "holds", out.Hold, "earlier policy", out.Earlier,
		"audit log", cli.Yes(s.o.stateDir != "", out.Audit), "trusted approvers", strings.Join(out.Trusted, ", "), "node", s.nodeText())
	fmt.Fprint(w, "\n1. ")
	s.printApproving(w, out.Console)
	fmt.Fprintf(w, "\n2. Start %s, or restart it.\n", agent)
	for _, why := range out.Skipped {
		fmt.Fprintf(w, "   The hook is not in force yet: %s.\n", why)
	}
	if out.Hold == holdRisky {
		fmt.Fprintf(w, "\n%s\n%s\n", riskyLimit, replayHint)
	} else if out.Written {
		fmt.Fprintf(w, "\nWith --hold risky, fewer calls wait.\n%s\n", replayHint)
	}
	if out.Notes != nil {
		fmt.Fprintf(w, "\n%s\n", strings.Join(out.Notes, "\n"))
	}
}

// placeHookPolicy returns the policy that will be in force, and changes no file. The audit log of a file
// elsewhere, as in a repository, goes to the data directory, unless one is already next to that file.
func (s *setup) placeHookPolicy(cmd *cobra.Command) (p *policy.Policy, change policyChange, err error) {
	standard, unknown := s.hookPolicyPath(s.local)
	if s.o.Policy = cmp.Or(s.o.Policy, standard); unknown != nil && s.o.Policy == standard {
		return nil, keepPolicy, unknown
	}
	if s.o.Policy, err = filepath.Abs(s.o.Policy); err != nil {
		return nil, keepPolicy, err
	}
	if change, err = s.planPolicy(cmd); err != nil {
		return nil, keepPolicy, err
	}
	s.keepOutOfRepository(s.o)
	elsewhere := unknown == nil && filepath.Dir(s.o.Policy) != filepath.Dir(standard)
	if elsewhere && s.o.audit == "" && !cli.Exists(s.o.auditPath()) {
		s.o.stateDir = cmp.Or(s.o.stateDir, filepath.Dir(standard))
	}
	p, err = s.readKinds(cmd.Context(), s.o)
	return p, change, err
}

// saveHook installs a hook with its backstop, or with nil removes both. The hook works without the backstop, so a
// file that only the backstop needs, and that may be read-only, must not keep it out.
func (a *app) saveHook(o *GateOptions, agent clientconfig.Client, hook clientconfig.Hook, console string) (clientFile, error) {
	f, err := agent.SetHook(hook, console)
	if err != nil {
		return clientFile{}, err
	}
	if err := clientconfig.Save(f); err != nil {
		return clientFile{}, err
	}
	environment, err := agent.SetBackstop(hook != nil)
	if err == nil {
		err = clientconfig.Save(environment)
	}
	if err != nil {
		a.Warn("cannot change the setting of the backstop, which stops a script's pushes: " + cli.Describe(err).Message +
			"; correct that, and run this command again")
	}
	return clientFile{agent, f.Path, f.Changed()}, o.settleBackstop(agent)
}

// writePolicy creates the policy file, unless there is one, and makes its path absolute.
func (o *GateOptions) writePolicy(text string) (written bool, err error) {
	if o.Policy, err = filepath.Abs(o.Policy); err != nil || cli.Exists(o.Policy) {
		return false, err
	}
	err = cmp.Or(os.MkdirAll(filepath.Dir(o.Policy), 0o700), disk.WriteFile(o.Policy, []byte(text), 0o600))
	return err == nil, err
}

func (a *app) hookUninstall() *cobra.Command {
	return &cobra.Command{
		Use:     "uninstall AGENT",
		Short:   "Remove the hook from an agent's settings; the policy, the node and its data stay",
		Long:    "Remove the hook from an agent's settings. The policy, the node and its data stay;\n`deliberd gate stop` stops a local node.",
		Example: "  deliberd hook uninstall codex",
		Args:    cli.Args("AGENT"),
		RunE: func(_ *cobra.Command, given []string) error {
			agent, err := agentNamed(given[0])
			if err != nil {
				return err
			}
			f, err := a.saveHook(new(GateOptions), agent, nil, "")
			if err != nil {
				return err
			}
			return a.Show(f, func(w io.Writer) { cli.Facts(w, cmp.Or(cli.Yes(f.Written, "removed from"), "not in"), f.Path) })
		},
	}
}
