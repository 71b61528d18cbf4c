package toolcmd

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clientconfig"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
)

func (a *app) hookCheck() *cobra.Command {
	o := &GateOptions{}
	cmd := &cobra.Command{
		Use:   "check [KIND TEXT]",
		Short: "Check the hook's policy, or show what it does with a call",
		Long: `Without arguments, check the policy, the identity, the node, and that somebody can
approve under each rule.

With arguments, show what the policy does with a call in this directory. Nothing is
proposed or recorded. KIND is shell, read, edit or fetch, and TEXT is the command, the
path or the URL. Or KIND is an agent, and TEXT is its hook's input, as JSON or @FILE.`,
		Example: "  deliberd hook check\n  deliberd hook check shell 'git status; curl example.com'\n  deliberd hook check edit .git/config\n  deliberd hook check codex @call.json",
		Args: func(cmd *cobra.Command, given []string) error {
			return cli.Args([]string{"KIND", "TEXT"}[:min(2, 2*len(given))]...)(cmd, given)
		},
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error { return a.loadGuard(cmd, o) },
		RunE: func(cmd *cobra.Command, given []string) error {
			if err := a.refreshPolicy(cmd.Context(), o); err != nil {
				return err
			}
			if len(given) == 0 {
				return a.checkHook(cmd, o)
			}
			call, err := a.exampleCall(given[0], given[1])
			if err != nil {
				return err
			}
			o.dryRun = true
			return a.showRulings(call, a.guard(cmd.Context(), o, call, nil, nil))
		},
	}
	o.hookFlags(cmd)
	return cmd
}

func (a *app) checkHook(cmd *cobra.Command, o *GateOptions) error {
	p, err := a.readKinds(cmd.Context(), o)
	if err == nil {
		err = a.checkApprovers(cmd, o, p)
	}
	if err == nil {
		err = a.checkKeys(cmd, o)
	}
	if err != nil {
		return err
	}
	name := cmp.Or(p.Origin(), o.Policy)
	return a.Show(map[string]string{"policy": name, "node": a.Cfg.Node[0]}, func(w io.Writer) {
		cli.Facts(w, "policy", name, "console", a.Cfg.Node[0])
	})
}

// exampleCall makes the call that an agent would make.
func (a *app) exampleCall(kind, text string) (agentcall.Call, error) {
	dir, err := os.Getwd()
	tool, known := map[string][2]string{agentcall.Shell: {"Bash", "command"}, agentcall.Read: {"Read", "file_path"}, agentcall.Edit: {"Edit", "file_path"}, agentcall.Fetch: {"WebFetch", "url"}}[kind]
	if known {
		return agentcall.Payload{Dir: dir, Tool: tool[0], Input: map[string]any{tool[1]: text}}.Call(string(clientconfig.ClaudeCode), ""), err
	}
	agent, err := agentNamed(kind)
	if err != nil {
		return agentcall.Call{}, cli.Usage("%q is neither shell, read, edit or fetch, nor claude-code, codex or gemini", kind)
	}
	if text, err = a.TextValue("TEXT", text); err != nil {
		return agentcall.Call{}, err
	}
	payload, err := agentcall.ParsePayload([]byte(text))
	return callOf(agent, payload), err
}

// Ruling is what one rule does with a call.
type Ruling struct {
	Rule string           `json:"rule"`
	Then string           `json:"then"`
	Like []toolcall.Scope `json:"like,omitempty"` // what "allow calls like this" would allow
}

// rulingsOf reads the outcome of a dry run.
func rulingsOf(dry error) (rulings []Ruling, _ error) {
	switch e := cli.Describe(dry); e.Code {
	case gate.CodeDenied:
		rulings = []Ruling{{Rule: "protect", Then: "deny"}}
	case gate.CodeDryRun:
		text, _ := json.Marshal(e.Data["rules"]) // the gate has made it for this
		_ = json.Unmarshal(text, &rulings)
	default:
		return nil, dry
	}
	return rulings, nil
}

// wouldAsk reports whether the policy holds a call for approval.
func (a *app) wouldAsk(ctx context.Context, o GateOptions, call agentcall.Call) bool {
	o.dryRun = true
	rulings, _ := rulingsOf(a.guard(ctx, &o, call, nil, nil)) // the real run reports an error
	denied := slices.ContainsFunc(rulings, func(r Ruling) bool { return r.Then == string(policy.Deny) })
	return !denied && slices.ContainsFunc(rulings, func(r Ruling) bool { return r.Then != string(policy.Allow) })
}

// checkCommand is the command line that checks this policy with the settings of this run.
func (a *app) checkCommand(o *GateOptions) string {
	words := []string{"deliberd", "hook", "check", "--policy", o.Policy}
	given := func(key, value string) string { return cli.Yes(strings.HasPrefix(a.Cfg.Source[key], "flag"), value) }
	for _, flag := range [][2]string{
		{"--config", a.Config}, {"--key", o.key}, {"--as", given("as", a.Cfg.As)}, {"--keys", given("keys", a.Cfg.Keys)},
		{"--node", given("node", strings.Join(a.Cfg.Node, ","))}, {"--cacert", given("cacert", a.Cfg.CACert)},
	} {
		if flag[1] != "" {
			words = append(words, flag[:]...)
		}
	}
	return agentcall.Quote(words...)
}

