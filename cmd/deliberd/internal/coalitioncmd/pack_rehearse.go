package coalitioncmd

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/rehearsal"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/internal/sys/input"
)

const codePackFailed = "pack_test_failed"

// liveFlags say whether a model takes the scripted members' choices.
type liveFlags struct {
	live          bool
	model, prices string
}

// rehearses makes a command that tests a pack. With --live but no model, run gets skip.
func (a *app) rehearses(cmd *cobra.Command, run func(cmd *cobra.Command, p *pack.Source, live *rehearsal.Live, skip bool) error) *cobra.Command {
	var f liveFlags
	cmd.Args = cli.Args("DIRECTORY")
	cmd.RunE = func(cmd *cobra.Command, given []string) error {
		live, err := f.client()
		if err != nil {
			return err
		}
		p, err := a.loadPack(given[0])
		if err != nil {
			return err
		}
		return run(cmd, p, live, f.live && live == nil)
	}
	cmd.Flags().BoolVar(&f.live, "live", false, "let a model take the members' choices; without --model, nothing is run")
	cmd.Flags().StringVar(&f.model, "model", "", "model for --live, as NAME[@BASE_URL]; implies --live")
	cmd.Flags().StringVar(&f.prices, "prices", "", "the model's prices per million prompt and completion tokens, as PROMPT/COMPLETION, to report the cost")
	return cmd
}

func (f liveFlags) client() (*rehearsal.Live, error) {
	if f.model == "" {
		return nil, nil
	}
	spec, err := llm.ParseSpec(f.model)
	if err != nil {
		return nil, cli.Usage("--model: %s", cli.Describe(err).Message)
	}
	live := &rehearsal.Live{Model: llm.New(spec, llm.Options{JSON: true})}
	if f.prices != "" {
		first, second, _ := strings.Cut(f.prices, "/")
		prompt, badFirst := input.Number(first)
		completion, badSecond := input.Number(second)
		if badFirst != nil || badSecond != nil || prompt < 0 || completion < 0 {
			return nil, cli.Usage("--prices is %q, not two prices such as 0.15/0.60", f.prices)
		}
		live.Prices = &[2]float64{prompt, completion}
	}
	return live, live.Model.Err()
}

const noModel = "not run (no key): --live needs --model NAME[@BASE_URL]; `deliberd help reference/agents` says where its key goes"

func printUsage(w io.Writer, u *rehearsal.Usage) {
	if u == nil {
		return
	}
	cost := "unknown without --prices"
	if u.Cost != nil {
		cost = fmt.Sprintf("%.6f", *u.Cost)
	}
	fmt.Fprintf(w, "  %d model calls, %d prompt and %d completion tokens, %.1f s, cost %s\n", u.Calls, u.PromptTokens, u.CompletionTokens, u.Seconds, cost)
}

func packFailed(format string, args ...any) error {
	return &client.Error{Code: codePackFailed, Message: fmt.Sprintf(format, args...), Fix: "read the reasons above, and correct the pack or what its test expects"}
}

func (a *app) packEval() *cobra.Command {
	return a.rehearses(&cobra.Command{
		Use:   "eval DIRECTORY",
		Short: "Run a pack's scripted scenarios on a host in memory",
		Long: `Run each scenario under "evals" on a host in memory; no node is needed. The participants
join, publish their free slots and decide on one. A scenario fails if the decision is not the
expected one, if a canary leaves its vault, or if it takes too many messages.`,
		Example: "  deliberd pack eval workshop\n  deliberd pack eval workshop --live --model llama3.2",
	}, func(cmd *cobra.Command, p *pack.Source, live *rehearsal.Live, skip bool) error {
		var results []rehearsal.Scenario
		failed := 0
		for _, script := range p.Evals {
			result := rehearsal.Scenario{Scenario: script.Scenario, Status: rehearsal.NotRun, Reasons: []string{"no key"}}
			if !skip {
				result = rehearsal.Eval(cmd.Context(), p.Pack, script, live)
			}
			if results = append(results, result); result.Status == rehearsal.Fail {
				failed++
			}
		}
		err := a.Show(map[string]any{"pack": p.Name, "live": skip || live != nil, "scenarios": results}, func(w io.Writer) {
			if skip {
				fmt.Fprintln(w, noModel)
				return
			}
			for _, r := range results {
				printScenario(w, r)
			}
		})
		if err == nil && failed > 0 {
			return packFailed("%d of %d scenarios failed", failed, len(results))
		}
		return err
	})
}

func printScenario(w io.Writer, r rehearsal.Scenario) {
	fmt.Fprintf(w, "%s: %s (%s%d messages, %d canaries leaked)\n", r.Scenario, r.Status, cli.Yes(r.Decision != nil, "decision "+cli.Visible(string(r.Decision))+", "), r.Messages, r.CanariesLeaked)
	for _, reason := range r.Reasons {
		fmt.Fprintln(w, " ", cli.Line(cli.Visible(reason), 1000))
	}
	printUsage(w, r.Usage)
}

func (a *app) packAccept() *cobra.Command {
	return a.rehearses(&cobra.Command{
		Use:   "accept DIRECTORY",
		Short: "Run a pack's acceptance journey on a host in memory",
		Long: `Run the journey under "acceptance" on a host in memory, from the goal to the dissolution,
and report each step. No node is needed, and none of the pack's connectors is run.`,
		Example: "  deliberd pack accept workshop\n  deliberd pack accept workshop --live --model llama3.2 --json",
	}, func(cmd *cobra.Command, p *pack.Source, live *rehearsal.Live, skip bool) error {
		if p.Journey == nil {
			return &cli.UsageError{Message: "the pack " + p.Name + " has no acceptance journey", Fix: "write one, and name its file under acceptance in pack.yaml; see `deliberd help packs`"}
		}
		result := struct {
			Pack   string `json:"pack"`
			Live   bool   `json:"live"`
			Reason string `json:"reason,omitempty"`
			rehearsal.Report
		}{p.Name, skip || live != nil, cli.Yes(skip, "no key"), rehearsal.Report{Status: rehearsal.NotRun, Steps: []rehearsal.Step{}}}
		if !skip {
			result.Report = rehearsal.Accept(cmd.Context(), p.Pack, p.Journey, live)
		}
		err := a.Show(result, func(w io.Writer) {
			var rows [][]string
			for _, s := range result.Steps {
				rows = append(rows, []string{s.Step, s.Status, cli.Line(s.Reason, 1000)})
			}
			cli.Table(w, noModel, []string{"STEP", "STATUS", "REASON"}, rows)
			printUsage(w, result.Usage)
			fmt.Fprint(w, cli.Yes(!skip, p.Name+": "+result.Status+"\n"))
		})
		if err == nil && result.Status == rehearsal.Fail {
			return packFailed("the journey of %s failed", p.Name)
		}
		return err
	})
}
