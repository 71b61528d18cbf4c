package decidecmd

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

const exampleRun = "01JD0000000000000000000000"

func (a *app) bounceStart() *cobra.Command {
	var b bounce.StartBody
	var config func(string, ...string) bounce.Config
	var deadline time.Duration
	cmd := cli.Does(a.App, bounce.KindStart, "start DOC", "  deliberd bounce start contract.md --agents ada,ben --passes 4 --private --as ada",
		func(given []string) (_ bounce.StartBody, err error) {
			if len(b.Agents) != 2 {
				return b, cli.Usage("bounce start needs --agents with two ids, the reviewer first")
			}
			if b.TurnMS = deadline.Milliseconds(); b.TurnMS < 1 {
				return b, cli.Usage("--deadline must be positive")
			}
			c := config(given[0])
			b.Passes, b.Retries, b.Lenses, b.Markers, b.Task = c.Passes, &c.Retries, c.Lenses, c.Markers, c.Task
			b.Format = c.Format
			b.Document, err = a.readDocument(given[0])
			return b, cmp.Or(err, b.Check())
		},
		func(s bounce.Status) {
			a.printBounceStatus(s)
			fmt.Fprintf(a.Out, "next, each agent: deliberd bounce join %s --exec COMMAND\n", s.Run)
		})
	f := cmd.Flags()
	config = bounceFlags(f)
	f.StringSliceVar(&b.Agents, "agents", nil, "IDs of two registered agents, the reviewer first (required)")
	f.DurationVar(&deadline, "deadline", bounce.DefaultTurnMS*time.Millisecond, "time limit for each answer; the run is aborted when it expires")
	f.BoolVar(&b.Private, "private", false, "let only you and the two agents read the run")
	return cmd
}

func (a *app) bouncePass() *cobra.Command {
	var b bounce.PassBody
	cmd := cli.Does(a.App, bounce.KindPass, "pass RUN DOC", "  deliberd bounce pass "+exampleRun+" revised.md --previous HASH --as ben",
		func(given []string) (_ bounce.PassBody, err error) {
			if b.Run = given[0]; b.Previous == "" {
				return b, cli.Usage("bounce pass needs --previous, as `deliberd bounce get` printed it with your prompt")
			}
			b.Output, err = a.readDocument(given[1])
			return b, cmp.Or(err, b.Check())
		},
		func(r bounce.PassAnswer) {
			a.reportBounceResult(r.Result)
			a.printBounceStatus(r.Status)
		})
	cmd.Flags().StringVar(&b.Previous, "previous", "", "hash of the action you are answering, as printed by bounce get (required)")
	return cmd
}

func (a *app) bounceAbort() *cobra.Command {
	var b bounce.AbortBody
	cmd := cli.Does(a.App, bounce.KindAbort, "abort RUN", "  deliberd bounce abort "+exampleRun+` --reason "wrong draft" --as ada`,
		func(given []string) (bounce.AbortBody, error) {
			if b.Run = given[0]; b.Reason == "" {
				return b, cli.Usage("bounce abort needs --reason")
			}
			return b, nil
		}, a.printBounceStatus)
	cmd.Flags().StringVar(&b.Reason, "reason", "", "reason for aborting the run (required)")
	return cmd
}

func (a *app) bounceGet() *cobra.Command {
	var text bool
	cmd := cli.Asks(a.App, bounce.QueryGet, "get RUN", "  deliberd bounce get "+exampleRun+" --text --as ben",
		func(given []string) (bounce.GetParams, error) { return bounce.GetParams{Run: given[0]}, nil },
		func(v bounce.View) {
			if a.printBounceStatus(v.Status); text {
				for l := range strings.Lines("\n" + v.Prompt + v.Document) {
					fmt.Fprintln(a.Export(), strings.TrimRight(l, "\r\n"))
				}
			}
		})
	cmd.Flags().BoolVar(&text, "text", false, "also print the prompt for the current turn, or the final document")
	return cmd
}

func (a *app) bounceList() *cobra.Command {
	var p bounce.ListParams
	cmd := cli.Asks(a.App, bounce.QueryList, "list", "  deliberd bounce list --as ada",
		func([]string) (bounce.ListParams, error) { return p, nil },
		func(page bounce.Page) {
			var rows [][]string
			for _, s := range page.Runs {
				rows = append(rows, []string{s.Run, s.Starter, strings.Join(s.Agents, ", "), cmp.Or(string(s.Outcome), turnText(s))})
			}
			cli.Table(a.Out, "no runs", []string{"RUN", "STARTER", "AGENTS", "STATUS"}, rows)
			cli.More(a.Out, page.Next)
		})
	cli.SearchFlags(cmd, &p.Newest, &p.Text)
	cli.PageFlags(cmd, &p.After, &p.Limit)
	return cmd
}

func turnText(s bounce.Status) string {
	if s.Turn == nil {
		return ""
	}
	return fmt.Sprintf("%s as %s", s.Turn.Agent, s.Turn.Role) + cli.Yes(s.Turn.Pass <= s.Passes, fmt.Sprintf(", pass %d of %d", s.Turn.Pass, s.Passes))
}

func (a *app) printBounceStatus(s bounce.Status) { cli.Facts(a.Out, bounceFacts(s)...) }

func bounceFacts(s bounce.Status) []string {
	pairs := []string{"run", s.Run + cli.Yes(s.Private, " (private)"), "starter", s.Starter, "agents", strings.Join(s.Agents, ", "), "calls", cli.Number(s.Calls)}
	if s.Turn != nil {
		return append(pairs, "turn", turnText(s), "until", cli.Stamp(s.Deadline), "previous", s.Previous)
	}
	return append(pairs, "authors", strings.Join(s.Authors, ", "), "outcome", string(s.Outcome), "reason", s.Reason, "sha256", s.DocumentSHA256)
}
