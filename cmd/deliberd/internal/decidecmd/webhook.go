package decidecmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/deliberatic/pulse"
	"github.com/deliberd/deliberd/internal/sys/httpout"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/webhook"
)

func (a *app) webhookCommand() *cobra.Command {
	named := func(given []string) (webhook.Named, error) { return webhook.Named{Webhook: given[0]}, nil }
	return cli.Group("webhook", "Manage webhooks, which deliver events to a URL", "  deliberd webhook add https://hooks.example/in --types acp.resolved --as ada",
		a.webhookAdd(),
		a.webhookSlack(),
		cli.Asks(a.App, webhook.QueryList, "list", "  deliberd webhook list --as ada", func([]string) (webhook.Paging, error) { return webhook.Paging{}, nil }, a.printWebhooks),
		a.webhookTest(),
		a.webhookResume(),
		cli.Does(a.App, webhook.KindRemove, "remove WEBHOOK", "  deliberd webhook remove 01ARZ3NDEKTSV4RRFFQ69G5FAV --as ada", named,
			func(w webhook.Webhook) { fmt.Fprintf(a.Out, "removed: nothing more is sent to %s\n", w.URL) }),
		cli.Asks(a.App, webhook.QueryKeys, "keys", "  deliberd webhook keys --as ada", func([]string) (struct{}, error) { return struct{}{}, nil }, func(k webhook.Keys) {
			var rows [][]string
			for _, key := range k.Keys {
				rows = append(rows, []string{cli.ShortID(key.Node), key.Public})
			}
			cli.Table(a.Out, "no keys: they are made with the first webhook", []string{"NODE", "PUBLIC KEY"}, rows)
		}))
}

func (a *app) webhookAdd() *cobra.Command {
	var b webhook.Add
	var isPulse, ordered bool
	var after uint64
	var cmd *cobra.Command
	cmd = cli.Does(a.App, webhook.KindAdd, "add URL", "  deliberd webhook add https://hooks.example/in --types acp.resolved,agora.* --as ada\n  deliberd webhook add https://prism.example/pulse --pulse --as ada",
		func(given []string) (webhook.Add, error) {
			b.URL = given[0]
			if isPulse {
				b.Form = webhook.Pulse
				for _, t := range b.Types {
					if one := (webhook.Webhook{Types: []string{t}}); !slices.ContainsFunc(pulse.Types, one.Wants) {
						return b, cli.Usage("--types %s: with --pulse they are %s", t, strings.Join(pulse.Types, ", "))
					}
				}
			}
			if ordered {
				b.Wait = "ordered"
			}
			if cmd.Flags().Changed("after") {
				b.After = &after
			}
			return b, nil
		},
		a.printAdded, cli.SubscribedAlready)
	cmd.Long = `Deliver events from the decision log to a URL, in order. Each event is retried until
the receiver accepts it. The webhook receives only events that you may read.

Receivers should verify the signatures; see "deliberd help webhooks". The nodes' operators can
read the URL.`
	f := cmd.Flags()
	f.StringSliceVar(&b.Types, "types", nil, "event types or patterns, such as acp.resolved or deliberatic.* (default: all)")
	f.StringVar(&b.Subject, "subject", "", "only events about this subject, such as a round ID")
	f.BoolVar(&isPulse, "pulse", false, "deliver the phases of Deliberatic rounds as PULSE CloudEvents instead of log events; see \"deliberd help webhooks\"")
	f.BoolVar(&ordered, "ordered", false, "label events as ordered; they are still delivered only once attested")
	f.Uint64Var(&after, "after", 0, "start after this index of the decision log (default: only new events)")
	return cmd
}

func (a *app) printAdded(w webhook.Webhook) {
	fmt.Fprintf(a.Out, "webhook %s\n", w.ID)
	if w.Team != "" {
		fmt.Fprintln(a.Out, "the team's channel hears of the requests that need a colleague")
		fmt.Fprintln(a.Out, "messages", cmp.Or(cli.Yes(w.Team == webhook.Commands, "name the command"), "leave out the command; --commands adds it"))
		fmt.Fprintf(a.Out, "they link to %s; --console changes that\n", w.Console)
	}
	fmt.Fprintf(a.Out, "next: deliberd webhook test %s --as %s\n", w.ID, w.Owner)
}