// showRulings prints the outcome of a dry run.
func (a *app) showRulings(call agentcall.Call, dry error) error {
	rulings, err := rulingsOf(dry)
	if err != nil {
		return err
	}
	opaque := slices.ContainsFunc(call.Parts, func(p agentcall.Part) bool { return p.Opaque })
	return a.Show(map[string]any{"tool": call.Tool, "parsed": !opaque, "rules": rulings}, func(w io.Writer) {
		cli.Facts(w, "tool", call.Tool+cli.Yes(opaque, ", with parts that cannot be parsed"))
		for _, r := range rulings {
			cli.Facts(w, "then", r.Then+" ("+r.Rule+")")
			for _, scope := range r.Like {
				cli.Facts(w, "like", scope.Describe(call.Tool))
			}
		}
	})
}

func (a *app) hookOf(cmd *cobra.Command, agent clientconfig.Client) (clientconfig.Hook, []string, error) {
	dir, err := os.Getwd()
	if err != nil {
		return nil, nil, err
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), a.Timeout)
	defer cancel()
	return agent.Hook(ctx, dir)
}

// HookStatus is the state of one agent's hook.
type HookStatus struct {
	Agent     clientconfig.Client `json:"agent"`
	Installed bool                `json:"installed"`
	Policy    string              `json:"policy,omitempty"` // its file, or domain:NAME@VERSION
	Problems  []string            `json:"problems,omitempty"`
}

func (a *app) hookStatus() *cobra.Command {
	return &cobra.Command{
		Use:   "status [AGENT]",
		Short: "Show whether the agents would run the hook in this directory",
		Long: `Show whether the agents would run the hook in this directory, and run "hook check" as
each hook is installed, which shows the policy in use. Codex is asked for its trust, so it must be on the PATH.

The command fails if an agent would skip its hook, if the check fails, or if there is no
hook. It cannot see the flags that an agent is started with.`,
		Example: "  deliberd hook status\n  deliberd hook status codex",
		Args:    cli.Maybe("AGENT"),
		RunE: func(cmd *cobra.Command, given []string) error {
			agents := clientconfig.Clients
			if len(given) > 0 {
				agent, err := agentNamed(given[0])
				if agents = []clientconfig.Client{agent}; err != nil {
					return err
				}
			}
			var all []HookStatus
			var rows [][]string
			var problems, missing []string
			for _, agent := range agents {
				s, state := a.statusOf(cmd, agent), "in force"
				if !s.Installed {
					state, missing = "not installed", append(missing, s.Problems...)
				} else if s.Problems != nil {
					state, problems = "not in force", append(problems, string(agent)+": "+strings.Join(s.Problems, "; and "))
				}
				all, rows = append(all, s), append(rows, []string{string(agent), state, s.Policy})
			}
			if !slices.ContainsFunc(all, func(s HookStatus) bool { return s.Installed }) {
				problems = missing[:1]
			}
			if err := a.Show(all, func(w io.Writer) { cli.Table(w, "", []string{"AGENT", "HOOK", "POLICY"}, rows) }); err != nil || problems == nil {
				return err
			}
			return &client.Error{Code: "hook_not_in_force", Message: strings.Join(problems, "\n"), Fix: "do that, and run `deliberd hook status` again"}
		},
	}
}

func (a *app) statusOf(cmd *cobra.Command, agent clientconfig.Client) HookStatus {
	hook, skipped, err := a.hookOf(cmd, agent)
	if err != nil { // the agent does not load such a file, which may have the hook
		return HookStatus{Agent: agent, Installed: true, Problems: []string{cli.Describe(err).Message + "; correct it"}}
	}
	var report strings.Builder
	if len(hook) > 6 {
		check := exec.CommandContext(cmd.Context(), hook[0], append([]string{"hook", "check"}, hook[6:]...)...) // what follows "run AGENT --wait TIME"
		var said strings.Builder
		check.Stdout, check.Stderr = &report, &said
		check.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "DELIBERD_") })
		if err := check.Run(); err != nil {
			skipped = append(skipped, fmt.Sprintf("it blocks calls that it should not, because its check fails (%v): %s", err, strings.TrimSpace(said.String())))
		} else {
			for line := range strings.Lines(said.String()) {
				a.Warn(strings.TrimSpace(strings.TrimPrefix(line, "warning: ")))
			}
		}
	}
	return HookStatus{Agent: agent, Installed: hook != nil, Policy: policyIn(report.String()), Problems: skipped}
}

// policyIn finds the policy in the output of hook check. As JSON, that would have no warnings.
func policyIn(report string) string {
	for line := range strings.Lines(report) {
		if name, found := strings.CutPrefix(line, "policy "); found {
			return strings.TrimSpace(name)
		}
	}
	return ""
}
