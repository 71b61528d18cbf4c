package decidecmd

// `webhook slack` adds a plain webhook. A team's channel sees restricted calls, so it must be asked for. A team's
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
	"github.com/deliberd/deliberd/webhook"
)

func (a *app) webhookSlack() *cobra.Command {
	const example = "  deliberd webhook slack https://hooks.slack.com/services/T0/B0/SECRET --console https://deliberd.example --as kim"
	var b webhook.AddSlack
	var team, commands bool
	cmd := cli.Calls(string(webhook.KindAddSlack), "slack URL", example, func(cmd *cobra.Command, given []string) error {
		if b.URL = given[0]; commands {
			b.Team = webhook.Commands
		} else if team {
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

With --team, an operator connects the team's channel. That hears of a tool call only if
a colleague must answer, and sees its project and change even if it is restricted.
On a team's laptop, it prints a link at which the lead confirms this in the console.`
	f := cmd.Flags()
	f.BoolVar(&team, "team", false, "connect the team's channel")
	f.BoolVar(&commands, "commands", false, "like --team, and messages also name the command")
	f.StringVar(&b.Console, "console", "", "address of the console that the messages link to (default: a team's public_url, or the first --node)")
	f.StringSliceVar(&b.Types, "types", nil, "event types or patterns, such as acp.* (default: all)")
	return cmd
}

func (a *app) addSlack(ctx context.Context, c *client.Client, b webhook.AddSlack) error {
	if b.Team == "" {
		a.suggestChannel(ctx, c)
	}
	if b.Console == "" {
		if b.Console = cmp.Or(a.Cfg.Node...); b.Team != "" {
			b.Console = cli.ConsoleAddress(cmp.Or(a.Cfg.PublicURL, b.Console))
		}
	}
	err := cli.SlackAlready(ctx, c, b)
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

// suggestChannel tells a team why a plain webhook will say so little.
func (a *app) suggestChannel(ctx context.Context, c *client.Client) {
	if _, err := invitation.FindTeam(ctx, c, ""); err == nil {
		a.Warn(`this webhook shows the team's requests only as "(classified)"; ` +
			"run it again with --team to name each change, or with --commands to name the command too")
	}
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
