package decidecmd

// `webhook slack` connects a team's channel for its operator, and adds a plain webhook for anybody else. A team's
// laptop has only its agent's key, so there the command hands over to the console.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/invitation"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
	"github.com/deliberd/deliberd/webhook"
)

func (a *app) webhookSlack() *cobra.Command {
	const example = "  deliberd webhook slack https://hooks.slack.com/services/T0/B0/SECRET --console https://deliberd.example --as kim"
	var b webhook.AddSlack
	var commands bool
	cmd := cli.Calls(string(webhook.KindAddSlack), "slack URL", example, func(cmd *cobra.Command, given []string) error {
		if b.URL = given[0]; commands {
			b.Team = webhook.Commands
		} else if cmd.Flags().Changed("commands") {
			b.Team = webhook.Changes
		}
		if console := a.TeamsConsole(); console != "" {
			return a.connectInConsole(console, b)
		}
		return a.Call(cmd, func(ctx context.Context, c *client.Client) error { return a.addSlack(ctx, c, b) })
	})
	cmd.Long = `Post a message to an incoming webhook of Slack or Mattermost whenever a decision opens,
needs a person, or ends. Everybody in the channel sees what is proposed, unless it is
classified or restricted.

For a team's operator, this connects the team's channel. That hears of a tool call only if
a colleague must answer, and sees its project and change even if it is restricted.
On a team's laptop, it prints a link at which the lead confirms this in the console.`
	f := cmd.Flags()
	f.BoolVar(&commands, "commands", false, "let the messages of a team's channel name the command")
	f.StringVar(&b.Console, "console", "", "address of the console that the messages link to (default: a team's public_url, or the first --node)")
	f.StringSliceVar(&b.Types, "types", nil, "event types or patterns, such as acp.* (default: all)")
	return cmd
}

func (a *app) addSlack(ctx context.Context, c *client.Client, b webhook.AddSlack) (err error) {
	if b.Team, err = a.teamDetail(ctx, c, b); err != nil {
		return err
	}
	if b.Console == "" {
		if b.Console = cmp.Or(a.Cfg.Node...); b.Team != "" {
			b.Console = cli.ConsoleAddress(cmp.Or(a.Cfg.PublicURL, b.Console))
		}
	}
	err = cli.SlackAlready(ctx, c, b)
	if done, ok := errors.AsType[cli.InPlace[webhook.Webhook]](err); ok {
		return done.Show(a.App, a.printAdded)
	} else if err != nil {
		return err
	}
	added, answer, err := client.Do(ctx, c, webhook.KindAddSlack, b)
	if err != nil {
		return err
	}
	return a.Show(answer, func(io.Writer) { a.printAdded(added) })
}

// teamDetail is empty for a plain webhook. One that exists, or that selects events, stays plain without --commands.
func (a *app) teamDetail(ctx context.Context, c *client.Client, b webhook.AddSlack) (webhook.Detail, error) {
	supported, err := c.Supports(ctx, feature.Changes)
	if err == nil && !supported && b.Team != "" {
		err = machine.Refuse(machine.CodeMalformed, "run `deliberd upgrade 5`, or leave out --commands",
			"a team's channel needs state-machine version 5")
	}
	if err != nil || !supported || b.Team != "" || b.Types != nil {
		return b.Team, err
	}
	if operates, err := operatesTeam(ctx, c); err != nil || !operates {
		return "", err
	}
	_, plain, err := cli.FindWebhook(ctx, c, func(w webhook.Webhook) bool {
		return w.Form == webhook.Slack && w.URL == b.URL && w.Team == ""
	})
	if plain {
		a.Warn("a plain webhook posts there already; --commands or --commands=false replaces it with the team's channel")
		return "", nil
	}
	return webhook.Changes, err
}

func operatesTeam(ctx context.Context, c *client.Client) (bool, error) {
	me, err := client.Query(ctx, c, registry.QueryGet, registry.GetParams{ID: c.Me().ID})
	if err != nil || me.Kind != machine.Operator {
		return false, err
	}
	_, err = invitation.FindTeam(ctx, c, "")
	if r, refused := machine.IsRefusal(err); refused && (r.Code == invitation.CodeNoTeam || r.Code == invitation.CodeWhichTeam) {
		return r.Code == invitation.CodeWhichTeam, nil
	}
	return err == nil, err
}

// connectInConsole prints the console's form, filled in. It opens no browser, because an agent can run it too.
func (a *app) connectInConsole(console string, b webhook.AddSlack) error {
	if b.Types != nil || b.Console != "" {
		return cli.Usage("on a team's laptop, the console connects the channel; leave out --types and --console")
	}
	if u, err := url.Parse(b.URL); err != nil || u.Host == "" || u.Scheme != "https" && u.Scheme != "http" {
		return cli.Usage("URL must be that of an incoming webhook, such as https://hooks.slack.com/services/T0/B0/SECRET")
	}
	link := console + "#/chat?" + url.Values{"url": {b.URL}, "team": {string(cmp.Or(b.Team, webhook.Changes))}}.Encode()
	return a.Show(map[string]any{"connected": false, "url": link}, func(w io.Writer) {
		fmt.Fprintln(a.Err, "One step is left. Open this link in the browser of the team's lead, and choose Connect:")
		fmt.Fprintln(w, link)
	})
}
