package toolcmd

import (
	"cmp"
	"context"
	"encoding/json"
	"io"
	"os"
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
path or the URL. Or KIND is an agent, and TEXT is its hook's input, as JSON or @FILE.

With --hold, that starting policy judges the call. Without arguments, its text is printed.`,
		Example: "  deliberd hook check\n  deliberd hook check shell 'git status; curl example.com'\n  deliberd hook check edit .git/config\n  deliberd hook check codex @call.json\n  deliberd hook check --hold risky > team.yaml",
		Args: func(cmd *cobra.Command, given []string) error {
			return cli.Args([]string{"KIND", "TEXT"}[:min(2, 2*len(given))]...)(cmd, given)
		},
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error { return a.loadGuard(cmd, o) },
		RunE: func(cmd *cobra.Command, given []string) error {
			if err := o.tryStarting(cmd); err != nil {
				return err
			}
			if o.hold != "" && len(given) == 0 {
				return a.showStarting(o)
			}
			a.warnOfOtherPolicy(cmd, o)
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
			dry := a.guard(cmd.Context(), o, call, nil, nil)
			if o.parsed != nil {
				a.warnOfOrder(o.parsed)
			}
			return a.showRulings(cmd.Context(), o, call, dry)
		},
	}
	o.hookFlags(cmd)
	o.holdFlag(cmd, "use this starting policy instead of the file: risky, all or team", holdTeam)
	return cmd
}

func (a *app) checkHook(cmd *cobra.Command, o *GateOptions) error {
	p, err := a.readKinds(cmd.Context(), o)
	if err == nil {
		a.warnOfOrder(p)
		err = a.checkApprovers(cmd, o, p)
	}
	if err == nil {
		err = a.explainRemoval(o, a.checkKeys(cmd, o))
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
	// Parts is what a standing approval must cover, and About says in a few words what the rule holds.
	Parts []toolcall.Scope `json:"parts,omitempty"`
	About string           `json:"about,omitempty"`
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
	return slices.ContainsFunc(rulings, Ruling.holds)
}

// holds reports whether somebody is asked.
func (r Ruling) holds() bool {
	return !slices.Contains([]policy.Effect{policy.Allow, policy.Defer, policy.Deny}, policy.Effect(r.Then))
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

// shownPart is one command or file of a call, and what the built-in list says that it does.
type shownPart struct {
	Tool   string   `json:"tool"` // read or edit for a file that a shell line redirects
	Text   string   `json:"text"`
	Does   []string `json:"does"`
	Parsed bool     `json:"parsed"`
}

func shownParts(call agentcall.Call) (parts []shownPart) {
	for _, p := range call.Parts {
		about := agentcall.About(p)
		shown := shownPart{
			Tool: cmp.Or(about.Kind, call.Tool), Text: agentcall.Quote(p.Words...),
			Does: append([]string{}, about.Command.Does.Names()...), Parsed: !p.Opaque,
		}
		if (shown.Tool == agentcall.Read || shown.Tool == agentcall.Edit) && len(p.Paths) > 0 {
			shown.Text = p.Paths[0]
		}
		parts = append(parts, shown)
	}
	return parts
}

// showRulings prints the outcome of a dry run.
func (a *app) showRulings(ctx context.Context, o *GateOptions, call agentcall.Call, dry error) error {
	rulings, err := rulingsOf(dry)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(rulings, func(r Ruling) bool { return r.Like != nil }) {
		a.forbiddenOffers(ctx, o).withdraw(rulings)
	}
	opaque := slices.ContainsFunc(call.Parts, func(p agentcall.Part) bool { return p.Opaque })
	parts, data := shownParts(call), cli.Describe(dry).Data
	if does, ok := data["does"].([][]string); ok {
		for i := range min(len(parts), len(does)) {
			parts[i].Does = append([]string{}, does[i]...)
		}
	}
	shown := map[string]any{"tool": call.Tool, "parsed": !opaque, "parts": parts, "rules": rulings}
	for _, name := range []string{"change", "refusal"} {
		if data[name] != nil {
			shown[name] = data[name]
		}
	}
	return a.Show(shown, func(w io.Writer) {
		cli.Facts(w, "tool", call.Tool+cli.Yes(opaque, ", with parts that cannot be parsed"))
		for _, p := range parts {
			if len(p.Does) > 0 {
				cli.Facts(w, "does", strings.Join(p.Does, ", ")+cli.Yes(p.Text != "", " ("+cli.Line(p.Text, 100)+")"))
			}
		}
		if change, ok := data["change"].(*toolcall.Change); ok {
			cli.Facts(w, "change", change.Summary())
		}
		if refusal, ok := data["refusal"].(*client.Error); ok { // the rules would only go by the words
			cli.Facts(w, "then", "block ("+refusal.Code+"): "+refusal.Message)
			return
		}
		for _, r := range rulings {
			cli.Facts(w, "then", r.Then+" ("+r.Rule+")")
			for _, scope := range r.Like {
				cli.Facts(w, "like", scope.Describe(call.Tool))
			}
		}
	})
}