func (a *app) webhookResume() *cobra.Command {
	var after uint64
	var cmd *cobra.Command
	cmd = cli.Does(a.App, webhook.KindResume, "resume WEBHOOK", "  deliberd webhook resume 01ARZ3NDEKTSV4RRFFQ69G5FAV --after 1200 --as ada",
		func(given []string) (webhook.Resume, error) {
			b := webhook.Resume{Webhook: given[0]}
			if cmd.Flags().Changed("after") {
				b.After = &after
			}
			return b, nil
		},
		func(w webhook.Webhook) { fmt.Fprintf(a.Out, "continues after leaf %d\n", w.Last) })
	cmd.Flags().Uint64Var(&after, "after", 0, "redeliver the events after this index of the decision log (default: continue where delivery stopped)")
	return cmd
}

// webhookTest sends an event and waits until the receiver has taken it.
func (a *app) webhookTest() *cobra.Command {
	cmd := cli.Calls(string(webhook.KindTest), "test WEBHOOK", "  deliberd webhook test 01ARZ3NDEKTSV4RRFFQ69G5FAV --as ada", func(cmd *cobra.Command, given []string) error {
		return a.Call(cmd, func(ctx context.Context, c *client.Client) error {
			sent, _, err := client.Do(ctx, c, webhook.KindTest, webhook.Named{Webhook: given[0]})
			for err == nil {
				var w webhook.Webhook
				if w, err = oneWebhook(ctx, c, given[0]); err != nil {
					break
				}
				switch {
				case w.Last > sent.After:
					return a.Show(w, func(io.Writer) { fmt.Fprintln(a.Out, "taken") })
				case w.Problem != "":
					return machine.Refuse("not_taken", problemFix(w.Problem), "the receiver takes nothing since %s: %s", cli.Stamp(w.Failing), w.Problem)
				}
				if sleep.For(ctx, 200*time.Millisecond) != nil {
					return machine.Refuse("not_taken", "look again with webhook.list; events wait until the voters have signed the log, and node.status shows whether they do", "the receiver has not taken the event in time")
				}
			}
			return err
		})
	})
	cmd.Short = "Send a webhook.tested event and wait until the receiver accepts it"
	return cmd
}

// oneWebhook looks one up among the actor's.
func oneWebhook(ctx context.Context, c *client.Client, id string) (webhook.Webhook, error) {
	w, found, err := cli.FindWebhook(ctx, c, func(w webhook.Webhook) bool { return w.ID == id })
	if !found {
		return w, orNotFound(err, id)
	}
	return w, nil
}

func orNotFound(err error, id string) error {
	if err != nil {
		return err
	}
	return machine.Refuse(machine.CodeNotFound, "list yours with webhook.list", "there is no webhook %s", id)
}

// problemFix is what an owner can do about a receiver that takes nothing.
func problemFix(problem string) string {
	switch {
	case problem == "private_address":
		return "use an https URL at a public address, or have the nodes' operators allow its network with webhook_networks"
	case problem == string(httpout.TLS):
		return "give the receiver a current certificate for the URL's host, from an authority that the nodes' machines trust; then continue with webhook.resume"
	case strings.HasPrefix(problem, "status_3"):
		return "redirects are not followed: add a webhook with the final URL"
	case problem == webhook.Gone || strings.HasPrefix(problem, "status_"):
		return "look into the receiver's log; it has to answer with a status of 200 to 299; then continue with webhook.resume"
	}
	return "see whether the nodes can reach the URL; then continue with webhook.resume"
}

func (a *app) printWebhooks(l webhook.List) {
	var rows [][]string
	for _, w := range l.Webhooks {
		state := "ok"
		switch {
		case w.Problem == webhook.KeyEnded:
			state = "paused: its key was revoked or replaced"
		case w.Paused:
			state = "paused: " + w.Problem
		case w.Problem != "":
			state = "failing since " + cli.Stamp(w.Failing) + ": " + w.Problem
		}
		form := string(w.Form) + cli.Yes(w.Team != "", "/"+string(w.Team))
		rows = append(rows, []string{w.ID, w.Owner, form, cli.Line(strings.Join(w.Types, " "), 40), cli.Number(w.Last), state, cli.Line(w.URL, 60)})
	}
	cli.Table(a.Out, "no webhooks", []string{"WEBHOOK", "OWNER", "FORM", "TYPES", "LAST", "STATE", "URL"}, rows)
}
