package decidecmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/internal/rules/inbox"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

func (a *app) agentInbox() *cobra.Command {
	var wait time.Duration
	var follow bool
	cmd := &cobra.Command{
		Use:         "inbox",
		Annotations: map[string]string{cli.MethodNote: "agent.inbox"},
		Short:       "List the requests that await your response, or wait for one",
		Long: `List the requests that await your response, with their deadlines: positions,
confirmations, votes, ACP responses, reviews and requests to join a Coalition.

With --wait, the command blocks until the inbox is not empty. With --follow, it
keeps running and prints the inbox whenever it changes.`,
		Example: "  deliberd agent inbox --as ada --wait 1m\n  deliberd agent inbox --as ada --follow --json",
		Args:    cli.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if wait < 0 || wait > time.Minute {
				return cli.Usage("--wait is %s; use 0 to 1m, or --follow", wait)
			}
			c, err := a.Dial(false)
			if err != nil {
				return err
			}
			options := cli.Stale(cmd)
			if follow {
				return a.OrStale(cmd, a.followInbox(cmd.Context(), c, options))
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), a.Timeout+wait)
			defer cancel()
			asks, version, err := c.Inbox(ctx, wait, "", options...)
			if err != nil {
				return a.OrStale(cmd, err)
			}
			return a.showInbox(asks, version)
		},
	}
	cmd.Flags().DurationVar(&wait, "wait", 0, "wait up to this long for a request, at most 1m")
	cmd.Flags().BoolVar(&follow, "follow", false, "print the inbox on every change, until interrupted")
	return cli.StaleFlag(cmd)
}

func (a *app) followInbox(ctx context.Context, c *client.Client, options []client.ReadOption) error {
	version := ""
	for {
		asks, now, err := c.Inbox(ctx, time.Minute, version, options...)
		switch {
		case ctx.Err() != nil:
			return nil // interrupted, as wanted
		case err != nil:
			return err
		case now == version:
			continue
		}
		version = now
		if err := a.showInbox(asks, version); err != nil {
			return err
		}
	}
}

func (a *app) showInbox(asks []client.Ask, version string) error {
	return a.Show(map[string]any{"asks": asks, "version": version, "omitted": inbox.Omitted(asks)}, func(w io.Writer) {
		var rows [][]string
		for _, ask := range asks {
			rows = append(rows, []string{ask.Ask, ask.Subject, cli.Until(ask.Deadline), a.answerWith(ask), ask.Operator, requesterOf(ask), rowTitle(ask)})
		}
		cli.Table(w, "nothing is asked", []string{"ASK", "SUBJECT", "DEADLINE", "ANSWER WITH", "OPERATOR", "FROM", "TITLE"}, rows)
		printOmitted(a.Err, asks)
	})
}

// answerWith is the command for a row. Most readers of the notice of a reset cannot answer it.
func (a *app) answerWith(ask client.Ask) string {
	if ask.Kind == string(registry.KindWithdrawDomain) {
		return "deliberd inbox --show"
	}
	arguing := ask.Kind == string(deliberatic.KindPosition) || ask.Kind == string(deliberatic.KindEvidence)
	if ask.Call != nil && (namesTheCall(ask.Kind) || arguing) {
		return "deliberd approve"
	}
	return cmp.Or(a.Commands[ask.Kind], "deliberd call "+ask.Kind)
}

// requesterOf adds the owner and the project. They stand before the title, which a model chooses.
func requesterOf(ask client.Ask) string {
	who := ask.From + cli.Yes(ask.Owner != "", " of "+ask.Owner)
	if ask.Call != nil && ask.Call.Held != nil && ask.Call.Held.Project != "" {
		who += " in " + toolcall.Name(toolcall.Cut(ask.Call.Held.Project, 30))
	}
	return who
}

// rowTitle quotes a title that the opener of a round has chosen, so that it cannot pass for a tool call.
func rowTitle(ask client.Ask) string {
	if ask.Call != nil {
		return effectsLabel(ask.Call.Held) + callTitle(ask.Call)
	}
	if push, ok := pushOf(ask); ok {
		return pushTitle(push)
	}
	if !isRound(ask) {
		return cli.Line(ask.Title, 60)
	}
	title := "round " + ucd.Quote(toolcall.Cut(ask.Title, 60))
	if round, err := roundOf(ask); err == nil && round.Task != nil {
		title += " task " + cli.Line(string(round.Task), 80)
	}
	return title
}

// effectsLabel stands before a title, so that a long one cannot push it out of sight.
func effectsLabel(held *machine.Held) string {
	all, warning := toolcall.Effects(held)
	return cli.Yes(all != "", "["+cli.Yes(warning != "", "WARNING: ")+all+"] ")
}

// callTitle is the title of a coding agent's call. For any other it is the node's summary, but with the
// main argument first: the summary has the shortest arguments first, so it can end before a command.
func callTitle(call *machine.ToolCall) string {
	if call.Agent != "" {
		return placedTitle(call)
	}
	const partLength, titleLength = 80, 240 // characters, as in the summary
	arguments := toolcall.Call{Arguments: call.Arguments}
	fields, main := arguments.Fields(), arguments.MainArgument()
	at := slices.IndexFunc(fields, func(f toolcall.Argument) bool { return f.Name == main })
	if at < 0 || arguments.History() != "" { // the summary has that warning
		return call.Summary
	}
	title := toolcall.Call{Server: call.Server, Tool: call.Tool}.Summary()
	for _, f := range slices.Concat(fields[at:at+1], fields[:at], fields[at+1:]) {
		name, value := toolcall.Cut(f.Name, partLength), toolcall.Cut(string(f.Value), partLength)
		title += " " + toolcall.Name(name) + "=" + toolcall.Escape(value)
	}
	return toolcall.Cut(title, titleLength)
}

func printOmitted(w io.Writer, asks []client.Ask) {
	if n := inbox.Omitted(asks); n > 0 {
		most := slices.MaxFunc(asks, func(a, b client.Ask) int { return a.Omitted - b.Omitted })
		fmt.Fprintf(w, "Not shown: %s, %d of them behind those from %s. They appear as the others end.\n", cli.Counted(n, "more request"), most.Omitted, most.From)
	}
}
